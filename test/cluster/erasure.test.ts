// Files of an `ec` class on real processes: written and converted, read while a seeder is dead, whole again on the others, and read without a second one.

import { mkdir } from 'node:fs/promises';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { statusOf, until } from './cluster-status.ts';
import { hashFile, withCluster, writeRandomFile, type LiveCluster } from './live-cluster.ts';

const KiB = 1024;
/** Inline, whole copies, one small chunk that is cut, and several chunks. */
const sizes = [500, 5 * KiB, 100 * KiB, 300 * KiB, 9000 * KiB];

class Files {
  readonly #cluster: LiveCluster;
  readonly #hashes = new Map<string, string>();

  constructor(cluster: LiveCluster) {
    this.#cluster = cluster;
  }

  async put(folder: string): Promise<void> {
    const names = sizes.map((_, i) => `${folder}-${i}`);
    for (const [i, name] of names.entries()) this.#hashes.set(`/${folder}/${name}`, await writeRandomFile(this.#cluster.path(name), sizes[i] ?? 0));
    await this.#cluster.must(['put', ...names.map((name) => this.#cluster.path(name)), `/${folder}`]);
  }

  async mustBeEqual(): Promise<void> {
    await this.#cluster.must(['get', '-f', ...this.#hashes.keys(), this.#cluster.path('back')]);
    for (const [path, hash] of this.#hashes) assert.is(await hashFile(this.#cluster.path(`back/${path.split('/').at(-1)}`)), hash, path);
  }
}

/** The lost one is known to be lost, and every place has its shards again. */
async function isWholeWithout(cluster: LiveCluster, lost: string): Promise<true | string> {
  const { seeders, classes } = await statusOf(cluster);
  const ec = classes.find((each) => each.storageClass === 'ec=2+1');
  const isLost = seeders.find((each) => each.name === lost)?.state === 'down';
  return (isLost && ec !== undefined && ec.whole === ec.partitions && ec.belowClass === 0) || JSON.stringify([isLost, ec]);
}

test('ec=2+1 on four seeders: two are lost, one after the other, and no file is', async () => {
  await withCluster({ trackers: 1, seeders: 4, capacity: '1G', shell: 'in-process' }, async (cluster) => {
    await mkdir(cluster.path('back'));
    const files = new Files(cluster);
    await cluster.must(['config', 'set', 'down', '10s']);
    await cluster.must(['mkdir', '/new', '/old']);
    await cluster.must(['policy', 'set', 'ec=2+1', '/new']);
    await files.put('new');
    await files.put('old');

    const refused = await cluster.run(['policy', 'set', '/old', 'ec=2+1', '--convert']);
    assert.is(refused.code, 2, 'copies=3 survives two losses');
    assert.match(refused.stderr, /would survive 1 loss instead of 2 losses/);
    await cluster.must(['policy', 'set', '/old', 'ec=2+1', '--convert', '--yes']);
    const located = (await cluster.must(['locate', '/old/old-4'])).stdout.trim().split('\n');
    assert.ok(located.length === 3 && located.every((line) => /seeder-\d:0 seeder-\d:1 seeder-\d:2$/.test(line)), located.join('\n'));

    await cluster.cluster('kill', 'seeder-2');
    await files.mustBeEqual();
    await until('the other three have everything', 100, () => isWholeWithout(cluster, 'seeder-2'));
    await cluster.cluster('kill', 'seeder-4');
    await files.mustBeEqual();
  });
});

test.run();
