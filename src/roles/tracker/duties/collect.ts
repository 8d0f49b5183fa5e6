// Duty of the leader: what nobody needs any more is forgotten, in bounded steps (docs/ARCHITECTURE.md, "Deletion").
// Uploads that ended, history past its age, removed trees, then chunks without a reference. It only names them; `apply` looks at each again.

import { sleep } from '../../../async/sleep.ts';
import type { Clock } from '../../../base/clock.ts';
import type { ClusterAge } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import { partsOf } from '../../../base/parts.ts';
import type { Logger } from '../../../observe/log.ts';
import type { Leadership } from '../../../raft/driver/raft-status.ts';
import type { Command, CommandResult, RemovedTree } from '../../../storage/meta/core/command.ts';
import type { MetaQueries } from '../../../storage/meta/queries.ts';
import type { OutOfTurn, OutOfTurnPlaces } from '../../../storage/meta/query-retention.ts';
import type { Proposer } from '../proposer.ts';
import type { StrayWatch } from '../stray-watch.ts';
import { readStored, type TrackerRaft } from '../tracker-raft.ts';
import type { Duty } from './duty.ts';
import { ScanBackoff } from './scan-backoff.ts';

export interface CollectorDeps {
  readonly raft: Pick<TrackerRaft, 'useMachine'>;
  readonly proposer: Pick<Proposer, 'propose' | 'clusterAge'>;
  readonly strays: StrayWatch;
  readonly clock: Clock;
  readonly log: Logger;
}

export class Collector implements Duty {
  readonly name = 'collect';
  readonly restMs = limits.collectRestMs;
  readonly wokenBy = ['any-entry'] as const;
  readonly #deps: CollectorDeps;
  readonly #rest = new ScanBackoff();
  #places: OutOfTurnPlaces = {};

  constructor(deps: CollectorDeps) {
    this.#deps = deps;
  }

  /** Goes on until nothing is due; after each entry it rests in proportion to the work, because clients wait for the same log. */
  async round(leadership: Leadership, signal: AbortSignal): Promise<number> {
    const { raft, proposer, strays, clock, log } = this.#deps;
    await readStored(raft, (queries) => strays.look(queries, leadership));
    for (let turn = 0; turn < limits.collectTurnsMax; turn += 1) {
      const startMs = clock.monotonicMs();
      const { commands, restFactor } = await readStored(raft, async (queries) => {
        const now = proposer.clusterAge();
        return findDue(queries, await this.#outOfTurn(queries, now), now);
      });
      if (commands.length === 0) return this.#nextMs();
      const { results, index } = await proposer.propose(commands, signal, 'frees');
      // A leader that names what apply then skips must not go on naming it.
      if (!results.some((result) => accepted(result) > 0)) return this.restMs;
      const went = (kind: Command['kind']): number => results.reduce((sum, result, i) => sum + (commands[i]?.kind === kind ? accepted(result) : 0), 0);
      log.info('state.collected', { uploads: went('expire-uploads'), changes: went('prune'), trees: went('reap'), versions: went('give-up'), kept: went('forget-kept'), condemned: went('condemn'), forgotten: went('forget-condemned'), index });
      await sleep(Math.min(limits.collectTurnRestMsMax, restFactor * (clock.monotonicMs() - startMs)), clock, signal);
    }
    return this.restMs;
  }

  /** Without another entry only time makes more fall due. */
  async #nextMs(): Promise<number> {
    const { raft, proposer, clock } = this.#deps;
    const soon = (proposer.clusterAge() + limits.dutySafetyMs) as ClusterAge;
    const isDueSoon = await readStored(raft, async (queries) => {
      const due = [await queries.uploadsDue(1, soon), (await queries.prunable(1, soon)).changes, await queries.condemnable(1, 'kept', soon)];
      return due.some((found) => found.length > 0);
    });
    return isDueSoon ? this.restMs : this.#rest.remainingMs(clock.monotonicMs());
  }

  /** The next page of what may go earlier or later than the cluster's time says; nothing while it rests. */
  async #outOfTurn(queries: MetaQueries, now: ClusterAge): Promise<Omit<OutOfTurn, 'next'>> {
    const { clock } = this.#deps;
    if (!this.#rest.isDue(await queries.retentionState(), clock.monotonicMs())) return { changes: [], trees: [], versions: [] };
    const found = await queries.outOfTurn(this.#places, now);
    this.#places = found.next;
    this.#rest.recordPage({
      nowMs: clock.monotonicMs(),
      found: found.changes.length + found.trees.length + found.versions.length > 0 ? 'something' : 'nothing',
      unfinished: Object.keys(found.next),
    });
    return found;
  }
}

function accepted(result: CommandResult): number {
  return result.kind === 'counted' ? result.accepted : 0;
}

interface Due {
  readonly commands: readonly Command[];
  readonly restFactor: number;
}

async function findDue(queries: MetaQueries, others: Omit<OutOfTurn, 'next'>, now: ClusterAge): Promise<Due> {
  const itemsMax = limits.collectItemsMax;
  const uploads = await queries.uploadsDue(limits.expireItemsMax, now);
  const { age, changes } = await queries.prunable(itemsMax, now);
  const trees = await queries.reapable(itemsMax);
  const named = new Set(trees.map(({ ino }) => ino));
  const kept = await queries.forgettableKept(itemsMax);
  const idle = await queries.condemnable(itemsMax, 'kept', now);
  const marked = idle.length > 0 ? [] : await queries.condemnable(itemsMax, 'marked', now);
  const forgettable = await queries.forgettable(itemsMax);
  const each = limits.collectCommandItemsMax;
  const commands: readonly Command[] = [
    ...(uploads.length === 0 ? [] : [{ kind: 'expire-uploads', uploads } as const]),
    ...partsOf(changes, each).map((part) => ({ kind: 'prune', changes: part, age }) as const),
    ...partsOf(others.changes, each).map((part) => ({ kind: 'prune', changes: part, age: 'kept' }) as const),
    ...treeParts([...trees, ...others.trees.filter(({ ino }) => !named.has(ino))]).map((part) => ({ kind: 'reap', trees: part }) as const),
    ...partsOf(others.versions, each).map((versions) => ({ kind: 'give-up', versions }) as const),
    ...partsOf(kept, each).map((versions) => ({ kind: 'forget-kept', versions }) as const),
    ...partsOf(idle, each).map((chunks) => ({ kind: 'condemn', chunks, grace: 'kept' }) as const),
    ...partsOf(marked, each).map((chunks) => ({ kind: 'condemn', chunks, grace: 'skipped' }) as const),
    ...partsOf(forgettable, each).map((chunks) => ({ kind: 'forget-condemned', chunks }) as const),
  ];
  return { commands, restFactor: (await queries.facts())?.settings.restFactor ?? limits.restFactor };
}

/** About as many nodes in each part, whether they are many removed files or one large tree. */
function treeParts(trees: readonly RemovedTree[]): readonly (readonly RemovedTree[])[] {
  const pieces = trees.flatMap((tree) => (tree.below.length === 0 ? [tree] : partsOf(tree.below, limits.collectCommandItemsMax).map((below) => ({ ...tree, below }))));
  const parts: RemovedTree[][] = [];
  let nodes: number = limits.collectCommandItemsMax;
  for (const piece of pieces) {
    if (nodes >= limits.collectCommandItemsMax) {
      parts.push([]);
      nodes = 0;
    }
    parts.at(-1)?.push(piece);
    nodes += 1 + piece.below.length;
  }
  return parts;
}
