// Composition root of `offshore folder`: the file of settings, the folders' markers, and the process that syncs.

import { mkdirSync, rmdirSync, rmSync, writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { dirname } from 'node:path';
import * as v from 'valibot';
import { notNeeded, onAbort, orAborted } from '../../async/abort.ts';
import { OffshoreError } from '../../base/errors.ts';
import { syncLimits as limits } from '../../base/limits/sync.ts';
import { createOffshoreClient } from '../../client/offshore-client.ts';
import type { RemoteFiles } from '../../client/remote-files.ts';
import { generateOperationId, generateSessionTag } from '../../model/operation-origin.ts';
import { type FolderSettings, markerPath, ownDirectory } from '../../model/synced-folder.ts';
import type { HashPool } from '../../platform/hash-pool.ts';
import { machineTag } from '../../platform/machine-tag.ts';
import { releaseMemoryWhenIdle } from '../../platform/memory/idle-memory.ts';
import { sha256Of } from '../../platform/node-crypto.ts';
import { readPrivate, writePrivate } from '../../platform/private-files.ts';
import type { FolderRequest, FolderStatuses, SyncedFolders } from '../../shell/cluster/synced-folders.ts';
import { ownPath } from '../../shell/core/own-folders.ts';
import { guarded } from '../../shell/files/local-files.ts';
import { draftsPath } from '../../sync/transfers.ts';
import { ownProgram } from '../local-cluster/node-process.ts';
import { findKey } from '../shell/find-key.ts';
import { type LoginDeps, sendWithKey } from '../shell/machine-logins.ts';
import { askControl, serveControl } from './control.ts';
import { notify, serviceOf, setService } from './desktop.ts';
import { FolderHost } from './folder-host.ts';
import { statePath } from './running-folder.ts';

type Env = Readonly<Record<string, string | undefined>>;
type Deps = LoginDeps & { readonly hasher: HashPool };

const settingsFile = v.object({
  folders: v.pipe(
    v.array(
      v.looseObject({
        id: v.string(),
        local: v.string(),
        remote: v.string(),
        trackers: v.array(v.string()),
        cluster: v.string(),
        ino: v.number(),
        excluded: v.array(v.object({ path: v.string(), ino: v.number() })),
        isPaused: v.boolean(),
        bytesPerSecond: v.optional(v.pipe(v.number(), v.minValue(1))),
      }),
    ),
    v.maxLength(limits.foldersMax),
  ),
});

export function syncedFolders(env: Env, deps: Deps): SyncedFolders {
  const [settingsPath, controlPath] = [
    ownPath(env, 'config', 'folders.json'),
    ownPath(env, 'state', 'folders.control'),
  ];
  if (settingsPath === undefined || controlPath === undefined)
    throw new OffshoreError('local-io', {}, { message: 'Cannot find the settings, because HOME is not set' });
  const list = (): readonly FolderSettings[] => readSettings(settingsPath);

  /** Runs `work` while this process syncs these folders. */
  const withHost = async <T>(
    { ids, tell }: { readonly ids?: readonly string[]; readonly tell: (title: string, text: string) => void },
    work: (host: FolderHost) => Promise<T>,
    signal: AbortSignal,
  ): Promise<T> => {
    let onBug = (_: unknown): void => undefined;
    const bug = new Promise<never>((_, reject) => (onBug = reject));
    const host = new FolderHost({ ...hostDeps(env, deps), readSettings: list, only: ids, notify: tell, onBug });
    try {
      await host.handle({ action: 'reload', ids: [] });
      return await orAborted(Promise.race([work(host), bug]), signal);
    } finally {
      await host.close();
    }
  };

  return {
    privateDirectory: dirname(settingsPath),
    list,
    async save(folders, signal) {
      const before = list();
      const isIn = (others: readonly FolderSettings[]) => (folder: FolderSettings) =>
        others.some(({ id }) => id === folder.id);
      for (const folder of folders) if (!isIn(before)(folder)) await guarded(folder.local, async () => mark(folder));
      writePrivate(settingsPath, `${JSON.stringify({ folders }, undefined, 2)}\n`);
      const statuses = await askControl(controlPath, { action: 'reload', ids: [] }, signal);
      for (const folder of before) if (!isIn(folders)(folder)) await guarded(folder.local, async () => unmark(folder));
      return statuses !== undefined;
    },
    async request(request: FolderRequest, signal): Promise<FolderStatuses | undefined> {
      const statuses = await askControl(controlPath, request, signal);
      if (statuses !== undefined || request.action === 'status') return statuses;
      return withHost({ ids: request.ids, tell: () => undefined }, (host) => host.handle(request), signal);
    },
    async run(log, signal) {
      if ((await askControl(controlPath, { action: 'status', ids: [] }, signal)) !== undefined)
        throw new OffshoreError(
          'busy',
          { hint: 'To see their state: offshore folder' },
          { message: 'Your folders are already being synced' },
        );
      const tell = (title: string, text: string): void => {
        log(`${title}: ${text}`);
        notify(title, text, env, process.platform);
      };
      const ending = new AbortController();
      const serve = async (host: FolderHost): Promise<void> => {
        onAbort(ending.signal, await serveControl(controlPath, (request) => host.handle(request)));
        await releaseMemoryWhenIdle(deps.clock, ending.signal);
      };
      await withHost({ tell }, serve, signal).finally(() => ending.abort(notNeeded));
    },
    async setService(state) {
      const service = serviceOf([...ownProgram(), 'folder', 'run'], env, process.platform);
      await setService(service, state, env);
      return service.name;
    },
  };
}

function hostDeps(env: Env, { hasher, ...deps }: Deps) {
  const { clock, rng, plain } = deps;
  // As on a mount, `undo` without an argument then finds deletions and renames.
  const origin = {
    machine: machineTag(process.getuid?.() ?? 0),
    maker: 'program',
    session: generateSessionTag(rng),
  } as const;
  return {
    clock,
    machine: hostname().split('.')[0] ?? '',
    today: () =>
      new Date(clock.wallMs() - new Date(clock.wallMs()).getTimezoneOffset() * 60_000).toISOString().slice(0, 10),
    newOperationId: () => generateOperationId(origin, rng),
    async connect(given: readonly string[]): Promise<RemoteFiles> {
      const key = await findKey(given, env, { send: plain, clock });
      const trackers = key?.movedTo ?? given;
      const send = key && sendWithKey(key, { trackers }, deps);
      const parts = { send: send ?? plain, hasher, clock, rng, sha256: sha256Of };
      const client = createOffshoreClient({ trackers, hasKey: key !== undefined }, parts);
      const close = client.close.bind(client);
      return Object.assign(client, { close: () => close().finally(() => send?.close()) });
    },
  };
}

function readSettings(path: string): readonly FolderSettings[] {
  const text = readPrivate(path);
  try {
    return text === undefined ? [] : v.parse(settingsFile, JSON.parse(text)).folders;
  } catch (cause) {
    const hint = 'Delete it, and add the folders again. That deletes none of their files.';
    throw new OffshoreError('local-io', { hint }, { cause, message: `${path} is damaged` });
  }
}

/** The state of an earlier sync has another id, and is discarded. */
function mark({ id, local }: FolderSettings): void {
  mkdirSync(`${local}/${ownDirectory}`, { recursive: true, mode: 0o700 });
  rmSync(`${local}/${markerPath}`, { force: true });
  writeFileSync(`${local}/${markerPath}`, `${id}\n`, { mode: 0o600, flush: true });
}

/** The trash stays. */
function unmark({ id, local }: FolderSettings): void {
  if (readPrivate(`${local}/${markerPath}`)?.trim() !== id) return;
  for (const path of [markerPath, statePath, draftsPath]) rmSync(`${local}/${path}`, { recursive: true, force: true });
  try {
    rmdirSync(`${local}/${ownDirectory}`);
  } catch {
    return;
  }
}
