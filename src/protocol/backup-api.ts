// The backup routes: a consistent view of the state is opened, read in pages, and released.

import * as v from 'valibot';
import { fromHex, isHex, toHex } from '../base/bytes.ts';
import type { LogIndex } from '../base/ids.ts';
import { limits } from '../base/limits.ts';
import { count, maybe, oneOf, type Shape, struct } from '../base/shape.ts';
import { changeExtents, type ListedChunk } from '../model/backup.ts';
import { objectOf, type TypeOf } from './schema/typed.ts';
import { chunkId, classNumber, flag, hex, logIndex, whole } from './schema/values.ts';

export const backupStart = v.object({
  id: v.string(),
  index: logIndex,
  /** In base64. Its bytes are written to the backup file unchanged. */
  header: v.string(),
});
export type BackupStart = TypeOf<typeof backupStart>;

const hexKey = v.pipe(
  v.string(),
  v.check((text) => isHex(text, text.length) && text.length % 2 === 0, 'must be an even number of hex digits'),
);

export const backupPageQuery = v.object({ after: v.optional(hexKey) });

/** `base`: the index of the previous point. */
export const backupRoundRequest = v.object({ base: v.optional(logIndex) });

/** The keys are in order. */
const changes = v.object({ keys: v.array(hexKey), extent: v.picklist(changeExtents) });
export type BackupChanges = TypeOf<typeof changes>;

export const backupChangesRequest = v.object({ id: v.string(), after: logIndex });

export interface BackupChangesAnswer {
  /** Absent if the tracker's record has a gap. */
  readonly changes?: BackupChanges;
  /** The `after` of the next page. */
  readonly next?: LogIndex;
}

/** Each key is the number of bytes that it shares with the previous one, and the rest. */
const sortedKeys: Shape<readonly string[]> = {
  write(writer, keys) {
    writer.varint(keys.length);
    for (const [at, key] of keys.entries()) {
      let digits = 0;
      while (digits < key.length && key[digits] === keys[at - 1]?.[digits]) digits += 1;
      writer.varint(digits >> 1).bytes(fromHex(key.slice(digits & ~1)));
    }
  },
  read(reader) {
    let key = '';
    return reader.list(2, () => (key = key.slice(0, 2 * reader.varint()) + toHex(reader.bytes())));
  },
};

export const backupChangesShape = struct<BackupChangesAnswer>({
  changes: maybe(struct<BackupChanges>({ keys: sortedKeys, extent: oneOf(changeExtents) })),
  next: maybe(count<LogIndex>()),
});

export const backupRoundStart = v.object({
  ...backupStart.entries,
  wallMs: whole,
  stateHash: hex(32),
  secretNumber: whole,
  /** All changes since `base`, if they fit into one page. */
  changes: v.exactOptional(changes),
  /** Otherwise, the `after` of the first page. Without either, the tracker does not know what has changed. */
  next: v.exactOptional(logIndex),
});
export type BackupRoundStart = TypeOf<typeof backupRoundStart>;

export const backupBlocksRequest = v.object({ id: v.string(), after: v.optional(hexKey), through: v.optional(hexKey) });

const listedChunks = v.array(objectOf<ListedChunk>({ chunk: chunkId, classCode: classNumber, bytes: whole }));

/** The first request selects the list. The chunks in `recheck` are listed too, if they are still referenced. */
export const backupChunksRequest = v.object({
  id: v.string(),
  list: v.picklist(['all', 'changed']),
  recheck: v.pipe(listedChunks, v.maxLength(limits.backupRecheckedChunksMax)),
});
export type BackupChunksRequest = TypeOf<typeof backupChunksRequest>;
export const backupChunksAnswer = v.object({ chunks: listedChunks, isDone: flag });

export const backupEndRequest = v.object({ id: v.string() });
