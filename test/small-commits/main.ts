// `npm run prove -- small-commits`: SQLite commits 100 bytes again and again to a database of 5 MB on a mounted cluster.
// Prints what that takes of each disk, and what is left of it once versions are thinned.
// Exit 0: an hour of a commit each second stays below 1 GB, and thinning gives nearly all of it back; 1: it does not; 2: wrong use, or no mount here.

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
    about:
      'Commits 100 bytes at a time to an SQLite database on a mounted cluster, and measures what each disk gives for it.',
  },
  {
    commits: whole(200, 'commits', 10),
    capacity: text('4G', 'size of each disk'),
    seconds: whole(180, 'seconds for the space to come back'),
  },
);
const firstRows = 50_000;
const commit = 'insert into rows values (randomblob(100))';

const obstacle = whyNoMount();
if (obstacle !== undefined) {
  process.stderr.write(`small-commits: ${obstacle}\n`);
  process.exit(2);
}

/** Bytes that chunks take on the fullest disk, and those that it keeps in quarantine. */
async function takenOf(cluster: LiveCluster): Promise<number> {
  const { stdout } = await cluster.must(['status', '--json']);
  const { seeders } = JSON.parse(stdout) as ClusterStatus;
  return Math.max(...seeders.map(({ chunkBytes = 0, upkeep }) => chunkBytes + (upkeep?.quarantinedBytes ?? 0)));
}

/** Each statement is a transaction of its own: a journal, and several syncs. */
async function sqlite(database: string, statements: readonly string[]): Promise<string> {
  const running = promisify(execFile)('sqlite3', ['-bail', database]);
  running.child.stdin?.end(statements.join(';\n'));
  return (await running).stdout.trim();
}

const say = (what: string, bytes: number): void =>
  void process.stdout.write(`${what}: ${(bytes / 1e6).toFixed(1)} MB of each disk\n`);
const wrong: string[] = [];
installPackages(['sqlite3'], (line) => process.stdout.write(`${line}\n`));
const mounted = await MountedCluster.up({ trackers: 1, seeders: 3, capacity });
const { cluster } = mounted;
const df = async (): Promise<void> => void process.stdout.write((await cluster.must(['df'])).stdout);
await unlessTold(
  () =>
    mounted.whileMounted([], async (mnt) => {
      const database = join(mnt, 'app.db');
      await sqlite(database, [`create table rows as select randomblob(100) from generate_series(1, ${firstRows})`]);
      const before = await takenOf(cluster);
      say('before', before);
      await df();

      const startMs = performance.now();
      await sqlite(database, Array(commits).fill(commit));
      const after = await takenOf(cluster);
      say(`after ${commits} commits in ${Math.round((performance.now() - startMs) / 1000)} s`, after);
      await df();
      const hourBytes = ((after - before) / commits) * 3600;
      say('one commit each second for an hour, before anything is thinned', hourBytes);
      if (hourBytes >= GiB) wrong.push('an hour of commits takes more than 1 GB');

      // Ages that pass while one waits; otherwise it is what happens within a day.
      for (const [name, value] of [
        ['history-thinning', '2s/1s,10s/10s'],
        ['quarantine', '0s'],
        // Nobody else needs the machine, and a day has more time than this proof.
        ['rest-factor', '0'],
      ] as const)
        await cluster.must(['config', 'set', name, value]);
      const endMs = performance.now() + seconds * 1000;
      // A version every ten seconds, of a few chunks each.
      const allowed = before + (after - before) / 4 + MiB;
      let left = after;
      while (left > allowed && performance.now() < endMs) {
        await wait(1000);
        left = await takenOf(cluster);
      }
      say('after thinning', left);
      await df();
      if (left > allowed) wrong.push('thinning did not give the space back');
      const found = await sqlite(database, ['pragma integrity_check', 'select count(*) from rows']);
      if (found !== `ok\n${firstRows + commits}`) wrong.push(`SQLite says of the database: ${found}`);
    }),
  () => mounted.down(),
);
for (const each of wrong) process.stdout.write(`WRONG: ${each}\n`);
process.stdout.write(`${wrong.length === 0 ? 1 : 0} passed, ${wrong.length} failed\n`);
process.exit(wrong.length === 0 ? 0 : 1);
