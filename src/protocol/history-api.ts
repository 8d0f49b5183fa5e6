// The routes about the past: what was when, who changed it, and what is needed to take it back.

import * as v from 'valibot';
import type { LoggedChange, PathVersion, RemovedNode, Snapshot, UndoConflict, UndoPlan } from '../model/history.ts';
import type { OperationId, OperationKind } from '../model/operation.ts';
import type { HistoryLoss } from '../model/retention.ts';
import { changeName, nodeInfo, nodeKind } from './schema/node-info.ts';
import { queryChange, queryHex, queryId, queryIndex, queryLimit, queryNumber, queryPath } from './schema/query.ts';
import { typedAs, objectOf, type TypeOf } from './schema/typed.ts';
import { flag, ino, logIndex, wallMs, whole } from './schema/values.ts';

const operationId = typedAs<OperationId>(v.string());

/** Fields of a change that others than its user may see. */
export const changeFields = {
  index: logIndex,
  position: whole,
  user: v.string(),
  key: v.exactOptional(v.string()),
  wallMs,
  /** Newer nodes know more kinds of operations. */
  what: typedAs<OperationKind>(v.string()),
  ino,
  paths: v.array(v.string()),
  exchanged: v.exactOptional(typedAs<true>(flag)),
};

const loggedChange = objectOf<LoggedChange>({ ...changeFields, operation: operationId, changes: v.exactOptional(whole), files: v.exactOptional(whole) });

export const historyLoss = objectOf<HistoryLoss>({ versions: whole, files: whole, more: flag });

/** Without any of them it is now. */
export const momentQuery = v.object({ index: v.optional(queryIndex), time: v.optional(queryNumber), snapshot: v.optional(v.string()) });

export const momentAnswer = v.object({
  index: logIndex,
  /** What the moment is called in requests that take `at`. */
  at: logIndex,
});
export type MomentAnswer = TypeOf<typeof momentAnswer>;

export const logQuery = v.object({
  path: v.optional(queryPath),
  operation: v.optional(typedAs<OperationId>(queryId)),
  each: v.optional(v.picklist(['operation', 'change']), 'operation'),
  before: v.optional(queryChange),
  limit: queryLimit,
});

export const logAnswer = v.object({
  index: logIndex,
  changes: v.array(loggedChange),
  /** From where to go on, if there may be more. */
  next: v.exactOptional(changeName),
});
export type LogAnswer = TypeOf<typeof logAnswer>;

export const versionsQuery = v.object({ path: queryPath, before: v.optional(queryIndex), limit: queryLimit });

export const versionsAnswer = v.object({
  index: logIndex,
  versions: v.array(objectOf<PathVersion>({ index: logIndex, node: nodeInfo, gone: v.exactOptional(logIndex) })),
  /** Pass as `before` for older ones; absent at the end of what is remembered. */
  next: v.exactOptional(logIndex),
});
export type VersionsAnswer = TypeOf<typeof versionsAnswer>;

export const removedQuery = v.object({ before: v.optional(queryHex), limit: queryLimit });

export const removedAnswer = v.object({
  index: logIndex,
  nodes: v.array(objectOf<RemovedNode>({
    ino, kind: nodeKind, path: v.string(), index: logIndex, wallMs, user: v.string(), bytes: whole, inodes: whole, operation: v.exactOptional(operationId),
  })),
  /** Pass as `before` for older ones; says nothing else. */
  next: v.exactOptional(v.string()),
});
export type RemovedAnswer = TypeOf<typeof removedAnswer>;

export const snapshotsAnswer = v.object({
  index: logIndex,
  snapshots: v.array(objectOf<Snapshot>({ name: v.string(), index: logIndex, wallMs, user: v.string() })),
});
export type SnapshotsAnswer = TypeOf<typeof snapshotsAnswer>;

/** Without any of them it is the last operation of the user. */
export const undoQuery = v.object({ index: v.optional(queryIndex), operation: v.optional(typedAs<OperationId>(queryId)) });

export const undoAnswer = v.object({
  index: logIndex,
  plan: objectOf<UndoPlan>({
    operation: operationId,
    user: v.string(),
    wallMs,
    first: logIndex,
    last: logIndex,
    state: v.picklist(['done', 'undone']),
    total: whole,
    changes: v.array(loggedChange),
    checked: whole,
    conflicting: whole,
    conflicts: v.array(objectOf<UndoConflict>({ index: logIndex, path: v.string(), reason: v.string(), code: v.exactOptional(v.string()) })),
  }),
});
export type UndoAnswer = TypeOf<typeof undoAnswer>;

export const restoreRequest = v.object({ path: queryPath, at: logIndex });

/** `ordinary`: the client makes the copy itself. `building`: it asks again. `built`: it attaches `ino`. */
export const restoreAnswer = v.object({ state: v.picklist(['ordinary', 'building', 'built']), nodes: whole, ino: v.exactOptional(ino) });
export type RestoreAnswer = TypeOf<typeof restoreAnswer>;
