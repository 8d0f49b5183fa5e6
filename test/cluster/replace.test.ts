// A tracker that lost its disk, from the refusal to the cure, as a person goes through it.

import { readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { LiveCluster } from './live-cluster.ts';

interface TrackerLine {
  readonly id: number;
  readonly name: string;
  readonly role: string;
  readonly state?: string;
}

let cluster: LiveCluster;

async function trackers(): Promise<readonly TrackerLine[]> {
  const { stdout } = await cluster.run(['tracker', 'ls', '--json']);
  return stdout.trim().split('\n').map((line) => JSON.parse(line) as TrackerLine);
}

test.before(async () => {
  cluster = await LiveCluster.up({ seeders: 0, shell: 'in-process' });
});
test.after(() => cluster.down());

test('a wiped tracker refuses and names its cure, and the cure works', async () => {
  await cluster.must(['mkdir', '/before']);
  await cluster.cluster('kill', 'tracker-2');
  await rm(`${cluster.dir}/tracker-2`, { recursive: true });

  const refused = await cluster.cluster('start', 'tracker-2');
  assert.is(refused.code, 1);
  assert.match(refused.stderr, /offshore cluster start tracker-2 --join, then: offshore tracker replace tracker-2/);
  assert.match((await cluster.cluster('status')).stdout, /tracker-2 +stopped/);

  // While it is down the others must not go.
  const risky = await cluster.run(['tracker', 'remove', 'tracker-3', '--yes', '--force']);
  assert.is(risky.code, 7, risky.stderr);
  const early = await cluster.run(['tracker', 'replace', 'tracker-2', '--yes']);
  assert.is(early.code, 5, early.stderr);

  assert.is((await cluster.cluster('start', 'tracker-2', '--join')).code, 0);
  const replaced = await cluster.must(['tracker', 'replace', 'tracker-2', '--yes']);
  assert.match(replaced.stderr, /tracker-2 was replaced; .*can survive 1 tracker failure/);
  assert.match((await cluster.must(['tracker', 'replace', 'tracker-2', '--yes'])).stderr, 'nothing to do');

  await cluster.must(['mkdir', '/after']);
  const seen = await trackers();
  assert.equal(seen.map(({ id, name }) => `${name} ${id}`), ['tracker-1 1', 'tracker-2 4', 'tracker-3 3']);
  // It votes: with it, one of the old ones may go.
  await cluster.cluster('kill', 'tracker-1');
  assert.is((await cluster.must(['ls', '-1', '/'])).stdout, 'after\nbefore\n');
  await cluster.cluster('start', 'tracker-1');
  // An ordinary restart needs nothing special.
  await cluster.cluster('kill', 'tracker-2');
  assert.is((await cluster.cluster('start', 'tracker-2')).code, 0);
  await cluster.must(['mkdir', '/again']);
});

test('a tracker that lost its state, or whose log is damaged, refuses, exits with 9 and names the cure', async () => {
  await cluster.must(['mkdir', '/logged']);
  await cluster.must(['tracker', 'snapshot']);
  const folder = `${cluster.dir}/tracker-3`;
  await cluster.cluster('kill', 'tracker-3');
  const startRefused = async (why: string): Promise<void> => {
    const refused = await cluster.cluster('start', 'tracker-3');
    assert.is(refused.code, 9, refused.stderr);
    assert.match(refused.stderr, new RegExp(`${why}[^]*offshore cluster start tracker-3 --join, then: offshore tracker replace tracker-3`));
  };
  // An early record: the readable ones behind it show that no crash cut the log there.
  const log = (await readdir(`${folder}/raft-log`)).filter((name) => /^\d+\.log$/.test(name)).at(-1) ?? '';
  const bytes = await readFile(`${folder}/raft-log/${log}`);
  bytes[20] = (bytes[20] ?? 0) ^ 1;
  await writeFile(`${folder}/raft-log/${log}`, bytes);
  await startRefused('Raft log damaged');
  bytes[20] = (bytes[20] ?? 0) ^ 1;
  await writeFile(`${folder}/raft-log/${log}`, bytes);

  await rm(`${folder}/states`, { recursive: true });
  await startRefused('Entries are missing between the applied state and the start of the log');
  const lines = (await readFile(`${cluster.dir}/logs/tracker-3.log`, 'utf8')).trim().split('\n').map((line) => JSON.parse(line) as { event: string; hint?: string });
  assert.match(lines.findLast((line) => line.event === 'role.failed')?.hint ?? '', `1. Move ${folder} aside.`);
});

test.run();
