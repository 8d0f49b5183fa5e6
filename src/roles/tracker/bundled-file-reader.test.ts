// How the tracker reads bundled files for clients that cannot or may not read bundles.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { bundled, bundledFile } from '../../../test/meta/state-world.ts';
import { codeOf, never } from '../../../test/support/seeder-world.ts';
import { nodeSha256 } from '../../../test/support/fake-tracker.ts';
import { TrackerWorld } from '../../../test/support/tracker-world.ts';
import { OffshoreError } from '../../base/errors.ts';
import { toHex } from '../../base/bytes.ts';
import type { ChunkId } from '../../base/ids.ts';
import { contentIdOf } from '../../model/manifest.ts';
import { toProblemAnswer } from '../../protocol/problem.ts';
import { BundledFileReader } from './bundled-file-reader.ts';

test('a missing bundle is reported as unreachable, and wrong bytes as corrupt', async () => {
  const world = await TrackerWorld.ready(1);
  await world.state.must(bundledFile('/f', bundled('b', 3, world.state.index)));
  const manifest = await world.state.machine.queries.manifest({ kind: 'path', path: '/f' }, { fromPage: 0, pages: 1 });
  const { body } = manifest;
  if (body.kind !== 'bundled') throw new Error('it lies in a bundle');
  const gone = new BundledFileReader({
    ...world,
    sha256: nodeSha256,
    send: async () => toProblemAnswer(new OffshoreError('chunk-missing')),
  });
  assert.is(await codeOf(gone.read(manifest, body, never)), 'chunk-unreachable');
  const wrong = new BundledFileReader({
    ...world,
    sha256: nodeSha256,
    send: async () => ({ status: 200, headers: {}, body: [new Uint8Array(100)] }),
  });
  assert.is(await codeOf(wrong.read(manifest, body, never)), 'chunk-corrupt');
});

test('the files of a bundle are read with one request, and a damaged bundle is omitted', async () => {
  const world = await TrackerWorld.ready(1);
  const data = Uint8Array.from({ length: 1000 }, (_, at) => Math.floor(at / 100));
  const files = [];
  for (const [bundle, place] of [
    ['good', 7],
    ['damaged', 3],
    ['good', 2],
  ] as const) {
    const content = bundled(bundle, place, world.state.index);
    const chunk = toHex(nodeSha256([new Uint8Array(100).fill(bundle === 'good' ? place : 0)])) as ChunkId;
    const contentId = contentIdOf({ ...content, entries: [{ kind: 'chunk', chunk, bytes: 100 }] }, nodeSha256);
    const path = `/f${place}`;
    await world.state.must(bundledFile(path, { ...content, contentId }));
    files.push(await world.state.machine.queries.manifest({ kind: 'path', path }, { fromPage: 0, pages: 1 }));
  }
  const ranges: string[] = [];
  const reader = new BundledFileReader({
    ...world,
    sha256: nodeSha256,
    send: async ({ body = [] }) => {
      const [{ offset, bytes }] = JSON.parse(String(Buffer.concat(body))).chunks[0].parts;
      ranges.push(`${offset}+${bytes}`);
      return { status: 200, headers: {}, body: [data.subarray(offset, offset + bytes)] };
    },
  });

  const found = await reader.readMany(files, never);

  const contents = files.map(({ node }) => found.get(node.ino));
  assert.equal(contents, [data.slice(700, 800), undefined, data.slice(200, 300)]);
  assert.equal(ranges.sort(), ['200+600', '300+100', '300+100', '300+100'], 'each copy of the damaged one is tried');
});

test.run();
