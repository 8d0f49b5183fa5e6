// One restore for the console. It never overwrites anything: the data arrives under a temporary name, and then takes
// the original name if that is free, or else a name beside it. Both clients act as the user, so the point decides what
// is read and the trackers decide what is written.

import type { Clock } from '../../../base/clock.ts';
import { isOffshoreError, OffshoreError } from '../../../base/errors.ts';
import { baseName, joinPath } from '../../../base/fs-path.ts';
import { limits } from '../../../base/limits.ts';
import type { Rng } from '../../../base/rng.ts';
import type { RemoteFiles } from '../../../client/remote-files.ts';
import { statIfThere } from '../../../client/stat-if-there.ts';
import type { BackupPath, RestoreStatus } from '../../../console/api/backup-browser.ts';
import { BackupSide, restoreTrees } from '../../../shell/backup/restore-trees.ts';
import { PathFilter } from '../../../shell/core/path-filter.ts';
import { parentOf } from '../../../shell/core/remote-path.ts';
import { toFailure } from '../../../shell/failure.ts';
import { RemoteMaker } from '../../../shell/transfer/remote-maker.ts';
import { type TreeReport, TreeTransfer } from '../../../shell/transfer/tree-transfer.ts';

export interface RestoreJobDeps {
  readonly backup: RemoteFiles;
  readonly files: RemoteFiles;
  readonly clock: Clock;
  readonly rng: Rng;
}

export class RestoreJob {
  readonly #stopping = new AbortController();
  #status: RestoreStatus;
  /** The bytes of the large files that are on their way. */
  readonly #underWay = new Map<string, number>();
  #transfer: TreeTransfer | undefined;

  /** `id` is also the operation id of its changes. */
  constructor(source: BackupPath & { readonly id: string }) {
    this.#status = { ...source, state: 'running', files: 0, bytes: 0, failed: 0, problems: [] };
  }

  get status(): RestoreStatus {
    const { files, bytes, failed } = this.#transfer?.tally ?? this.#status;
    return { ...this.#status, files, failed, bytes: [...this.#underWay.values()].reduce((a, b) => a + b, bytes) };
  }

  stop(): void {
    this.#stopping.abort();
  }

  /** Never rejects. */
  async run(deps: RestoreJobDeps): Promise<void> {
    const { path, id } = this.#status;
    const { signal } = this.#stopping;
    const temporary = joinPath(parentOf(path), `Unfinished restore ${id.slice(0, 12)}`);
    try {
      const finishParents = await this.#restoreParents(parentOf(path), deps);
      await this.#copy(temporary, deps);
      const node = await statIfThere(deps.files, temporary, 'never', signal);
      const to = node && (await this.#rename(temporary, node.kind, deps.files));
      this.#status = { ...this.#status, to };
      await finishParents();
      this.#status = { ...this.#status, state: to === undefined ? 'failed' : 'done' };
    } catch (error) {
      const { problems, to = this.#transfer?.tally.directories ? temporary : undefined } = this.#status;
      this.#status = signal.aborted
        ? { ...this.#status, to, state: 'stopped' }
        : { ...this.#status, to, state: 'failed', problems: [...problems, toFailure(error).text] };
    }
    // The transfer refers to the point, which must be freed.
    this.#underWay.clear();
    this.#status = this.status;
    this.#transfer = undefined;
  }

  /** A missing parent gets its mode from the backup: the default could expose what it protected. */
  async #restoreParents(path: string, deps: RestoreJobDeps): Promise<() => Promise<void>> {
    const [{ backup, files }, { signal }] = [deps, this.#stopping];
    if ((await statIfThere(files, path, 'final-symlink', signal)) !== undefined) return async () => undefined;
    const finishAbove = await this.#restoreParents(parentOf(path), deps);
    const planned = [{ below: '', node: await backup.stat(path, 'final-symlink', signal) }];
    const maker = new RemoteMaker({ top: path, parents: 'must-exist', operationId: this.#status.id, signal }, deps);
    const rethrow = (_: unknown, error: unknown): Promise<never> => Promise.reject(error);
    await maker.make(planned, rethrow);
    return () => maker.dress(planned, rethrow).then(finishAbove);
  }

  #copy(to: string, deps: RestoreJobDeps): Promise<void> {
    const [{ signal }, { path, id: operationId }] = [this.#stopping, this.#status];
    const view = {
      update: (progress: { readonly path: string; readonly bytesDone: number }) =>
        void this.#underWay.set(progress.path, progress.bytesDone),
      finish: (finished: string) => void this.#underWay.delete(finished),
    };
    const trees = restoreTrees(
      { to, transfers: limits.backupRestoreTransfers, operationId, signal },
      { ...deps, view, source: new BackupSide(path, deps.backup, 'stay') },
    );
    const noteProblem = (where: string, text: string): void => {
      const problems = [...this.#status.problems, `${where}: ${text}`].slice(0, limits.backupRestoreFailuresShownMax);
      this.#status = { ...this.#status, problems };
    };
    const report: TreeReport = {
      failed: async (where, error) => noteProblem(where, toFailure(error).text),
      unlabelled: (where, reason) => noteProblem(where, `extended attributes were not restored: ${reason}`),
      stopsAll: async (error) => isOffshoreError(error, 'key-refused'),
      mayReplace: async () => false,
      mayRemove: async () => false,
      moved: async () => undefined,
      removed: async () => undefined,
      expect: () => undefined,
    };
    const filter = new PathFilter({ include: [], exclude: [] });
    const rules = { compare: 'content', newer: 'keep', existing: 'replace', surplus: 'keep', mode: 'do' } as const;
    this.#transfer = new TreeTransfer(
      { ...rules, retries: limits.retriesDefault, filter, signal },
      { ...deps, ...trees, report },
    );
    return this.#transfer.run();
  }

  async #rename(from: string, kind: string, files: RemoteFiles): Promise<string> {
    const [{ signal }, { path, id: operationId }] = [this.#stopping, this.#status];
    this.#status = { ...this.#status, to: from };
    for (let attempt = 0; ; attempt += 1) {
      const to = attempt === 0 ? path : joinPath(parentOf(path), restoredName(baseName(path), kind, attempt));
      const [outcome] = await files.run([{ kind: 'rename', from, to, replace: 'never' }], { signal, operationId });
      if (outcome?.ok === true) return to;
      if (outcome?.code !== 'exists' || attempt >= limits.backupRestoredNamesMax)
        throw new OffshoreError(outcome?.code ?? 'bad-answer', outcome?.details);
    }
  }
}

/** `plan (restored).txt`, then `plan (restored 2).txt`. A name that would be too long loses the end of its stem. */
function restoredName(name: string, kind: string, attempt: number): string {
  const extension = (kind === 'directory' ? undefined : /(?<=.)\.\w{1,16}$/s.exec(name)?.[0]) ?? '';
  const end = ` (restored${attempt === 1 ? '' : ` ${attempt}`})${extension}`;
  const stem = [...name.slice(0, name.length - extension.length)];
  while (Buffer.byteLength(stem.join('') + end) > limits.nameBytesMax) stem.pop();
  return stem.join('') + end;
}
