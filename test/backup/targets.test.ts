// Backups to a directory as root runs them, and each way in which a target can be wrong.

import { hash, randomBytes } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { day } from '../../src/base/limits/measures.ts';
import { backupLockPath } from '../../src/model/backup.ts';
import { backupDeps } from '../../src/roles/backup/targets.ts';
import { observe } from '../../src/roles/gateway/alarms/condition.ts';
import { ShellUser } from '../access/shell-user.ts';
import { statusOf } from '../cluster/cluster-status.ts';
import { LiveCluster, type RunOptions } from '../cluster/live-cluster.ts';
import { addS3Key, S3User } from '../s3/s3-user.ts';
import { withTmpfs } from '../support/tmpfs.ts';
import { BackupSite } from '../wrong-answers/backup-site.ts';
import { MemoryBucket } from '../wrong-answers/memory-bucket.ts';
import { checkDamage } from './damage.ts';
import { backUp, directoryAt, newBucket, saveSecret } from './targets.ts';

let cluster: LiveCluster;
let secret: string;

const output = async (line: string, options?: RunOptions) => (await cluster.must(line.split(' '), options)).stdout;

async function assertFails(line: string, code: number, text: string, options?: RunOptions): Promise<void> {
  const ran = await cluster.run(line.split(' '), options);
  assert.match(ran.stdout + ran.stderr, text);
  assert.is(ran.code, code, line);
}

async function putRandom(path: string, bytes = 5000): Promise<string> {
  const stdin = randomBytes(bytes).toString('base64');
  await cluster.must(['put', '-', path], { stdin });
  return stdin;
}

test.before(async () => {
  cluster = await LiveCluster.up({ trackers: 1, seeders: 1, s3: 1, capacity: '1G', shell: 'in-process' });
  await output('policy set copies=1 /');
});

test.after(() => cluster.down());

test('a backup requires a saved secret, and status asks for one', async () => {
  assert.match((await cluster.run(['status'])).stdout, 'NO BACKUP');
  await assertFails('backup add usb usb', 7, 'You must save the cluster secret first');
  assert.not.ok(existsSync(cluster.path('usb')));
  secret = await saveSecret(cluster);
});

test('a target reveals nothing, and every damaged object is found and healed', async () => {
  assert.match(await checkDamage(cluster, directoryAt(cluster.path('damaged'))), '18 damages');
});

test('the secret alone reads files, their versions and earlier points, and cannot write', async () => {
  const first = await putRandom('/note');
  await output('backup add usb usb');
  const { index } = await backUp(cluster, 'usb');
  const second = await putRandom('/note');
  await backUp(cluster, 'usb');
  const alone = { stdin: secret, env: { XDG_CONFIG_HOME: cluster.path('nobody'), OFFSHORE_TRACKER: '' } };

  assert.is(await output('--backup ./usb cat /note', alone), second);
  assert.is(await output(`--backup ./usb cat /note --at ${index}`, alone), first);
  assert.is(await output('--backup ./usb --point 1 cat /note', alone), first);
  await assertFails('--backup ./usb --point 9 ls /', 4, 'has no such point', alone);
  await assertFails('--backup ./usb rm /note', 6, 'Backups and disks are read-only', alone);
  await assertFails('--backup ./usb ls /', 6, 'The secret does not open the backup', {
    stdin: await output('secret make'),
  });
  await assertFails('--backup ./usb ls /', 2, 'not a valid secret', { stdin: secret.slice(0, 20) });

  await output('backup restore usb /note /note-1 --point 1');
  assert.is(await output('cat /note-1'), first);
});

test('a time that history no longer covers is read from an older point', async () => {
  const old = await putRandom('/diary');
  await backUp(cluster, 'usb');
  const time = new Date().toISOString();
  await putRandom('/diary');
  await output('trash empty --yes');
  await backUp(cluster, 'usb');
  assert.is.not((await cluster.run(['cat', '/diary', '--at', time])).code, 0);
  assert.is(await output(`--backup usb cat /diary --at ${time}`), old);
});

test('only root manages backups, and no user can hold the lock of a runner', async () => {
  const anna = await ShellUser.add(cluster, 'anna');
  for (const line of [
    'backup ls',
    'backup now',
    'backup pause usb',
    'backup skip /home',
    'backup add mine mine',
    '--backup usb ls /',
  ])
    await assertFails(line, 6, 'ermission denied', { env: anna.env });
  assert.is.not((await anna.run(['lock', backupLockPath('usb'), 'true'])).code, 0);
});

test('a file that leaves a skipped directory is backed up by the next round', async () => {
  await output('mkdir -p /scratch/deep');
  await output('backup skip /scratch');
  await backUp(cluster, 'usb');
  const content = await putRandom('/scratch/deep/file');
  await backUp(cluster, 'usb');
  await assertFails('--backup usb cat /scratch/deep/file', 9, 'missing from the backup');
  await output('mv /scratch/deep /kept');
  await backUp(cluster, 'usb');
  assert.is(await output('--backup usb cat /kept/file'), content);
});

test('an unmounted disk is not filled, its backup becomes overdue, and a runner continues when it is back', async () => {
  renameSync(cluster.path('usb'), cluster.path('unplugged'));
  mkdirSync(cluster.path('usb'));
  await assertFails('backup now', 5, 'that the disk is mounted');
  assert.equal(readdirSync(cluster.path('usb')), []);
  await output('backup set usb --every 1s --overdue 1001ms');
  await cluster.comesToSay(['status'], 1, /BACKUP OVERDUE usb: complete as of .*; the last round failed/);
  assert.match(await cluster.get('tracker-1', '/metrics'), /^offshore_backup_age_seconds\{target="usb"\} [1-9]/m);

  assert.is(observe(await statusOf(cluster))?.message.title, 'A backup is overdue');

  renameSync(cluster.path('unplugged'), cluster.path('usb'));
  await output('backup set usb --every 1h --overdue 2d');
  const { child, done } = cluster.start(['backup', 'run']);
  await cluster.comesToSay(['status'], 0, /backup usb: complete as of .* ago, verified .* ago\n/);
  child.kill('SIGINT');
  await done;
});

test('a full disk keeps the earlier points, and the next round continues', () =>
  withTmpfs(4 * 2 ** 20, async (disk) => {
    await output(`backup add small ${disk}/backup`);
    await backUp(cluster, 'small');
    writeFileSync(`${disk}/other`, Buffer.alloc(2e6));
    const content = await putRandom('/large', 2e6);
    await assertFails('backup now small', 8, 'is full');
    assert.is(await output('--backup small cat /note'), await output('cat /note'));
    rmSync(`${disk}/other`);
    await backUp(cluster, 'small');
    assert.is(await output('--backup small cat /large'), content);
    await output('backup remove small');
  }));

test('a wrong key, bucket or location is refused with its reason', async () => {
  const server = new S3User(cluster.url('s3-1'), await addS3Key(cluster));
  const { url, env } = await newBucket(server, 'own');
  await assertFails(`backup add cloud ${url}`, 2, 'one of its own buckets', { env });
  await assertFails(`backup add cloud ${url}`, 1, 'Check the secret key', {
    env: { ...env, AWS_SECRET_ACCESS_KEY: 'wrong' },
  });
  await assertFails(`backup add cloud ${server.url}/missing`, 1, 'NoSuchBucket', { env });
  await assertFails(`backup add cloud ${url.replace('http:', 'https:')}`, 1, 'set AWS_CA_BUNDLE', { env });
  await assertFails('backup add cloud s3://bucket', 2, 'must be a directory, or a URL');
  await assertFails('backup add again usb', 7, 'already holds the backup usb');
  assert.not.match(await output('backup ls'), /cloud|again/);
});

test('a real bucket with object lock gets longer locks, and is restored from behind delete markers', async () => {
  const server = new S3User(cluster.url('s3-1'), await addS3Key(cluster));
  await server.must('PUT', '/vault', { headers: { 'x-amz-bucket-object-lock-enabled': 'true' } });
  const lockFor = (days: number) => {
    const body = `<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled><Rule><DefaultRetention><Mode>COMPLIANCE</Mode><Days>${days}</Days></DefaultRetention></Rule></ObjectLockConfiguration>`;
    return server.must('PUT', '/vault?object-lock', { body, headers: { 'content-md5': hash('md5', body, 'base64') } });
  };
  const site = new BackupSite(Object.assign(new MemoryBucket(), { nowMs: Date.now() }));
  const credentials = { accessKey: server.key?.id ?? '', secretKey: server.key?.secret ?? '' };
  site.openTarget = () => backupDeps.openTarget({ url: `${server.url}/vault`, credentials });
  await lockFor(1);
  await site.add();
  site.change([1, 2]);
  await site.run('use', (job) => job.backUp());
  // The second period is shorter than the locks, which the server refuses to shorten.
  for (const days of [10, 5]) {
    await lockFor(days);
    assert.is((await site.run('drop', (job) => job.verify(0))).lockProblem, undefined);
  }
  for (const key of await server.list('vault')) {
    const [, until = ''] =
      /<RetainUntilDate>(.*?)</.exec(String((await server.must('GET', `/vault/${key}?retention`)).bytes)) ?? [];
    assert.is(Math.round((Date.parse(until) - Date.now()) / day), 10, key);
    await server.must('DELETE', `/vault/${key}`);
  }
  assert.equal(await site.restore(), [1, 2]);
});

test('refill brings back the contents of a lost disk', async () => {
  const content = await putRandom('/precious');
  await output('backup unskip /scratch');
  await backUp(cluster, 'usb');
  await cluster.cluster('stop', 'seeder-1');
  const segments = `${cluster.dir}/seeder-1/store/segments`;
  for (const name of readdirSync(segments)) rmSync(`${segments}/${name}`);
  await cluster.cluster('start', 'seeder-1');
  await cluster.comesToSay(['status'], 9, /DATA LOST/);
  assert.match(await output('backup refill'), 'Nothing is missing');
  assert.is(await output('cat /precious'), content);
});

test('after a theft, the old secret does not open the new backup', async () => {
  await output('secret rotate --stolen --yes');
  await saveSecret(cluster);
  await assertFails('backup now', 7, 'Add the target again');
  await output('backup add usb new');
  await assertFails('backup points ./new', 6, 'The secret does not open', { stdin: secret });
  assert.match(await output('backup points ./usb', { stdin: secret }), 'complete');
});

test.run();
