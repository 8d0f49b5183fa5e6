// `npm run prove -- many-seeders`: a simulated cluster of 200 seeders in 20 zones loses ten in two zones, and heals. The
// leader's work is the real time that its events take, so it includes the checkers, and lacks sockets, TLS and LevelDB.

import * as assert from 'uvu/assert';
import { forEachLimit } from '../../../src/async/for-each-limit.ts';
import { totalBytes } from '../../../src/base/bytes.ts';
import type { NodeName } from '../../../src/base/ids.ts';
import { limits } from '../../../src/base/limits.ts';
import { pathTo } from '../../../src/protocol/routes.ts';
import { fileOf, patternBytes, readAll } from '../../support/fake-client.ts';
import { toldOptions, whole } from '../../support/told-options.ts';
import { mustSayWhole, unconverged } from '../checkers/convergence.ts';
import { openClient } from '../client.ts';
import { Trace } from '../trace.ts';
import { World } from '../world.ts';

const options = toldOptions(
  { name: 'many-seeders', about: 'Simulates the loss of one seeder in twenty, and measures the work of the leader.' },
  { seeders: whole(200, 'seeders', 40), files: whole(200, 'files of 50 chunks'), seed: whole(1, 'the seed') },
);
const [chunkBytes, chunksPerFile, zones] = [1024, 50, 20];
const { signal } = new AbortController();
const print = (line: string): void => void process.stdout.write(`${line}\n`);

/** Charges the time until the next event to the process whose event runs. */
class TimedTrace extends Trace {
  readonly spentMs = new Map<string, number>();
  #running = { name: '', sinceMs: 0 };

  override note(...[nowMs, name, ...rest]: Parameters<Trace['note']>): void {
    const [realMs, last] = [performance.now(), this.#running];
    this.spentMs.set(last.name, (this.spentMs.get(last.name) ?? 0) + realMs - last.sinceMs);
    // Events have a label and no details.
    this.#running = { name: rest[1] === undefined ? name : last.name, sinceMs: realMs };
    super.note(nowMs, name, ...rest);
  }
}

const trace = new TimedTrace();
const world = new World({ seed: options.seed, trace, clockDrift: 0 });
const leader = () => world.trackers.find(({ leads }) => leads);
const counts = { heartbeats: 0, heartbeatBytes: 0, others: 0 };
world.requests.holdBack((_, { to, path, body }) => {
  if (to !== leader()?.url) return false;
  counts[path === pathTo('heartbeat') ? 'heartbeats' : 'others'] += 1;
  if (path === pathTo('heartbeat')) counts.heartbeatBytes += totalBytes(body);
  return false;
});

/** Looking costs more than an event. */
async function until(what: string, isSo: () => boolean): Promise<void> {
  for (const endMs = world.nowMs + 3_600_000; !isSo(); await world.run(500)) assert.ok(world.nowMs < endMs, what);
}

async function play<Result>(work: Promise<Result>): Promise<Result> {
  let isSettled = false;
  const settle = (): void => {
    isSettled = true;
  };
  work.then(settle, settle);
  await until('a client finishes', () => isSettled);
  return work;
}

async function measure(phase: () => Promise<void>) {
  const name = leader()?.name ?? '';
  const read = () => ({
    ...counts,
    seconds: world.nowMs / 1000,
    ms: trace.spentMs.get(name) ?? 0,
    entries: world.applied.last,
  });
  const before = read();
  await phase();
  assert.is(leader()?.name, name, 'the leader stays');
  const difference = Object.entries(read()).map(([key, value]) => [key, value - before[key as keyof typeof before]]);
  return Object.fromEntries(difference) as typeof before;
}

// An idle cluster would enter quiet mode, and hold its heartbeats.
Object.assign(limits, { quietAfterElections: Infinity });
const initial = [1, 2, 3].map((number) => ({ name: `t${number}` as NodeName, url: `http://t${number}` }));
for (const _ of initial)
  void world
    .addTracker({
      ...{ initial, join: 'refuse', timing: { tickMs: 100, heartbeatTicks: 1, electionTicks: 10 } },
      logTail: { entries: 10_000, bytes: 10_000_000, heldBytes: 100_000_000 },
    })
    .boot();
for (let number = 0; number < options.seeders; number += 1) {
  const seeder = world.addSeeder({ name: `s${number}`, zone: `z${number % zones}` });
  world.later(2000 + world.rng() * 5000, () => void seeder.boot());
}
await until('all seeders register', () => world.decided.seeders().length === options.seeders);

const { files, process: clock } = openClient('client', { timeoutMs: 60_000, chunkBytes }, world);
const numbers = Array.from({ length: options.files }, (_, number) => number);
const contentOf = (number: number): Buffer => {
  const bytes = Buffer.from(patternBytes(chunkBytes * chunksPerFile, number));
  for (let at = 0; at < bytes.length; at += chunkBytes) bytes.write(`${number} ${at} `, at);
  return bytes;
};
const becomeWhole = async (): Promise<void> => {
  await until('the cluster is whole', () => unconverged(world) === undefined);
  await play(mustSayWhole(files, world, clock));
};
const upload = async (number: number) => void (await files.upload(fileOf(contentOf(number)), `/${number}`, { signal }));
await play(forEachLimit(numbers, 8, upload, signal));
await world.run(limits.joinCalmMs);
await becomeWhole();
const chunks = world.decided.live();
print(
  `${options.seeders} seeders, ${world.decided.lists.partitions().length} partitions, ${chunks.length} chunks with three copies`,
);

const steady = await measure(() => world.run(60_000));
const heartbeatMs = steady.ms / steady.heartbeats;
print(
  `steady: ${(steady.heartbeats / steady.seconds).toFixed(0)} heartbeats a second, of ${(steady.heartbeatBytes / steady.heartbeats).toFixed(0)} bytes; with everything else, the leader works ${(1000 * heartbeatMs).toFixed(0)} µs for each, or ${(steady.ms / steady.seconds / 10).toFixed(1)} % of a core`,
);

const lost = world.seeders.filter(({ zone }) => zone === 'z0' || zone === 'z1').slice(0, options.seeders / 20);
const copies = chunks.flatMap((chunk) => lost.filter(({ held }) => held.holds({ ...chunk, shard: 0 }))).length;
const healing = await measure(async () => {
  for (const seeder of lost) seeder.retire();
  await until('the losses are noticed', () => unconverged(world) !== undefined);
  await becomeWhole();
});
const extraMs = healing.ms - healing.heartbeats * heartbeatMs;
const extraRequests = healing.others - (steady.others / steady.seconds) * healing.seconds;
print(
  `${lost.length} lost: ${copies} copies were repaired within ${healing.seconds.toFixed(0)} simulated seconds, of which 30 were waiting; for each, the leader worked ${((1000 * extraMs) / copies).toFixed(0)} µs and answered ${(extraRequests / copies).toFixed(2)} requests; it wrote ${healing.entries} log entries, and used ${(healing.ms / healing.seconds / 10).toFixed(1)} % of a core`,
);
for (const number of numbers)
  assert.ok(contentOf(number).equals(await play(readAll(files, `/${number}`))), `/${number}`);
print(`all ${numbers.length} files are intact\n1 passed, 0 failed`);
