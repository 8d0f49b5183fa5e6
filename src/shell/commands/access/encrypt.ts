// encrypt and unlock: turn on encryption at rest, rotate its keys, and open a tracker that has no other tracker to ask.

import { isOffshoreError, OffshoreError } from '../../../base/errors.ts';
import { limits } from '../../../base/limits.ts';
import { secretString } from '../../../model/access-strings.ts';
import { keepOldSecretText } from '../../../model/backup.ts';
import { type EncryptionPhase, encryptionScopeText, encryptionText } from '../../../model/encryption.ts';
import type { EncryptRequest } from '../../../protocol/encryption-api.ts';
import type { ClusterStatus } from '../../../protocol/status-api.ts';
import { replaceFirstKey } from '../../cluster/first-key.ts';
import { exitStatus, UsageProblem } from '../../failure.ts';
import { Option } from '../../framework/base-command.ts';
import { AccessCommand } from './access-command.ts';

export class Encrypt extends AccessCommand {
  static override readonly names = ['encrypt'];
  static readonly help = {
    category: 'Access',
    description: 'Encrypt the disks of all trackers and seeders',
    details: `encrypt [status]  show whether the disks are encrypted, and what a conversion is waiting for
encrypt on        convert the running cluster; this replaces the secret, and cannot be undone
encrypt rotate    give every disk a new key, and rewrite all data with it
encrypt wait      wait until a conversion or rotation has finished; exit status 1 if you must save the secret first
${encryptionScopeText}
After a power cut, any two trackers unlock each other. A single tracker needs --unlock-file.`,
    examples: [['show the state', 'encrypt']],
  } as const;

  yes = Option.Boolean('-y,--yes', false, { description: 'Do not ask for confirmation (required in scripts)' });

  execute(): Promise<number> {
    return this.runSubcommand([
      { form: 'status', run: async () => this.#show(await this.#status()) },
      {
        form: 'on',
        run: () => this.#start('on', 'Encrypt all disks? This cannot be undone, and you must save a new secret.'),
      },
      { form: 'rotate', run: () => this.#start('rotate', 'Rewrite all data with new keys?') },
      { form: 'wait', run: async () => ((await this.#waitFor(['done'])) ? exitStatus.ok : exitStatus.failed) },
    ]);
  }

  async #start(action: EncryptRequest['action'], question: string): Promise<number> {
    const { access, encryption } = await this.#status();
    if (access !== 'closed')
      throw new OffshoreError(
        'precondition-failed',
        { hint: 'To close it: offshore secure' },
        { message: 'Encryption requires a closed cluster' },
      );
    await (await this.access()).encrypt({ action, mode: 'plan' }, this.signal);
    if (action === 'rotate' && encryption?.phase !== 'done')
      throw new OffshoreError(
        'precondition-failed',
        { hint: 'To wait for it: offshore encrypt wait' },
        { message: 'The previous conversion or rotation has not finished' },
      );
    if (action === 'rotate' || encryption === undefined) {
      if (!(await this.isConfirmed(question, this.yes))) return exitStatus.failed;
      await replaceFirstKey(this.session, this.signal);
      await (await this.access()).encrypt({ action, mode: 'run' }, this.signal);
    }
    await this.#waitFor(['seeders', 'data', 'done']);
    return exitStatus.ok;
  }

  /** Returns false if only the owner can get the cluster there. */
  async #waitFor(phases: readonly EncryptionPhase[]): Promise<boolean> {
    for (let polls = 1, shown = ''; ; polls += 1) {
      const status = await this.#status();
      const { encryption } = status;
      if (encryption === undefined || needsSavedSecret(status) || phases.includes(encryption.phase)) {
        await this.#show(status);
        return encryption !== undefined && !needsSavedSecret(status);
      }
      if (polls % 20 === 0 && !this.json && encryption.notes.join('. ') !== shown) {
        shown = encryption.notes.join('. ');
        await this.note(this.safe(shown));
      }
      await this.session.sleep(2 * limits.diskKeyRetryMs, this.signal);
    }
  }

  async #status(): Promise<ClusterStatus> {
    return (await this.remote()).status(this.signal);
  }

  async #show(status: ClusterStatus): Promise<void> {
    const { encryption } = status;
    if (this.json) return this.jsonLine({ type: 'encryption', state: 'off', ...encryption });
    await this.line(encryptionText(encryption));
    const notes = needsSavedSecret(status)
      ? [
          'The secret has changed. To continue, save the output of `offshore secret show`, then run `offshore secret check`',
          keepOldSecretText,
        ]
      : (encryption?.notes ?? []);
    for (const note of notes) await this.line(this.safe(`  ${note}`));
  }
}

export class Unlock extends AccessCommand {
  static override readonly names = ['unlock'];
  static readonly help = {
    category: 'Access',
    description: 'Unlock an encrypted tracker with the saved secret',
    details: `Trackers normally unlock each other. Use this when a tracker is alone, or has lost its unlock file.
Reads the secret from the terminal or a pipe, and tries every tracker that --tracker names. It needs no login.`,
    examples: [['unlock with the copy on a USB stick', 'unlock < /media/stick/offshore.secret']],
  } as const;

  override words = Option.Rest({ name: '' });

  async execute(): Promise<number> {
    if (this.words.length > 0)
      throw new UsageProblem(
        'unlock takes no arguments. Name the tracker with --tracker, and paste the secret at the prompt',
      );
    const secret = await this.readSecret('the secret');
    if (secretString.parse(secret) === undefined)
      throw new OffshoreError(
        'bad-option',
        { hint: 'A secret is one line that begins with OFS1 or OFS2.' },
        { message: 'The input is not a valid secret' },
      );
    const given = await this.session.trackers();
    const trackers = [...new Set([...given, ...(await this.session.deps.logins.locate(given))])];
    const results = await Promise.allSettled(
      trackers.map((url) => this.session.deps.logins.unlock({ url, secret }, this.signal)),
    );
    const errors = results.flatMap((result) => (result.status === 'rejected' ? [result.reason as unknown] : []));
    for (const result of results)
      if (result.status === 'fulfilled')
        await this.reportSuccess(
          { type: 'unlock', ...result.value },
          this.safe(`${result.value.name} ${result.value.wasLocked ? 'is unlocked' : 'was not locked'}`),
        );
    const refusal = errors.find(
      (error) => !isOffshoreError(error, 'unreachable') && !isOffshoreError(error, 'timeout'),
    );
    if (refusal !== undefined) throw refusal;
    if (errors.length === trackers.length) throw new OffshoreError('no-tracker', { trackers });
    return exitStatus.ok;
  }
}

function needsSavedSecret({ encryption, secret }: ClusterStatus): boolean {
  return encryption?.phase === 'secret' && secret?.copy === 'unsaved';
}
