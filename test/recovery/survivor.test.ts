// `--disks` and `serve --recover` on the second of two encrypted machines, and the return of the first.

import { createHash } from 'node:crypto';
import { cpSync, existsSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { observe } from '../../src/roles/gateway/alarms/condition.ts';
import { pause, startOffshore } from '../cluster/live-cluster.ts';
import { ServedCluster } from '../serve/served-cluster.ts';

let cluster: ServedCluster;
let [secret, link] = ['', ''];
const content = 'a photo '.repeat(40_000);
const unlockFile = '--unlock-file=stick';

const serve = (args: readonly string[], stdin = '') =>
  startOffshore(['serve', '--address=127.0.0.2', `--base-port=${cluster.basePort}`, ...args], {
    cwd: cluster.path(''),
    stdin,
  });

function fingerprint(name: string): string {
  const hash = createHash('sha256');
  for (const each of readdirSync(cluster.path(name), { recursive: true, encoding: 'utf8' }).sort()) {
    const stats = statSync(cluster.path(`${name}/${each}`));
    hash.update(`${each} ${stats.size} ${stats.mtimeMs}\n`);
  }
  return hash.digest('hex');
}

test.before(async () => {
  cluster = await ServedCluster.up([]);
  writeFileSync(cluster.path('stick'), 'x'.repeat(16) + 'y'.repeat(16), { mode: 0o600 });
  await cluster.start('pc1', [unlockFile]);
  await cluster.join('pc2', [unlockFile]);
  const saveSecret = async (): Promise<void> => {
    secret = (await cluster.must(['secret', 'show'])).stdout;
    await cluster.must(['secret', 'check'], { stdin: secret });
  };
  await saveSecret();
  await cluster.must(['encrypt', 'on', '--yes']);
  while ((await cluster.run(['encrypt', 'wait'])).code !== 0) await saveSecret();
  await cluster.must(['put', '-', '/photo'], { stdin: content });
  link = (await cluster.must(['share', '/photo'])).stdout.trim();
  await cluster.must(['put', '-', '/note'], { stdin: 'first' });
  await cluster.must(['put', '--force', '-', '/note'], { stdin: 'second' });
  await cluster.waitForStatus(/^pc2 +learner.* lag 0 /m);
  await cluster.stop('pc2');
});
test.after(() => cluster?.down());

test('a recovery is refused while the cluster is alive, and changes nothing', async () => {
  const before = fingerprint('pc2');
  const { code, stderr } = await serve(['pc2', '--recover', '--yes'], secret).done;
  assert.match(stderr, 'The cluster is still alive: pc1 responds');
  assert.equal([code, fingerprint('pc2')], [7, before]);
});

test('the disks of one machine can be read with the secret, and stay as they are', async () => {
  await cluster.must(['put', '-', '/only-on-pc1'], { stdin: 'late' });
  await cluster.stop('pc1');
  const before = fingerprint('pc2');
  const read = (...args: string[]) => cluster.spawn(['--disks', cluster.path('pc2'), ...args], { stdin: secret }).done;
  assert.is((await read('cat', '/photo')).stdout, content);
  assert.is((await read('ls', '/')).stdout.replace(/^(?:home|s3)\n/gm, ''), 'note\nphoto\n');
  assert.is((await read('versions', '--json', '/note')).stdout.trim().split('\n').length, 2);
  assert.match((await read('rm', '/note')).stderr, 'read-only');
  const withoutChunks = await cluster.spawn(['--disks', cluster.path('pc2/tracker'), 'cat', '/photo'], {
    stdin: secret,
  }).done;
  assert.match(withoutChunks.stderr, /\/photo.*missing from these disks/);
  assert.is(fingerprint('pc2'), before);
});

test('a wrong secret, a foreign disk and a missing confirmation are refused, and change nothing', async () => {
  const foreign = await ServedCluster.up(['other']);
  await foreign.stop('other', 'SIGTERM');
  cpSync(foreign.path('other/seeder-1'), cluster.path('foreign/seeder-2'), { recursive: true });
  await foreign.down();
  const before = fingerprint('pc2');
  for (const [args, stdin, message] of [
    [['--yes'], (await cluster.must(['secret', 'make'])).stdout, 'this secret does not open'],
    [['--yes'], '', 'requires the cluster secret'],
    [['--yes', 'foreign'], secret, 'different clusters'],
    [[], `${secret}n\n`, 'Nothing was changed'],
  ] as const) {
    const { code, stderr } = await serve(['pc2', '--recover', ...args], stdin).done;
    assert.match(stderr, message, stderr);
    assert.equal([code === 0, fingerprint('pc2')], [false, before]);
  }
});

test('a recovery that is killed at each of its stages can be repeated, and keeps keys and links', async () => {
  for (const stage of ['recovering', 'recovering/states', 'retiring']) {
    const { child, done } = serve(['pc2', '--recover', '--yes', unlockFile], secret);
    while (
      ![stage, 'before-1'].some((name) => existsSync(cluster.path(`pc2/tracker/${name}`))) &&
      child.exitCode === null
    )
      await pause(1);
    child.kill('SIGKILL');
    assert.not.match((await done).stderr, 'offshore: serve:');
  }
  await cluster.start('pc2', ['--recover', '--yes', unlockFile], secret);
  assert.ok(['identity', 'witness'].every((name) => existsSync(cluster.path(`pc2/tracker/before-1/${name}`))));
  assert.is((await cluster.must(['cat', '/photo'])).stdout, content);
  assert.is(await (await fetch(link.replace('127.0.0.1', '127.0.0.2'))).text(), content);
  await cluster.must(['put', '-', '/after'], { stdin: `${content}!` });
  assert.match((await cluster.run(['status'])).stdout, 'ONE COPY: new files are stored only on pc2-disk1');
  // The alarm is only a warning until the restarted seeder has reported its chunks.
  const readStatus = async () => (await cluster.run(['status', '--json'])).stdout;
  let status = await readStatus();
  for (; !/"state": ?"readable"/.test(status); status = await readStatus()) await pause(500);
  const alarm = observe(JSON.parse(status));
  const text = `${alarm?.message.severity}: ${alarm?.message.text}`;
  assert.match(text, /^critical: .*with one copy, on pc2-disk1/, text);
});

test('the first machine stops when it returns, its late file can be read, and it rejoins with its chunks', async () => {
  await cluster.start('pc1', [unlockFile, '--peer=pc2=127.0.0.2']).catch(() => undefined);
  const { stderr } = await cluster.machine('pc1').process.done;
  assert.match(
    stderr,
    /recovered without this machine.*`offshore --disks .*pc1 shell`.*`offshore invite machine pc1`/s,
  );
  const late = await cluster.spawn(['--disks', cluster.path('pc1'), 'cat', '/only-on-pc1'], { stdin: secret }).done;
  assert.is(late.stdout, 'late');
  const incarnation = readFileSync(cluster.path('pc1/seeder-1/identity'));
  await cluster.join('pc1', [unlockFile]);
  await cluster.waitForStatus(/^pc1 +learner.*^pc1-disk1 +up +open +2 chunks/ms);
  assert.equal(readFileSync(cluster.path('pc1/seeder-1/identity')), incarnation);
});

test.run();
