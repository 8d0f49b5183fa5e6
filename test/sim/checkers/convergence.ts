// After faults stop the cluster becomes whole in bounded time (G5): lists are full and settled, each seeder in them holds every live chunk
// of its partitions and nobody else keeps copies. Judged by the disks; the trackers must then say the same.

import { sleep } from '../../../src/async/sleep.ts';
import { assert } from '../../../src/base/assert.ts';
import type { Clock } from '../../../src/base/clock.ts';
import type { SeederId } from '../../../src/base/ids.ts';
import type { RemoteFiles } from '../../../src/client/remote-files.ts';
import { fromClassCode, shardNumbers, widthOf } from '../../../src/model/storage-class.ts';
import type { SimSeeder } from '../seeder.ts';
import type { StateBook } from './state-book.ts';

const reportedMsMax = 30_000;
const pollMs = 500;

export interface ConvergenceDeps {
  readonly decided: StateBook;
  readonly seeders: readonly SimSeeder[];
}

/** What keeps the cluster from being whole; undefined when it is. */
export function unconverged({ decided, seeders }: ConvergenceDeps): string | undefined {
  const byId = new Map<SeederId | undefined, SimSeeder>(seeders.map((each) => [each.id, each]));
  const states = new Map(decided.seeders().map(({ id, state }) => [id, state]));
  const serving = [...states.values()].filter((state) => state === 'up').length;
  for (const { classCode, partition, lists } of decided.lists.partitions()) {
    const name = `partition ${partition} of class ${classCode}`;
    if (lists.before.length > 0) return `${name} is not settled: ${lists.now.join()} after ${lists.before.join()}`;
    if (lists.now.length < Math.min(serving, widthOf(fromClassCode(classCode)))) return `${name} lists ${lists.now.join()}`;
    const down = lists.now.find((id) => states.get(id) !== 'up');
    if (down !== undefined) return `${name} counts on seeder ${down}, which is ${states.get(down)}`;
  }
  for (const chunk of decided.live()) {
    const now = decided.lists.historyOf(chunk).at(-1)?.lists.now ?? [];
    for (let shard = 0; shard < shardNumbers(fromClassCode(chunk.classCode), chunk.row.bytes); shard += 1) {
      const key = { ...chunk, shard };
      const listed = fromClassCode(chunk.classCode).kind === 'copies' ? now : now.slice(shard, shard + 1);
      const lacking = listed.find((id) => byId.get(id)?.held.holds(key) !== true);
      if (lacking !== undefined) return `seeder ${lacking} lacks ${chunk.chunk}/${shard}`;
      const keeper = seeders.find((each) => each.id !== undefined && !listed.includes(each.id) && each.held.holds(key));
      if (keeper !== undefined) return `${keeper.name} keeps ${chunk.chunk}/${shard}, for which it is not listed`;
    }
  }
  return undefined;
}

/**
 * What administrators are told, a moment after it is true: seeders report it first. A seeder whose pause outlasted the other faults may be given up late, and
 * lists change once more.
 */
export async function mustSayWhole(files: RemoteFiles, world: ConvergenceDeps, clock: Clock): Promise<void> {
  const { signal } = new AbortController();
  for (let endMs = clock.monotonicMs() + reportedMsMax;;) {
    const { classes } = await files.status(signal);
    const wanting = classes.find((each) => each.whole < each.partitions || each.belowClass > 0);
    if (wanting === undefined) return;
    if (unconverged(world) !== undefined) endMs = clock.monotonicMs() + reportedMsMax;
    assert(clock.monotonicMs() < endMs, `convergence: every disk has what it should, and the trackers say ${JSON.stringify(wanting)}`);
    await sleep(pollMs, clock, signal);
  }
}
