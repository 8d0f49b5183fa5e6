// Follows the cluster's side of a folder. A watch names what has changed, and all of it is read as of one index, so that
// a move never looks like a deletion. It also notices when the cluster is not the one that the base was agreed with.

import { mapLimit } from '../async/for-each-limit.ts';
import { mustExist } from '../base/assert.ts';
import { isOffshoreError, OffshoreError } from '../base/errors.ts';
import { joinPath } from '../base/fs-path.ts';
import type { LogIndex } from '../base/ids.ts';
import { syncLimits as limits } from '../base/limits/sync.ts';
import { compareUtf8 } from '../base/utf8.ts';
import type { NodeInfo } from '../model/node-info.ts';
import type { OperationKind } from '../model/operation.ts';
import type { WatchAnswer, WatchedChange, WatchScope } from '../protocol/watch-api.ts';
import type { ClusterReader, SyncContext } from './context.ts';
import { isDirectory, type Item, pathOf, type RemoteNode, walk } from './core/item.ts';
import type { Judge } from './core/moves.ts';
import { observe } from './observe.ts';
import type { Progress } from './state-store.ts';

/** Any other change may have brought a whole tree to its path. */
const shallowKinds: readonly OperationKind[] = [
  'publish',
  'make-directory',
  'remove',
  'set-attributes',
  'set-extended',
];
const scope: WatchScope = 'below';

export class RemoteObserver {
  readonly #context: SyncContext;
  readonly #progress: Progress;

  constructor(context: SyncContext, progress: Progress) {
    this.#context = context;
    this.#progress = progress;
  }

  /** Afterwards the trees have every change that was committed before the call. */
  async catchUp(judge: Judge, signal: AbortSignal): Promise<void> {
    const [{ trees, deps }, progress] = [this.#context, this.#progress];
    const { index, restores = [] } = await this.#present(signal);
    const nowMs = deps.clock.wallMs();
    if (progress.seen > index || restores.some(({ from, to }) => from < progress.seen && to > progress.index)) {
      // What the cluster has lost must not look deleted.
      trees.forget(trees.root);
      progress.index = 0 as LogIndex;
      progress.seen = progress.index;
    }
    if (progress.index === 0 || Math.abs(nowMs - progress.listedMs) > limits.relistMs) this.relist();

    let past: Promise<ClusterReader> | undefined;
    const reader = (): Promise<ClusterReader> => (past ??= this.#openAt(index, signal));
    try {
      if (index !== progress.index) await reader();
      if (index !== progress.index && !trees.stale.remote.has(trees.root))
        await this.#addHints(await this.#changesThrough(index, signal), await reader(), signal);
      const list = async (directory: Item, names: ReadonlySet<string> | undefined, inner: AbortSignal) =>
        listEntries(await reader(), { path: this.#context.remotePath(directory), names }, inner);
      await observe({ side: 'remote', list }, { context: this.#context, judge }, signal);
    } finally {
      await past?.then((files) => files.close()).catch(() => undefined);
    }
    progress.index = index;
    progress.seen = index;
  }

  relist(): void {
    const { trees, deps } = this.#context;
    trees.setStale(trees.root, 'remote');
    this.#progress.listedMs = deps.clock.wallMs();
  }

  async #present(signal: AbortSignal): Promise<WatchAnswer> {
    const { settings, deps } = this.#context;
    let present: WatchAnswer | undefined;
    for await (present of deps.files.watch(settings.remote, { scope, signal })) break;
    if (deps.files.cluster !== settings.cluster) throw new OffshoreError('wrong-cluster');
    return mustExist(present, 'a watch says where it begins');
  }

  async #openAt(index: LogIndex, signal: AbortSignal): Promise<ClusterReader> {
    const { trees, settings, deps } = this.#context;
    const files = await deps.files.asOf({ kind: 'index', index }, signal);
    try {
      const node = await files.stat(settings.remote, 'none', signal);
      if (node.ino !== settings.ino || node.kind !== 'directory') throw new OffshoreError('not-a-directory');
      trees.root.remote = toRemoteNode('', node);
      return files;
    } catch (error) {
      await files.close();
      throw error;
    }
  }

  /** Undefined if there are too many, or if they are no longer known. */
  async #changesThrough(until: LogIndex, signal: AbortSignal): Promise<readonly WatchedChange[] | undefined> {
    const { settings, deps } = this.#context;
    const changes: WatchedChange[] = [];
    try {
      for await (const page of deps.files.watch(settings.remote, {
        scope,
        after: this.#progress.index,
        until,
        signal,
      })) {
        for (const change of page.changes) if (change.index <= until) changes.push(change);
        if (changes.length > limits.changesMax) return undefined;
        if (page.index >= until) break;
      }
      return changes;
    } catch (error) {
      if (isOffshoreError(error, 'pruned')) return undefined;
      throw error;
    }
  }

  async #addHints(
    changes: readonly WatchedChange[] | undefined,
    files: ClusterReader,
    signal: AbortSignal,
  ): Promise<void> {
    if (changes === undefined) return this.relist();
    const { trees, hints, settings } = this.#context;
    const top = joinPath(settings.remote, '');
    const [inos, unknownDirectories] = [new Set<number>(), new Set<string>()];
    for (const { what, index, ino, paths } of changes)
      for (const path of paths) {
        const parent = path.slice(0, path.lastIndexOf('/')) || '/';
        const relative = path.startsWith(top) ? path.slice(top.length) : undefined;
        const [item, directory] = relative === undefined ? [] : findWithParent(trees.root, relative);
        // This folder's own upload.
        if (what === 'publish' && item?.remote?.id === ino && item.remote.version >= index) continue;
        inos.add(ino);
        if (relative !== undefined) hints.remote.add(relative);
        if (!isDirectory(directory?.remote)) unknownDirectories.add(parent);
        const deep = path === settings.remote ? trees.root : item;
        if (deep !== undefined && isDirectory(deep.remote) && !shallowKinds.includes(what))
          trees.setStale(deep, 'remote');
      }
    // The other names of a file with hard links, and a file that was changed through a symbolic link.
    if (inos.size > 0)
      walk(trees.root, (item) => {
        if (item.remote?.kind === 'file' && inos.has(item.remote.id)) hints.remote.add(pathOf(item, 'remote'));
      });
    if (await leadsThroughLink(unknownDirectories, { root: trees.root, top, files }, signal)) this.relist();
  }
}

export function toRemoteNode(
  name: string,
  { kind, ino, bytes, contentId, mtimeMs, version, mode }: NodeInfo,
): RemoteNode {
  const isExecutable = kind === 'file' && (mode & 0o100) !== 0;
  const own = kind === 'symlink' ? 'special' : kind;
  return { kind: own, name, id: ino, bytes, isExecutable, contentId, mtimeMs, version, mode };
}

function findWithParent(root: Item, relative: string): readonly [Item | undefined, Item | undefined] {
  let [item, parent]: (Item | undefined)[] = [root, undefined];
  for (const name of relative.split('/')) [item, parent] = [item?.children?.get(name.normalize()), item];
  return [item, parent];
}

/** A change has its paths as its author wrote them. One with a symbolic link in it does not say what has changed. */
async function leadsThroughLink(
  directories: ReadonlySet<string>,
  { root, top, files }: { readonly root: Item; readonly top: string; readonly files: ClusterReader },
  signal: AbortSignal,
): Promise<boolean> {
  const isLink = (path: string, inner: AbortSignal): Promise<boolean> =>
    files.stat(path, 'none', inner).then(
      ({ kind }) => kind === 'symlink',
      (error: unknown) => {
        if (isOffshoreError(error) && error.row.status < 420) return error.code === 'symlink-in-path';
        throw error;
      },
    );
  const outside = [...directories].filter((path) => !joinPath(path, '').startsWith(top));
  const hasKnownLink = (path: string): boolean => {
    let item: Item | undefined = root;
    for (const name of path.slice(top.length).split('/')) {
      item = item?.children?.get(name.normalize());
      if (item?.remote?.kind === 'special') return true;
    }
    return false;
  };
  if ([...directories].some((path) => path.startsWith(top) && hasKnownLink(path))) return true;
  return (await mapLimit(outside, limits.listingsMax, isLink, signal)).includes(true);
}

async function listEntries(
  files: ClusterReader,
  { path, names }: { readonly path: string; readonly names: ReadonlySet<string> | undefined },
  signal: AbortSignal,
): Promise<readonly RemoteNode[]> {
  const sorted = [...(names ?? [])].sort(compareUtf8);
  if (names !== undefined && names.size <= limits.lookupsMax) {
    const lookUp = (name: string): Promise<readonly RemoteNode[]> =>
      files.stat(joinPath(path, name), 'none', signal).then(
        (node) => [toRemoteNode(name, node)],
        (error: unknown) => (isOffshoreError(error, 'not-found') ? [] : Promise.reject(error)),
      );
    return (await Promise.all(sorted.map(lookUp))).flat();
  }
  const nodes: RemoteNode[] = [];
  const [behind, last] = [[...(sorted[0] ?? '')].slice(0, -1).join('') || undefined, sorted.at(-1)];
  for await (const { name, node } of files.list(path, signal, undefined, 'none', behind)) {
    if (last !== undefined && compareUtf8(name, last) > 0) break;
    if (names?.has(name) ?? true) nodes.push(toRemoteNode(name, node));
  }
  return nodes;
}
