// Replaces a tracker by an empty one that must fetch the whole state, kills the new one in the middle of that, and starts it again.

import { readFileSync } from 'node:fs';
import { isOffshoreError } from '../../src/base/errors.ts';
import type { RemoteFiles } from '../../src/client/remote-files.ts';
import type { TrackerSelf } from '../../src/protocol/membership-api.ts';
import { pathTo } from '../../src/protocol/routes.ts';
import type { TrackerStatus } from '../../src/protocol/status-api.ts';
import { pause, type LiveCluster } from '../cluster/live-cluster.ts';
import { processClient } from '../support/process-client.ts';
import { memoryOf, type Memory } from './memory.ts';

export interface Replacement {
  readonly name: string;
  readonly idBefore: number;
  readonly idAfter: number;
  readonly seconds: number;
  /** Rows that the new tracker had when it was killed, and when it went on. */
  readonly killedAtRows: number;
  readonly resumedAtRows: number;
  /** Of the process that was killed, and of the one that took over. */
  readonly memory: readonly Memory[];
  readonly leader: string;
  readonly leaderMemory: Memory;
  readonly state: string;
}

/** A change gives up on a tracker that is silent or stands still for a minute, and may always be repeated. */
const repeatsMax = 5;
const never = new AbortController().signal;

/** `rowsWhenKilled`: how many rows of the state the new tracker is to have when it dies. */
export async function replaceOne(cluster: LiveCluster, rowsWhenKilled: number, say: (line: string) => void): Promise<Replacement> {
  const client = processClient(cluster.trackerUrls);
  try {
    return await replaceAt(cluster, client.files, rowsWhenKilled, say);
  } finally {
    await client.close();
  }
}

async function replaceAt(cluster: LiveCluster, files: RemoteFiles, rowsWhenKilled: number, say: (line: string) => void): Promise<Replacement> {
  const { leader, trackers } = await files.status(never);
  const before = trackers.find((each) => each.name !== leader);
  if (leader === undefined || before === undefined) throw new Error('there is no leader with a follower');
  const { name } = before;
  // Otherwise a small state could come entry by entry.
  await files.trackers.compact(never);
  await kill(cluster, name);
  await start(cluster, name, '--join');
  const startMs = performance.now();
  const replaced = replace(files, before, say);

  const killedAtRows = await untilFetched(cluster, name, rowsWhenKilled);
  const firstMemory = memoryOf(pidOf(cluster, name));
  await kill(cluster, name);
  say(`killed ${name} when it had ${killedAtRows} rows`);
  await start(cluster, name);
  await replaced;
  const after = await untilCompared(files, name);
  return {
    name, idBefore: before.id, idAfter: after.id, seconds: (performance.now() - startMs) / 1000, killedAtRows, resumedAtRows: resumedAt(cluster, name),
    memory: [firstMemory, memoryOf(pidOf(cluster, name))], leader, leaderMemory: memoryOf(pidOf(cluster, leader)), state: after.state ?? 'unknown',
  };
}

async function replace(files: RemoteFiles, { id, name, url }: TrackerStatus, say: (line: string) => void): Promise<void> {
  for (let left = repeatsMax; ; left -= 1) {
    try {
      await files.trackers.change({ change: { kind: 'replace', old: id, name, url }, mode: 'run', thinner: 'accept' }, { signal: never });
      return;
    } catch (error) {
      if (!isOffshoreError(error) || left === 0) throw error;
      say(`retrying: ${error.message}`);
      await pause(500);
    }
  }
}

async function untilFetched(cluster: LiveCluster, name: string, rows: number): Promise<number> {
  for (;;) {
    const seen = await cluster.get(name, pathTo('trackerSelf')).then((text) => JSON.parse(text) as TrackerSelf, () => undefined);
    if ((seen?.receiving?.entries ?? 0) >= rows) return seen?.receiving?.entries ?? 0;
    if ((seen?.applied ?? 0) > 0) throw new Error(`${name} had the whole state before it could be killed`);
    await pause(5);
  }
}

/** As a voter, once its state was compared with the others' at equal index. */
async function untilCompared(files: RemoteFiles, name: string): Promise<TrackerStatus> {
  for (let attempt = 0; ; attempt += 1) {
    const found = (await files.status(never)).trackers.find((each) => each.name === name && each.seat === 'voter');
    if (found?.state !== undefined) return found;
    if (attempt > 100) throw new Error(`${name} does not show its state: ${JSON.stringify(found)}`);
    await pause(200);
  }
}

/** What the last process of the tracker said it had when it went on. A change of leader later on may have made it start anew. */
function resumedAt(cluster: LiveCluster, name: string): number {
  const lines = readFileSync(`${cluster.dir}/logs/${name}.log`, 'utf8').split('\n');
  const started = lines.findLastIndex((line) => line.includes('"process.started"'));
  const receiving = lines.slice(started).find((line) => line.includes('"raft.snapshot-receiving"'));
  return (JSON.parse(receiving ?? '{}') as { readonly entries?: number }).entries ?? 0;
}

function pidOf(cluster: LiveCluster, name: string): number {
  const pid = cluster.pid(name);
  if (pid === undefined) throw new Error(`${name} is not running`);
  return pid;
}

/** The signal goes at once. The command waits until the process has ended, which takes a while when it is in `fsync`. */
async function kill(cluster: LiveCluster, name: string): Promise<void> {
  process.kill(pidOf(cluster, name), 'SIGKILL');
  await cluster.cluster('kill', name);
}

async function start(cluster: LiveCluster, ...words: readonly string[]): Promise<void> {
  const { code, stderr } = await cluster.cluster('start', ...words);
  if (code !== 0) throw new Error(`exit ${code}: ${stderr}`);
}
