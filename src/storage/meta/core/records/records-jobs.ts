// Records of jobs, and their parts as commands carry them.

import { type ByteReader, type ByteWriter, DecodeError } from '../../../../base/codec.ts';
import type { JobId, SeederId, WallMillis } from '../../../../base/ids.ts';
import type { Job, JobProgress, JobSpec, JobState } from '../../../../model/job.ts';
import { u32 } from './key.ts';
import { openRecord, readSigned, readVariant, record, writeSigned } from './record-parts.ts';
import { type Table, tableNumbers } from './tables.ts';

const states = ['running', 'paused', 'done', 'cancelled', 'failed'] as const satisfies readonly JobState[];
/** Order is the stored number: append only. */
const kinds = ['drain', 'convert', 'scrub'] as const satisfies readonly JobSpec['kind'][];

export const jobTable: Table<JobId, Job> = {
  number: tableNumbers.job,
  key: (job) => u32(job),
  encode: (row) => {
    const writer = record(96).varint(row.id).u8(states.indexOf(row.state)).text(row.user);
    writeSigned(writer, row.startedMs);
    writer.u8(row.endedMs === undefined ? 0 : 1);
    if (row.endedMs !== undefined) writeSigned(writer, row.endedMs);
    writeJobSpec(writer, row.spec);
    return writeMaybe(writeJobProgress(writer, row), row.problem).finishIfSound();
  },
  decode: (bytes) => {
    const reader = openRecord(bytes);
    const head = { id: reader.varint() as JobId, state: readVariant(reader, states), user: reader.text(), startedMs: readSigned(reader) as WallMillis };
    const ended = readVariant(reader, ['no', 'yes'] as const) === 'yes' ? { endedMs: readSigned(reader) as WallMillis } : {};
    const row = { ...head, ...ended, spec: readJobSpec(reader), ...readJobProgress(reader), ...named('problem', readMaybe(reader)) };
    reader.end();
    return row;
  },
};

export function writeJobSpec(writer: ByteWriter, spec: JobSpec): ByteWriter {
  writer.u8(kinds.indexOf(spec.kind));
  switch (spec.kind) {
    case 'drain': return writer.varint(spec.seeder);
    case 'convert': return writer.text(spec.path).text(spec.storageClass);
    case 'scrub': return writer;
    default: return spec satisfies never;
  }
}

export function readJobSpec(reader: ByteReader): JobSpec {
  const kind = readVariant(reader, kinds);
  switch (kind) {
    case 'drain': return { kind, seeder: reader.varint() as SeederId };
    case 'convert': return { kind, path: reader.text(), storageClass: reader.text() };
    case 'scrub': return { kind };
    default: return kind satisfies never;
  }
}

export function writeJobProgress(writer: ByteWriter, progress: JobProgress): ByteWriter {
  return writer.varint(progress.done).varint(progress.total).varint(progress.failed).text(progress.cursor);
}

export function readJobProgress(reader: ByteReader): JobProgress {
  return { done: reader.varint(), total: reader.varint(), failed: reader.varint(), cursor: reader.text() };
}

/** A text that may be absent. */
export function writeMaybe(writer: ByteWriter, text: string | undefined): ByteWriter {
  return text === undefined ? writer.u8(0) : writer.u8(1).text(text);
}

export function readMaybe(reader: ByteReader): string | undefined {
  const tag = reader.u8();
  if (tag > 1) throw new DecodeError('invalid presence flag for an optional string');
  return tag === 0 ? undefined : reader.text();
}

/** An optional field: absent when there is no value. */
export function named<Name extends string>(name: Name, value: string | undefined): { readonly [Key in Name]?: string } {
  return (value === undefined ? {} : { [name]: value }) as { readonly [Key in Name]?: string };
}
