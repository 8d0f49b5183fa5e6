// The route by which root gives up journals that cannot be replayed, and so unblocks their trees.

import type { Hono } from 'hono';
import { limits } from '../../../base/limits.ts';
import type { DiscardJournalsAnswer } from '../../../protocol/lease-api.ts';
import { empty } from '../../../protocol/schema/values.ts';
import { answerJson, mount, readJson } from '../../http/exchange.ts';
import { noteDeed } from '../access/desk.ts';
import { mustLead } from '../must-lead.ts';
import type { ReplayDeps } from './replay.ts';
import type { Replayer } from './replayer.ts';

export function mountJournalApi(app: Hono, replayer: Replayer, deps: Pick<ReplayDeps, 'raft' | 'proposer'>): void {
  mount(app, 'discardJournals', async (c, signal) => {
    await readJson(c, empty, limits.jsonBodyBytesMax, signal);
    mustLead(deps.raft);
    await noteDeed(c, deps, 'discard journals', signal);
    return answerJson(c, { discarded: await replayer.discardAll(signal) } satisfies DiscardJournalsAnswer);
  });
}
