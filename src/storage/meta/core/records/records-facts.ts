// Rows that exist once: what the cluster is, its clock, its counters and settings.

import { type ByteReader, type ByteWriter, DecodeError } from '../../../../base/codec.ts';
import { isOffshoreError } from '../../../../base/errors.ts';
import type { ClusterAge, ClusterId, LogIndex, WallMillis } from '../../../../base/ids.ts';
import type { ClassCode } from '../../../../model/storage-class.ts';
import { openRecord, readClassCode, readHexText, readSigned, record, writeSigned } from './record-parts.ts';
import { defaultSettings, isConfigName, type Settings, settingText, storedNames, withSetting } from '../settings.ts';
import { type Table, tableNumbers } from './tables.ts';

/** Name of a row that exists once in its group. */
export type Only = 'only';

export function factTable<V>(id: number, write: (writer: ByteWriter, row: V) => void, read: (reader: ByteReader) => V): Table<Only, V> {
  return {
    number: tableNumbers.facts,
    key: () => String.fromCharCode(id),
    encode: (row) => {
      const writer = record(48);
      write(writer, row);
      return writer.finishIfSound();
    },
    decode: (bytes) => {
      const reader = openRecord(bytes);
      const row = read(reader);
      reader.end();
      return row;
    },
  };
}

export interface FoundedFact {
  readonly cluster: ClusterId;
  readonly level: number;
}

export const foundedFact = factTable<FoundedFact>(
  1,
  (writer, row) => writer.text(row.cluster).varint(row.level),
  (reader) => ({ cluster: readHexText(reader, 64) as ClusterId, level: reader.varint() }),
);

/** Largest cluster age of an applied entry. */
export const clockFact = factTable<ClusterAge>(2, (writer, row) => writer.varint(row), (reader) => reader.varint() as ClusterAge);

/** Next numbers to hand out; none is ever handed out twice. */
export interface AllocatorsFact {
  readonly ino: number;
  readonly content: number;
  readonly seeder: number;
  readonly job: number;
}

export const allocatorsFact = factTable<AllocatorsFact>(
  3,
  (writer, row) => writer.varint(row.ino).varint(row.content).varint(row.seeder).varint(row.job),
  (reader) => ({ ino: reader.varint(), content: reader.varint(), seeder: reader.varint(), job: reader.varint() }),
);

export interface CountsFact {
  readonly sessions: number;
  readonly uploads: number;
  /** Directories that say what is kept below them. */
  readonly retentions: number;
}

export const countsFact = factTable<CountsFact>(
  4,
  (writer, row) => writer.varint(row.sessions).varint(row.uploads).varint(row.retentions),
  (reader) => ({ sessions: reader.varint(), uploads: reader.varint(), retentions: reader.varint() }),
);

/** Events at or before `trimmedThrough` are gone. */
export interface FeedFact {
  readonly events: number;
  readonly trimmedThrough: LogIndex;
}

export const feedFact = factTable<FeedFact>(
  5,
  (writer, row) => writer.varint(row.events).varint(row.trimmedThrough),
  (reader) => ({ events: reader.varint(), trimmedThrough: reader.varint() as LogIndex }),
);

/** `version`: index of the last change of lists or seeders. `classes`: those that have a layout, in order of creation. */
export interface LayoutFact {
  readonly version: LogIndex;
  readonly classes: readonly ClassCode[];
}

export const layoutFact = factTable<LayoutFact>(
  6,
  (writer, row) => {
    writer.varint(row.version).varint(row.classes.length);
    for (const classCode of row.classes) writer.u16(classCode);
  },
  (reader) => ({
    version: reader.varint() as LogIndex,
    classes: reader.list(2, () => readClassCode(reader)),
  }),
);

export const settingsFact = factTable<Settings>(
  7,
  (writer, row) => {
    const names = storedNames(row);
    writer.varint(names.length);
    for (const name of names) writer.text(name).text(settingText(row, name));
  },
  (reader) => {
    let settings = defaultSettings;
    for (let left = reader.count(2); left > 0; left -= 1) {
      const name = reader.text();
      const value = reader.text();
      settings = storedSetting(settings, name, value);
    }
    return settings;
  },
);

function storedSetting(settings: Settings, name: string, value: string): Settings {
  if (!isConfigName(name)) throw new DecodeError('unknown setting');
  try {
    return withSetting(settings, name, value);
  } catch (cause) {
    if (isOffshoreError(cause)) throw new DecodeError('setting out of range');
    throw cause;
  }
}

/** Horizon marks exist for the hours below `hours` that are not older than the horizon. */
export const horizonFact = factTable<number>(8, (writer, row) => writer.varint(row), (reader) => reader.varint());

/** Between `from` and `to`, both excluded, this cluster had another history: it was restored from a backup. */
export interface LostRange {
  readonly from: LogIndex;
  readonly to: LogIndex;
}

export const lostFact = factTable<readonly LostRange[]>(
  9,
  (writer, row) => {
    writer.varint(row.length);
    for (const range of row) writer.varint(range.from).varint(range.to);
  },
  (reader) => reader.list(2, () => ({ from: reader.varint() as LogIndex, to: reader.varint() as LogIndex })),
);

/** What an administrator wants to have gone without waiting for its time, and how far history reaches back. */
export interface CollectionFact {
  /** History up to here is gone: the state as of an earlier index cannot be read. */
  readonly prunedThrough: LogIndex;
  /** Removals up to here may have been followed by taking the removed tree apart, though history reaches back further. */
  readonly reapedThrough: LogIndex;
  /** When the last change that lost its history was made, for people who ask by time. */
  readonly prunedWallMs: WallMillis;
  /** History up to here need not grow old (`trash empty`). */
  readonly dropHistoryThrough: LogIndex;
  /** Chunks without a reference since before need not wait for the grace (`gc run --now`). */
  readonly dropChunksBefore: { readonly index: LogIndex; readonly age: ClusterAge };
  /** Deletions decided up to here need no quarantine. */
  readonly purgeThrough: LogIndex;
}

export const noCollection: CollectionFact = {
  prunedThrough: 0 as LogIndex, reapedThrough: 0 as LogIndex, prunedWallMs: 0 as WallMillis, dropHistoryThrough: 0 as LogIndex,
  dropChunksBefore: { index: 0 as LogIndex, age: 0 as ClusterAge }, purgeThrough: 0 as LogIndex,
};

export const collectionFact = factTable<CollectionFact>(
  10,
  (writer, row) => {
    writeSigned(writer.varint(row.prunedThrough).varint(row.reapedThrough).varint(row.dropHistoryThrough).varint(row.dropChunksBefore.index).varint(row.dropChunksBefore.age).varint(row.purgeThrough), row.prunedWallMs);
  },
  (reader) => ({
    prunedThrough: reader.varint() as LogIndex, reapedThrough: reader.varint() as LogIndex, dropHistoryThrough: reader.varint() as LogIndex,
    dropChunksBefore: { index: reader.varint() as LogIndex, age: reader.varint() as ClusterAge }, purgeThrough: reader.varint() as LogIndex, prunedWallMs: readSigned(reader) as WallMillis,
  }),
);
