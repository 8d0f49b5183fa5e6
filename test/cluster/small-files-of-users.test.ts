// Small files share chunks, whose ids only root can see. Tests what the diagnostic commands report about such files to
// an ordinary user, and how their space is reclaimed on a full disk.

import { randomBytes } from 'node:crypto';
import { setTimeout as pause } from 'node:timers/promises';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { KiB } from '../../src/base/limits.ts';
import type { RemoteFiles, TreeFile } from '../../src/client/remote-files.ts';
import { inMemory } from '../../src/client/write/joined-source.ts';
import { ShellUser } from '../access/shell-user.ts';
import { readAll } from '../support/fake-client.ts';
import { processClient } from '../support/process-client.ts';
import { LiveCluster } from './live-cluster.ts';

const { signal } = new AbortController();
let cluster: LiveCluster;

/** Uploads `count` random files, and returns the content of each successful upload by path. */
async function putTree(
  files: RemoteFiles,
  directory: string,
  count: number,
  bytes: number,
): Promise<Map<string, Buffer>> {
  const all = new Map(Array.from({ length: count }, (_, i) => [`${directory}/${i}`, randomBytes(bytes)]));
  async function* tree(): AsyncGenerator<TreeFile> {
    for (const [path, body] of all) yield { path, source: inMemory(body), attributes: {} };
  }
  for await (const outcome of files.uploadTree(tree(), { signal, parents: 'make' }))
    if (!outcome.ok) all.delete(outcome.path);
  return all;
}

test.before(async () => {
  cluster = await LiveCluster.up({ trackers: 1, seeders: 1, capacity: '128M', shell: 'in-process' });
});

test.after(() => cluster?.down());

test('explain, verify and fsck report to a user that a small file is stored on the seeders, and whether it is readable', async () => {
  const anna = await ShellUser.add(cluster, 'anna');
  const client = processClient(cluster.trackerUrls, { credential: anna.credential });
  await putTree(client.files, '/home/anna/small', 3, 29_000).finally(() => client.close());
  const path = '/home/anna/small/0';
  const output = await anna.script(`explain ${path}\nverify ${path}\nfsck /home/anna`);
  assert.is(
    output.match(/on the seeders, in a chunk shared with other small files; it can be read/g)?.length,
    2,
    output,
  );
  assert.match(output, /3 files not checked/);
  assert.not.match(output, /trackers/);

  await cluster.must(['shell', '--fail-fast', '-c', `put --help | put - /closed`, '-c', 'chmod 600 /closed']);
  assert.is((await anna.run(['explain', '/closed'])).code, 6);

  await cluster.cluster('stop', 'seeder-1');
  const [explained, verified] = await Promise.all([anna.run(['explain', path]), anna.run(['verify', path])]);
  await cluster.cluster('start', 'seeder-1');
  assert.equal([explained.code, verified.code], [1, 1]);
  assert.match(explained.stdout, /on the seeders, .* it cannot be read now/);
});

test('space is reclaimed on a full disk after one small file in twenty is deleted', async () => {
  const client = processClient(cluster.trackerUrls, { retries: 1 });
  const { files } = client;
  try {
    const kept = new Map<string, Buffer>();
    // With larger bundles, the unused ends of this disk's 8 MiB segments could absorb all that is freed.
    for (let tree = 0, isFull = false; !isFull; tree += 1) {
      const stored = await putTree(files, `/tree-${tree}`, 20, 48 * KiB);
      for (const [path, body] of stored) kept.set(path, body);
      isFull = stored.size < 20;
    }
    const removed = [...kept.keys()].filter((_, i) => i % 20 === 0);
    await files.run(
      removed.map((path) => ({ kind: 'remove', path, what: 'tree' })),
      { signal },
    );
    for (const path of removed) kept.delete(path);
    await cluster.must(['trash', 'empty', '--yes']);

    // New files also fit into the unused ends of segments, so only the seeder's total shows that bundles shrank.
    let [refilled, reclaimed] = [0, 0];
    for (const endMs = Date.now() + 180_000; Math.min(refilled, reclaimed) < removed.length / 2; await pause(100)) {
      assert.ok(Date.now() < endMs, `of ${removed.length} files, ${reclaimed} were reclaimed and ${refilled} replaced`);
      const [seeder] = (await files.status(signal)).seeders;
      reclaimed = kept.size + removed.length + refilled - (seeder?.chunkBytes ?? Infinity) / (48 * KiB);
      refilled += (await putTree(files, `/again-${refilled}`, 10, 48 * KiB)).size;
    }
    for (const [path, body] of [...kept].filter((_, i) => i % 25 === 0))
      assert.ok(body.equals(await readAll(files, path)), path);
  } finally {
    await client.close();
  }
});

test.run();
