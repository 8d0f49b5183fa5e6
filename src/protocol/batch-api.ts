// The routes that change the namespace: client sessions, and batches of operations.

import * as v from 'valibot';
import type { ErrorCodeName } from '../base/error-codes.ts';
import type { ErrorDetails } from '../base/errors.ts';
import type { Ino, LogIndex } from '../base/ids.ts';
import { limits } from '../base/limits.ts';
import type { OperationId, Outcome } from '../model/operation.ts';
import { wireOperation } from './operation-api.ts';
import { typedAs, type TypeOf } from './schema/typed.ts';
import { contentId, hex, logIndex, pageId, sessionId, whole } from './schema/values.ts';

export const sessionAnswer = v.object({
  session: sessionId,
  /** The client's first sequence number, known only to that client. Trackers of 0.1.0 omit it, and it is then 1. */
  begin: v.exactOptional(whole),
});
export type SessionAnswer = TypeOf<typeof sessionAnswer>;

/** The response is `{}`, even if the session no longer exists. */
export const closeSessionRequest = v.object({ session: sessionId });
export type CloseSessionRequest = TypeOf<typeof closeSessionRequest>;

export const batchRequest = v.object({
  /** Without a session the batch may run twice if its response is lost, so omit it only for idempotent operations. */
  session: v.exactOptional(v.object({ id: sessionId, firstSequence: whole, firstUnacked: whole })),
  /** 32 hex digits; one per shell command, so that `undo` can revert the whole command. */
  operationId: typedAs<OperationId>(hex(32)),
  operations: v.pipe(v.array(wireOperation), v.minLength(1), v.maxLength(limits.entryCommandsMax)),
  /** With a single `publish` or `remove` of the S3 role: the directories from the bucket down, as it saw them earlier (src/s3/DESIGN.md). */
  directories: v.exactOptional(
    v.pipe(v.array(v.object({ ino: whole, version: whole })), v.maxLength(limits.directoryDepthMax)),
  ),
});
export type BatchRequest = TypeOf<typeof batchRequest>;

export const outcome: v.GenericSchema<Outcome> = v.variant('ok', [
  v.object({
    ok: v.literal(true),
    index: logIndex,
    ino: v.exactOptional(typedAs<Ino>(v.unknown())),
    version: v.exactOptional(typedAs<LogIndex>(v.unknown())),
    contentId: v.exactOptional(contentId),
    page: v.exactOptional(pageId),
    removed: v.exactOptional(typedAs<number>(v.unknown())),
  }),
  v.object({
    ok: v.literal(false),
    /** Newer trackers know more codes. */
    code: typedAs<ErrorCodeName>(v.string()),
    details: typedAs<ErrorDetails>(v.object({})),
  }),
]);

export const batchAnswer = v.object({
  index: logIndex,
  /** One per operation, in order; operation i has sequence firstSequence + i. */
  outcomes: v.array(outcome),
});
export type BatchAnswer = TypeOf<typeof batchAnswer>;
