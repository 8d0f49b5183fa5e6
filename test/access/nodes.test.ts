// The life cycle of nodes in a closed cluster of real processes: joining, removal, replacement, missing a secret
// rotation, ten years offline, and lost or stolen secrets.

import { randomBytes } from 'node:crypto';
import { readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { pathTo } from '../../src/protocol/routes.ts';
import { until } from '../cluster/cluster-status.ts';
import { LiveCluster, type Ran, type RunOptions, startOffshore } from '../cluster/live-cluster.ts';
import { freePorts } from '../support/free-ports.ts';
import { ShellUser, rootOf } from './shell-user.ts';
import { sendRequest } from './raw-requests.ts';

let cluster: LiveCluster;
let alice: ShellUser;
const large = randomBytes(100_000).toString('hex');
let writeCount = 0;

test.before(async () => {
  cluster = await LiveCluster.up({ gateways: 1, capacity: '256M', shell: 'in-process' });
  await cluster.must(['config', 'set', 'chunks', 'tls']);
  alice = await ShellUser.add(cluster, 'alice');
  await alice.must(['put', '-', '/home/alice/first'], { stdin: large });
});

test.after(() => cluster?.down());

async function assertReadWrite(user: Pick<ShellUser, 'must'> = alice): Promise<void> {
  writeCount += 1;
  const path = `/home/alice/${writeCount}`;
  await user.must(['put', '-', path], { stdin: `${writeCount}${large}` });
  assert.is((await user.must(['cat', '/home/alice/first', path])).stdout, `${large}${writeCount}${large}`);
}

async function controlNodes(verb: 'kill' | 'stop' | 'start', ...nodes: readonly string[]): Promise<void> {
  const { code, stderr } = await cluster.cluster(verb, ...nodes);
  assert.is(code, 0, stderr);
}

/** `repair` exits with 5 if an election takes more than a few seconds, which happens on a busy machine. */
async function waitForRepair(): Promise<void> {
  await until('repair finishes', 180, async () => {
    const { code, stdout, stderr } = await cluster.run(['repair', '--wait', '--timeout', '100s']);
    if (code === 5) return stdout + stderr;
    assert.is(code, 0, stdout + stderr);
    return true;
  });
}

test('`secure off` and `secure on` have taken effect on every seeder when they return', async () => {
  const request = { method: 'GET', path: pathTo('getChunk', { class: 'copies=3', chunk: '0'.repeat(64) }) };
  const statusesAfter = async (verb: string) => {
    await cluster.must(['secure', verb, '--yes']);
    const responses = [1, 2, 3].map((at) => sendRequest(cluster.url(`seeder-${at}`), { protocol: 'http' }, request));
    return (await Promise.all(responses)).map(({ status }) => status);
  };

  assert.equal(await statusesAfter('off'), [404, 404, 404]);
  assert.equal(await statusesAfter('on'), [403, 403, 403]);
});

test('a node joins with only an invitation, and cannot rejoin after it was removed while offline', async () => {
  // Otherwise, on a slow machine, the new seeder would be assigned partitions and could not be removed.
  await cluster.must(['config', 'set', 'balance', 'off']);
  const { stdout: invitation } = await cluster.must(['invite', 'seeder', 'attic']);
  const port = await freePorts(2);
  const machine = new ShellUser(cluster, 'attic');
  const join = (data: string, at: number) =>
    startOffshore(['join', '--data', cluster.path(data), `--listen=127.0.0.1:${at}`, '--capacity=256M'], {
      stdin: invitation,
      env: machine.env,
    });
  const attic = join('attic', port);
  let first: Ran;
  try {
    await cluster.comesToSay(['seeder', 'ls'], 0, /attic +up/);
    const copy = await join('copy', port + 1).done;
    assert.is(copy.code, 6, copy.stderr);
    assert.match(copy.stderr, 'invalid, already used or expired');
  } finally {
    attic.child.kill('SIGKILL');
    first = await attic.done;
  }
  await cluster.must(['node', 'remove', 'attic', '--yes']);
  const restartCommand = /To start this node again: offshore (.*)/.exec(first.stderr)?.[1] ?? '';
  const restarted = await startOffshore(restartCommand.replaceAll("'", '').split(' '), { env: machine.env }).done;
  assert.is(restarted.code, 1, restarted.stderr);
  assert.match(restarted.stderr, 'member-removed');
  await cluster.must(['seeder', 'remove', 'attic', '--yes', '--force']);
  await cluster.must(['config', 'set', 'balance', 'on']);
  await waitForRepair();
  await assertReadWrite();
});

test('nodes and users keep working after a rotation, including a tracker and a seeder that were offline', async () => {
  const old = (await cluster.must(['secret', 'show'])).stdout;
  await controlNodes('kill', 'tracker-3', 'seeder-3');
  const next = (await cluster.must(['secret', 'rotate'])).stdout;
  assert.is.not(next, old);
  await assertReadWrite();
  await controlNodes('start', 'tracker-3', 'seeder-3');
  await waitForRepair();
  // Make the cluster depend on the two nodes that missed the rotation.
  await controlNodes('kill', 'tracker-1', 'seeder-1');
  await assertReadWrite();
  await controlNodes('start', 'tracker-1', 'seeder-1');
  assert.equal(readdirSync(`${cluster.dir}/tracker-3/secrets`), ['2']);
  assert.is((await new ShellUser(cluster, 'old').run(['login'], { stdin: old })).code, 6);
  await new ShellUser(cluster, 'new').must(['login'], { stdin: next });
  await cluster.must(['secret', 'check'], { stdin: next });
  assert.not.match((await cluster.run(['status'])).stdout, 'SECRET');
});

test('a tracker without its secrets refuses to start', async () => {
  await controlNodes('stop', 'tracker-2');
  const secrets = `${cluster.dir}/tracker-2/secrets`;
  renameSync(secrets, cluster.path('secrets'));
  const { code, stderr } = await cluster.cluster('start', 'tracker-2');
  assert.is.not(code, 0);
  assert.match(stderr, 'belongs to a closed cluster, but its secret is missing');
  rmSync(secrets, { recursive: true, force: true });
  renameSync(cluster.path('secrets'), secrets);
  await controlNodes('start', 'tracker-2');
});

test('a tracker with an empty disk and an invitation replaces a dead tracker', async () => {
  await controlNodes('kill', 'tracker-2');
  rmSync(`${cluster.dir}/tracker-2`, { recursive: true });
  const { stdout: stdin } = await cluster.must(['invite', 'tracker', 'tracker-2']);
  const listen = new URL(cluster.url('tracker-2')).host;
  const joined = startOffshore(['join', '--data', `${cluster.dir}/tracker-2`, `--listen=${listen}`], {
    stdin,
    timeoutMs: 300_000,
  });
  try {
    await cluster.comesToSay(['tracker', 'replace', 'tracker-2', '--yes'], 0, /^/);
    await controlNodes('kill', 'tracker-1');
    await assertReadWrite();
    await controlNodes('start', 'tracker-1');
  } finally {
    joined.child.kill('SIGTERM');
    await joined.done;
  }
  await controlNodes('start', 'tracker-2');
});

test('a cluster starts after ten years offline', async () => {
  await controlNodes('stop', ...cluster.pids.keys());
  const clock = cluster.path('ten-years-later.cjs');
  writeFileSync(clock, `const { now } = Date;\nDate.now = () => now() + ${10 * 365.25 * 86_400_000};\n`);
  const env = { NODE_OPTIONS: `--require=${clock}` };
  await cluster.must(['cluster', 'up', '--detach', '--dir', cluster.dir], { env });
  // The client's clock must be shifted too, which requires a separate process.
  const later = {
    async must(args: readonly string[], options: RunOptions = {}) {
      const result = await cluster.start(args, { ...options, env: { ...alice.env, ...env } }).done;
      assert.is(result.code, 0, result.stderr);
      return result;
    },
  };
  await assertReadWrite(later);
  assert.is((await cluster.start(['clock', 'confirm'], { env }).done).code, 0);
  await assertReadWrite(later);
  const year = Number((await later.must(['stat', '-c', '%y', `/home/alice/${writeCount}`])).stdout.slice(0, 4));
  assert.ok(year >= new Date().getFullYear() + 9, String(year));
  assert.is(await (await fetch((await later.must(['share', '/home/alice/first'])).stdout.trim())).text(), large);
});

test('secret rotate --stolen revokes keys and links, and users log in again with new invitations', async () => {
  const link = (await alice.script('share /home/alice/first')).trim();
  await rootOf(cluster).must(['secret', 'rotate', '--stolen', '--yes']);
  assert.is.not((await alice.run(['ls', '/'])).code, 0);
  assert.is((await fetch(link)).status, 410);
  await alice.must(['login'], { stdin: (await cluster.must(['invite', 'user', 'alice'])).stdout });
  await assertReadWrite();
});

test.run();
