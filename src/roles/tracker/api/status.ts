// The status route: what this tracker knows, or what the leader knows when this one follows. The leader alone has heard the seeders.

import type { Context, Hono } from 'hono';
import { mustExist } from '../../../base/assert.ts';
import { ignoreOffshoreError } from '../../../base/errors.ts';
import { sendWithin } from '../../../rpc/send-within.ts';
import { parseJson } from '../../../protocol/problem.ts';
import { limits } from '../../../base/limits.ts';
import type { Layout, SeederInfo } from '../../../model/layout.ts';
import { pathTo } from '../../../protocol/routes.ts';
import type { Message } from '../../../protocol/send.ts';
import { type ClusterStatus, type SeederStatus, statusQuery } from '../../../protocol/status-api.ts';
import { answerJson, mount, readQuery } from '../../http/exchange.ts';
import { backupStatusOf } from '../backup/target-api.ts';
import { placesOf } from '../core/seeder-plan.ts';
import type { TrackerDomain } from '../domain/tracker-domain.ts';
import { encryptionStatusOf } from '../encryption/progress.ts';
import type { HealthMemo } from '../health-memo.ts';
import type { LayoutMemo } from '../layout-memo.ts';
import { classHealth } from '../inventory-view.ts';
import type { Roster } from '../roster.ts';
import { readLocal } from '../tracker-raft.ts';
import { seeTrackers, toTrackerStatuses, type TrackerViewDeps, clockNote } from '../tracker-view.ts';
import { accessFact } from '../../../storage/meta/core/access/records.ts';
import type { ChangeRate } from '../change-rate.ts';
import type { Proposer } from '../proposer.ts';

export interface StatusDeps extends TrackerViewDeps {
  readonly roster: Roster;
  readonly layouts: LayoutMemo;
  readonly health: HealthMemo;
  readonly proposer?: Pick<Proposer, 'time'>;
  readonly domain?: Pick<TrackerDomain, 'status'>;
  readonly changeRate?: Pick<ChangeRate, 'lastDay'>;
}

export function mountStatusApi(app: Hono, deps: StatusDeps): void {
  mount(app, 'status', (c, signal) => status(c, deps, signal));
}

async function status(c: Context, deps: StatusDeps, signal: AbortSignal): Promise<Response> {
  const { ask } = readQuery(c, statusQuery);
  const leader = deps.raft.status().leader;
  if (ask === 'leader' && leader !== undefined && !deps.raft.isLeader()) {
    const answer = await askLeader(leader.url, deps, signal);
    if (answer !== undefined) return answerJson(c, answer);
    const { leader: _, ...own } = await clusterStatus(deps, signal);
    return answerJson(c, own satisfies ClusterStatus);
  }
  return answerJson(c, await clusterStatus(deps, signal));
}

async function askLeader(url: string, deps: StatusDeps, signal: AbortSignal): Promise<unknown> {
  try {
    const message: Message = { to: url, method: 'GET', path: pathTo('status', {}, { ask: 'here' }), headers: {}, body: [] };
    const answer = await sendWithin(message, limits.nodeProbeMsMax, deps, signal);
    return answer.status === 200 ? parseJson(answer) : undefined;
  } catch {
    // The leader may have died a moment ago: what this tracker knows is then the best answer, and it names no leader it cannot reach.
    signal.throwIfAborted();
    return undefined;
  }
}

async function clusterStatus(deps: StatusDeps, signal: AbortSignal): Promise<ClusterStatus> {
  const seen = await seeTrackers(deps, signal);
  const starting = new Set(seen.flatMap(({ self }) => self?.startingSeeders ?? []));
  const clock = deps.raft.leadership() && await deps.proposer?.time.status(signal).catch(ignoreOffshoreError);
  const raft = deps.raft.status();
  const leadership = deps.raft.leadership();
  if (leadership === undefined) deps.roster.leave();
  else deps.roster.enter(leadership);
  // So that a seeder that hangs shows sooner.
  deps.roster.holds.releaseAll();
  const domain = deps.domain?.status();
  return readLocal(deps.raft, async (queries) => {
    const totals = await queries.totals();
    const fact = await queries.pinned(async (view) => view.get(accessFact, 'only'));
    const layout = await deps.layouts.read(queries);
    const classes = await deps.health.read({ term: leadership?.term, layout: layout.version }, () => Promise.all(layout.classes.map((each) => classHealth(queries, deps.roster, each))));
    return {
      cluster: mustExist(raft.cluster, 'a running tracker knows its cluster'),
      index: await queries.index(),
      ...(raft.leader === undefined ? {} : { leader: raft.leader.name }),
      trackers: toTrackerStatuses(seen, raft, clock?.wallMs),
      seeders: layout.seeders.filter((seeder) => seeder.state !== 'removed').map((seeder) => ({ ...seederStatus(seeder, layout, deps), ...(starting.has(seeder.name) && { starting: true as const }), ...clockNote(deps.roster.wallMsOf(seeder.id), clock?.wallMs) })),
      ...(clock && { clock }),
      classes,
      repair: deps.roster.repairQueue(),
      access: fact?.access ?? 'open',
      ...(fact === undefined ? {} : { secret: { number: fact.authority.number, copy: fact.secret === 'saved' ? 'saved' : 'unsaved' } }),
      ...await queries.pinned(async (view) => backupStatusOf(view, clock?.wallMs ?? Math.floor(deps.clock.wallMs()))),
      ...await encryptionStatusOf(seen, deps),
      ...(domain && { domain }),
      ...(deps.changeRate && { changesPerDay: deps.changeRate.lastDay() }),
      ...totals.tree,
    };
  });
}

/** Whether its silence is news. A seeder that has finished draining may be switched off. */
function isNeeded({ id, state }: SeederInfo, layout: Layout): boolean {
  if (state !== 'draining') return state === 'up' || state === 'cordoned';
  const { partitions, leaving } = placesOf(layout.classes, id);
  return partitions + leaving > 0;
}

/** Only a leader has heard anything; elsewhere the state in the layout stands as it is. */
function seederStatus(seeder: SeederInfo, layout: Layout, deps: StatusDeps): SeederStatus {
  const { name, url, zone, state } = seeder;
  const space = deps.roster.space(seeder.id);
  const suspect = deps.raft.isLeader() && deps.roster.silentMs(seeder.id) >= limits.suspectMs && isNeeded(seeder, layout);
  const isListed = layout.classes.length === 0 || layout.classes.some(({ partitions }) => partitions.some(({ now }) => now.includes(seeder.id)));
  return { name, url, zone, state: suspect ? 'suspect' : state, ...space, ...(isListed ? {} : { unlisted: true }), ...(deps.roster.isAsking(name) ? { wiped: true } : {}) };
}
