// Keeps one folder in sync for as long as the process runs: it starts rounds after events, scans now and then, and
// waits while the cluster or the disk is away. No error but a bug ends it.

import { rmSync, statfsSync } from 'node:fs';
import { notNeeded, onAbort } from '../../async/abort.ts';
import { ignoreOffshoreError, isOffshoreError, OffshoreError } from '../../base/errors.ts';
import { MiB } from '../../base/limits.ts';
import { syncLimits as limits } from '../../base/limits/sync.ts';
import type { RemoteFiles } from '../../client/remote-files.ts';
import { emptyStatus, type FolderSettings, type FolderStatus, ownDirectory } from '../../model/synced-folder.ts';
import { openGuardedKv } from '../../storage/kv/kv-guarded.ts';
import { openLevelKv } from '../../storage/kv/kv-level.ts';
import type { Kv } from '../../storage/kv/kv.ts';
import { FolderSync, type FolderSyncDeps, mustHaveMarker } from '../../sync/folder-sync.ts';
import { folderProblem, isLocalProblem, isOffline, unwatchedNote } from '../../sync/problems.ts';
import { FolderWatcher } from './folder-watcher.ts';
import { NodeDisk } from './node-disk.ts';

export const statePath = `${ownDirectory}/state`;

export interface RunningFolderDeps extends Pick<FolderSyncDeps, 'clock' | 'machine' | 'today' | 'newOperationId'> {
  /** Reads the saved key again. */
  connect(trackers: readonly string[]): Promise<RemoteFiles>;
  onStatus(): void;
}

type Request = (sync: FolderSync) => void;

export class RunningFolder {
  status: FolderStatus = emptyStatus('syncing');
  /** While the cluster responds. */
  files: RemoteFiles | undefined;
  readonly settings: FolderSettings;
  /** Rejects only for a bug. */
  readonly ended: Promise<void>;
  readonly #deps: RunningFolderDeps;
  readonly #stopping = new AbortController();
  readonly #watcher: FolderWatcher;
  #open: { readonly sync: FolderSync; readonly kv: Kv } | undefined;
  #requests: Request[] = [];
  /** The callers of `syncNow`, by the attempt that responds to them. */
  readonly #waiters = { present: [] as (() => void)[], next: [] as (() => void)[] };
  #alarm = { atMs: 0, ring: (): void => undefined };
  #scan = { dueMs: 0, earliestMs: 0 };

  constructor(settings: FolderSettings, deps: RunningFolderDeps) {
    this.settings = settings;
    this.#deps = deps;
    this.#watcher = new FolderWatcher({ clock: deps.clock, onEvent: (path) => this.#onEvent(path) });
    this.ended = this.#run(this.#stopping.signal);
  }

  /** Scans, and tries again what has failed. Resolves when nothing more can be done. */
  syncNow(request?: Request): Promise<void> {
    this.#requests.push((sync) => sync.retryFailures(), ...(request ? [request] : []));
    this.#scan.dueMs = 0;
    this.#wakeIn(0);
    return Promise.race([new Promise<void>((resolve) => this.#waiters.next.push(resolve)), this.ended]);
  }

  stop(): Promise<void> {
    this.#stopping.abort(notNeeded);
    return this.ended;
  }

  async #run(signal: AbortSignal): Promise<void> {
    const { clock } = this.#deps;
    for (let failures = 0; !signal.aborted; failures += 1) {
      const error = await this.#syncUntilError(() => (failures = 0), signal);
      await this.#open?.sync.interrupt();
      await this.files?.close();
      this.files = undefined;
      if (signal.aborted || isLocalProblem(error)) await this.#closeFolder();
      if (signal.aborted) return;
      const problem = folderProblem(this.#orDiskFull(error), this.settings);
      this.#setStatus({ ...this.status, state: isOffline(error) ? 'offline' : 'stopped', problem });
      this.#requests.push((sync) => (isOffline(error) ? sync.retryFailures() : sync.relist()));
      const dueMs = clock.monotonicMs() + Math.min(limits.resumeMsMax, limits.resumeMs * 2 ** failures);
      while (!signal.aborted && clock.monotonicMs() < dueMs && this.#waiters.next.length === 0)
        await this.#sleepUntil(dueMs, signal);
    }
    await this.#closeFolder();
  }

  async #syncUntilError(onRound: () => void, signal: AbortSignal): Promise<OffshoreError> {
    const { clock, connect } = this.#deps;
    const { trackers, bytesPerSecond } = this.settings;
    let watch: Promise<void> | undefined;
    try {
      this.#beginAttempt();
      const files = await connect(trackers);
      this.files = files;
      if (bytesPerSecond !== undefined) files.limitBandwidth(bytesPerSecond);
      this.#open ??= await this.#openFolder();
      const { sync } = this.#open;
      for (let isFirst = true; ; isFirst = false) {
        const startMs = clock.monotonicMs();
        const isScan = startMs >= this.#scan.dueMs;
        if (isScan) this.#beginScan(sync);
        for (const request of this.#requests.splice(0)) request(sync);
        if (!isFirst) this.#beginAttempt();
        const dueMs = await sync.round(signal);
        if (isScan) this.#scan.earliestMs = startMs + (1 + limits.scanRestFactor) * sync.observingMs;
        if (this.#watcher.isIncomplete) this.#scanBy(startMs + limits.unwatchedScanMs);
        this.#watcher.keepOnly((path) => sync.hasDirectory(path));
        onRound();
        const notes = this.#watcher.isIncomplete ? [...sync.status.notes, unwatchedNote] : sync.status.notes;
        this.#setStatus({ ...sync.status, notes });
        watch ??= this.#watchCluster(files, sync, signal).then(() => (watch = undefined));
        await this.#sleepUntil(Math.min(dueMs, this.#scan.dueMs), signal);
      }
    } catch (error) {
      if (!isOffshoreError(error)) throw error;
      return error;
    }
  }

  /** Wakes the folder for each change. After an error, the next round finds out what is wrong. */
  async #watchCluster(files: RemoteFiles, { progress }: FolderSync, signal: AbortSignal): Promise<void> {
    try {
      for await (const { changes } of files.watch(this.settings.remote, {
        scope: 'below',
        after: progress.index,
        signal,
      }))
        if (changes.length > 0) this.#wakeIn(0);
    } catch (error) {
      ignoreOffshoreError(error);
      this.#wakeIn(limits.resumeMs);
    }
  }

  /** Damaged state is discarded, which merges both sides and deletes nothing. */
  async #openFolder(): Promise<{ readonly sync: FolderSync; readonly kv: Kv }> {
    const [disk, path] = [new NodeDisk(this.settings.local, this.#watcher.add), `${this.settings.local}/${statePath}`];
    await mustHaveMarker(disk, this.settings);
    const self = this;
    const open = async () => {
      const kv = await openGuardedKv(
        (folder) => openLevelKv(folder, { cacheSize: MiB, writeBufferSize: 4 * MiB }),
        path,
      );
      const deps = {
        ...this.#deps,
        disk,
        kv,
        wake: () => this.#wakeIn(0),
        get files() {
          return self.files as RemoteFiles;
        },
      };
      const sync = await FolderSync.open(this.settings, deps).catch(async (error: unknown) => {
        await kv.close();
        throw error;
      });
      return { sync, kv };
    };
    this.#scan.dueMs = 0;
    return open().catch((error: unknown) => {
      if (!isOffshoreError(error, 'state-damaged')) throw error;
      rmSync(path, { recursive: true, force: true });
      return open();
    });
  }

  async #closeFolder(): Promise<void> {
    this.#watcher.keepOnly(() => false);
    await this.#open?.kv.close().catch(ignoreOffshoreError);
    this.#open = undefined;
  }

  #beginAttempt(): void {
    this.#waiters.present.push(...this.#waiters.next.splice(0));
  }

  #beginScan(sync: FolderSync): void {
    this.#scan.dueMs = this.#deps.clock.monotonicMs() + limits.scanMs;
    this.#watcher.isIncomplete = false;
    sync.scan();
  }

  #onEvent(path: string | undefined): void {
    if (path === undefined)
      this.#scanBy(Math.max(this.#scan.earliestMs, this.#deps.clock.monotonicMs() + limits.quietMs));
    else this.#open?.sync.hint(path);
    this.#wakeIn(limits.eventDelayMs);
  }

  #scanBy(ms: number): void {
    this.#scan.dueMs = Math.min(this.#scan.dueMs, ms);
  }

  #wakeIn(ms: number): void {
    const atMs = this.#deps.clock.monotonicMs() + ms;
    if (atMs >= this.#alarm.atMs) return;
    this.#alarm.atMs = atMs;
    this.#alarm.ring();
  }

  /** Or until an earlier wake-up, also one that was set before the call. A machine that has slept is scanned. */
  async #sleepUntil(dueMs: number, signal: AbortSignal): Promise<void> {
    const { clock } = this.#deps;
    const alarm = this.#alarm;
    alarm.atMs = Math.min(alarm.atMs, dueMs);
    do {
      const wallMs = clock.wallMs();
      const [waitMs, woken] = [Math.min(alarm.atMs - clock.monotonicMs(), limits.sleepCheckMs), new AbortController()];
      await new Promise<void>((resolve) => {
        alarm.ring = resolve;
        onAbort(woken.signal, clock.schedule(Math.max(0, waitMs), resolve));
        onAbort(woken.signal, onAbort(signal, resolve));
      });
      woken.abort();
      if (clock.wallMs() - wallMs < 2 * limits.sleepCheckMs) continue;
      this.#scan.dueMs = 0;
      break;
    } while (!signal.aborted && clock.monotonicMs() < alarm.atMs);
    alarm.atMs = Infinity;
  }

  #setStatus(status: FolderStatus): void {
    this.status = status;
    this.#deps.onStatus();
    if (status.state === 'syncing') return;
    for (const resolve of this.#waiters.present.splice(0)) resolve();
    if (this.#waiters.next.length > 0) this.#wakeIn(0);
  }

  /** LevelDB does not say why it cannot write. */
  #orDiskFull(error: OffshoreError): OffshoreError {
    try {
      const { bavail, bsize } = statfsSync(this.settings.local);
      return error.code === 'local-io' && bavail * bsize < MiB ? new OffshoreError('disk-full') : error;
    } catch {
      return error;
    }
  }
}
