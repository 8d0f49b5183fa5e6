// `npm run prove -- database-kills`: mounts are killed under SQLite and PostgreSQL while trackers fail too. The next mount must find
// every acknowledged commit in an intact database. Exit 0: it did each time; 1: it did not; 2: wrong use, or no mount here.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmod, readFile } from 'node:fs/promises';
import { messageOf } from '../../src/base/errors.ts';
import { withCluster } from '../cluster/live-cluster.ts';
import { Mounts } from '../mount-steps/mounts.ts';
import { whyNoMount } from '../support/mounted-cluster.ts';
import { toldOptions, whole, wrongUse } from '../support/told-options.ts';
import { Database } from './database.ts';
import { prepareNetwork, strikeUntil } from './faults.ts';

const name = 'database-kills';
const about =
  'Kills mounts under SQLite and PostgreSQL (Debian: sqlite3, postgresql, iproute2), and checks the databases.';
const { times, lanes } = toldOptions(
  { name, about },
  { times: whole(500, 'mounts to kill'), lanes: whole(14, 'databases at a time', 1, 32) },
);
const why = whyNoMount();
if (why !== undefined) wrongUse(name, why);

if (process.env['IN_OWN_NETWORK'] === undefined) {
  const env = { ...process.env, IN_OWN_NETWORK: '1' };
  const inner = spawn('unshare', ['--net', ...process.argv], { env, stdio: 'inherit' });
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, () => inner.kill(signal));
  process.exit((await once(inner, 'exit'))[0] ?? 1);
}
prepareNetwork();

const wrong: string[] = [];
const kills: Record<string, number> = {};
let [begun, passed] = [0, 0];

async function killAgainAndAgain(database: Database, over: AbortSignal): Promise<void> {
  await database.live();
  while (begun < times && wrong.length === 0 && !over.aborted) {
    begun += 1;
    await database.live();
    kills[database.engine.name] = (kills[database.engine.name] ?? 0) + 1;
    passed += 1;
    if (passed % 50 === 0) console.log(`${Math.round(process.uptime())} s: ${passed} kills checked`);
  }
}

const mounts = new Mounts();
await withCluster({}, async (cluster, over) => {
  over.addEventListener('abort', () => void mounts[Symbol.asyncDispose]());
  const folder = cluster.path('.');
  await chmod(folder, 0o755);
  const deps = { mounts, trackers: cluster.trackerUrls, folder };
  const databases = Array.from({ length: lanes }, (_, at) => new Database(at, deps));
  await cluster.must(['mkdir', ...databases.map((_, at) => `/db-${at}`)]);
  const done = new AbortController();
  const striking = strikeUntil(cluster, AbortSignal.any([over, done.signal]));
  const run = (database: Database, at: number) =>
    killAgainAndAgain(database, over).catch((error) =>
      wrong.push(`db-${at}, ${database.engine.name}: ${messageOf(error)}`),
    );
  await Promise.all(databases.map(run));
  done.abort();
  console.log(`kills: ${JSON.stringify(kills)}\ntrackers: ${JSON.stringify(await striking)}`);
  const logs = await Promise.all([1, 2, 3].map((at) => readFile(`${cluster.dir}/logs/tracker-${at}.log`, 'utf8')));
  const count = (event: string) => logs.join('').split(`"${event}"`).length - 1;
  const commits = databases.reduce((sum, database) => sum + database.commits, 0);
  console.log(`${commits} commits, ${count('journal.replayed')} journals replayed`);
  if (count('journal.skipped') > 0) wrong.push('a replay has skipped a change');
  if (wrong.length > 0) cluster.keep();
});
for (const each of wrong) console.log(`WRONG: ${each}`);
console.log(`${passed} passed, ${wrong.length} failed`);
process.exit(wrong.length === 0 ? 0 : 1);
