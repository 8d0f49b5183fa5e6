// A cluster of real processes grows from three seeders to six while a client writes and reads. Prints how long that took, how even places and
// bytes are then, and how much was copied against how much had to be. Fails when any of that is worse than promised, or a client failed.

import { createHash, randomBytes } from 'node:crypto';
import { setMaxListeners } from 'node:events';
import { readFile } from 'node:fs/promises';
import type { RemoteFiles, TreeFile } from '../../src/client/remote-files.ts';
import type { SeederRow } from '../../src/protocol/seeder-admin-api.ts';
import { pause, startOffshore, withCluster, type LiveCluster } from '../cluster/live-cluster.ts';
import { processClient } from '../support/process-client.ts';
import { text, toldOptions, whole, wrongUse } from '../support/told-options.ts';
import { Foreground, type Latency } from './foreground.ts';

const copies = 3;
const unevennessMax = 0.05;
const movementMax = 1.1;
const quietMs = 10_000;
const fillTriesMax = 20;

const { chunks, bytes, from, to, capacity, minutes } = toldOptions({ name: 'rebalance', about: 'Adds seeders to a cluster under load, and checks that data is rebalanced evenly with near-minimal movement.' }, {
  chunks: whole(20_480, 'initial number of chunks'), bytes: whole(4096, 'chunk size, in bytes', 1025), from: whole(3, 'initial number of seeders'), to: whole(6, 'final number of seeders'),
  capacity: text('600M', 'capacity of each seeder'), minutes: whole(30, 'timeout, in minutes'),
});
if (to <= from) wrongUse('rebalance', '--to must be greater than --from');

// One signal for everything that is under way.
setMaxListeners(0);

const startMs = performance.now();
const say = (line: string): void => void process.stdout.write(`${((performance.now() - startMs) / 1000).toFixed(0).padStart(5)} s  ${line}\n`);
const row = (name: string, value: string): void => void process.stdout.write(`${name.padEnd(36)} ${value}\n`);
const { signal: never } = new AbortController();

/** One chunk each: small files travel in packs. What a busy machine did not answer in time is sent again. Answers the chunk ids by path. */
async function fill(files: RemoteFiles): Promise<ReadonlyMap<string, string>> {
  const bodies = new Map(Array.from({ length: chunks }, (_, i) => [`/data/${i >> 10}/${i}`, randomBytes(bytes)]));
  const missing = new Set(bodies.keys());
  for (let tries = 0; missing.size > 0; tries += 1) {
    let problem: unknown;
    for await (const outcome of files.uploadTree(sourcesOf(bodies, [...missing]), { signal: never, parents: 'make' })) {
      if (outcome.ok) missing.delete(outcome.path);
      else problem = outcome.error;
    }
    if (missing.size > 0 && tries === fillTriesMax) throw problem;
  }
  return new Map([...bodies].map(([path, body]) => [path, createHash('sha256').update(body).digest('hex')]));
}

async function* sourcesOf(bodies: ReadonlyMap<string, Uint8Array>, paths: readonly string[]): AsyncGenerator<TreeFile, void, undefined> {
  for (const path of paths) {
    const body = bodies.get(path) ?? new Uint8Array();
    yield { path, attributes: {}, source: { kind: 'file', bytes: body.length, read: async (offset, length) => body.subarray(offset, offset + length) } };
  }
}

/** Everything proved whole, every seeder with its share, and what was released gone. */
async function untilEven(files: RemoteFiles, seeders: number): Promise<readonly SeederRow[]> {
  const deadlineMs = performance.now() + minutes * 60_000;
  let told = '';
  while (performance.now() < deadlineMs) {
    const seen = await Promise.all([files.seeders.list(never), files.status(never)]).catch((error: unknown) => say(String(error)));
    if (seen === undefined) continue;
    const [rows, { classes, seeders: heard }] = seen;
    const held = heard.reduce((sum, each) => sum + (each.chunks ?? 0), 0);
    const live = classes.reduce((sum, each) => sum + each.liveChunks, 0);
    const unsettled = rows.reduce((sum, each) => sum + each.unsettled, 0);
    const isWhole = classes.length > 0 && classes.every((each) => each.whole === each.partitions);
    // Under load some copies are always on their way.
    const isClean = Math.abs(held - copies * live) <= copies * live * 0.002;
    if (rows.length === seeders && unsettled === 0 && isWhole && isClean && offBy(rows.map((each) => each.partitions)) <= unevennessMax) return rows;
    const text = `${rows.map((each) => each.partitions).join(' ')} partitions, ${unsettled} not settled, ${held} chunks held of ${copies * live}`;
    if (text !== told) say(text);
    told = text;
    await pause(5000);
  }
  throw new Error(`not balanced within ${minutes} minutes`);
}

/** Of equal disks: how far the worst is from the mean. */
function offBy(numbers: readonly number[]): number {
  const mean = numbers.reduce((sum, each) => sum + each, 0) / numbers.length;
  return Math.max(...numbers.map((each) => Math.abs(each - mean))) / mean;
}

/** Copies of these chunks that seeders fetched from each other, by their logs. */
async function fetchesOf(cluster: LiveCluster, wanted: ReadonlySet<string>): Promise<number> {
  let fetches = 0;
  for (let seeder = 1; seeder <= to; seeder += 1) {
    const log = await readFile(`${cluster.dir}/logs/seeder-${seeder}.log`, 'utf8').catch(() => '');
    for (const [, chunk = ''] of log.matchAll(/"event":"chunk\.fetched","chunk":"([0-9a-f]{64})"/g)) if (wanted.has(chunk)) fetches += 1;
  }
  return fetches;
}

await withCluster({ trackers: 1, seeders: from, capacity }, async (cluster) => {
  const client = processClient(cluster.trackerUrls, { timeoutMs: 120_000 });
  const { files } = client;
  const named = await fill(files);
  const ids = new Set(named.values());
  await untilEven(files, from);
  const before = await fetchesOf(cluster, ids);
  say(`${chunks} chunks on ${from} seeders`);

  const foreground = new Foreground(files, [...named.keys()]);
  await pause(quietMs);
  const quiet = foreground.take();
  const grownMs = performance.now();
  const grown = await startOffshore(['cluster', 'up', '--detach', '--dir', cluster.dir, '--seeders', String(to)]).done;
  if (grown.code !== 0) throw new Error(grown.stderr);
  const rows = await untilEven(files, to);
  const tookSeconds = (performance.now() - grownMs) / 1000;
  const busy = foreground.take();
  await foreground.end();
  const moved = await fetchesOf(cluster, ids) - before;
  await client.close();

  const needed = (chunks * copies * (to - from)) / to;
  const places = offBy(rows.map((each) => each.partitions));
  const held = offBy(rows.map((each) => each.usedBytes ?? 0));
  const percent = (share: number): string => `${(100 * share).toFixed(1)} %`;
  const latency = ({ operations, medianMs, p99Ms }: Latency): string => `median ${medianMs.toFixed(0)} ms, p99 ${p99Ms.toFixed(0)} ms, ${operations} times`;
  row(`from ${from} to ${to} seeders`, `${tookSeconds.toFixed(0)} s, ${((moved * bytes) / tookSeconds / 1e6).toFixed(1)} MB/s`);
  row('copies moved, minimum needed', `${moved}, ${needed.toFixed(0)}: ${(moved / needed).toFixed(3)} times`);
  row('maximum deviation in partitions', percent(places));
  row('maximum deviation in bytes', percent(held));
  row('writes before and during', `${latency(quiet.write)}; ${latency(busy.write)}`);
  row('reads before and during', `${latency(quiet.read)}; ${latency(busy.read)}`);
  const wrong = [
    ...(places <= unevennessMax ? [] : ['partitions are uneven']),
    // Few chunks are uneven by chance alone.
    ...(held <= unevennessMax || chunks < 20_000 ? [] : ['bytes are uneven']),
    ...(moved <= needed * movementMax ? [] : ['too much data was moved']),
    ...foreground.failures.slice(0, 5),
  ];
  row('result', wrong.length === 0 ? 'all checks passed' : wrong.join('; '));
  process.exitCode = wrong.length === 0 ? 0 : 1;
});
