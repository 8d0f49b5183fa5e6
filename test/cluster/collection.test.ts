// What is removed gives its space back, on real disks; and whoever uploads the same bytes meanwhile keeps them. Times are cut to seconds.

import { setMaxListeners } from 'node:events';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { concatBytes } from '../../src/base/bytes.ts';
import type { RemoteFiles, TreeFile } from '../../src/client/remote-files.ts';
import { processClient } from '../support/process-client.ts';
import { pause } from './live-cluster.ts';
import { withSmallDisks } from './small-disks.ts';

const files = 60;
const never = new AbortController().signal;
setMaxListeners(0, never);

test('removed files and unpublished uploads give their space back, and equal files that are uploaded meanwhile stay whole', async () => {
  await withSmallDisks({ mebibytes: 160, shell: 'in-process' }, async (cluster) => {
    const { files: remote, close } = processClient(cluster.trackerUrls, { timeoutMs: 60_000 });
    try {
      for (const [name, value] of [['history-age', '1s'], ['collect-grace', '2s'], ['quarantine', '0s']] as const) await remote.settings.change({ name, value, mode: 'run' }, never);
      await upload(remote, 0);
      for (const round of [1, 2]) {
        await Promise.all([remote.run([{ kind: 'remove', path: `/${round - 1}`, what: 'tree' }], { signal: never }), upload(remote, round)]);
        const back = await Promise.all(Array.from({ length: files }, (_, i) => read(remote, `/${round}/${i}`)));
        back.forEach((bytes, i) => assert.equal(bytes, bodyOf(round, i), `round ${round}, file ${i}`));
      }
      // Its files share a chunk.
      await untilHeld(remote, 1, 'what the last tree needs');
      await remote.run([{ kind: 'remove', path: '/2', what: 'tree' }], { signal: never });
      await untilHeld(remote, 0, 'nothing');

      const source = { kind: 'file', bytes: 5000, read: async () => new Uint8Array(5000).fill(7) } as const;
      const refused = await remote.upload(source, '/no/such/place', { signal: never }).then(() => 'published', (error: { readonly code?: string }) => error.code);
      assert.is(refused, 'not-found');
      await untilHeld(remote, 0, 'nothing of an upload that was not published');
    } finally {
      await close();
    }
  });
});

async function upload(remote: RemoteFiles, round: number): Promise<void> {
  for await (const outcome of remote.uploadTree(treeOf(round), { signal: never, parents: 'make' })) assert.ok(outcome.ok, outcome.path);
}

async function* treeOf(round: number): AsyncGenerator<TreeFile, void, undefined> {
  for (let i = 0; i < files; i += 1) {
    const body = bodyOf(round, i);
    yield { path: `/${round}/${i}`, attributes: {}, source: { kind: 'file', bytes: body.length, read: async (offset, length) => body.subarray(offset, offset + length) } };
  }
}

/** Two thirds of them are alike from one round to the next. */
function bodyOf(round: number, i: number): Uint8Array {
  return new Uint8Array(2000 + i).fill(i % 3 === 0 ? round : 9);
}

async function read(remote: RemoteFiles, path: string): Promise<Uint8Array> {
  const file = await remote.open(path, never);
  const parts: Uint8Array[] = [];
  for await (const part of file.read({ start: 0, end: file.node.bytes }, { signal: never })) parts.push(part);
  return new Uint8Array(concatBytes(parts));
}

async function untilHeld(remote: RemoteFiles, chunks: number, what: string): Promise<void> {
  let held: readonly (number | undefined)[] = [];
  for (let attempt = 0; attempt < 120; attempt += 1) {
    held = (await remote.status(never)).seeders.map((seeder) => seeder.chunks);
    if (held.every((each) => each === chunks)) return;
    await pause(500);
  }
  assert.unreachable(`every seeder is to hold ${what}: ${held.join(', ')}`);
}

test.run();
