// The records of a lease's journal (docs/formats.md, "Journal records"). A mount writes them, and only the leader that
// replays them reads them. They are user input: decoding validates everything.

import * as v from 'valibot';
import { emptyBytes } from '../base/bytes.ts';
import { ByteReader, ByteWriter, DecodeError } from '../base/codec.ts';
import type { WallMillis } from '../base/ids.ts';
import { blob, count, kinds, listOf, maybe, type Shape, struct } from '../base/shape.ts';
import { type GroupedOperation, isGrouped } from '../model/operation.ts';
import type { PatchStep } from '../model/patch.ts';
import type { WriteBackInfo } from '../model/tree-lease.ts';
import { singleOperation } from './operation-api.ts';

/** Writes to a committed file. */
export interface FileRecord {
  readonly mtimeMs: WallMillis;
  readonly steps: readonly PatchStep[];
}

export interface JournaledChange {
  /** The content of a `publish` is not stored. */
  readonly operation: GroupedOperation;
  readonly done: WriteBackInfo;
  /** The content of a `publish`, as a patch of the last one with the same id, or of an empty file. */
  readonly steps: readonly PatchStep[];
}

/**
 * Edits of the holder's next group. A new id appends a change, a known id replaces it, and an id without `change`
 * removes it.
 */
export type GroupRecord = readonly { readonly id: number; readonly change?: JournaledChange }[];

export interface RecordCodec<Value> {
  encode(record: Value): Uint8Array;
  /** Throws DecodeError. */
  decode(bytes: Uint8Array): Value;
}

const steps = listOf(kinds<PatchStep>({ write: { offset: count(), bytes: blob }, resize: { bytes: count() } }));

const operation: Shape<GroupedOperation> = {
  write: (writer, value) =>
    writer.text(
      JSON.stringify(value.kind === 'publish' ? { ...value, content: { kind: 'inline', base64: '' } } : value),
    ),
  read: (reader) => {
    const parsed = v.safeParse(singleOperation, parseJson(reader.text()), { abortEarly: true });
    const value = parsed.success ? parsed.output : undefined;
    if (value === undefined || value.kind === 'journal') throw new DecodeError('invalid operation');
    if (value.kind === 'publish') return { ...value, content: { kind: 'inline', bytes: emptyBytes } };
    if (!isGrouped(value)) throw new DecodeError(`${value.kind} cannot be part of a group`);
    return value;
  },
};

const done = struct<WriteBackInfo>({ wallMs: count(), ino: maybe(count()) });
const change = struct<JournaledChange>({ operation, done, steps });

export const fileRecord = codecOf(struct<FileRecord>({ mtimeMs: count(), steps }));
export const groupRecord = codecOf(listOf(struct<GroupRecord[number]>({ id: count(), change: maybe(change) })));

export function codecOf<Value>(shape: Shape<Value>): RecordCodec<Value> {
  return {
    encode: (record) => {
      const writer = new ByteWriter();
      shape.write(writer, record);
      return writer.finish();
    },
    decode: (bytes) => {
      const reader = new ByteReader(bytes);
      const record = shape.read(reader);
      reader.end();
      return record;
    },
  };
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    throw new DecodeError('an operation must be JSON');
  }
}
