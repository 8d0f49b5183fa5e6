// The two verbs of `tracker` about backups: `backup` writes one, `restore` checks one and says how trackers begin with it. A running cluster
// is never restored by a command: its trackers begin anew.

import { fromHex } from '../../../base/bytes.ts';
import type { Sha256 } from '../../../model/chunk.ts';
import { readBackup, type BackupHeader } from '../../../protocol/backup-file.ts';
import { ShellCommand } from '../../framework/base-command.ts';
import { formatSize } from '../../core/format.ts';
import { exitStatus } from '../../failure.ts';
import { readLocal } from '../../files/local-files.ts';
import { receiveLocal } from '../../transfer/receive-local.ts';
import { ProgressView, progressMode } from '../../ui/progress.ts';

const backupMode = 0o600;

export abstract class TrackerBackup extends ShellCommand {
  protected async backUp(file: string): Promise<number> {
    const isStdout = file === '-';
    const mode = progressMode({ option: isStdout && this.run.stdout.isTerminal ? 'none' : undefined, quiet: this.quiet, verbose: this.verbose, isTerminal: this.run.stderr.isTerminal });
    const view = new ProgressView({ label: 'backup', expected: {}, mode: mode ?? 'none' }, { sink: this.run.stderr, clock: this.session.deps.clock });
    const told = { bytes: 0, from: '', index: 0 };
    const pieces = this.#pieces(file, told, view);
    try {
      if (isStdout) for await (const bytes of pieces) await this.print(bytes);
      else await receiveLocal(this.localPath(file), pieces, { mode: backupMode, mtimeMs: this.session.deps.clock.wallMs(), existing: 'replace', rng: this.session.deps.rng });
    } finally {
      await view.close();
    }
    if (this.json && !isStdout) await this.jsonLine({ type: 'backup', file, bytes: told.bytes, index: told.index, tracker: told.from });
    else await this.note(`${isStdout ? '' : `${file}: `}${formatSize(told.bytes, 'binary')}, metadata up to index ${told.index}, from ${told.from}`);
    const { secret } = await (await this.remote()).status(this.signal);
    if (secret !== undefined && !this.json) await this.note(`Restoring this backup requires the newest secret (currently number ${secret.number}), which is not included in it`);
    return exitStatus.ok;
  }

  protected async checkBackup(file: string): Promise<number> {
    let header: BackupHeader | undefined;
    let digest = '';
    for await (const part of readBackup(readLocal(this.localPath(file), this.signal), this.#sha256)) {
      if (part.kind === 'header') header = part.header;
      if (part.kind === 'end') digest = part.digest;
    }
    if (header === undefined) return exitStatus.damaged;
    const { cluster, index, wallMs } = header;
    if (this.json) await this.jsonLine({ type: 'backup', file, digest, cluster, index, wallMs });
    else {
      await this.line(`${file} is intact: cluster ${cluster.slice(0, 12)} as of ${this.timeText(wallMs)}, index ${index}`);
      await this.note(`To restore it, start all trackers with empty data directories and --restore=${file}. Leave the seeders unchanged.`);
      await this.note('In a closed cluster, first write the newest secret to secrets/NUMBER in each of those directories.');
      await this.note(`On a local cluster: offshore cluster up --detach --restore ${file}`);
    }
    return exitStatus.ok;
  }

  async *#pieces(file: string, told: { bytes: number; from: string; index: number }, view: ProgressView): AsyncGenerator<Uint8Array, void, undefined> {
    let chunksDone = 0;
    for await (const piece of (await this.remote()).trackers.backup(this.signal)) {
      Object.assign(told, { bytes: told.bytes + piece.bytes.length, from: piece.tracker, index: piece.index });
      chunksDone += 1;
      view.update({ path: file, bytesDone: told.bytes, bytesShared: 0, chunksDone });
      yield piece.bytes;
    }
  }

  readonly #sha256: Sha256 = (parts) => {
    const hash = this.session.deps.sha256();
    for (const part of parts) hash.update(part);
    return fromHex(hash.hex());
  };
}
