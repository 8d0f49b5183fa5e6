// What `--recover` and a standby ask on the terminal, or read from a pipe.

import { OffshoreError } from '../../base/errors.ts';
import { readPrivate } from '../../platform/private-files.ts';
import { StreamSource } from '../../shell/streams/input.ts';
import { openStdin } from '../../shell/streams/prompting-input.ts';
import { readPasted } from '../../shell/text/pasted-text.ts';
import { secretFileHint } from './recovery-checks.ts';

export class RecoveryDialog {
  readonly #trackers: readonly string[];
  readonly #backupFile: string | undefined;
  readonly #source = new StreamSource(process.stdin);
  readonly input = openStdin(process.stdin, {
    pull: this.#source.pull,
    write: async (text) => void process.stderr.write(text),
  });

  constructor(trackers: readonly string[], backupFile: string | undefined) {
    this.#trackers = trackers;
    this.#backupFile = backupFile;
  }

  readonly say = (line: string): void => void process.stderr.write(`${line}\n`);

  /** `backup fetch` writes the secret beside its file. */
  async askSecret(): Promise<string> {
    const named = process.env['OFFSHORE_SECRET_FILE'];
    const text = named
      ? readPrivate(named)
      : ((this.#backupFile && readPrivate(`${this.#backupFile}.secret`)) ??
        (await readPasted(this.input, 'Paste the cluster secret: ', new AbortController().signal)));
    if (text) return text;
    throw new OffshoreError(
      'bad-option',
      { hint: `Pass it on standard input, or set OFFSHORE_SECRET_FILE. ${secretFileHint(this.#trackers)}`.trim() },
      { message: named ? `${named} is missing or empty` : 'A recovery requires the cluster secret' },
    );
  }

  async mustConfirm(question: string, isConfirmed: boolean): Promise<void> {
    if (isConfirmed) return;
    const { signal } = new AbortController();
    const answer = await this.input.nextLine({ prompt: `${question} (y/N) `, echo: 'on', signal });
    if (/^y(?:es)?$/i.test(answer?.trim() ?? '')) return;
    throw new OffshoreError(
      'bad-option',
      { hint: 'To agree in a script, add --yes.' },
      { message: 'Nothing was changed' },
    );
  }

  close(): void {
    this.#source.close();
  }
}
