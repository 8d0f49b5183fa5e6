// The routes by which concurrent requests of one client share a call to a tracker.

import * as v from 'valibot';
import { limits } from '../base/limits.ts';
import { batchAnswer } from './batch-api.ts';
import { manifestAnswer, nodeAnswer } from './namespace-api.ts';
import type { Schema, TypeOf } from './schema/typed.ts';
import { headerNames } from './headers.ts';

/**
 * With neither field, the request must be retried on its own: it would delay the others, or needs a tracker's full
 * error response.
 */
export const sharedResult = <Of extends Schema>(value: Of) =>
  v.object({ value: v.exactOptional(value), error: v.exactOptional(v.unknown()) });

export interface SharedResult<Value> {
  readonly value?: Value;
  /** As in the body of a failed request. */
  readonly error?: unknown;
}

const read = v.variant('route', [
  v.object({ route: v.literal('node'), path: v.string(), follow: v.picklist(['final-symlink', 'never', 'none']) }),
  v.object({ route: v.literal('manifest'), path: v.string(), follow: v.optional(v.literal('none')) }),
]);
export type SharedRead = v.InferOutput<typeof read>;

export const readsRequest = v.object({ reads: v.pipe(v.array(read), v.maxLength(limits.sharedReadsMax)) });

export const readResults = { node: nodeAnswer, manifest: manifestAnswer } as const;

/** The values have the schemas of `readResults`. */
export const readsAnswer = v.object({ results: v.array(sharedResult(v.unknown())) });

/** Each is a `batchRequest`, and is validated by itself. */
export const batchesRequest = v.object({
  batches: v.pipe(v.array(v.unknown()), v.maxLength(limits.sharedBatchesMax)),
});

export const batchesAnswer = v.object({ results: v.array(sharedResult(batchAnswer)) });
export type BatchesAnswer = TypeOf<typeof batchesAnswer>;

/** The header that would authenticate the user in a request of its own. */
export const mediatedCredential = v.object({
  header: v.picklist([headerNames.key, headerNames.link, headerNames.s3]),
  value: v.string(),
});
export type MediatedCredential = TypeOf<typeof mediatedCredential>;

/** Each batch names its credential by position. The response is a `batchesAnswer`. */
export const mediatedBatchesRequest = v.object({
  credentials: v.pipe(v.array(mediatedCredential), v.maxLength(limits.sharedBatchesMax)),
  batches: v.pipe(
    v.array(v.object({ credential: v.number(), batch: v.unknown() })),
    v.maxLength(limits.sharedBatchesMax),
  ),
});
