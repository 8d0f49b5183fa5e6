// secret: manages the string from which a closed cluster is created. Only trackers hold it. The cluster's owner keeps a
// copy in case all trackers are lost.

import { mustExist } from '../../../base/assert.ts';
import { OffshoreError } from '../../../base/errors.ts';
import { Option } from '../../framework/base-command.ts';
import { exitStatus } from '../../failure.ts';
import { replaceFirstKey } from '../../cluster/first-key.ts';
import { AccessCommand } from './access-command.ts';

export class Secret extends AccessCommand {
  static override readonly names = ['secret'];
  static readonly help = {
    category: 'Access',
    description: 'Generate, show, check and rotate the cluster secret',
    details: `secret [status]  show the number of the current secret, and whether a copy has been verified
secret make      generate a secret, to be saved as secrets/1 in each tracker's data directory
secret show      print the current secret
secret check     verify your copy, read from the terminal or a pipe, and mark the secret as saved
secret rotate    switch to a new secret and print it; nodes and users keep their access
secret ca        print the CA certificate that devices install to trust the gateways, and its fingerprint
Keep a copy of the secret away from the trackers: a backup cannot be restored without it.
If the secret is compromised, run \`secret rotate --stolen\`. This revokes all keys, links and invitations, so users need new invitations to log in. It also replaces the CA, which devices must install again.`,
    examples: [
      ['save a copy', 'secret show > /media/stick/offshore.secret'],
      ['verify the copy', 'secret check < /media/stick/offshore.secret'],
    ],
  } as const;

  stolen = Option.Boolean('--stolen', false, { description: 'rotate: treat the old secret as compromised' });
  yes = Option.Boolean('-y,--yes', false, { description: 'Do not ask for confirmation (required in scripts)' });

  execute(): Promise<number> {
    return this.runSubcommand([
      { form: 'status', run: () => this.#status() },
      {
        form: 'make',
        run: async () => this.#print({ number: 1, secret: await this.session.deps.logins.generateSecret() }),
      },
      { form: 'show', run: async () => this.#print(await (await this.access()).secret(this.signal)) },
      { form: 'check', run: () => this.#check() },
      { form: 'ca', run: () => this.#printAuthority() },
      { form: 'rotate', run: () => this.#rotate() },
    ]);
  }

  async #current(): Promise<{ readonly number: number; readonly copy: 'saved' | 'unsaved' }> {
    const { secret } = await (await this.remote()).status(this.signal);
    if (secret === undefined) throw new OffshoreError('no-secret');
    return secret;
  }

  async #status(): Promise<void> {
    const { number, copy } = await this.#current();
    if (this.json) await this.jsonLine({ type: 'secret', number, copy });
    else
      await this.line(
        `secret number ${number}: ${copy === 'saved' ? 'saved and verified' : 'not saved (secret show, then secret check)'}`,
      );
  }

  async #print({ number, secret }: { readonly number: number; readonly secret: string }): Promise<void> {
    await (this.json ? this.jsonLine({ type: 'secret', number, secret }) : this.line(secret));
  }

  async #check(): Promise<void> {
    const copy = await this.session.deps.logins.deriveFromSecret(await this.readSecret('your copy of the secret'), 0);
    if (copy === undefined)
      throw new OffshoreError(
        'bad-option',
        { hint: 'A secret is one line that begins with OFS1 or OFS2.' },
        { message: 'The input is not a valid secret' },
      );
    await (await this.access()).checkSecret(copy.authority.key, this.signal);
    await this.reportSuccess({ type: 'secret-checked' }, 'Your copy matches the cluster secret');
  }

  async #printAuthority(): Promise<void> {
    const { devices } = await (await this.access()).authority(this.signal);
    if (devices === undefined)
      throw new OffshoreError(
        'not-found',
        { hint: 'It requires a closed cluster at format level 5 or later, with a gateway or an S3 role.' },
        { message: 'This cluster has no CA for devices yet' },
      );
    if (this.json) return this.jsonLine({ type: 'secret-ca', ...devices });
    await this.print(devices.certificate);
    await this.note(`SHA-256 fingerprint: ${devices.fingerprint}`);
  }

  async #rotate(): Promise<number> {
    const { number: replaces } = await this.#current();
    if (
      this.stolen &&
      !(await this.isConfirmed('Revoke all keys, links and invitations? Remove the stolen tracker first.', this.yes))
    )
      return exitStatus.failed;
    if (!this.stolen) await replaceFirstKey(this.session, this.signal);
    const next = await (await this.access()).rotate({ replaces, why: this.stolen ? 'stolen' : 'planned' }, this.signal);
    if (this.stolen && this.json) await this.jsonLine({ type: 'secret', ...next, isCaReplaced: true });
    else await this.#print(next);
    if (this.stolen) {
      const { logins } = this.session.deps;
      const { authority, firstKey } = mustExist(
        await logins.deriveFromSecret(next.secret, next.number),
        'a rotation must return a valid secret',
      );
      await logins.save({ ...firstKey, authority, trackers: await this.session.trackers() });
      await this.session.close();
    }
    if (!this.json) await this.note(`This is secret number ${next.number}. Save it, then run: secret check`);
    if (this.stolen && !this.json) await this.note('Keep the old secret: the new one does not open existing backups.');
    if (this.stolen && !this.json)
      await this.note(
        "The cluster's CA is replaced. Remove the old one from every device that has it: until then, the thief can pose as your gateways. Then install the new one from the console's login page, or from: secret ca",
      );
    return exitStatus.ok;
  }
}
