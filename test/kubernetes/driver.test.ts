import { readdirSync } from 'node:fs';
import { dirname } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { MiB } from '../../src/base/limits.ts';
import { LiveCluster } from '../cluster/live-cluster.ts';
import { missingForMount } from '../support/mounted-cluster.ts';
import { requireProgram, skipGroupIf } from '../support/skip.ts';
import { call, Driver, kill, shared } from './driver.ts';

let cluster: LiveCluster;
let driver: Driver;
let one: Awaited<ReturnType<Driver['startNode']>>;
let two: typeof one;

const failure = (work: Promise<unknown>) =>
  work.then(
    () => 'OK',
    (error: Error) => error.message,
  );
const waitFor = (condition: string): string => `until ${condition}; do sleep 0.1; done 2>/dev/null`;

test.before(async () => {
  cluster = await LiveCluster.up({ trackers: 1, seeders: 2, shell: 'in-process' });
  driver = new Driver(cluster);
  await driver.startController();
  if (missingForMount() === undefined)
    [one, two] = await Promise.all([driver.startNode('one'), driver.startNode('two')]);
});

test.after(async () => {
  await driver[Symbol.asyncDispose]();
  await cluster.down();
});

test('a volume gets the settings of its StorageClass, and only the same request can be repeated', async () => {
  const parameters = [
    { key: 'class', value: 'copies=2' },
    { key: 'retention', value: '2h' },
  ];
  for (const _ of [1, 2]) await driver.createVolume('set', MiB, { parameters });
  const { stdout } = await cluster.must(['stat', '--json', '/volumes/set']);
  for (const part of ['"copies=2"', '"bytes":1048576', '"ageMs":7200000']) assert.match(stdout, part);
  assert.match(await failure(driver.createVolume('set', MiB)), /^ALREADY_EXISTS/);
  assert.match(await failure(driver.createVolume('set', 2 * MiB, { parameters })), /^ALREADY_EXISTS/);
  await call(driver.socket, 'DeleteVolume', { id: 'set' });
  assert.match((await cluster.must(['trash'])).stdout, '/volumes/set');
});

test('whatever the driver cannot honour is refused by name', async () => {
  for (const [named, request] of Object.entries({
    replicas: { parameters: [{ key: 'replicas', value: '3' }] },
    raid5: { parameters: [{ key: 'class', value: 'raid5' }] },
    retention: { parameters: [{ key: 'retention', value: '7' }] },
    Block: { capabilities: [{ access: shared.access }] },
    suid: { capabilities: [{ ...shared, mount: { flags: ['suid'] } }] },
    name: { name: '../etc' },
  }))
    assert.match(await failure(driver.createVolume('bad', MiB, request)), new RegExp(`^INVALID_ARGUMENT: .*${named}`));
});

test('an id cannot reach the snapshots, or into a volume', async () => {
  await driver.createVolume('kept', MiB);
  await call(driver.socket, 'CreateSnapshot', { name: 'kept', volumeId: 'kept' });
  for (const id of ['.snapshots', '.snapshots/kept', '.', '..']) await call(driver.socket, 'DeleteVolume', { id });
  await cluster.must(['stat', '/volumes/.snapshots/kept']);
});

test('the controller refuses to start with a key that cannot set quotas', async () => {
  const env = await driver.addKey('--path=/volumes');
  const { code, stderr } = await cluster.start(['csi', 'controller', '--socket=other.sock'], { env }).done;
  assert.is(code, 6, stderr);
  assert.match(stderr, 'requires a key of root without --path');
});

test('the controller refuses to start while all users can enter /volumes', async () => {
  await cluster.must(['chmod', '755', '/volumes']);
  const { stderr } = await cluster.start(['csi', 'controller', '--socket=other.sock']).done;
  await cluster.must(['chmod', '700', '/volumes']);
  assert.match(stderr, 'offshore chmod 700 /volumes');
});

skipGroupIf(missingForMount(), () => {
  test('pods on two nodes share writes and locks', async () => {
    await driver.createVolume('both', MiB);
    await Promise.all([one.publish('both'), two.publish('both')]);
    await one.bash('echo 0 > both/mount/count');
    const count = `cd both/mount; for i in 1 2 3 4 5; do flock lock sh -c 'echo $(($(cat count) + 1)) > count'; done`;
    assert.equal(await Promise.all([one.bash(count), two.bash(count)]), ['', '']);
    assert.is(await two.bash('cat both/mount/count'), '10');
  });

  test("a pod's group gets the top directory, and a read-only pod cannot write", async () => {
    await driver.createVolume('modes', MiB);
    await one.publish('modes', 'group', { capability: { ...shared, mount: { group: '2000' } } });
    await one.publish('modes', 'reader', { isReadOnly: true });
    const script = 'cd group/mount; setpriv --reuid 1234 --regid 1 --clear-groups touch f; stat -c %u:%g . f';
    assert.is(await one.bash(script), '0:2000\n1234:2000');
    assert.match(await one.bash('touch reader/mount/f'), 'Read-only file system');
    assert.match(await failure(one.publish('modes', 'reader')), /^ALREADY_EXISTS/);
    assert.match(await failure(one.publish('.snapshots', 'snapshots')), /^NOT_FOUND/);
  });

  test('a full volume gives EDQUOT, and df shows its size before and after it is expanded', async () => {
    await driver.createVolume('size', 8 * MiB);
    await one.publish('size');
    const inVolume = (script: string) => one.bash(`cd size/mount; ${script}`);
    const df = 'echo $(df -m --output=size,used . | tail -1)';
    assert.is(await inVolume(`mkdir d; head -c 6M /dev/urandom > d/a; ${df}`), '8 6');
    assert.match(await inVolume('head -c 1G /dev/urandom > d/endless'), /error writing.*Disk quota exceeded/);
    for (const script of ['cp d/a b', 'ln d/a c']) assert.match(await inVolume(script), 'Disk quota exceeded');
    await call(driver.socket, 'ControllerExpandVolume', { id: 'size', range: { requiredBytes: 16 * MiB } });
    assert.is(await inVolume(`cp d/a e; ${df}`), '16 12');
    const { usage } = (await call(one.socket, 'NodeGetVolumeStats', { id: 'size', target: one.targetOf('size') })) as {
      usage: object[];
    };
    assert.equal(usage[0], { available: 4 * MiB, total: 16 * MiB, used: 12 * MiB, unit: 1 });
  });

  test('a snapshot under a running SQLite has every commit and keeps hard links, and killing the plugin disturbs no writer', async () => {
    requireProgram('sqlite3');
    await driver.createVolume('db', 1024 * MiB);
    await one.publish('db');
    await one.bash(
      'cd db/mount; echo text > a; ln a b; sqlite3 db "create table t(x); insert into t values (randomblob(5e6))"',
    );
    const insert = 'sqlite3 db/mount/db "insert into t values (randomblob(3000))"';
    const writer = one.bash(`while [ ! -e stop ]; do ${insert} && echo >> commits; done`);
    const commits = async (count: number) =>
      Number(await one.bash(`${waitFor(`[ $(wc -l < commits) -ge ${count} ]`)}; wc -l < commits`));
    await commits(5);
    await kill(one.plugin);
    await one.startPlugin();
    const committed = await commits((await commits(0)) + 5);
    await call(driver.socket, 'CreateSnapshot', { name: 'db', volumeId: 'db' });
    await one.bash('touch stop');
    assert.is(await writer, '');
    const source = { snapshot: { id: 'db' } };
    assert.match(await failure(driver.createVolume('restored', MiB, { source })), /^OUT_OF_RANGE/);
    await driver.createVolume('restored', 1024 * MiB, { source });
    await two.publish('restored');
    const check = `sqlite3 db "pragma integrity_check; select count(*) > ${committed} from t"; stat -c %h a`;
    assert.is(await two.bash(`cd restored/mount; ${check}`), 'ok\n1\n2');
  });

  test("after the mounter is killed nothing reaches the host's disk, and its successor's volumes are bound again", async () => {
    await driver.createVolume('crash', MiB);
    for (const pod of ['stays', 'leaves']) await two.publish('crash', pod);
    await two.bash('echo synced > stays/mount/f; sync stays/mount/f');
    const [subPath, volume] = ['pod/volume-subpaths/data/app/0', 'pod/volumes/kubernetes.io~csi/data'];
    await two.publish('crash', volume);
    await two.bash(`mkdir -p ${dirname(subPath)}; touch ${subPath}; mount --bind ${volume}/mount/f ${subPath}`);
    assert.is(await two.bash(`cat ${subPath}`), 'synced');
    await cluster.must(['ls', '/volumes/crash']);
    await kill(two.mounter);
    assert.match(await two.bash('touch stays/mount/g'), 'Transport endpoint is not connected');
    assert.match(await failure(two.publish('crash', 'late')), /^UNAVAILABLE: .*mounter/);
    await two.bash('umount -l volumes; mkdir volumes/crash');
    assert.match(await failure(two.publish('crash', 'late')), /^UNAVAILABLE: .*nothing is mounted/);
    await two.unpublish('crash', 'leaves');
    assert.equal(readdirSync(two.targetOf('stays')), []);
    await two.bash('rmdir volumes/crash');
    await two.startMounter();
    assert.is(await two.bash(waitFor('cat stays/mount/f')), 'synced');
    // The kernel may answer `stat` on a dead mount from its cache, but opening the file fails.
    const size = await two.bash(`${waitFor(`cat ${subPath}`)}; stat -c %s ${subPath}`);
    assert.is(size, '0', 'the dead subPath mount is gone');
    await two.unpublish('crash', 'stays');
    assert.is(await two.bash('ls stays; ls volumes/crash'), 'vol_data.json\nf');
  });

  test('-o root requires an absolute path to a directory', async () => {
    for (const [root, problem] of [
      ['volumes', 'must be an absolute path'],
      ['/none', 'has no directory'],
    ] as const)
      assert.match((await cluster.start(['mount', '-o', `root=${root}`, one.folder]).done).stderr, problem);
  });
});

test.run();
