// Routes for seeders: register, heartbeat, sign out on the leader; feed and listings on any tracker.

import type { Context, Hono } from 'hono';
import { assert, mustExist } from '../../../base/assert.ts';
import { OffshoreError } from '../../../base/errors.ts';
import { type ClusterId, type LogIndex, type SeederId, type NodeName } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import type { Encryption } from '../../../model/encryption.ts';
import type { SeederInfo } from '../../../model/layout.ts';
import { type HeartbeatAnswer, heartbeatRequest, type RegisterAnswer, type RegisterRequest, registerRequest, signOutRequest } from '../../../protocol/heartbeat-api.ts';
import { liveQuery, type SlicesAnswer, slicesQuery } from '../../../protocol/inventory-api.ts';
import { encryptionFact } from '../../../storage/meta/core/encryption/records.ts';
import { answerJson, mount, readJson, readQuery } from '../../http/exchange.ts';
import { mustLead } from '../must-lead.ts';
import type { Proposer } from '../proposer.ts';
import type { Roster } from '../roster.ts';
import { refuseEmptied, refuseSecond } from '../seeder-refusals.ts';
import type { StrayWatch } from '../stray-watch.ts';
import { metaMachine, readLocal, readState, readStored, type TrackerRaft } from '../tracker-raft.ts';
import { mustMatchSeeder } from '../access/route-helpers.ts';

export interface SeederApiDeps {
  readonly raft: TrackerRaft;
  readonly proposer: Proposer;
  readonly roster: Roster;
  readonly strays: StrayWatch;
}

export function mountSeederApi(app: Hono, deps: SeederApiDeps): void {
  mount(app, 'register', (c, signal) => register(c, deps, signal));
  mount(app, 'heartbeat', (c, signal) => heartbeat(c, deps, signal));
  mount(app, 'signOut', (c, signal) => signOut(c, deps, signal));
  mount(app, 'live', (c, signal) => live(c, deps.raft, signal));
  mount(app, 'slices', (c, signal) => slices(c, deps.raft, signal));
}

async function register(c: Context, deps: SeederApiDeps, signal: AbortSignal): Promise<Response> {
  const sent = await readJson(c, registerRequest, limits.jsonBodyBytesMax, signal);
  const request = { ...sent, name: mustMatchSeeder(c, sent) as NodeName };
  deps.roster.enter(mustLead(deps.raft));
  const encryptionOf = (): Encryption | undefined => metaMachine(deps.raft).rows.get(encryptionFact, 'only');
  if (request.canEncrypt === undefined && encryptionOf() !== undefined) throw new OffshoreError('version-unsupported', { hint: 'Upgrade this seeder.' }, { message: 'The cluster is encrypted, but this program cannot encrypt its disk' });
  const known = await readLocal(deps.raft, (queries) => queries.seeders());
  const namesake = known.find((seeder) => seeder.name === request.name && seeder.state !== 'removed');
  if (namesake !== undefined) mustBeItsOwn(namesake, request, known, deps.roster);
  const capacityBytes = namesake === undefined || isNewCapacity(namesake, request.capacityBytes) ? request.capacityBytes : namesake.capacityBytes;
  const { results } = await deps.proposer.one({ kind: 'register-seeder', ...request, capacityBytes }, signal, 'frees');
  assert(results.kind === 'seeder', 'register-seeder answers with a seeder');
  deps.roster.forgetReports(results.seeder);
  if (namesake === undefined) deps.roster.forgetAsking(request.name);
  const { index, value } = await readState(deps.raft, signal, (queries) => queries.seeder(results.seeder));
  const seeder = mustExist(value, 'a registered seeder is in the state');
  const cluster = mustExist(deps.raft.status().cluster, 'a running tracker knows its cluster') as ClusterId;
  const keyGeneration = encryptionOf()?.seederGeneration;
  return answerJson(c, { index, cluster, seeder, ...(keyGeneration !== undefined && { keyGeneration }) } satisfies RegisterAnswer);
}

async function heartbeat(c: Context, deps: SeederApiDeps, signal: AbortSignal): Promise<Response> {
  const beat = await readJson(c, heartbeatRequest, limits.jsonBodyBytesMax, signal);
  const leadership = mustLead(deps.raft);
  const known = await mustBeKnown(c, deps.raft, beat.seeder, beat.incarnation);
  const resend = deps.roster.hear(leadership, beat);
  if (known.state === 'up' && isNewCapacity(known, beat.totalBytes)) await deps.proposer.one({ kind: 'register-seeder', ...known, capacityBytes: beat.totalBytes }, signal, 'frees');
  if (resend === 'changes' && beat.holdMs !== undefined) await maybeHold(beat.seeder, beat.holdMs, deps, signal);
  const doubts = deps.roster.takeDoubts(beat.seeder);
  const reportSum = beat.reportSum === undefined ? undefined : deps.roster.reportSum(beat.seeder);
  const answer = await readStored(deps.raft, async (queries): Promise<HeartbeatAnswer> => {
    const { aged, hurried, kept } = await deps.strays.bounds(queries);
    const orders = { ...await queries.upkeepOrders(), straysBefore: Math.max(aged, hurried) as LogIndex, ...(kept > 0 && { keptBefore: kept }) };
    return { index: await queries.index(), layout: await queries.layoutVersion(), resend, orders, ...(deps.raft.isQuiet ? { quiet: true } : {}), ...(doubts.length === 0 ? {} : { doubts }), ...(reportSum === undefined ? {} : { reportSum }) };
  });
  return answerJson(c, answer);
}

/** With a short grace, the orders change too quickly for a long hold. */
async function maybeHold(seeder: SeederId, askedMs: number, { raft, roster, strays }: SeederApiDeps, signal: AbortSignal): Promise<void> {
  const { graceMs } = await readStored(raft, (queries) => strays.bounds(queries));
  const holdMs = Math.min(askedMs, limits.heartbeatHoldMs, graceMs * limits.heartbeatHoldGraceShare);
  if (raft.isQuiet && !roster.hasDoubts(seeder)) await roster.holds.hold(seeder, holdMs, signal);
}

/** Throws when the name belongs to another seeder: one that runs somewhere else, or one whose data is not on the disk of this one. */
function mustBeItsOwn(namesake: SeederInfo, request: RegisterRequest, known: readonly SeederInfo[], roster: Roster): void {
  const isKnown = known.some((seeder) => seeder.incarnation === request.incarnation);
  const isElsewhere = namesake.url !== request.url;
  // After a goodbye it may come back at another address at once; after a crash as soon as its silence is noticed.
  const runs = isKnown ? namesake.state !== 'maintenance' && roster.isAlive(namesake.id) : roster.mayBeAlive(namesake);
  if (isElsewhere && runs) throw refuseSecond(namesake, { url: request.url, disk: isKnown ? 'copy' : 'own' });
  if (isKnown) return;
  // It asks every second: that is nothing for the log.
  roster.hearAsking(namesake.name);
  throw refuseEmptied(namesake, request.url);
}

/** Disks report a little more or less from day to day; that is no reason to plan anew. */
function isNewCapacity({ capacityBytes }: SeederInfo, bytes: number): boolean {
  return Math.abs(bytes - capacityBytes) > capacityBytes * limits.capacityChangeShare;
}

/** `maintenance` keeps its partitions: it is expected back within the time of the option. */
async function signOut(c: Context, deps: SeederApiDeps, signal: AbortSignal): Promise<Response> {
  const request = await readJson(c, signOutRequest, limits.jsonBodyBytesMax, signal);
  mustLead(deps.raft);
  const seeder = await mustBeKnown(c, deps.raft, request.seeder, request.incarnation);
  // First, so that no duty takes the last heartbeat for a return.
  deps.roster.signOff(seeder.id);
  if (seeder.state === 'up') await deps.proposer.one({ kind: 'seeder-state', seeder: seeder.id, state: 'maintenance' }, signal, 'frees');
  return answerJson(c, {});
}

/** The seeder as the state has it, if it is the one that has the id now. */
export async function mustBeKnown(c: Context, raft: TrackerRaft, id: SeederId, incarnation: string): Promise<SeederInfo> {
  const known = await readStored(raft, (queries) => queries.seeder(id));
  if (known === undefined) throw new OffshoreError('not-found', { seeder: id });
  if (known.incarnation !== incarnation) throw new OffshoreError('wiped-seeder', { name: known.name });
  if (mustMatchSeeder(c, known) !== known.name) throw new OffshoreError('permission-denied', { name: known.name });
  if (known.state === 'removed') throw new OffshoreError('member-removed', { name: known.name });
  return known;
}

async function live(c: Context, raft: TrackerRaft, signal: AbortSignal): Promise<Response> {
  const { class: code, partition, through, of, after } = readQuery(c, liveQuery);
  const request = { classCode: code, partition, limit: limits.livePageMax, ...(through === undefined ? {} : { through }), ...(of === undefined ? {} : { of: Math.max(1, of) }), ...(after === undefined ? {} : { after }) };
  const { value } = await readState(raft, signal, (queries) => queries.live(request));
  return answerJson(c, value);
}

async function slices(c: Context, raft: TrackerRaft, signal: AbortSignal): Promise<Response> {
  const { class: code, partition } = readQuery(c, slicesQuery);
  const { value } = await readState(raft, signal, (queries) => queries.sliceDigests(code, partition));
  return answerJson(c, { index: value.index, slices: value.slices.map(({ slice, slots }) => ({ slice, slots })) } satisfies SlicesAnswer);
}
