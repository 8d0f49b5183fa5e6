// Small objects on three trackers: they go into the log, move to the seeders, and leave no trace when deleted permanently.

import { randomBytes } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { LiveCluster, pause } from '../cluster/live-cluster.ts';
import { seedersHolding } from '../cluster/segments.ts';
import { S3User } from './s3-user.ts';

let cluster: LiveCluster;
let anna: S3User;
let bob: S3User;
const seeders = ['seeder-1', 'seeder-2', 'seeder-3'];

/** The nodes that have the bytes in a file. */
function holdersOf(bytes: Buffer): readonly string[] {
  const holds = (path: string): boolean => {
    try {
      return readFileSync(path).includes(bytes.subarray(0, 64));
    } catch {
      return false;
    }
  };
  return ['tracker-1', 'tracker-2', 'tracker-3'].filter((node) =>
    readdirSync(`${cluster.dir}/${node}`, { recursive: true }).some(
      (name) => name !== 'reserve' && holds(`${cluster.dir}/${node}/${name}`),
    ),
  );
}

async function waitUntilMoved(body: Buffer): Promise<void> {
  for (let polls = 0; (await seedersHolding(body, cluster)) < 3; polls += 1) {
    assert.ok(polls < 600, 'the body has not reached three seeders');
    await pause(200);
  }
}

test.before(async () => {
  cluster = await LiveCluster.up({ s3: 1, capacity: '500M', shell: 'in-process' });
  [anna, bob] = [await S3User.add(cluster, 'anna'), await S3User.add(cluster, 'bob')];
  await anna.must('PUT', '/anna');
  await bob.must('PUT', '/bob');
});
test.after(() => cluster?.down());

test('an acknowledged object survives the loss of all processes before its move, and is moved afterwards', async () => {
  const body = randomBytes(5000);
  await anna.must('PUT', '/anna/kept', { body });
  await cluster.cluster('kill', ...seeders, 'tracker-1', 'tracker-2', 'tracker-3');
  assert.ok(holdersOf(body).length >= 2);
  await cluster.cluster('start', 'tracker-1', 'tracker-2', 'tracker-3', ...seeders);
  assert.ok(body.equals((await anna.must('GET', '/anna/kept')).bytes));
  await waitUntilMoved(body);
  await cluster.comesToSay(['explain', '/s3/anna/kept'], 0, /seeder-1/);
  assert.ok(body.equals((await anna.must('GET', '/anna/kept')).bytes));
});

test('a body stays in the state while no seeder can store it', async () => {
  const body = randomBytes(5000);
  await anna.must('PUT', '/anna/waiting', { body });
  await cluster.cluster('kill', ...seeders);
  const leader = await cluster.leader();
  while (
    !/duty.failed.*move-bodies/.test(readFileSync(`${cluster.dir}/logs/${leader}.log`, 'utf8')) &&
    (await seedersHolding(body, cluster)) === 0
  )
    await pause(200);
  if ((await seedersHolding(body, cluster)) === 0)
    assert.ok(body.equals((await anna.must('GET', '/anna/waiting')).bytes));
  await cluster.cluster('start', ...seeders);
  await waitUntilMoved(body);
});

test('concurrent objects of two users keep their owners, and a disabled user is refused alone', async () => {
  const write = (user: S3User, bucket: string) =>
    Promise.all(
      Array.from(
        { length: 20 },
        async (_, at) => (await user.request('PUT', `/${bucket}/many/${at}`, { body: randomBytes(3000) })).status,
      ),
    );
  assert.equal(new Set((await Promise.all([write(anna, 'anna'), write(bob, 'bob')])).flat()), new Set([200]));
  assert.not.match((await cluster.must(['ls', '-l', '/s3/anna/many'])).stdout, 'bob');
  assert.not.match((await cluster.must(['ls', '-l', '/s3/bob/many'])).stdout, 'anna');
  await cluster.must(['user', 'off', 'bob']);
  const statuses = await Promise.all([write(anna, 'anna'), write(bob, 'bob')]);
  assert.equal(
    statuses.map((each) => [...new Set(each)]),
    [[200], [403]],
  );
});

test('a conversion right after the write gives the object its new class', async () => {
  await anna.must('PUT', '/other');
  await anna.must('PUT', '/other/converted', { body: randomBytes(5000) });
  await cluster.must(['policy', 'set', 'copies=2', '/s3/other', '--convert', '--yes']);
  await cluster.comesToSay(['stat', '/s3/other/converted'], 0, /copies=2/);
});

test('permanent deletion erases objects from the trackers too, whether they were moved or not', async () => {
  const [moved, recent, kept] = [randomBytes(5000), randomBytes(5000), randomBytes(5000)];
  await Promise.all([
    anna.must('PUT', '/anna/moved', { body: moved }),
    anna.must('PUT', '/anna/stays', { body: kept }),
  ]);
  await waitUntilMoved(moved);
  await anna.must('PUT', '/anna/recent', { body: recent });
  assert.ok(holdersOf(moved).length >= 2 && holdersOf(recent).length >= 2);
  await cluster.must(['shell', '--fail-fast'], {
    stdin: 'rm /s3/anna/moved /s3/anna/recent\ntrash empty --yes\ngc run --now',
  });
  for (const body of [moved, recent]) assert.equal([holdersOf(body), await seedersHolding(body, cluster)], [[], 0]);
  assert.ok(kept.equals((await anna.must('GET', '/anna/stays')).bytes));
});

test.run();
