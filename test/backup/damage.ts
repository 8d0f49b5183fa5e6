// Checks what a target reveals, and damages each kind of object in it in each way.

import { hash, randomBytes } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import * as assert from 'uvu/assert';
import type { LiveCluster } from '../cluster/live-cluster.ts';
import { backUp, saveSecret, type TestTarget } from './targets.ts';

const damages = {
  flipped: (bytes: Buffer) => Buffer.from(bytes.map((byte, at) => (at === bytes.length >> 1 ? byte ^ 1 : byte))),
  cut: (bytes: Buffer) => bytes.subarray(0, bytes.length >> 1),
  deleted: () => undefined,
};
const chunkPack = /^packs\/[\w/]+$/;
const kinds = [/^README/, /^keys\//, /^points\//, /^index\//, /^packs\/.*\.1/, chunkPack];

export async function checkDamage(cluster: LiveCluster, target: TestTarget): Promise<string> {
  const secret = await saveSecret(cluster);
  const files = new Map(['a', 'b', 'c'].map((name) => [`planted-${name}`, randomBytes(200_000)]));
  files.set('planted-inline', randomBytes(100));
  await cluster.must(['mkdir', '/damage']);
  for (const [name, bytes] of files) {
    writeFileSync(cluster.path(name), bytes);
    await cluster.must(['put', name, '/damage']);
  }
  await cluster.must(['backup', 'add', 'damage', target.url], { env: target.env });
  await backUp(cluster, 'damage');
  await checkSecrecy(target, [...files.values(), Buffer.from(secret)]);

  const names = await target.names();
  assert.is((await backUp(cluster, 'damage')).outcome, 'unchanged');
  assert.equal(await target.names(), names);

  const restore = async (folder: string): Promise<number> => {
    const { code, stderr } = await cluster.run(['--backup', target.url, 'get', '-r', '/damage', folder], {
      env: target.env,
      stdin: secret,
    });
    const lost = [...stderr.matchAll(/cannot download '\/damage\/(.*)': The content is missing/g)].map(
      ([, name]) => name,
    );
    assert.is(code, Math.min(1, lost.length), stderr);
    for (const [name, bytes] of files)
      assert.ok(lost.includes(name) || bytes.equals(readFileSync(cluster.path(`${folder}/${name}`))), name);
    return lost.length;
  };
  const original = new Map(await Promise.all(names.map(async (name) => [name, await target.read(name)] as const)));
  const costs: number[] = [];
  for (const kind of kinds) {
    for (const [how, damage] of Object.entries(damages)) {
      for (const name of new Set([...names, ...(await target.names())])) await target.write(name, original.get(name));
      const name = names.find((each) => kind.test(each)) ?? '';
      await target.write(name, damage(await target.read(name)));
      costs.push(await restore(`restored-${costs.length}`));

      const { stdout } = await cluster.run(['backup', 'verify', 'damage', ...(how === 'flipped' ? ['--read'] : [])]);
      assert.match(
        stdout,
        how === 'deleted' && name.startsWith('index/') ? 'missing from the index' : `found ${name} missing or damaged`,
      );
      assert.match(
        (await cluster.must(['backup', 'verify', 'damage', '--read'])).stdout,
        /^damage: verified .*: no data is lost\n$/,
      );
      if (kind === chunkPack) assert.is(await restore(`healed-${how}`), 0);
    }
  }
  assert.equal(costs, [...Array(15).fill(0), 1, 2, 3]);
  await cluster.must(['backup', 'remove', 'damage']);
  return `no planted name, byte or hash; an idle round wrote nothing; ${costs.length} damages found and healed; restores named only the lost files`;
}

async function checkSecrecy(target: TestTarget, contents: readonly Buffer[]): Promise<void> {
  const planted = contents.flatMap((bytes) => [
    bytes.subarray(8, 24),
    hash('sha256', bytes, 'buffer').subarray(0, 8),
    hash('sha256', bytes).slice(0, 16),
  ]);
  for (const name of await target.names()) {
    const stored = Buffer.concat([Buffer.from(name), await target.read(name)]);
    assert.equal(
      ['planted', ...planted].filter((each) => stored.includes(each)),
      [],
      name,
    );
  }
}
