// What is in which pack. The index objects are a log of pack records, in which the newest record of a pack wins. They
// are only a cache: the target's listing says which packs exist, and every pack ends with its own list.

import { forEachLimit } from '../../async/for-each-limit.ts';
import { emptyBytes } from '../../base/bytes.ts';
import { limits } from '../../base/limits.ts';
import { blob, count, decodeShape, encodeShape, listOf, maybe, struct, text } from '../../base/shape.ts';
import { inOrder } from '../../client/read/in-order.ts';
import type { StateBlock } from '../../model/backup.ts';
import { type BlobCopy, blobsOf, BlobTable, isActive, type Pack, toPackEntries } from './blob-table.ts';
import { type BackupStore, getSealed, listObjects, nameAfter, putSealed } from './objects.ts';
import { findLostBlobs, hasAllEntries, readPackEntries } from './pack-format.ts';

const recordsShape = listOf(struct<Pack>({ name: text, bytes: count(), entries: blob, retiredMs: maybe(count()) }));

export type BlobKind = 'chunk' | 'metadata';

export const copiesWanted: Readonly<Record<BlobKind, number>> = { chunk: 1, metadata: 2 };

export class PackIndex {
  /** The objects that were found missing or damaged. */
  readonly damaged = new Set<string>();
  /** For callers to remember lists whose blobs are all stored. It is cleared when any pack changes. */
  readonly intactLists = new Set<string>();
  /** Likewise for lists of blocks, with their last key and the sum of their blocks. */
  readonly intactBlockLists = new Map<string, Omit<StateBlock, 'rows'>>();
  /** Packs that no index object listed, after a crash or the loss of such an object. */
  adoptedPacks = 0;
  readonly #store: BackupStore;
  readonly #nowMs: () => number;
  /** `source`: the index object with the pack's record; absent until the record is saved. */
  readonly #records = new Map<string, { readonly pack: Pack; source?: string | undefined }>();
  /** The sizes of the index objects, in name order. */
  #objects = new Map<string, number>();
  readonly #unreadable = new Set<string>();
  #table: BlobTable | undefined;

  constructor(store: BackupStore, nowMs: () => number) {
    this.#store = store;
    this.#nowMs = nowMs;
  }

  get packs(): readonly Pack[] {
    return [...this.#records.values()].flatMap(({ pack }) => (pack.bytes > 0 ? [pack] : []));
  }

  copiesOf(id: string): readonly BlobCopy[] {
    this.#table ??= new BlobTable(this.#store.cipher.derive('table').readInt32BE(), this.packs);
    return this.#table.copiesOf(id);
  }

  /** Whether a new point may rely on the blob. */
  isStored(id: string, kind: BlobKind): boolean {
    return this.copiesOf(id).filter(isActive).length >= copiesWanted[kind];
  }

  /** Reads what other runners have written. Listing all packs is costly, so that is done only if the index has changed. */
  async refresh(signal: AbortSignal): Promise<void> {
    const listed = await listObjects(this.#store.target, 'index', signal);
    const unread = [...listed.keys()].filter((name) => !this.#objects.has(name));
    if (listed.size > 0 && listed.size === this.#objects.size && unread.length === 0) return;
    const read = async (name: string, inner: AbortSignal) => ({
      name,
      bytes: await getSealed(this.#store, name, inner),
    });
    for await (const { name, bytes } of inOrder(unread, limits.backupRequestsInFlight, read, signal)) {
      if (bytes !== undefined) for (const pack of decodeShape(recordsShape, bytes)) this.set(pack, name);
      else for (const names of [this.damaged, this.#unreadable]) names.add(name);
    }
    for (const record of this.#records.values()) if (!listed.has(record.source ?? '')) record.source = undefined;
    await this.#reconcile(await listObjects(this.#store.target, 'packs', signal), signal);
    this.#objects = new Map(listed);
  }

  set(pack: Pack, source?: string): void {
    const old = this.#records.get(pack.name)?.pack;
    // A runner that has lost its lock may write an outdated record, which must not undo a retirement.
    const isOutdated = old?.retiredMs !== undefined && pack.retiredMs === undefined;
    if (isOutdated) return;
    this.#records.set(pack.name, { pack, source });
    if (old === undefined) this.#table?.add([pack]);
    else {
      this.#table = undefined;
      this.intactLists.clear();
      this.intactBlockLists.clear();
    }
  }

  retire(pack: Pack): void {
    this.set({ retiredMs: this.#nowMs(), ...pack });
  }

  /** Retires the pack, and removes the lost blobs from its record. A later refresh reads them again before it is deleted. */
  markDamaged(name: string, isLost: (blob: BlobCopy) => boolean, bytes?: number): void {
    const pack = this.#records.get(name)?.pack;
    if (pack === undefined) return;
    if (pack.retiredMs === undefined) this.damaged.add(name);
    const entries = toPackEntries(blobsOf(pack).filter((blob) => !isLost(blob)));
    this.set({ name, bytes: bytes ?? pack.bytes, entries, retiredMs: this.#nowMs() });
  }

  async save(signal: AbortSignal): Promise<void> {
    const unsaved = [...this.#records.values()].filter(({ source }) => source === undefined);
    while (unsaved.length > 0) {
      let bytes = 0;
      const isFull = ({ pack }: { readonly pack: Pack }): boolean => {
        bytes += 100 + pack.entries.length;
        return bytes > 2 * limits.backupSmallObjectBytes;
      };
      const part = unsaved.splice(0, unsaved.findIndex(isFull) + 1 || unsaved.length);
      const name = nameAfter(this.#store, 'index', [...this.#objects.keys()].at(-1));
      await putSealed(
        this.#store,
        name,
        encodeShape(
          recordsShape,
          part.map(({ pack }) => pack),
        ),
        signal,
      );
      this.#objects.set(name, bytes);
      for (const record of part) record.source = name;
    }
    // Overwritten, because the target's key may be unable to delete.
    for (const name of this.#unreadable) await putSealed(this.#store, name, encodeShape(recordsShape, []), signal);
    this.#unreadable.clear();
  }

  /** Merges the small index objects if there are many. `all` rewrites every object, without the records of deleted packs. */
  async compact(which: 'small' | 'all', signal: AbortSignal): Promise<void> {
    const old = new Set(
      [...this.#objects].flatMap(([name, bytes]) =>
        which === 'all' || bytes < limits.backupSmallObjectBytes ? [name] : [],
      ),
    );
    if (which === 'small' && old.size <= limits.backupSmallObjectsMax) return;
    for (const [name, record] of this.#records) {
      if (which === 'all' && record.pack.bytes === 0) this.#records.delete(name);
      else if (old.has(record.source ?? '')) record.source = undefined;
    }
    await this.save(signal);
    for (const name of old) {
      await this.#store.target.delete(name, signal);
      this.#objects.delete(name);
    }
  }

  /** Reads the own list of each pack whose record disagrees with the listing, or has lost blobs. */
  async #reconcile(sizes: ReadonlyMap<string, number>, signal: AbortSignal): Promise<void> {
    const doubtful = [...new Set([...sizes.keys(), ...this.#records.keys()])].filter((name) => {
      const pack = this.#records.get(name)?.pack ?? { name, bytes: 0, entries: emptyBytes };
      return (sizes.get(name) ?? 0) !== pack.bytes || (pack.bytes > 0 && !isActive({ pack }) && !hasAllEntries(pack));
    });
    const examine = (name: string, inner: AbortSignal) => this.#examine(name, sizes.get(name) ?? 0, inner);
    await forEachLimit(doubtful, limits.backupRequestsInFlight, examine, signal);
  }

  async #examine(name: string, listedBytes: number, signal: AbortSignal): Promise<void> {
    const old = this.#records.get(name)?.pack ?? { name, bytes: 0, entries: emptyBytes };
    for (const bytes of new Set([listedBytes, old.bytes])) {
      const entries = await readPackEntries(this.#store, { name, bytes }, signal);
      if (entries === undefined) continue;
      if (bytes === old.bytes) return this.#reinstate(old, entries, signal);
      this.set({ ...old, bytes, entries });
      this.adoptedPacks += 1;
      return;
    }
    if (listedBytes === old.bytes) return;
    this.set(old);
    this.markDamaged(name, ({ end }) => end > listedBytes, listedBytes);
  }

  /** Blobs that only seemed lost, because the target answered wrongly for a while, return to the pack's record. */
  async #reinstate(old: Pack, entries: Uint8Array, signal: AbortSignal): Promise<void> {
    const [all, known] = [blobsOf({ ...old, entries }), new Set(blobsOf(old).map(({ id }) => id))];
    const removed = all.filter(({ id }) => !known.has(id));
    const lost = await findLostBlobs(this.#store, removed, signal);
    if (lost.size < removed.length) this.set({ ...old, entries: toPackEntries(all.filter(({ id }) => !lost.has(id))) });
  }
}
