// What one round of an off-site backup reads from a pinned state: the changed keys, blocks of rows, and chunks.

import { toHex } from '../../../base/bytes.ts';
import { OffshoreError } from '../../../base/errors.ts';
import type { LogIndex } from '../../../base/ids.ts';
import type { StateBlockPage } from '../../../model/backup.ts';
import type {
  BackupChangesAnswer,
  backupChunksAnswer,
  BackupChunksRequest,
  BackupRoundStart,
} from '../../../protocol/backup-api.ts';
import type { TypeOf } from '../../../protocol/schema/typed.ts';
import type { KvReader } from '../../../storage/kv/kv.ts';
import { extentOf } from '../../../storage/meta/backup/change-extent.ts';
import { type ChangedPage, readChangedKeys } from '../../../storage/meta/backup/changed-keys.ts';
import { type ChunkPages, listAllChunks, listChangedChunks } from '../../../storage/meta/backup/chunk-list.ts';
import { type BlockRange, readStateBlocks, stateHashOf } from '../../../storage/meta/backup/state-blocks.ts';
import { accessFact } from '../../../storage/meta/core/access/records.ts';
import { type Key, keyHead, toBytes } from '../../../storage/meta/core/records/key.ts';
import { chunkTable } from '../../../storage/meta/core/records/records-content.ts';
import { hashTable, progressTable } from '../../../storage/meta/core/records/records-local.ts';
import { rangeCount } from '../../../storage/meta/core/state-hash.ts';
import { type PinnedView, pinnedView } from '../../../storage/meta/pinned-view.ts';

const group = 1;

export class RoundSource {
  readonly #reader: KvReader;
  readonly #view: PinnedView;
  readonly #base: LogIndex | undefined;
  #chunkPages: ChunkPages | undefined;

  /** `base`: the index of the previous point. */
  constructor(reader: KvReader, base: LogIndex | undefined) {
    this.#reader = reader;
    this.#view = pinnedView(reader, group);
    this.#base = base;
  }

  async describe(): Promise<Pick<BackupRoundStart, 'stateHash' | 'secretNumber' | 'changes' | 'next'>> {
    const base = this.#base;
    const first = base === undefined ? {} : await this.changesAfter(base);
    return {
      stateHash: await stateHashOf(this.#reader, group),
      secretNumber: this.#view.get(accessFact, 'only')?.authority.number ?? 0,
      // Release 0.2.0 would take the first page for all changes.
      ...(base === undefined || first.next === undefined ? first : { next: base }),
    };
  }

  async changesAfter(index: LogIndex): Promise<BackupChangesAnswer> {
    const page = await this.#keysAfter(index);
    if (page === undefined) return {};
    const changes = { keys: toWireKeys(page.keys), extent: await extentOf(this.#view, page.keys) };
    return { changes, ...(page.through < this.#view.index && { next: page.through }) };
  }

  blocks(range: BlockRange): Promise<StateBlockPage> {
    return readStateBlocks(this.#reader, range);
  }

  async nextChunks({ list, recheck }: BackupChunksRequest): Promise<TypeOf<typeof backupChunksAnswer>> {
    const base = list === 'changed' ? this.#base : undefined;
    this.#chunkPages ??=
      base === undefined ? listAllChunks(this.#view) : listChangedChunks(this.#view, this.#allKeysAfter(base));
    const rows = await this.#view.getMany(chunkTable, recheck);
    const referenced = recheck.filter((_, at) => (rows[at]?.count ?? 0) > 0);
    const { done = false, value } = await this.#chunkPages.next();
    return { chunks: [...(value ?? []), ...referenced], isDone: done };
  }

  async #keysAfter(index: LogIndex): Promise<ChangedPage | undefined> {
    return index === this.#view.index ? { keys: [], through: index } : readChangedKeys(this.#reader, index);
  }

  async *#allKeysAfter(base: LogIndex): AsyncIterable<readonly Key[]> {
    for (let index = base; index !== this.#view.index; ) {
      const page = await this.#keysAfter(index);
      if (page === undefined) throw new OffshoreError('bad-request', { field: 'list', problem: 'must be all' });
      yield page.keys;
      index = page.through;
    }
  }
}

/** Adds the progress and the range hashes, which change with every entry and are not covered by the state hash. */
function toWireKeys(changed: readonly Key[]): readonly string[] {
  const hashes = Array.from(
    { length: rangeCount },
    (_, range) => keyHead(group, hashTable.number) + hashTable.key(range),
  );
  return [keyHead(group, progressTable.number), ...hashes, ...changed].map((key) => toHex(toBytes(key)));
}
