// The process that syncs a user's folders: it runs the ones that the settings list, answers the commands, and tells
// the user and the cluster how they are doing.

import { syncLimits as limits } from '../../base/limits/sync.ts';
import { emptyStatus, type FolderSettings, type FolderStatus } from '../../model/synced-folder.ts';
import type { FolderRequest, FolderStatuses } from '../../shell/cluster/synced-folders.ts';
import { reportFolders } from '../../client/admin/report-folders.ts';
import { FolderNews } from '../../sync/folder-news.ts';
import { RunningFolder, type RunningFolderDeps } from './running-folder.ts';

export interface FolderHostDeps extends Omit<RunningFolderDeps, 'onStatus'> {
  readonly readSettings: () => readonly FolderSettings[];
  /** If given, no other folder is run. */
  readonly only: readonly string[] | undefined;
  /** For what the user must look at. */
  readonly notify: (title: string, text: string) => void;
  readonly onBug: (error: unknown) => void;
}

export class FolderHost {
  readonly #deps: FolderHostDeps;
  readonly #running = new Map<string, RunningFolder>();
  /** By cluster: the latest report. */
  readonly #reported = new Map<string, { readonly text: string; readonly atMs: number }>();
  readonly #upToDateMs = new Map<string, number | undefined>();
  /** They outlast a change of settings, which must not repeat a notification. */
  readonly #news = new Map<string, FolderNews>();
  #settings: readonly FolderSettings[] = [];
  #reloaded: Promise<void> = Promise.resolve();
  #cancelReport: (() => void) | undefined;

  constructor(deps: FolderHostDeps) {
    this.#deps = deps;
  }

  async handle({ action, ids }: FolderRequest): Promise<FolderStatuses> {
    if (action === 'reload') await this.#replaceAll(this.#deps.readSettings());
    const folders = ids.flatMap((id) => this.#running.get(id) ?? []);
    const decide = async (folder: RunningFolder, decision: 'confirm' | 'keep'): Promise<void> => {
      // A process that has just started does not know the deletions yet.
      if (!folder.status.notes.some(({ kind }) => kind === 'deletions')) await folder.syncNow();
      await folder.syncNow((sync) => sync.decide(decision));
    };
    if (action === 'sync') await Promise.all(folders.map((folder) => folder.syncNow()));
    if (action === 'confirm' || action === 'keep') await Promise.all(folders.map((folder) => decide(folder, action)));
    if (action !== 'status' && action !== 'reload') await this.#report('now');
    return Object.fromEntries(ids.map((id) => [id, this.#statusOf(id)]));
  }

  async close(): Promise<void> {
    await this.#reloaded;
    await Promise.all([...this.#running.values()].map((folder) => folder.stop()));
    for (const news of this.#news.values()) news.close();
    this.#cancelReport?.();
  }

  #statusOf(id: string): FolderStatus {
    const status = this.#running.get(id)?.status;
    const upToDateMs = status?.upToDateMs ?? this.#upToDateMs.get(id);
    const isPaused = this.#settings.find((each) => each.id === id)?.isPaused;
    return { ...(isPaused ? emptyStatus('paused') : (status ?? emptyStatus('not-running'))), upToDateMs };
  }

  /** A folder whose settings have changed starts again. */
  #replaceAll(settings: readonly FolderSettings[]): Promise<void> {
    const replace = async (): Promise<void> => {
      this.#settings = settings;
      // While a folder that is paused or removed still has its client.
      await this.#report('now');
      for (const [id, folder] of this.#running) {
        if (settings.some((each) => JSON.stringify(each) === JSON.stringify(folder.settings))) continue;
        await folder.stop();
        this.#upToDateMs.set(id, this.#statusOf(id).upToDateMs);
        this.#running.delete(id);
      }
      for (const [id, news] of this.#news)
        if (!settings.some((each) => each.id === id) && this.#news.delete(id)) news.close();
      for (const each of settings)
        if (!each.isPaused && !this.#running.has(each.id) && (this.#deps.only?.includes(each.id) ?? true))
          this.#start(each);
    };
    this.#reloaded = this.#reloaded.then(replace);
    return this.#reloaded;
  }

  #start(settings: FolderSettings): void {
    const news = this.#news.get(settings.id) ?? new FolderNews(settings.local, this.#deps);
    this.#news.set(settings.id, news);
    const onStatus = (): void => {
      news.take(folder.status);
      this.#report('if-due').catch(this.#deps.onBug);
    };
    const folder: RunningFolder = new RunningFolder(settings, { ...this.#deps, onStatus });
    folder.ended.catch(this.#deps.onBug);
    this.#running.set(settings.id, folder);
  }

  /** For the console. It needs a running folder's client, and a failure only makes the list older. */
  async #report(when: 'now' | 'if-due'): Promise<void> {
    const { clock } = this.#deps;
    const clients = new Map(
      [...this.#running.values()].flatMap(({ settings, files }) => (files ? [[settings.cluster, files] as const] : [])),
    );
    for (const [cluster, files] of clients) {
      const folders = this.#settings
        .filter((each) => each.cluster === cluster)
        .map((each) => ({ ...each, ...this.#statusOf(each.id) }));
      const text = folders.map(({ id, state }) => `${id} ${state}`).join();
      const last = this.#reported.get(cluster);
      const restMs =
        text === last?.text ? limits.reportMsMax - limits.reportMsMin : when === 'now' ? 0 : limits.reportMsMin;
      const waitMs = (last?.atMs ?? -Infinity) + restMs - clock.monotonicMs();
      if (waitMs > 0) {
        if (text !== last?.text) this.#reportIn(waitMs);
        continue;
      }
      this.#reported.set(cluster, { text, atMs: clock.monotonicMs() });
      await reportFolders(files, folders, clock);
    }
  }

  #reportIn(ms: number): void {
    this.#cancelReport ??= this.#deps.clock.schedule(ms, () => {
      this.#cancelReport = undefined;
      this.#report('if-due').catch(this.#deps.onBug);
    });
  }
}
