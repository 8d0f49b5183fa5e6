// Saves a folder's base and the cluster's side of its trees (docs/formats.md, "Synced folders 1"). After a crash the
// state may lag behind the disk and the cluster, which is safe. It is never ahead of either.

import { forEachLimit } from '../async/for-each-limit.ts';
import type { LogIndex } from '../base/ids.ts';
import { syncLimits as limits } from '../base/limits/sync.ts';
import { decodeUtf8, encodeUtf8 } from '../base/utf8.ts';
import type { Kv, KvDurability, KvWrite } from '../storage/kv/kv.ts';
import type { SyncContext } from './context.ts';
import { type Item, type LocalNode, pathOf, type RemoteNode, type Side } from './core/item.ts';
import type { Trees } from './core/trees.ts';

export interface Progress {
  /** The cluster's side is as of this index, apart from the folder's own later changes. */
  index: LogIndex;
  /** The highest index of those. */
  seen: LogIndex;
  /** When the whole tree in the cluster was last listed. */
  listedMs: number;
  upToDateMs: number | undefined;
  /** The latest dates on which the folder was synced. */
  days: readonly string[];
}

/** Names that equal the item's key are left out, and the base has its content id only once. */
interface Row {
  readonly base?: { readonly local: Partial<LocalNode>; readonly remote: Partial<RemoteNode> };
  readonly remote?: Partial<RemoteNode> | 'base';
  readonly isStale?: true;
  readonly offer?: LocalNode;
  readonly leaving?: Side;
  readonly renaming?: string;
}

const format = 1;
const progressKey = encodeUtf8('progress');
const rows = { from: encodeUtf8('/'), to: encodeUtf8('0') };
const pageEntries = 5000;

export class StateStore {
  readonly progress: Progress = {
    index: 0 as LogIndex,
    seen: 0 as LogIndex,
    listedMs: 0,
    upToDateMs: undefined,
    days: [],
  };
  readonly #kv: Kv;
  readonly #context: SyncContext;
  #saved: Promise<void> = Promise.resolve();
  #savedProgress = '';

  constructor(kv: Kv, context: SyncContext) {
    this.#kv = kv;
    this.#context = context;
  }

  /** The disk is presumed to have the base, until it is scanned. State of another folder or format is discarded. */
  async load(): Promise<void> {
    const { trees, settings } = this.#context;
    const stored = parse<{ format: number; folder: string; progress: Progress }>(this.#kv.get(progressKey));
    const isOwn = stored?.format === format && stored.folder === settings.id;
    if (isOwn) Object.assign(this.progress, stored.progress);
    for (let { from } = rows; ; ) {
      const page = await this.#kv.page({ ...rows, from }, { entries: pageEntries });
      const last = page.at(-1);
      if (last === undefined) break;
      if (isOwn) for (const { key, value } of page) loadRow(trees, decodeUtf8(key) ?? '', parse<Row>(value) ?? {});
      else
        await this.#kv.write(
          page.map(({ key }) => ({ kind: 'delete', key })),
          'synced',
        );
      from = Uint8Array.of(...last.key, 0);
    }
    trees.takeUnsaved();
    trees.setStale(trees.root, 'local');
  }

  /** Saves all changes so far in one batch, once the local changes that they record are durable. */
  save(durability: KvDurability = 'unsynced'): Promise<void> {
    const { trees, unflushed, settings, deps } = this.#context;
    const progress = JSON.stringify({ format, folder: settings.id, progress: this.progress });
    const writes = [...trees.takeUnsaved()].map((item) => toWrite(item, trees));
    if (progress !== this.#savedProgress) writes.push({ kind: 'put', key: progressKey, value: encodeUtf8(progress) });
    const directories = [...unflushed];
    unflushed.clear();
    this.#savedProgress = progress;
    this.#saved = this.#saved.then(async () => {
      await forEachLimit(directories, limits.draftsMax, (path) => deps.disk.flush(path), new AbortController().signal);
      if (writes.length > 0) await this.#kv.write(writes, durability);
    });
    return this.#saved;
  }
}

function toWrite(item: Item, trees: Trees): KvWrite {
  const { baseLocal, baseRemote, remote } = item;
  const key = encodeUtf8(`/${pathOf(item)}`);
  const [isStale, offer] = [trees.stale.remote.has(item), trees.offers.get(item)];
  if ((baseLocal ?? remote ?? offer) === undefined && !isStale) return { kind: 'delete', key };
  const short = <Node extends LocalNode | RemoteNode>(node: Node) =>
    node.name === item.key ? { ...node, name: undefined } : node;
  const row = {
    base: baseLocal &&
      baseRemote && { local: { ...short(baseLocal), contentId: undefined }, remote: short(baseRemote) },
    remote: remote && (remote === baseRemote ? 'base' : short(remote)),
    isStale: isStale || undefined,
    offer,
    leaving: trees.leaving.get(item),
    renaming: trees.renaming.get(item),
  };
  return { kind: 'put', key, value: encodeUtf8(JSON.stringify(row)) };
}

function loadRow(trees: Trees, path: string, { base, remote, isStale, offer, leaving, renaming }: Row): void {
  const names = path === '/' ? [] : path.slice(1).split('/');
  const item = names.reduce((parent, key) => trees.child(parent, key), trees.root);
  // Object literals with all fields, in one order, take the least memory.
  const toRemote = (stored: Partial<RemoteNode>): RemoteNode => {
    const { kind, name = item.key, id, bytes, isExecutable, contentId, mtimeMs, version, mode } = stored;
    return { kind, name, id, bytes, isExecutable, contentId, mtimeMs, version, mode } as RemoteNode;
  };
  if (base !== undefined) {
    const { kind, name = item.key, id, bytes, isExecutable, mtimeMs, ctimeMs } = base.local;
    const { contentId } = base.remote;
    item.baseLocal = { kind, name, id, bytes, isExecutable, contentId, mtimeMs, ctimeMs } as LocalNode;
    item.baseRemote = toRemote(base.remote);
    // No scan would remove it from a directory that is not known to exist.
    if (item.parent === trees.root || item.parent?.local !== undefined) item.local = item.baseLocal;
  }
  item.remote = remote === 'base' ? item.baseRemote : remote && toRemote(remote);
  if (isStale) trees.setStale(item, 'remote');
  if (offer !== undefined) trees.offer(item, offer);
  if (leaving !== undefined) trees.announceRemoval(item, leaving);
  if (renaming !== undefined) trees.announceRename(item, renaming);
}

function parse<Value>(bytes: Uint8Array | undefined): Value | undefined {
  return bytes && (JSON.parse(decodeUtf8(bytes) ?? '') as Value);
}
