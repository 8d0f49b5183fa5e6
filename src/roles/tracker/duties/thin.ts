// Duty of the leader: discards the bytes of versions that were written in quick succession, as they age. It only
// proposes candidates; `apply` validates each again.

import { sleep } from '../../../async/sleep.ts';
import type { Clock } from '../../../base/clock.ts';
import { limits } from '../../../base/limits.ts';
import { partsOf } from '../../../base/parts.ts';
import type { Logger } from '../../../observe/log.ts';
import type { Leadership } from '../../../raft/driver/raft-status.ts';
import type { Command, CommandResult } from '../../../storage/meta/core/command.ts';
import type { ThinningCursors } from '../../../storage/meta/query-thinning.ts';
import type { Proposer } from '../proposer.ts';
import { readStored, type TrackerRaft } from '../tracker-raft.ts';
import type { Duty } from './duty.ts';

export interface ThinnerDeps {
  readonly raft: Pick<TrackerRaft, 'useMachine'>;
  readonly proposer: Pick<Proposer, 'propose' | 'clusterAge'>;
  readonly clock: Clock;
  readonly log: Logger;
}

export class Thinner implements Duty {
  readonly name = 'thin';
  readonly restMs = limits.collectRestMs;
  readonly wokenBy = ['any-entry'] as const;
  readonly #deps: ThinnerDeps;
  /** A new leader begins with the oldest change. */
  #cursors: ThinningCursors | undefined;

  constructor(deps: ThinnerDeps) {
    this.#deps = deps;
  }

  /** Sleeps after each page in proportion to the work, because clients wait for the same log. */
  async round(_: Leadership, signal: AbortSignal): Promise<number | undefined> {
    const { raft, proposer, clock, log } = this.#deps;
    for (let page = 0; page < limits.thinPagesMax; page += 1) {
      const startMs = clock.monotonicMs();
      const age = proposer.clusterAge();
      const { due, restFactor } = await readStored(raft, async (queries) => ({
        due: await queries.thinnable(this.#cursors, age),
        restFactor: (await queries.facts())?.settings.restFactor ?? limits.restFactor,
      }));
      const commands = toCommands(due);
      if (commands.length > 0) {
        const { results, index } = await proposer.propose(commands, signal, 'frees');
        const { accepted, skipped } = sumOf(results);
        if (accepted > 0) log.info('state.thinned', { versions: accepted, index });
        // One entry releases a limited amount, so the rest is proposed again, unless nothing was accepted.
        if (accepted > 0 && skipped > 0) continue;
      }
      this.#cursors = due.next;
      if (due.rest === 'none') return due.dueAge === undefined ? undefined : due.dueAge - age;
      await sleep(Math.min(limits.collectTurnRestMsMax, restFactor * (clock.monotonicMs() - startMs)), clock, signal);
    }
    return this.restMs;
  }
}

function toCommands({ versions, files }: Omit<Extract<Command, { kind: 'thin' }>, 'kind'>): readonly Command[] {
  const itemsPerCommand = limits.collectCommandItemsMax;
  return [
    ...partsOf(versions, itemsPerCommand).map((part) => ({ kind: 'thin', versions: part, files: [] }) as const),
    ...partsOf(files, itemsPerCommand).map((part) => ({ kind: 'thin', versions: [], files: part }) as const),
  ];
}

function sumOf(results: readonly CommandResult[]): { readonly accepted: number; readonly skipped: number } {
  const counted = results.flatMap((result) => (result.kind === 'counted' ? [result] : []));
  return {
    accepted: counted.reduce((sum, { accepted }) => sum + accepted, 0),
    skipped: counted.reduce((sum, { skipped }) => sum + skipped, 0),
  };
}
