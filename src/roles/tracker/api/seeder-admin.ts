// Routes by which an administrator looks after seeders. Leader only: nobody else has heard them.

import type { Hono } from 'hono';
import { limits } from '../../../base/limits.ts';
import { type Layout, type SeederInfo, zoneOf } from '../../../model/layout.ts';
import { seederChangeRequest, type SeederRow, type SeedersAnswer } from '../../../protocol/seeder-admin-api.ts';
import { answerJson, frameOf, mount, readJson } from '../../http/exchange.ts';
import { placesOf } from '../core/seeder-plan.ts';
import { mustLead } from '../must-lead.ts';
import type { Roster } from '../roster.ts';
import { SeederChanges, type SeederChangesDeps } from '../seeder-changes.ts';
import { readState } from '../tracker-raft.ts';
import { requireParty } from '../../http/gate.ts';
import { auditCommand } from '../access/route-helpers.ts';

export function mountSeederAdminApi(app: Hono, deps: SeederChangesDeps, changes: SeederChanges): void {
  mount(app, 'seeders', async (c, signal) => {
    deps.roster.enter(mustLead(deps.raft));
    // `repair --wait` waits for a new heartbeat of each.
    deps.roster.holds.releaseAll();
    const { index, value: layout } = await readState(deps.raft, signal, (queries) => deps.layouts.read(queries));
    const seeders = layout.seeders.filter((seeder) => seeder.state !== 'removed').map((seeder) => toRow(seeder, layout, deps.roster));
    return answerJson(c, { index, seeders } satisfies SeedersAnswer);
  });
  mount(app, 'changeSeeder', async (c, signal) => {
    const request = await readJson(c, seederChangeRequest, limits.jsonBodyBytesMax, signal);
    const { caller, gate } = frameOf(c);
    const { kind, seeder, ...how } = request.change;
    if (kind === 'remove') requireParty('admin', caller, gate);
    if (request.mode === 'run' && caller.by !== undefined) {
      const { value: known } = await readState(deps.raft, signal, (queries) => queries.seeder(seeder));
      await auditCommand(c, deps, ['seeder', kind, known?.name ?? `#${seeder}`, ...Object.values(how)].join(' '), signal);
    }
    return answerJson(c, await changes.run(request, signal, caller.user));
  });
}

function toRow(seeder: SeederInfo, layout: Layout, roster: Roster): SeederRow {
  const { id, name, url, capacityBytes, label } = seeder;
  const space = roster.space(id);
  const heard = space === undefined ? {} : {
    usedBytes: space.chunkBytes - (space.savedBytes ?? 0), freeBytes: space.freeBytes, condition: space.condition, silentMs: Math.round(roster.sinceHeartbeatMs(id)),
    wantedChunks: space.upkeep.wantedChunks, wantedBytes: space.upkeep.wantedBytes,
  };
  return { id, name, url, state: stateOf(seeder, roster), zone: zoneOf(seeder), zoneFrom: label === undefined ? 'itself' : 'label', capacityBytes, ...placesOf(layout.classes, id), ...heard };
}

function stateOf({ id, name, state }: SeederInfo, roster: Roster): SeederRow['state'] {
  if (roster.isAsking(name)) return 'wiped';
  return state === 'up' && roster.silentMs(id) >= limits.suspectMs ? 'suspect' : state;
}
