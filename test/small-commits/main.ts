// `npm run prove -- small-commits` measures space amplification. SQLite repeatedly commits 100 bytes to a 5 MB database
// on a mount, and the proof prints the disk usage before and after history is thinned. It passes if one commit per
// second would use less than 1 GiB per hour, and thinning reclaims about three quarters of the growth or more.
// Exit codes: 0 if it passes, 1 if it fails, 2 on a usage error or if this machine cannot mount.

import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { promisify } from 'node:util';
import { installPackages } from '../../bench/harness/packages.ts';
import { GiB, MiB } from '../../src/base/limits.ts';
import type { ClusterStatus } from '../../src/protocol/status-api.ts';
import type { LiveCluster } from '../cluster/live-cluster.ts';
import { MountedCluster, whyNoMount } from '../support/mounted-cluster.ts';
import { text, toldOptions, whole } from '../support/told-options.ts';
import { unlessTold } from '../support/told-to-stop.ts';

const { commits, capacity, seconds } = toldOptions(
  {
    name: 'small-commits',
    about: 'Commits 100 bytes at a time to an SQLite database on a mount, and measures the disk space used.',
  },
  {
    commits: whole(200, 'number of commits', 10),
    capacity: text('4G', 'size of each disk'),
    seconds: whole(180, 'time allowed for reclaiming the space, in seconds'),
  },
);
const initialRows = 50_000;
const commit = 'insert into rows values (randomblob(100))';

const skipReason = whyNoMount();
if (skipReason !== undefined) {
  process.stderr.write(`small-commits: ${skipReason}\n`);
  process.exit(2);
}

/** The bytes of chunks on the fullest disk, including quarantined chunks. */
async function usedBytes(cluster: LiveCluster): Promise<number> {
  const { stdout } = await cluster.must(['status', '--json']);
  const { seeders } = JSON.parse(stdout) as ClusterStatus;
  return Math.max(...seeders.map(({ chunkBytes = 0, upkeep }) => chunkBytes + (upkeep?.quarantinedBytes ?? 0)));
}

/** Runs each statement as a separate transaction, which writes a rollback journal and syncs several times. */
async function sqlite(database: string, statements: readonly string[]): Promise<string> {
  const running = promisify(execFile)('sqlite3', ['-bail', database]);
  running.child.stdin?.end(statements.join(';\n'));
  return (await running).stdout.trim();
}

const print = (what: string, bytes: number): void =>
  void process.stdout.write(`${what}: ${(bytes / 1e6).toFixed(1)} MB per disk\n`);
const failures: string[] = [];
installPackages(['sqlite3'], (line) => process.stdout.write(`${line}\n`));
const mounted = await MountedCluster.up({ trackers: 1, seeders: 3, capacity });
const { cluster } = mounted;
const df = async (): Promise<void> => void process.stdout.write((await cluster.must(['df'])).stdout);
await unlessTold(
  () =>
    mounted.whileMounted([], async (mnt) => {
      const database = join(mnt, 'app.db');
      await sqlite(database, [`create table rows as select randomblob(100) from generate_series(1, ${initialRows})`]);
      const before = await usedBytes(cluster);
      print('before', before);
      await df();

      const startMs = performance.now();
      await sqlite(database, Array(commits).fill(commit));
      const after = await usedBytes(cluster);
      print(`after ${commits} commits in ${Math.round((performance.now() - startMs) / 1000)} s`, after);
      await df();
      const hourBytes = ((after - before) / commits) * 3600;
      print('one commit each second for an hour, before anything is thinned', hourBytes);
      if (hourBytes >= GiB) failures.push('an hour of commits uses at least 1 GiB');

      // Compress the thinning that normally takes a day into seconds.
      for (const [name, value] of [
        ['history-thinning', '2s/1s,10s/10s'],
        ['quarantine', '0s'],
        // Do not throttle background work: there is no other load, and the proof has little time.
        ['rest-factor', '0'],
      ] as const)
        await cluster.must(['config', 'set', name, value]);
      const endMs = performance.now() + seconds * 1000;
      // Thinning keeps one version per ten seconds, with a few chunks each.
      const allowed = before + (after - before) / 4 + MiB;
      let remainingBytes = after;
      while (remainingBytes > allowed && performance.now() < endMs) {
        await wait(1000);
        remainingBytes = await usedBytes(cluster);
      }
      print('after thinning', remainingBytes);
      await df();
      if (remainingBytes > allowed) failures.push('thinning did not reclaim the space');
      const output = await sqlite(database, ['pragma integrity_check', 'select count(*) from rows']);
      if (output !== `ok\n${initialRows + commits}`) failures.push(`the database check failed: ${output}`);
    }),
  () => mounted.down(),
);
for (const each of failures) process.stdout.write(`WRONG: ${each}\n`);
process.stdout.write(`${failures.length === 0 ? 1 : 0} passed, ${failures.length} failed\n`);
process.exit(failures.length === 0 ? 0 : 1);
