// Routes about the past. What was readable then is asked for with `at` on the routes of the namespace.

import type { Context, Hono } from 'hono';
import type { InferOutput } from 'valibot';
import type { WallMillis } from '../../../base/ids.ts';
import type { UndoTarget } from '../../../model/history.ts';
import type { When } from '../../../model/when.ts';
import {
  type LogAnswer, logQuery, type MomentAnswer, momentQuery, type RemovedAnswer, removedQuery, type SnapshotsAnswer, type UndoAnswer, undoQuery, type VersionsAnswer, versionsQuery,
} from '../../../protocol/history-api.ts';
import { hex, readHex } from '../../../storage/meta/core/records/key.ts';
import type { PathLookup, Footprint } from '../../../storage/meta/core/leases/tree-footprint.ts';
import { answerJson, mount, readQuery } from '../../http/exchange.ts';
import { readState, type StateReader } from '../tracker-raft.ts';
import type { TreeRecalls } from '../tree-recalls.ts';
import { queriesForCaller } from '../access/route-helpers.ts';
import { holderOf } from './holder.ts';

type Recalls = Pick<TreeRecalls, 'read'>;

export function mountHistoryApi(app: Hono, deps: { readonly raft: StateReader; readonly recalls: Recalls }): void {
  mount(app, 'moment', (c, signal) => moment(c, deps.raft, signal));
  mount(app, 'log', (c, signal) => log(c, deps.recalls, signal));
  mount(app, 'versions', (c, signal) => versions(c, deps.recalls, signal));
  mount(app, 'removed', (c, signal) => removed(c, deps.recalls, signal));
  mount(app, 'snapshots', (c, signal) => snapshots(c, deps.raft, signal));
  mount(app, 'undo', (c, signal) => undo(c, deps.recalls, signal));
}

async function moment(c: Context, raft: StateReader, signal: AbortSignal): Promise<Response> {
  const when = toWhen(readQuery(c, momentQuery));
  const { index, value } = await readState(raft, signal, async (queries) => {
    const at = await queries.indexOf(when);
    // Whether it can be read at all is better said now than in the middle of a tree.
    await queries.stat('/', 'never', at);
    return at;
  });
  return answerJson(c, { index, at: value } satisfies MomentAnswer);
}

function toWhen({ index, time, snapshot }: InferOutput<typeof momentQuery>): When {
  if (index !== undefined) return { kind: 'index', index };
  if (time !== undefined) return { kind: 'time', wallMs: time as WallMillis };
  return snapshot === undefined ? { kind: 'now' } : { kind: 'snapshot', name: snapshot };
}

async function log(c: Context, recalls: Recalls, signal: AbortSignal): Promise<Response> {
  const { path, operation, before, ...rest } = readQuery(c, logQuery);
  const query = { ...rest, ...(path === undefined ? {} : { path }), ...(operation === undefined ? {} : { operation }), ...(before === undefined ? {} : { before }) };
  // Mounts ask for the newest change whenever a program locks a file: no lease is recalled for that.
  const reach = path === undefined && query.each === 'change' ? { looks: [] } : reachOf(path, 'tree');
  const { index, value } = await recalls.read({ holder: holderOf(c), reach }, signal, (queries) => queriesForCaller(c, queries).log(query));
  return answerJson(c, { index, ...value } satisfies LogAnswer);
}

async function versions(c: Context, recalls: Recalls, signal: AbortSignal): Promise<Response> {
  const { path, before, limit: most } = readQuery(c, versionsQuery);
  const page = { limit: most, ...(before === undefined ? {} : { before }) };
  const { index, value } = await recalls.read({ holder: holderOf(c), reach: reachOf(path, 'itself') }, signal, (queries) => queriesForCaller(c, queries).versions(path, page));
  return answerJson(c, { index, ...value } satisfies VersionsAnswer);
}

async function removed(c: Context, recalls: Recalls, signal: AbortSignal): Promise<Response> {
  const { before, limit: most } = readQuery(c, removedQuery);
  const page = { limit: most, ...(before === undefined ? {} : { before: hex(before) }) };
  const { index, value: { nodes, next } } = await recalls.read({ holder: holderOf(c), reach: 'everywhere' }, signal, (queries) => queriesForCaller(c, queries).removed(page));
  return answerJson(c, { index, nodes, ...(next === undefined ? {} : { next: readHex(next, 0, next.length) }) } satisfies RemovedAnswer);
}

/** What a client did in its tree is history as soon as it is done. */
function reachOf(path: string | undefined, extent: PathLookup['extent']): Footprint {
  return path === undefined ? 'everywhere' : { looks: [{ path, follow: 'never', extent }] };
}

async function snapshots(c: Context, raft: StateReader, signal: AbortSignal): Promise<Response> {
  const { index, value } = await readState(raft, signal, (queries) => queries.snapshots());
  return answerJson(c, { index, snapshots: value } satisfies SnapshotsAnswer);
}

async function undo(c: Context, recalls: Recalls, signal: AbortSignal): Promise<Response> {
  const target = toTarget(readQuery(c, undoQuery));
  const { index, value } = await recalls.read({ holder: holderOf(c), reach: 'everywhere' }, signal, (queries) => queriesForCaller(c, queries).planUndo(target));
  return answerJson(c, { index, plan: value } satisfies UndoAnswer);
}

function toTarget({ index, operation }: InferOutput<typeof undoQuery>): UndoTarget {
  if (operation !== undefined) return { kind: 'operation', operation };
  return index === undefined ? { kind: 'last' } : { kind: 'index', index };
}
