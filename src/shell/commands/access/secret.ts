// secret: manages the string from which a closed cluster is created. Only trackers hold it. The cluster's owner keeps a
// copy in case all trackers are lost.

import { mustExist } from '../../../base/assert.ts';
import { OffshoreError } from '../../../base/errors.ts';
import { Option } from '../../framework/base-command.ts';
import { exitStatus } from '../../failure.ts';
import { leaveFirstKey } from '../../cluster/first-key.ts';
import { AccessCommand } from './access-command.ts';

export class Secret extends AccessCommand {
  static override readonly names = ['secret'];
  static readonly help = {
    category: 'Access',
    description: 'Make, show, check and rotate the secret of a cluster',
    details: `secret [status]  says which secret counts, and whether you have a copy
secret make      prints a new secret, for the file secrets/1 in the data folder of each tracker
secret show      prints the secret. Keep it apart from the trackers: a backup needs it
secret check     reads your copy from the terminal or a pipe, and tells the cluster that you have it
secret rotate    makes the next secret and prints it. Nodes and users go on as before
After a theft: secret rotate --stolen. All keys, links and invitations end, and people log in with new invitations.`,
    examples: [
      ['save it', 'secret show > /media/stick/offshore.secret'],
      ['and prove that', 'secret check < /media/stick/offshore.secret'],
    ],
  } as const;

  stolen = Option.Boolean('--stolen', false, { description: 'rotate: a stranger may have the old secret' });
  yes = Option.Boolean('-y,--yes', false, { description: 'Do not ask; scripts need it' });

  execute(): Promise<number> {
    return this.runVerb([
      { form: 'status', run: () => this.#status() },
      {
        form: 'make',
        run: async () => this.#print({ number: 1, secret: await this.session.deps.logins.drawSecret() }),
      },
      { form: 'show', run: async () => this.#print(await (await this.access()).secret(this.signal)) },
      { form: 'check', run: () => this.#check() },
      { form: 'rotate', run: () => this.#rotate() },
    ]);
  }

  async #present(): Promise<{ readonly number: number; readonly copy: 'saved' | 'unsaved' }> {
    const { secret } = await (await this.remote()).status(this.signal);
    if (secret === undefined) throw new OffshoreError('no-secret');
    return secret;
  }

  async #status(): Promise<void> {
    const { number, copy } = await this.#present();
    if (this.json) await this.jsonLine({ type: 'secret', number, copy });
    else
      await this.line(
        `secret number ${number}: ${copy === 'saved' ? 'you have shown a copy' : 'not saved (secret show, then secret check)'}`,
      );
  }

  async #print({ number, secret }: { readonly number: number; readonly secret: string }): Promise<void> {
    await (this.json ? this.jsonLine({ type: 'secret', number, secret }) : this.line(secret));
  }

  async #check(): Promise<void> {
    const copy = await this.session.deps.logins.openSecret(await this.readSecret('your copy of the secret'), 0);
    if (copy === undefined)
      throw new OffshoreError(
        'bad-option',
        { hint: 'A secret is one line that begins with OFS1.' },
        { message: 'This is no secret' },
      );
    await (await this.access()).checkSecret(copy.authority.key, this.signal);
    await this.done({ type: 'secret-checked' }, 'Your copy is right');
  }

  async #rotate(): Promise<number> {
    const { number: replaces } = await this.#present();
    if (
      this.stolen &&
      !(await this.isAgreed('End all keys, links and invitations? Remove the stolen tracker first.', this.yes))
    )
      return exitStatus.failed;
    if (!this.stolen) await leaveFirstKey(this.session, this.signal);
    const next = await (await this.access()).rotate({ replaces, why: this.stolen ? 'stolen' : 'planned' }, this.signal);
    await this.#print(next);
    if (this.stolen) {
      const { logins } = this.session.deps;
      const { authority, firstKey } = mustExist(
        await logins.openSecret(next.secret, next.number),
        'trackers answer a secret',
      );
      await logins.keep({ ...firstKey, authority, trackers: await this.session.trackers() });
      await this.session.close();
    }
    if (!this.json) await this.note(`This is secret number ${next.number}. Save it, then run: secret check`);
    return exitStatus.ok;
  }
}
