// The subcommands of `backup` that read a backup: points, restore, fetch and refill.

import { assert } from '../../../base/assert.ts';
import { isOffshoreError, OffshoreError } from '../../../base/errors.ts';
import { countText, sizeText } from '../../../base/human-format.ts';
import { limits } from '../../../base/limits.ts';
import { shellWord } from '../../../base/shell-word.ts';
import { seedersNeededFor } from '../../../model/backup.ts';
import { formatStorageClass, fromClassCode, neededOf, widthOf } from '../../../model/storage-class.ts';
import { openNamedBackup, parsePointChoice, pointNotes } from '../../backup/backup-source.ts';
import type { BackupReader, LoadedPoint, PointInfo } from '../../cluster/backup-tools.ts';
import { exitStatus, quoteName, UsageProblem } from '../../failure.ts';
import { Option } from '../../framework/base-command.ts';
import { parseCommand } from '../../framework/command-syntax.ts';
import { receiveLocal } from '../../transfer/receive-local.ts';
import { AccessCommand } from '../access/access-command.ts';
import { TreeRestore } from './tree-restore.ts';

export abstract class BackupReads extends AccessCommand {
  point = Option.String('--point', { description: 'restore, fetch: use this point, or the last one before this time' });
  dryRun = Option.Boolean('-n,--dry-run', false, { description: 'restore: show what would be restored' });

  /** Without `typed`, the cluster's only target. */
  protected async openBackup(typed: string | undefined): Promise<BackupReader> {
    const { session, signal } = this;
    const names =
      typed === undefined
        ? (await (await this.remote()).backups.overview(signal)).targets.map(({ settings }) => settings.name)
        : [typed];
    if (names.length !== 1)
      throw new UsageProblem(
        `name the backup: ${names.join(', ')}${names.length === 0 ? '' : ', '}a directory or a URL`,
      );
    return openNamedBackup(names.join(), { session, input: this.answers, signal });
  }

  protected async listPoints(target: string | undefined): Promise<void> {
    const points: PointInfo[] = [];
    for await (const point of (await this.openBackup(target)).points(this.signal)) points.push(point);
    await this.table(
      'point',
      points.reverse(),
      ['POINT', 'TIME', 'STATE'],
      ({ number, wallMs, missingBytes, isDeleted }) => [
        String(number),
        this.timeText(wallMs),
        `${missingBytes === 0 ? 'complete' : `incomplete, ${sizeText(missingBytes)} missing`}${isDeleted ? ', behind a delete marker' : ''}`,
      ],
    );
  }

  protected async restoreTree(target: string, path: string, destination = path): Promise<number> {
    const parsed = parseCommand(TreeRestore, []);
    assert(parsed.kind === 'run', 'no argument is required');
    const { json, quiet, verbose, dryRun } = this;
    const [from, to] = [this.remotePath(path), this.remotePath(destination)];
    parsed.command.bind(this.run);
    return this.#withPoint(target, ({ files }) =>
      Object.assign(parsed.command as TreeRestore, {
        json,
        quiet,
        verbose,
        dryRun,
        job: { backup: files, from, to },
      }).execute(),
    );
  }

  protected fetchState(target: string, file: string): Promise<void> {
    return this.#withPoint(target, async (point) => {
      const [path, { rng }] = [this.localPath(file), this.session.deps];
      await receiveLocal(path, point.backupFile(), {
        mode: 0o600,
        mtimeMs: point.wallMs,
        existing: 'replace',
        rng,
      }).catch((cause: unknown) => {
        throw isOffshoreError(cause)
          ? new OffshoreError(
              cause.code,
              { path },
              { cause, message: `cannot write ${quoteName(file)}: ${cause.message}` },
            )
          : cause;
      });
      point.saveSecret(path);
      const classes = point.classes
        .filter(({ bytes }) => bytes > 0)
        .map(({ classCode, bytes }) => {
          const storageClass = fromClassCode(classCode);
          const seeders = widthOf(storageClass);
          const diskBytes = Math.ceil((bytes * seeders) / neededOf(storageClass, limits.chunkBytesMax));
          return {
            storageClass: formatStorageClass(storageClass),
            bytes,
            diskBytes,
            seeders,
            seedersMin: seedersNeededFor(storageClass),
          };
        });
      const { number, index, wallMs, missingBytes } = point;
      if (this.json)
        return this.jsonLine({
          type: 'backup-fetched',
          file,
          secretFile: `${file}.secret`,
          point: number,
          index,
          wallMs,
          missingBytes,
          classes,
        });
      await this.line(
        this.safe(`Wrote ${file} and ${file}.secret. The second is the cluster secret, so keep both private.`),
      );
      for (const { storageClass, bytes, diskBytes, seeders, seedersMin } of classes)
        await this.line(
          `${storageClass}: ${sizeText(bytes)} of data needs ${sizeText(diskBytes)} on ${countText(seeders, 'disk')}${seedersMin < seeders ? '; one disk is enough to begin' : ''}`,
        );
      await this.note(`Next: offshore serve DIRECTORY --restore ${shellWord(file)}`);
    });
  }

  protected async refill(target: string | undefined): Promise<number> {
    const [files, { signal }] = [await this.remote(), this];
    const backup = await this.openBackup(target);
    const result = await this.withProgress('refill', (show) =>
      backup.refill(files, (bytesDone) => show({ bytesDone }), signal),
    );
    const { storedBytes, missingBytes } = result;
    const rest = missingBytes === 0 ? 'Nothing is missing' : `${sizeText(missingBytes)} is not in this backup`;
    await (this.json
      ? this.jsonLine({ type: 'backup-refilled', ...result })
      : this.line(`Stored ${sizeText(storedBytes)} from the backup. ${rest}`));
    if (missingBytes > 0) await this.run.interpreter.runText(this.json ? 'fsck --json' : 'fsck', this.run);
    for (const { settings } of this.json ? [] : (await files.backups.overview(signal)).targets)
      if (settings.state === 'paused')
        await this.note(`Unless this is a rehearsal, resume the backup: offshore backup resume ${settings.name}`);
    return missingBytes === 0 ? exitStatus.ok : exitStatus.damaged;
  }

  async #withPoint<Result>(target: string, use: (point: LoadedPoint) => Promise<Result>): Promise<Result> {
    const choice = parsePointChoice(this.point, this.session);
    const point = await (await this.openBackup(target)).load(choice, this.signal);
    for (const note of this.json ? [] : pointNotes(point, this.session)) await this.note(note);
    return use(point).finally(() => point.files.close());
  }
}
