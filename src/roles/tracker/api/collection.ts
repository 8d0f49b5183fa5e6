// Routes by which an administrator sees what is kept although no present file needs it, and has it go without waiting for its time.

import type { Context, Hono } from 'hono';
import { limits } from '../../../base/limits.ts';
import type { SeederInfo } from '../../../model/layout.ts';
import { noUpkeep } from '../../../model/upkeep.ts';
import { type CollectionAnswer, collectionQuery, collectNowRequest, type SeederLeftovers } from '../../../protocol/collection-api.ts';
import { defaultSettings } from '../../../storage/meta/core/settings.ts';
import type { MetaQueries } from '../../../storage/meta/queries.ts';
import type { Moment } from '../../../storage/meta/query-types.ts';
import { answerJson, mount, readJson, readQuery } from '../../http/exchange.ts';
import type { Bundler } from '../duties/bundle.ts';
import { mustLead } from '../must-lead.ts';
import type { Proposer } from '../proposer.ts';
import type { Roster } from '../roster.ts';
import { metaMachine, readState } from '../tracker-raft.ts';
import { auditCommand } from '../access/route-helpers.ts';
import { seeTrackers, type TrackerViewDeps } from '../tracker-view.ts';
import { loggedOf } from '../../../storage/meta/core/content/logged-bodies.ts';

export interface CollectionApiDeps extends TrackerViewDeps {
  readonly proposer: Pick<Proposer, 'one' | 'clusterAge'>;
  readonly roster: Roster;
  readonly bundler: Pick<Bundler, 'stuck'>;
}

export function mountCollectionApi(app: Hono, deps: CollectionApiDeps): void {
  mount(app, 'collection', async (c, signal) => {
    deps.roster.enter(mustLead(deps.raft));
    const { age, index: upTo } = readQuery(c, collectionQuery);
    const asOf = age === undefined || upTo === undefined ? undefined : { age, index: upTo };
    const { index, value } = await readState(deps.raft, signal, (queries) => read(queries, deps, asOf));
    return answerJson(c, { index, ...value, ...await erasure(deps, signal) } satisfies CollectionAnswer);
  });
  mount(app, 'collectNow', (c, signal) => collectNow(c, deps, signal));
}

/** Trackers that do not respond or are short of space erase later, and are not waited for. */
async function erasure(deps: CollectionApiDeps, signal: AbortSignal): Promise<Pick<CollectionAnswer, 'erasure'>> {
  const through = loggedOf(metaMachine(deps.raft).rows).eraseThrough;
  if (through === 0) return {};
  const erased = (await seeTrackers(deps, signal)).map(({ self }) => (self?.disk === 'ample' ? self.erasedThrough : undefined) ?? through);
  return { erasure: { through, erasedThrough: Math.min(...erased) } };
}

async function collectNow(c: Context, deps: CollectionApiDeps, signal: AbortSignal): Promise<Response> {
  const { what } = await readJson(c, collectNowRequest, limits.jsonBodyBytesMax, signal);
  await auditCommand(c, deps, what === 'history' ? 'trash empty' : 'gc run --now', signal);
  await deps.proposer.one({ kind: 'collect-now', what }, signal, 'frees');
  return answerJson(c, {});
}

async function read(queries: MetaQueries, { proposer, roster, bundler }: CollectionApiDeps, asOf: Moment | undefined): Promise<Omit<CollectionAnswer, 'index'>> {
  const now = proposer.clusterAge();
  const { stuck } = bundler;
  const { waiting, oldest, due, purgeThrough } = await queries.collection(asOf ?? { age: now, index: await queries.index() }, stuck);
  const { historyAgeMs, collectGraceMs, quarantineMs } = (await queries.facts())?.settings ?? defaultSettings;
  const waited = (since: number | undefined): { readonly waitedMs?: number } => (since === undefined ? {} : { waitedMs: Math.max(0, now - since) });
  const seeders = (await queries.seeders()).filter((seeder) => seeder.state !== 'removed');
  return {
    age: now, waiting, purgeThrough, quarantineMs, ...(stuck.size === 0 ? {} : { stuckChunks: stuck.size }), seeders: seeders.map((seeder) => leftoversOf(seeder, roster)),
    history: { ...waited(oldest.change), keptMs: historyAgeMs, due: due.history }, chunks: { ...waited(oldest.chunk), keptMs: collectGraceMs, due: due.chunks },
  };
}

function leftoversOf({ id, name }: SeederInfo, roster: Roster): SeederLeftovers {
  const { freshChunks, condemnedChunks, quarantinedChunks, quarantinedBytes, purgedThrough, collectedThrough } = roster.space(id)?.upkeep ?? noUpkeep;
  return { name, presence: roster.presence(id) === 'away' ? 'away' : 'here', freshChunks, condemnedChunks, quarantinedChunks, quarantinedBytes, purgedThrough, collectedThrough };
}
