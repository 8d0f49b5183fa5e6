// Backs up a cluster while all interfaces write to it, deletes it, and restores it twice at other addresses: by the
// commands of docs/restore.md with an older secret, and on separate nodes with a newer secret.

import { createHash, randomBytes } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import * as assert from 'uvu/assert';
import type { LogIndex } from '../../src/base/ids.ts';
import type { RemoteFiles } from '../../src/client/remote-files.ts';
import { statIfThere } from '../../src/client/stat-if-there.ts';
import { userKeyStore } from '../../src/roles/shell/find-key.ts';
import { DavUser } from '../dav/dav-user.ts';
import { encryptCluster } from '../encryption/turn-on.ts';
import type { Client } from '../interfaces/clients/client.ts';
import { ConsoleClient } from '../interfaces/clients/console.ts';
import { LinkClient } from '../interfaces/clients/link.ts';
import { MountClient } from '../interfaces/clients/mount.ts';
import { ShellClient } from '../interfaces/clients/shell.ts';
import { S3Client } from '../interfaces/clients/s3.ts';
import { DavClient } from '../interfaces/clients/dav.ts';
import { S3User, type S3Key, addS3Key, versioning } from '../s3/s3-user.ts';
import { type LiveCluster, pause, withCluster } from '../cluster/live-cluster.ts';
import { readWhole } from '../sim/client.ts';
import { whyNoMount } from '../support/mounted-cluster.ts';
import { processClient } from '../support/process-client.ts';
import { restoreByPage, type RestoredCluster, restoreOnSeparateNodes, runAsRoot } from './new-machines.ts';
import { backUp, saveSecret, type TestTarget } from './targets.ts';

const setup = `user add anna --group family
user add ben
mkdir /coded /scratch /home/anna/team /load /load/shell /load/dav /load/console /load/link /load/mount
grant edit /home/anna/team ben
policy set ec=2+1 /coded
put large /coded/large
put -r small /coded/small
put -r small /home/anna/team/small
ln /coded/large /coded/second-name
ln -s large /coded/link
xattr set /coded/large user.colour green
put removed /removed
snapshot create before
rm /removed
put skipped /scratch/skipped
backup skip /scratch
s3 add load`;

const listings = [
  'user ls | grep -v root',
  'grant ls',
  'snapshot diff before /coded',
  'checksum /removed --at before',
  'policy show /coded',
];

export async function loseEverything(target: TestTarget, trackers: number, disks?: 'encrypted'): Promise<string> {
  const lost = await withCluster(
    { trackers, gateways: 1, s3: 1, capacity: '1G', shell: 'in-process' },
    async (cluster) => {
      if (disks === 'encrypted') await encryptCluster(cluster);
      const key = await prepare(cluster);
      const older = await saveSecret(cluster);
      await cluster.must(['backup', 'add', 'cloud', target.url], { env: target.env });
      await cluster.must(['secret', 'rotate', '--yes']);
      const index = await underLoad(cluster, key, async (afterMoreWrites) => {
        let last = 0;
        for (let round = 0; round < 3; round += 1)
          last = (await afterMoreWrites().then(() => backUp(cluster, 'cloud'))).index;
        return afterMoreWrites().then(() => last);
      });
      const state = await describe({ trackers: cluster.trackerUrls, env: {} }, index, 'past');
      const objects = await describeBucket(new S3User(cluster.url('s3-1'), key));
      await cluster.must(['secret', 'rotate', '--yes']);
      return { key, index, state, objects, older, newer: await saveSecret(cluster) };
    },
  );
  const check = async (restored: RestoredCluster): Promise<void> => {
    assert.equal(await describe(restored, lost.index, 'present'), lost.state);
    assert.match(
      await runAsRoot(restored, 'repair -q --wait', 'ls /scratch', 'fsck'),
      /^OK: \d+ chunks .*all copies present/,
    );
    if (disks === 'encrypted') assert.match(await runAsRoot(restored, 'encrypt wait'), /^Converted/);
    if (restored.s3 !== undefined) assert.equal(await describeBucket(new S3User(restored.s3, lost.key)), lost.objects);
  };
  await restoreOnSeparateNodes(target, { secret: lost.newer, trackers }, check);
  await restoreByPage(target, lost.older, check);
  return `${lost.state.length - 1} versions, users, grants, snapshots and objects equal index ${lost.index}, with an older and a newer secret; fsck is clean`;
}

async function prepare(cluster: LiveCluster): Promise<S3Key> {
  mkdirSync(cluster.path('small'));
  for (const [name, bytes] of Object.entries({
    large: 5e6,
    removed: 1e5,
    skipped: 1e5,
    'small/a': 10,
    'small/b': 5000,
    'small/c': 9000,
  }))
    writeFileSync(cluster.path(name), randomBytes(bytes));
  await cluster.must(['shell', '--fail-fast'], { stdin: setup });
  const key = await addS3Key(cluster);
  const s3 = new S3User(cluster.url('s3-1'), key);
  await s3.must('PUT', '/objects');
  await s3.must('PUT', '/objects?versioning', versioning('Enabled'));
  for (const name of ['a', 'a', 'b'])
    await s3.must('PUT', `/objects/${name}`, { body: randomBytes(3000), headers: { 'x-amz-tagging': 'k=v' } });
  await s3.must('DELETE', '/objects/b');
  return key;
}

async function underLoad(
  cluster: LiveCluster,
  key: S3Key,
  work: (afterMoreWrites: () => Promise<void>) => Promise<number>,
): Promise<number> {
  const browser = await ConsoleClient.logIn((await cluster.must(['console'])).stdout);
  const link = new LinkClient(await browser.share('/load/link', 'add'));
  const processes = [
    new ShellClient(cluster, {}),
    ...(whyNoMount() === undefined ? [await MountClient.mount(cluster, 'root', {}, [])] : []),
  ];
  const clients: readonly Client[] = [
    ...processes,
    browser,
    new S3Client(new S3User(cluster.url('s3-1'), key)),
    new DavClient(await DavUser.withKey(cluster)),
  ];
  const writers = [
    (step: number, content: string) => link.upload(`file-${step}`, content),
    ...clients.map(
      (client) => (step: number, content: string) =>
        client.write(`${client.name === 's3' ? '/s3/load' : `/load/${client.name}`}/file-${step % 2}`, {
          content,
          mode: undefined,
          mtimeMs: undefined,
        }),
    ),
  ];
  const steps = writers.map(() => 0);
  let isOver = false;
  const writing = Promise.all(
    writers.map(async (write, at) => {
      for (let step = 1; !isOver; step += 1) {
        await write(step, randomBytes([50, 4000, 60_000][step % 3] ?? 0).toString('hex'));
        steps[at] = step;
        await pause(100 * step);
      }
    }),
  );
  try {
    return await work(async () => {
      for (const before = [...steps]; steps.some((step, at) => step === before[at]); )
        await Promise.race([pause(20), writing]);
    });
  } finally {
    isOver = true;
    await writing.finally(() => Promise.all(processes.map((each) => each.close())));
  }
}

/** Every version of every node at an index. A restore also replays the journal of the mount, whose present is therefore newer. */
async function describe(cluster: RestoredCluster, index: number, view: 'past' | 'present'): Promise<readonly string[]> {
  const { files, close } = processClient(cluster.trackers, {
    credential: userKeyStore({ ...process.env, ...cluster.env }).forTrackers(cluster.trackers)?.credential,
  });
  const { signal } = new AbortController();
  const asOf = (at: number) => files.asOf({ kind: 'index', index: at as LogIndex }, signal);
  const lines = [await runAsRoot(cluster, ...listings)];
  const visit = async (from: RemoteFiles, path: string): Promise<void> => {
    const node = await statIfThere(from, path, 'never', signal);
    if (node === undefined || path === '/scratch') return;
    const { ino, kind, mode, uid, gid, extended, target, version, mtimeMs } = node;
    const content = kind === 'file' && [
      version,
      mtimeMs,
      createHash('sha256')
        .update((await readWhole(from, path)) ?? '')
        .digest('hex'),
    ];
    lines.push(JSON.stringify([path, ino, kind, mode, uid, gid, extended, target, content]));
    if (kind === 'file') await visit(await asOf(version - 1), path);
    if (kind === 'directory')
      for await (const { name } of from.list(path, signal))
        await visit(name === 'mount' ? await asOf(index) : from, `${path === '/' ? '' : path}/${name}`);
  };
  await visit(view === 'past' ? await asOf(index) : files, '/').finally(close);
  return lines;
}

function describeBucket(user: S3User): Promise<readonly string[]> {
  return Promise.all(
    ['/objects?versions', '/objects/a', '/objects/a?tagging'].map(async (path) => (await user.must('GET', path)).text),
  );
}
