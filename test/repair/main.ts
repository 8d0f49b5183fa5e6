// Shows that lost seeders are replaced by others: fills a cluster of real processes, kills some for good, and waits until everything has all of its
// copies again. Fails unless as many bytes were fetched as were lost, within 5 %, every copy reads well afterwards, and no client failed meanwhile.

import { readFile } from 'node:fs/promises';
import { formatStorageClass, minDurable, widthOf } from '../../src/model/storage-class.ts';
import { limits, MiB } from '../../src/base/limits.ts';
import type { ClusterStatus } from '../../src/protocol/status-api.ts';
import { pause, withCluster, type LiveCluster } from '../cluster/live-cluster.ts';
import { processClient, type ProcessClient } from '../support/process-client.ts';
import { storage, text, toldOptions, whole, wrongUse } from '../support/told-options.ts';
import { fileBytes, fill } from './data.ts';
import { Foreground, writtenBytes } from './foreground.ts';

const quietMs = 20_000;
const patienceMs = 60 * 60_000;
const never = new AbortController().signal;

const { mib, seeders, kill, class: storageClass, rest } = toldOptions({ name: 'repair', about: 'Permanently kills seeders while clients read and write, and waits until redundancy is restored.' }, {
  mib: whole(1024, 'MiB of data', 64), seeders: whole(6, 'seeders'), kill: whole(1, 'number of seeders to kill'), class: storage('the storage class'), rest: text('2', 'value of the rest-factor setting'),
});
if (seeders <= kill) wrongUse('repair', '--kill must be less than --seeders');

const width = widthOf(storageClass);
/** A list that lost them all may have fewer seeders left than a write must reach; until others are listed it is refused, and loses nothing. */
const mayRefuse = width - kill < minDurable(storageClass, { bytes: writtenBytes, seedersInList: width });

const startMs = performance.now();
const say = (line: string): void => void process.stdout.write(`${((performance.now() - startMs) / 1000).toFixed(0).padStart(5)} s  ${line}\n`);
const row = (name: string, value: string): void => void process.stdout.write(`${name.padEnd(34)} ${value}\n`);
const asMiB = (bytes: number): string => `${(bytes / MiB).toFixed(0)} MiB`;

function asText(times: readonly number[]): string {
  const sorted = [...times].sort((left, right) => left - right);
  const at = (share: number): string => (sorted[Math.min(sorted.length - 1, Math.floor(sorted.length * share))] ?? 0).toFixed(0);
  return `median ${at(0.5)} ms, p99 ${at(0.99)} ms, ${sorted.length} of them`;
}

async function until(what: string, { files }: ProcessClient, check: (status: ClusterStatus) => boolean): Promise<ClusterStatus> {
  for (const endMs = performance.now() + patienceMs; performance.now() < endMs; await pause(500)) {
    const status = await files.status(never).catch(() => undefined);
    if (status === undefined || !check(status)) continue;
    say(what);
    return status;
  }
  throw new Error(`timed out after an hour: ${what}`);
}

function isWhole({ classes, repair }: ClusterStatus): boolean {
  return repair.chunks === 0 && classes.length > 0 && classes.every(({ whole, partitions, belowClass }) => whole === partitions && belowClass === 0);
}

interface Fetched {
  readonly time: string;
  readonly bytes: number;
}

/** What seeders fetched of the data since they started, in order; what clients write meanwhile is smaller. */
async function fetchedBy(names: readonly string[], cluster: LiveCluster): Promise<readonly Fetched[]> {
  const logs = await Promise.all(names.map((name) => readFile(`${cluster.dir}/logs/${name}.log`, 'utf8')));
  const lines = logs.join('\n').split('\n').filter((line) => line.includes('"chunk.fetched"'));
  return lines.map((line) => JSON.parse(line) as Fetched).filter(({ bytes }) => bytes > 2 * writtenBytes).sort((one, other) => (one.time < other.time ? -1 : 1));
}

await withCluster({ seeders }, async (cluster) => {
  const client = processClient(cluster.trackerUrls, { timeoutMs: 120_000 });
  const count = Math.ceil(mib * MiB / fileBytes);
  await fill(client.files, count, formatStorageClass(storageClass));
  // Seeders report their usage with heartbeats. An earlier report would understate the loss.
  const copies = count * fileBytes / limits.chunkBytesDefault * Math.min(width, seeders);
  const isReported = (status: ClusterStatus): boolean => status.seeders.reduce((sum, { chunks = 0 }) => sum + chunks, 0) >= copies;
  const before = await until(`${count} files are fully replicated`, client, (status) => isWhole(status) && isReported(status));
  const victims = before.seeders.slice(0, kill).map(({ name }) => String(name));
  const others = before.seeders.map(({ name }) => String(name)).filter((name) => !victims.includes(name));
  const lost = before.seeders.filter(({ name }) => victims.includes(name)).reduce((sum, { chunkBytes }) => sum + (chunkBytes ?? 0), 0);
  const countBefore = (await fetchedBy(others, cluster)).length;

  const foreground = new Foreground(cluster.trackerUrls, count);
  await pause(quietMs);
  const quiet = foreground.take();
  for (const [name, value] of [['down', '15s'], ['rest-factor', rest]] as const) await client.files.settings.change({ name, value, mode: 'run' }, never);
  await cluster.cluster('kill', ...victims);
  say(`killed ${victims.join(', ')}`);
  await until('the seeders are marked down', client, (status) => status.seeders.filter(({ state }) => state === 'down').length === kill);
  foreground.take();
  const downMs = performance.now();
  await until('redundancy is restored', client, isWhole);
  const seconds = (performance.now() - downMs) / 1000;
  const busy = foreground.take();
  await foreground.end();
  const chunks = (await fetchedBy(others, cluster)).slice(countBefore);
  const fetched = chunks.reduce((sum, { bytes }) => sum + bytes, 0);
  const fetching = (Date.parse(chunks.at(-1)?.time ?? '') - Date.parse(chunks[0]?.time ?? '')) / 1000;
  const job = await client.files.jobs.follow((await client.files.jobs.start({ kind: 'scrub' }, never)).id, { signal: never });
  await client.close();

  row('data', `${asMiB(count * fileBytes)} as ${formatStorageClass(storageClass)} on ${seeders} seeders, rest factor ${rest}`);
  row('lost', `${asMiB(lost)} with ${victims.join(', ')}`);
  row('fetched', `${asMiB(fetched)}, ${(100 * fetched / lost).toFixed(1)} % of it`);
  row('from first to last chunk', `${fetching.toFixed(0)} s, ${(fetched / MiB / fetching).toFixed(1)} MiB/s`);
  row('from down to repaired', `${seconds.toFixed(0)} s`);
  row('every copy read afterwards', `${job.done} chunks, ${job.failed} damaged`);
  row('reads before', asText(quiet.reads));
  row('reads during the repair', asText(busy.reads));
  row('writes before', asText(quiet.writes));
  row('writes during the repair', asText(busy.writes));
  row('writes refused as unsafe', `${foreground.refused}${mayRefuse ? ', while some partitions had too few seeders' : ''}`);
  row('operations that failed', [String(foreground.failures.length), ...foreground.failures.slice(0, 5)].join('\n'));
  const wrong = [
    ...(Math.abs(fetched / lost - 1) <= 0.05 ? [] : ['the amount fetched does not match the amount lost']),
    ...(job.state === 'done' && job.failed === 0 ? [] : ['a copy is damaged']),
    ...(foreground.failures.length === 0 ? [] : ['clients failed']),
    ...(foreground.refused === 0 || mayRefuse ? [] : ['writes were refused unnecessarily']),
  ];
  row('result', wrong.length === 0 ? 'all checks passed' : wrong.join('; '));
  process.exitCode = wrong.length === 0 ? 0 : 1;
});
