// What one round of an off-site backup reads from a pinned state: the changed keys, blocks of rows, and chunks.

import { toHex } from '../../../base/bytes.ts';
import type { StateBlockPage } from '../../../model/backup.ts';
import type { backupChunksAnswer, BackupChunksRequest, BackupRoundStart } from '../../../protocol/backup-api.ts';
import type { TypeOf } from '../../../protocol/schema/typed.ts';
import type { KvReader } from '../../../storage/kv/kv.ts';
import { isBookkeeping } from '../../../storage/meta/backup/changed-keys.ts';
import {
  affectsSkipping,
  type ChunkPages,
  listAllChunks,
  listChangedChunks,
} from '../../../storage/meta/backup/chunk-list.ts';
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
  readonly #changed: readonly Key[] | undefined;
  #chunkPages: ChunkPages | undefined;

  /** `changed` may include keys that changed only after the state was pinned. */
  constructor(reader: KvReader, changed: readonly Key[] | undefined) {
    this.#reader = reader;
    this.#view = pinnedView(reader, group);
    this.#changed = changed;
  }

  async describe(): Promise<Pick<BackupRoundStart, 'stateHash' | 'secretNumber' | 'changes'>> {
    const changed = this.#changed;
    const common = {
      stateHash: await stateHashOf(this.#reader, group),
      secretNumber: this.#view.get(accessFact, 'only')?.authority.number ?? 0,
    };
    if (changed === undefined) return common;
    if (changed.every(isBookkeeping))
      return { ...common, changes: { keys: toWireKeys(changed), extent: 'bookkeeping' } };
    const extent = (await affectsSkipping(this.#view, changed)) ? 'skipping' : 'data';
    return { ...common, changes: { keys: toWireKeys(changed), extent } };
  }

  blocks(range: BlockRange): Promise<StateBlockPage> {
    return readStateBlocks(this.#reader, range);
  }

  async nextChunks({ list, recheck }: BackupChunksRequest): Promise<TypeOf<typeof backupChunksAnswer>> {
    const changed = list === 'changed' ? this.#changed : undefined;
    this.#chunkPages ??= changed === undefined ? listAllChunks(this.#view) : listChangedChunks(this.#view, changed);
    const rows = await this.#view.getMany(chunkTable, recheck);
    const referenced = recheck.filter((_, at) => (rows[at]?.count ?? 0) > 0);
    const { done = false, value } = await this.#chunkPages.next();
    return { chunks: [...(value ?? []), ...referenced], isDone: done };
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
