// `npm run prove -- database-kills` kills mounts under SQLite and PostgreSQL while injecting tracker faults. The next
// mount must find an intact database with every acknowledged commit.
// Exit codes: 0 if all checks pass, 1 if one fails, 2 on a usage error or if this machine cannot mount.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmod, readFile } from 'node:fs/promises';
import { messageOf } from '../../src/base/errors.ts';
import { withCluster } from '../cluster/live-cluster.ts';
import { Mounts } from '../mount-steps/mounts.ts';
import { whyNoMount } from '../support/mounted-cluster.ts';
import { toldOptions, whole, wrongUse } from '../support/told-options.ts';
import { Database } from './database.ts';
import { prepareNetwork, injectFaultsUntil } from './faults.ts';

const name = 'database-kills';
const about =
  'Kills mounts under SQLite and PostgreSQL (Debian: sqlite3, postgresql, iproute2), and checks the databases.';
const { times, lanes } = toldOptions(
  { name, about },
  { times: whole(500, 'number of mounts to kill'), lanes: whole(14, 'number of concurrent databases', 1, 32) },
);
const skipReason = whyNoMount();
if (skipReason !== undefined) wrongUse(name, skipReason);

if (process.env['IN_OWN_NETWORK'] === undefined) {
  const env = { ...process.env, IN_OWN_NETWORK: '1' };
  const inner = spawn('unshare', ['--net', ...process.argv], { env, stdio: 'inherit' });
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, () => inner.kill(signal));
  process.exit((await once(inner, 'exit'))[0] ?? 1);
}
prepareNetwork();

const failures: string[] = [];
const kills: Record<string, number> = {};
let [started, passed] = [0, 0];

async function killRepeatedly(database: Database, stopSignal: AbortSignal): Promise<void> {
  await database.runUntilKilled();
  while (started < times && failures.length === 0 && !stopSignal.aborted) {
    started += 1;
    await database.runUntilKilled();
    kills[database.engine.name] = (kills[database.engine.name] ?? 0) + 1;
    passed += 1;
    if (passed % 50 === 0) console.log(`${Math.round(process.uptime())} s: ${passed} kills checked`);
  }
}

const mounts = new Mounts();
await withCluster({}, async (cluster, stopSignal) => {
  stopSignal.addEventListener('abort', () => void mounts[Symbol.asyncDispose]());
  const workDir = cluster.path('.');
  await chmod(workDir, 0o755);
  const deps = { mounts, trackers: cluster.trackerUrls, workDir };
  const databases = Array.from({ length: lanes }, (_, at) => new Database(at, deps));
  await cluster.must(['mkdir', ...databases.map((_, at) => `/db-${at}`)]);
  const done = new AbortController();
  const injecting = injectFaultsUntil(cluster, AbortSignal.any([stopSignal, done.signal]));
  const run = (database: Database, at: number) =>
    killRepeatedly(database, stopSignal).catch((error) =>
      failures.push(`db-${at}, ${database.engine.name}: ${messageOf(error)}`),
    );
  await Promise.all(databases.map(run));
  done.abort();
  console.log(`kills: ${JSON.stringify(kills)}\ntrackers: ${JSON.stringify(await injecting)}`);
  const logs = await Promise.all([1, 2, 3].map((at) => readFile(`${cluster.dir}/logs/tracker-${at}.log`, 'utf8')));
  const count = (event: string) => logs.join('').split(`"${event}"`).length - 1;
  const commits = databases.reduce((sum, database) => sum + database.commits, 0);
  console.log(`${commits} commits, ${count('journal.replayed')} journals replayed`);
  if (count('journal.skipped') > 0) failures.push('a replay has skipped a change');
  if (failures.length > 0) cluster.keep();
});
for (const each of failures) console.log(`WRONG: ${each}`);
console.log(`${passed} passed, ${failures.length} failed`);
process.exit(failures.length === 0 ? 0 : 1);
