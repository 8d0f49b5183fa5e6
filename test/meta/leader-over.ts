// The leader's part in moves and restores, over a state that applies every command at once.

import { OffshoreError } from '../../src/base/errors.ts';
import type { Outcome } from '../../src/model/operation.ts';
import { TreeInspector, type TreeWorkDeps } from '../../src/roles/tracker/sharing/tree-inspector.ts';
import type { BatchCommand, Command } from '../../src/storage/meta/core/command.ts';
import { ManualClock } from '../support/manual-clock.ts';
import type { StateWorld } from './state-world.ts';

export function leaderOver(state: StateWorld, beforeProposal?: (command: Command) => Promise<void>): TreeWorkDeps {
  const one = async (command: Command) => {
    await beforeProposal?.(command);
    const results = await state.command(command);
    if (results.kind === 'refused') throw new OffshoreError(results.code, results.details);
    return { index: state.index, results };
  };
  const raft = { useMachine: async (use) => use(state.machine) } as TreeWorkDeps['raft'];
  return { raft, proposer: { one }, clock: new ManualClock() };
}

export async function runAtLeader(leader: TreeWorkDeps, batch: BatchCommand): Promise<readonly Outcome[]> {
  const { signal } = new AbortController();
  const { results } = await new TreeInspector(leader).change(
    batch,
    (each) => leader.proposer.one(each, signal),
    signal,
  );
  if (results.kind !== 'batch') throw new Error(JSON.stringify(results));
  return results.outcomes;
}
