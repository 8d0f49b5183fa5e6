// Leases on trees in a real cluster: what other clients see of the holder's changes after a leader failure or a network
// partition.

import { setTimeout as sleep } from 'node:timers/promises';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { onAbort } from '../../src/async/abort.ts';
import { OffshoreError } from '../../src/base/errors.ts';
import type { WallMillis } from '../../src/base/ids.ts';
import { limits } from '../../src/base/limits.ts';
import type { TreeLeaseHandle, SmallFileToStore } from '../../src/client/tree-leases.ts';
import type { RemoteFiles } from '../../src/client/remote-files.ts';
import type { GroupedOperation } from '../../src/model/operation.ts';
import { collect, assertRejects } from '../contract/file-outcomes.ts';
import { patternBytes, readAll } from '../support/fake-client.ts';
import { processClient } from '../support/process-client.ts';
import { withCluster } from './live-cluster.ts';

const { signal } = new AbortController();
const sizes = [0, 500, 1500, 20_000];

function makeDirectory(path: string): GroupedOperation {
  return { kind: 'make-directory', path, mode: 0o755, parents: 'must-exist' };
}

/** Commits a new directory and its files in one transaction. */
async function flushDirectory(
  files: RemoteFiles,
  tree: TreeLeaseHandle,
  path: string,
  small: readonly SmallFileToStore[] = smallFiles(path),
): Promise<readonly SmallFileToStore[]> {
  const contents = await files.contents.storeSmall(small, signal);
  const operations = [makeDirectory(path)];
  for (const [at, content] of contents.entries()) {
    operations.push({ kind: 'publish', path: `${path}/${at}`, content, attributes: {}, parents: 'must-exist' });
  }
  const stamps = [];
  for (const _each of operations) stamps.push({ wallMs: Date.now() as WallMillis, ino: await tree.nextIno(signal) });
  await tree.tell(operations, stamps, signal);
  return small;
}

function smallFiles(directory: string): readonly SmallFileToStore[] {
  return Array.from({ length: 100 }, (_, i) => ({
    path: `${directory}/${i}`,
    bytes: patternBytes(sizes[i % sizes.length] ?? 0, i + 1),
  }));
}

test("a lease holder's changes are applied exactly once and are visible to other clients, even if the leader is killed", async () => {
  await withCluster({ seeders: 1, shell: 'in-process' }, async (cluster) => {
    const [holder, other] = [processClient(cluster.trackerUrls), processClient(cluster.trackerUrls)];
    try {
      const { files } = holder;
      await files.run([makeDirectory('/w')], { signal });
      const tree = await files.trees.take('/w', signal);
      if (tree === undefined) throw new Error('no lease');
      const flushed = [...(await flushDirectory(files, tree, '/w/0'))];
      const killed = cluster.leader().then((leader) => cluster.cluster('kill', leader));
      for (let i = 1; i < 8; i += 1) flushed.push(...(await flushDirectory(files, tree, `/w/${i}`)));
      assert.is((await killed).code, 0);

      const listed = collect(other.files.list('/w', signal));
      await new Promise<void>((resolve) => {
        onAbort(tree.recalled, resolve);
      });
      flushed.push(...(await flushDirectory(files, tree, '/w/8')));
      await tree.release();
      assert.is(tree.lost.aborted, false, String(tree.lost.reason));
      assert.is((await listed).length, 9);
      for (const { path, bytes } of flushed.filter((_, i) => i % 97 === 0)) {
        assert.equal(Buffer.from(await readAll(other.files, path)), Buffer.from(bytes), path);
      }
      assert.is((await other.files.usage('/w', signal)).inodes, 9 * 101 + 1);
    } finally {
      await Promise.all([holder.close(), other.close()]);
    }
  });
});

test('a holder that is partitioned from the trackers pauses, and loses its lease only if another client accesses the tree', async () => {
  await withCluster({ trackers: 1, seeders: 0, shell: 'in-process' }, async (cluster) => {
    const other = processClient(cluster.trackerUrls);
    const network = { isPartitioned: false };
    const partitioned = processClient(cluster.trackerUrls, {}, (send) => async (message, inner) => {
      if (network.isPartitioned) throw new OffshoreError('unreachable', { node: message.to });
      return send(message, inner);
    });
    try {
      await other.files.run([makeDirectory('/w')], { signal });
      const tree = await partitioned.files.trees.take('/w', signal);
      if (tree === undefined) throw new Error('no lease');
      await flushDirectory(partitioned.files, tree, '/w/flushed', []);
      network.isPartitioned = true;
      const early = tree.tell([makeDirectory('/w/early')], [{ wallMs: Date.now() as WallMillis }], signal);
      while (!tree.isSilent) await sleep(100);
      await sleep(2 * limits.treeLeaseMarginMs);
      network.isPartitioned = false;
      await tree.heard(signal);
      await early;
      network.isPartitioned = true;
      const unflushed = tree.tell([makeDirectory('/w/unflushed')], [{ wallMs: Date.now() as WallMillis }], signal);
      const late = assertRejects(unflushed, 'lease-lost');
      const outcomes = await other.files.run([makeDirectory('/w/unflushed')], { signal });
      assert.equal([outcomes[0]?.ok, tree.isSilent], [true, true]);
      network.isPartitioned = false;
      await late;
      assert.is(tree.lost.aborted, true);
      assert.equal(
        (await collect(other.files.list('/w', signal))).map(({ name }) => name),
        ['early', 'flushed', 'unflushed'],
      );
    } finally {
      await Promise.all([partitioned.close(), other.close()]);
    }
  });
});

test.run();
