// The routes by which a lease holder sends journal records to witnesses, and the leader collects them
// (docs/decisions/0297).

import * as v from 'valibot';
import { blob, count, listOf, struct } from '../base/shape.ts';
import type { WitnessedStream } from '../model/tree-lease.ts';
import { codecOf } from './journal-record.ts';
import type { TypeOf } from './schema/typed.ts';
import { ino, logIndex, whole } from './schema/values.ts';

export interface NumberedRecord {
  /** From 1, because record 0 is in the log. */
  readonly number: number;
  readonly record: Uint8Array;
}

/** `POST /v1/journals/witness`. */
export interface WitnessRequest extends WitnessedStream, NumberedRecord {}
export const witnessRequest = codecOf(
  struct<WitnessRequest>({ top: count(), file: count(), opened: count(), number: count(), record: blob }),
);

/** A record is durable once trackers with different ids, more than half of `voters`, have sent this. */
export const witnessAnswer = v.object({ id: whole, voters: v.array(v.string()) });
export type WitnessAnswer = TypeOf<typeof witnessAnswer>;

/** `POST /v1/journals/witnessed`. `id`: the tracker that must respond, because its replacement has the same address. */
export const witnessedRequest = v.object({ top: ino, file: ino, opened: logIndex, id: whole });
export type WitnessedRequest = TypeOf<typeof witnessedRequest>;

export const witnessedAnswer = codecOf(listOf(struct<NumberedRecord>({ number: count(), record: blob })));
