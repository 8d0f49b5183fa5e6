// Full disks of seeders: uploads are refused with the code for it, nothing that was acknowledged suffers, and removing gives the space back (G8).

import { randomBytes } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { hashFile, writeRandomFile, type LiveCluster } from './live-cluster.ts';
import { withSmallDisks } from './small-disks.ts';

const MiB = 1024 * 1024;

async function mustReadBack(cluster: LiveCluster, hashes: ReadonlyMap<string, string>): Promise<void> {
  await mkdir(cluster.path('back'));
  await cluster.must(['get', ...hashes.keys(), cluster.path('back')]);
  for (const [path, hash] of hashes) assert.is(await hashFile(cluster.path(`back${path}`)), hash, path);
}

test('a full disk refuses uploads with exit 8, keeps what it acknowledged, and takes as much again once that was removed', async () => {
  await withSmallDisks({ mebibytes: 104, shell: 'in-process' }, async (cluster) => {
    const kept = new Map<string, string>();
    let refused: { readonly code: number; readonly stderr: string } | undefined;
    for (let i = 0; i < 12 && refused === undefined; i += 1) {
      const hash = await writeRandomFile(cluster.path('part'), 20 * MiB);
      const ran = await cluster.run(['put', cluster.path('part'), `/file-${i}`]);
      if (ran.code === 0) kept.set(`/file-${i}`, hash);
      else refused = ran;
    }

    assert.ok(kept.size >= 2, `only ${kept.size} files fitted`);
    assert.is(refused?.code, 8, refused?.stderr);
    assert.match(refused?.stderr ?? '', /No space left on device/);
    await mustReadBack(cluster, kept);
    await cluster.must(['rm', ...kept.keys()]);
    await cluster.must(['mkdir', '/still-works']);
    assert.is((await cluster.must(['ls', '-1', '/'])).stdout, 'still-works\n');
    assert.is((await cluster.cluster('status')).code, 0, 'all nodes are still ready');

    await cluster.must(['trash', 'empty', '--yes']);
    await cluster.must(['gc', 'run', '--now']);
    for (let i = 0; i < kept.size; i += 1) {
      await writeRandomFile(cluster.path('part'), 20 * MiB);
      await cluster.must(['put', cluster.path('part'), `/again-${i}`]);
    }
  });
});

test('one full disk among healthy ones stops nobody: files get their copies elsewhere, and it catches up once there is space', async () => {
  await withSmallDisks({ mebibytes: 96, only: ['seeder-1'], shell: 'in-process' }, async (cluster) => {
    const kept = new Map<string, string>();
    for (let i = 0; i < 8; i += 1) kept.set(`/file-${i}`, await writeRandomFile(cluster.path(`file-${i}`), 10 * MiB));
    await cluster.must(['put', ...[...kept.keys()].map((path) => cluster.path(path)), '/']);
    await cluster.comesToSay(['status'], 1, /seeder-1 +up +full/);
    await mustReadBack(cluster, kept);

    await cluster.must(['rm', ...kept.keys()]);
    await cluster.must(['trash', 'empty', '--yes']);
    await cluster.must(['gc', 'run', '--now']);
    await cluster.comesToSay(['status'], 0, /^OK: [^]*seeder-1 +up +open/);
    await writeRandomFile(cluster.path('part'), 10 * MiB);
    assert.match((await cluster.must(['put', '--durability', '3', cluster.path('part'), '/again'])).stderr, /3 copies/);
  });
});

test('a cluster full of small files takes new ones again when some here and there are removed', async () => {
  await withSmallDisks({ mebibytes: 96, seeders: 2, shell: 'in-process' }, async (cluster) => {
    await mkdir(cluster.path('tree'));
    const names = Array.from({ length: 200 }, (_, i) => `f${String(i).padStart(3, '0')}`);
    const put = async (to: string): Promise<number> => {
      for (const name of names) writeFileSync(cluster.path(`tree/${name}`), randomBytes(48 * 1024));
      return (await cluster.run(['put', '-r', cluster.path('tree'), to])).code;
    };
    let kept = 0;
    while (kept < 12 && (await put(`/tree-${kept}`)) === 0) kept += 1;
    assert.ok(kept >= 2 && kept < 12, `${kept} trees fitted`);
    await cluster.must(['rm', '-r', `/tree-${kept}`]);

    const isRemoved = (i: number): boolean => i % 3 === 0;
    for (let tree = 0; tree < kept; tree += 1) await cluster.must(['rm', ...names.filter((_, i) => isRemoved(i)).map((name) => `/tree-${tree}/${name}`)]);
    await mkdir(cluster.path('new'));
    for (const name of names.slice(0, 50)) writeFileSync(cluster.path(`new/${name}`), randomBytes(48 * 1024));
    await cluster.comesToSay(['put', '-r', cluster.path('new'), '/new'], 0, /^/);
    for (let tree = 0; tree < kept; tree += 1) await cluster.must(['get', '-r', `/tree-${tree}`, cluster.path('back')]);
    const left = names.filter((_, i) => !isRemoved(i));
    assert.is((await cluster.must(['ls', '-1', '/tree-0'])).stdout, left.map((name) => `${name}\n`).join(''));
  });
});

test.run();
