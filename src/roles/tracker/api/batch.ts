// Routes that change the namespace: sessions and batches. Leader only; a follower points to the leader.

import type { Context, Hono } from 'hono';
import { assert, mustExist } from '../../../base/assert.ts';
import type { Clock } from '../../../base/clock.ts';
import { isOffshoreError, OffshoreError } from '../../../base/errors.ts';
import { limits } from '../../../base/limits.ts';
import { forLevel, isGrouped, type GroupedOperation, type Operation, type OperationId, type SingleOperation, singlesOf } from '../../../model/operation.ts';
import { type BatchAnswer, type BatchRequest, batchRequest, closeSessionRequest, type SessionAnswer } from '../../../protocol/batch-api.ts';
import { type RestoreAnswer, restoreRequest } from '../../../protocol/history-api.ts';
import { decodeJsonBytes } from '../../../protocol/json-body.ts';
import type { WireOperation, WireSingleOperation } from '../../../protocol/operation-api.ts';
import { empty } from '../../../protocol/schema/values.ts';
import { type BatchesAnswer, batchesRequest, mediatedBatchesRequest, mediatedCredential } from '../../../protocol/shared-api.ts';
import { checkBatch } from '../../../storage/meta/core/check.ts';
import type { BatchCommand, Command, CommandResult } from '../../../storage/meta/core/command.ts';
import { sessionsToEvict } from '../../../storage/meta/claims/session-eviction.ts';
import type { MetaQueries } from '../../../storage/meta/queries.ts';
import { answerJson, frameOf, inRaft, knockOf, mount, mustFitSchema, readJson, type Frame } from '../../http/exchange.ts';
import { drawSecret } from '../../../platform/node-crypto.ts';
import { recallLeasesWithQuotas, rejectLeasesWithQuotas } from '../lease-quotas.ts';
import type { Proposer } from '../proposer.ts';
import { resolvePrecondition } from '../s3/plain-change.ts';
import { resultOf } from '../batched-result.ts';
import { metaMachine, readLocal, type TrackerRaft } from '../tracker-raft.ts';
import type { TreeRecalls } from '../tree-recalls.ts';
import { holderOf } from './holder.ts';
import { anyone, sessionOwner } from '../../../storage/meta/core/access/batch-user.ts';
import { sessionTable } from '../../../storage/meta/core/records/records-cluster.ts';
import { type RouteCaller, authorizeRoute } from '../../http/gate.ts';
import { queriesForFrame } from '../access/route-helpers.ts';
import { mustLead } from '../must-lead.ts';
import { needsInspection, TreeInspector } from '../sharing/tree-inspector.ts';
import { TreeRestorer } from '../sharing/tree-restorer.ts';

export interface BatchApiDeps {
  readonly raft: Pick<TrackerRaft, 'machine' | 'useMachine' | 'leadership' | 'status' | 'isLeader'>;
  readonly proposer: Pick<Proposer, 'one' | 'propose'>;
  readonly recalls: Pick<TreeRecalls, 'change'>;
  readonly clock: Clock;
  /** False while a journal record could not be replayed, for lack of seeders or space. */
  readonly canStore?: () => boolean;
  /** False while small bodies must not go into the log. */
  readonly takesBodies?: () => boolean;
  /** 64 hex digits that nobody can guess; those of the operating system if absent. */
  readonly drawSecret?: () => string;
  /** Told of each client that changes files without a key. */
  readonly onKeyless?: (address: string) => void;
}

export function mountBatchApi(app: Hono, given: BatchApiDeps): void {
  const [inspector, restorer] = [new TreeInspector(given), new TreeRestorer(given)];
  const change: TreeRecalls['change'] = (batch, signal, urgency) => inspector.change(batch, (each) => given.recalls.change(each, signal, urgency), signal);
  const deps = { ...given, recalls: { change } };
  mount(app, 'restore', async (c, signal) => {
    const { path, at } = await readJson(c, restoreRequest, limits.jsonBodyBytesMax, signal);
    const { actor, by, user = anyone } = frameOf(c).caller;
    mustLead(deps.raft);
    if (actor === undefined || by === undefined || metaMachine(deps.raft).level() < 6) return answerJson(c, { state: 'ordinary', nodes: 0 } satisfies RestoreAnswer);
    // Detached copies are no changes, so the operation id is never stored.
    const batch = { kind: 'batch', operation: (deps.drawSecret ?? drawSecret)().slice(0, 32) as OperationId, user, by } as const;
    return answerJson(c, await restorer.prepare({ path, at, actor, batch }, signal));
  });
  mount(app, 'sessions', (c, signal) => registerSession(c, deps, signal));
  mount(app, 'closeSession', (c, signal) => closeSession(c, deps, signal));
  mount(app, 'batch', async (c, signal) => {
    const request = await readJson(c, batchRequest, limits.jsonBodyBytesMax, signal);
    return await answerJson(c, await inRaft(c, () => runBatch(c, frameOf(c).caller, request, deps, signal)));
  });
  // A batch that meets a lease or needs an inspection ends with `leased`, so that the others need not wait with it.
  const once: TreeRecalls['change'] = (...args) => deps.proposer.one(...args).catch((error: unknown) => Promise.reject(needsInspection(error) ? new OffshoreError('leased') : error));
  const impatient = { ...deps, recalls: { change: once } };
  const runAll = async <Item>(c: Context, items: readonly Item[], run: (item: Item) => Promise<BatchAnswer>): Promise<Response> => {
    mustLead(deps.raft);
    return answerJson(c, { results: await inRaft(c, () => Promise.all(items.map((item) => resultOf(() => run(item))))) } satisfies BatchesAnswer);
  };
  mount(app, 'batches', async (c, signal) => {
    const { batches } = await readJson(c, batchesRequest, limits.jsonBodyBytesMax, signal);
    return runAll(c, batches, (batch) => runBatch(c, frameOf(c).caller, mustFitSchema(batch, batchRequest), impatient, signal));
  });
  mount(app, 'mediatedBatches', async (c, signal) => {
    const { credentials, batches } = await readJson(c, mediatedBatchesRequest, limits.jsonBodyBytesMax, signal);
    const [{ connection }, { gate }] = [knockOf(c), frameOf(c)];
    const callers = new Map<number, Promise<RouteCaller>>();
    const authorize = async (at: number): Promise<RouteCaller> => {
      const { header, value } = mustFitSchema(credentials[at], mediatedCredential);
      return authorizeRoute(gate, 'batch', { connection, header: (name) => (name === header ? value : undefined) });
    };
    return runAll(c, batches, async ({ credential, batch }) => {
      const caller = callers.get(credential) ?? authorize(credential);
      callers.set(credential, caller);
      return runBatch(c, await caller, mustFitSchema(batch, batchRequest), impatient, signal);
    });
  });
}

async function registerSession(c: Context, deps: BatchApiDeps, signal: AbortSignal): Promise<Response> {
  await readJson(c, empty, limits.jsonBodyBytesMax, signal);
  const result = await register(sessionOwner(frameOf(c).caller.by), deps, signal);
  assert(result.kind === 'session', 'register-session answers with a session');
  return answerJson(c, { session: result.session, begin: firstSequence((deps.drawSecret ?? drawSecret)()) } satisfies SessionAnswer);
}

/**
 * Session numbers follow from the log, so that other clients can guess them. Outcomes are kept under sequence numbers: with a first one out of 2^51, no other
 * client can use up the next ones, or be told what became of earlier ones (docs/decisions/0130). It is always as long, in JSON and in the log.
 */
function firstSequence(secret: string): number {
  return 2 ** 51 + Number.parseInt(secret.slice(0, 13), 16) % 2 ** 51;
}

/** When there are too many sessions, idle ones are evicted in the same entry, or else those of the user who has the most. */
async function register(user: string, deps: BatchApiDeps, signal: AbortSignal): Promise<CommandResult> {
  const registration = { kind: 'register-session', user } as const;
  try {
    return (await deps.proposer.one(registration, signal, 'frees')).results;
  } catch (error) {
    if (!isOffshoreError(error, 'sessions-full')) throw error;
    const evictions = await readLocal(deps.raft, (queries) => evictionsFor(user, queries));
    if (evictions.length === 0) throw error;
    const { results } = await deps.proposer.propose([...evictions, registration], signal, 'frees');
    const result = mustExist(results.at(-1), 'one result a command');
    if (result.kind === 'refused') throw new OffshoreError(result.code, result.details);
    return result;
  }
}

async function evictionsFor(user: string, queries: MetaQueries): Promise<readonly Command[]> {
  const idle = await queries.sessionsIdle(limits.sessionsEvictedAtOnce);
  if (idle.length > 0) return [{ kind: 'expire-sessions', sessions: idle.map((each) => each.session) }];
  const crowding = await queries.pinned((view) => sessionsToEvict(view, user, limits.sessionsEvictedAtOnce));
  return crowding.map((session) => ({ kind: 'close-session', session }));
}

async function closeSession(c: Context, { raft, proposer }: BatchApiDeps, signal: AbortSignal): Promise<Response> {
  const request = await readJson(c, closeSessionRequest, limits.jsonBodyBytesMax, signal);
  // Numbers of sessions can be guessed, also before they are given out.
  const owner = await readLocal(raft, (queries) => queries.pinned(async (view) => view.get(sessionTable, request.session)?.user));
  const { by } = frameOf(c).caller;
  if (owner === undefined && by !== undefined) {
    mustLead(raft);
    return answerJson(c, {});
  }
  if (owner !== undefined && owner !== sessionOwner(by)) throw new OffshoreError('permission-denied', { reason: 'the session belongs to another key' });
  await proposer.one({ kind: 'close-session', session: request.session }, signal, 'frees');
  return answerJson(c, {});
}

async function runBatch(c: Context, caller: RouteCaller, sent: BatchRequest, deps: BatchApiDeps, signal: AbortSignal): Promise<BatchAnswer> {
  if (caller.by === undefined) deps.onKeyless?.(knockOf(c).connection.address);
  const request = sent.directories === undefined ? sent : resolvePrecondition(sent, caller, deps.raft);
  const command = toCommand(request, { holder: holderOf(c), level: metaMachine(deps.raft).level(), takesBodies: deps.takesBodies ?? (() => true) }, caller);
  checkBatch(command);
  if (command.operations.some(isJournalRecord)) mustBeReplayable(deps);
  if (caller.by !== undefined && command.operations.some(copiesPast)) await mustHaveBeenOpen({ ...frameOf(c), caller }, command, deps);
  if ((caller.actor?.uid ?? 0) !== 0) await mustHaveBeenWithinReach({ ...frameOf(c), caller }, command, deps);
  const { index, results } = await deps.recalls.change(command, signal, frees(command) ? 'frees' : 'ordinary');
  assert(results.kind === 'batch', 'a batch answers with outcomes');
  if (command.holder === undefined) return { index, outcomes: results.outcomes };
  const outcomes = await rejectLeasesWithQuotas(command, results.outcomes, deps, signal);
  await recallLeasesWithQuotas(command, deps, signal);
  return { index, outcomes };
}

function isJournalRecord(operation: Operation): boolean {
  return operation.kind === 'journal' && operation.record.length > 0;
}

/** The mount then stores the bytes itself, so that `fsync` reports the error. */
function mustBeReplayable({ raft, canStore }: BatchApiDeps): void {
  mustLead(raft);
  if (canStore?.() === false) throw new OffshoreError('busy', { reason: 'the seeders cannot store a journal at the moment' });
}

function copiesPast(operation: Operation): operation is Extract<Operation, { kind: 'copy-node' }> {
  return operation.kind === 'copy-node' && operation.source.until !== undefined;
}

async function mustHaveBeenOpen(frame: Frame, { operations }: BatchCommand, { raft }: BatchApiDeps): Promise<void> {
  for (const { source } of operations.filter(copiesPast)) {
    mustLead(raft);
    await readLocal(raft, (queries) => queriesForFrame(frame, queries).mustHaveBeenAccessible(source));
  }
}

async function mustHaveBeenWithinReach(frame: Frame, { operations }: BatchCommand, { raft }: BatchApiDeps): Promise<void> {
  const inos = singlesOf(operations).flatMap((each) => (each.kind === 'attach' ? [each.ino] : each.kind === 'copy-node' ? [each.source.ino] : []));
  if (inos.length === 0) return;
  mustLead(raft);
  await readLocal(raft, (queries) => queriesForFrame(frame, queries).mustHaveBeenWithinReach(inos));
}

function toCommand(request: BatchRequest, { holder, level, takesBodies }: { readonly holder: string | undefined; readonly level: number; readonly takesBodies: () => boolean }, { by, user = anyone }: RouteCaller): BatchCommand {
  const { session } = request;
  return { kind: 'batch', operation: request.operationId, user, operations: request.operations.map((operation) => forLevel(toOperation(operation, takesBodies), level)), ...(by === undefined ? {} : { by }), ...(session === undefined ? {} : { session }), ...(holder === undefined ? {} : { holder }) };
}

function toOperation(operation: WireOperation, takesBodies: () => boolean): Operation {
  return operation.kind === 'together' ? { ...operation, operations: operation.operations.map((each) => toGrouped(each, takesBodies)) } : toSingle(operation, takesBodies);
}

function toGrouped(operation: WireSingleOperation, takesBodies: () => boolean): GroupedOperation {
  const single = toSingle(operation, takesBodies);
  if (!isGrouped(single)) throw new OffshoreError('bad-request', { field: 'operations', problem: `must not include ${single.kind} in a transaction` });
  return single;
}

function toSingle(operation: WireSingleOperation, takesBodies: () => boolean): SingleOperation {
  if (operation.kind === 'journal') {
    const { base64, ...target } = operation;
    return { ...target, record: mustDecode(base64, 'base64') };
  }
  if (operation.kind !== 'publish') return operation;
  const { content } = operation;
  if (content.kind !== 'inline') return { ...operation, content };
  const { base64, ...rest } = content;
  // `apply` refuses an empty body with `reupload`. A refusal here would hide the outcome of an earlier attempt.
  const isRefused = rest.storageClass !== undefined && !takesBodies();
  return { ...operation, content: { ...rest, bytes: mustDecode(isRefused ? '' : base64, 'content.base64') } };
}

function mustDecode(base64: string, field: string): Uint8Array {
  const bytes = decodeJsonBytes(base64);
  if (bytes === undefined) throw new OffshoreError('bad-request', { field, problem: 'must be valid base64' });
  return bytes;
}

/** Removing must work on a tracker that is short of space (G8). */
function frees(command: BatchCommand): boolean {
  return singlesOf(command.operations).every((each) => ['remove', 'close-upload', 'drop-lease', 'journal'].includes(each.kind) && !isJournalRecord(each));
}
