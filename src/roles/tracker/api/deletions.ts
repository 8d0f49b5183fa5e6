// What seeders ask the log before they delete anything, and what they report for it to condemn (docs/ARCHITECTURE.md, "Deletion"). Nothing here deletes.

import type { Context, Hono } from 'hono';
import { Mutex } from '../../../async/mutex.ts';
import type { LogIndex } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import { partsOf } from '../../../base/parts.ts';
import { type StraysRequest, straysRequest, type VerdictsAnswer, verdictsRequest } from '../../../protocol/collection-api.ts';
import type { Command } from '../../../storage/meta/core/command.ts';
import { answerJson, mount, readJson } from '../../http/exchange.ts';
import { judgeStrays } from '../core/strays.ts';
import { mustLead } from '../must-lead.ts';
import type { Proposer } from '../proposer.ts';
import type { StrayWatch } from '../stray-watch.ts';
import { readLocal, readState, type TrackerRaft } from '../tracker-raft.ts';
import { mustBeKnown } from './seeders.ts';

export interface DeletionApiDeps {
  readonly raft: TrackerRaft;
  readonly proposer: Pick<Proposer, 'propose'>;
  readonly strays: StrayWatch;
}

export function mountDeletionApi(app: Hono, deps: DeletionApiDeps): void {
  /** The seeders of a partition report the same strays: whoever comes later finds them condemned. */
  const reporting = new Mutex({ waitersMax: limits.strayReportsWaitingMax });
  mount(app, 'verdicts', (c, signal) => verdicts(c, deps.raft, signal));
  mount(app, 'strays', async (c, signal) => {
    const request = await readJson(c, straysRequest, limits.jsonBodyBytesMax, signal);
    mustLead(deps.raft);
    await mustBeKnown(c, deps.raft, request.seeder, request.incarnation);
    await reporting.run(signal, () => condemnStrays(request, deps, signal));
    return answerJson(c, {});
  });
}

async function verdicts(c: Context, raft: TrackerRaft, signal: AbortSignal): Promise<Response> {
  const { classCode, chunks } = await readJson(c, verdictsRequest, limits.jsonBodyBytesMax, signal);
  const { index, value } = await readState(raft, signal, (queries) => queries.verdicts(classCode, chunks));
  return answerJson(c, { index, verdicts: value } satisfies VerdictsAnswer);
}

async function condemnStrays({ classCode, chunks, cursor, abandoned }: StraysRequest, deps: DeletionApiDeps, signal: AbortSignal): Promise<void> {
  const { aged, hurried } = await readLocal(deps.raft, async (queries) => judgeStrays({
    strays: chunks, cursor, verdicts: await queries.verdicts(classCode, chunks.map(({ chunk }) => chunk)), ...await deps.strays.bounds(queries),
    ...(abandoned === true ? { aged: Number.MAX_SAFE_INTEGER as LogIndex } : {}),
  }));
  const command = (grace: 'kept' | 'skipped') => (part: typeof chunks): Command => ({ kind: 'condemn', grace, chunks: part.map(({ chunk, bytes }) => ({ classCode, chunk, bytes })) });
  const commands = [...partsOf(aged, limits.collectCommandItemsMax).map(command('kept')), ...partsOf(hurried, limits.collectCommandItemsMax).map(command('skipped'))];
  if (commands.length > 0) await deps.proposer.propose(commands, signal, 'frees');
}
