import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { ChunkId } from '../../base/ids.ts';
import { KiB, limits } from '../../base/limits.ts';
import { type FileToBundle, bundleFiles } from './bundle-files.ts';

function fileOf(name: string, length: number): FileToBundle {
  return { chunk: name as ChunkId, bytes: new Uint8Array(length).fill(name.charCodeAt(0)) };
}

test('a bundle stores files in order, and identical files only once', () => {
  const [bundle, ...more] = bundleFiles([fileOf('a', 2), fileOf('b', 1), fileOf('a', 2), fileOf('c', 1)]);
  assert.equal(new TextDecoder().decode(bundle?.bytes), 'aabc');
  assert.equal([bundle?.files.map(({ offset }) => offset), more.length], [[0, 2, 0, 3], 0]);
});

test('a bundle stays within its size and file limits, and never holds a single file', () => {
  const size = 64 * KiB;
  const files = Array.from({ length: limits.bundleBytesMax / size + 1 }, (_, i) => fileOf(`${i}`, size));
  assert.equal(
    bundleFiles(files).map(({ bytes }) => bytes.length),
    [limits.bundleBytesMax],
  );
  const many = Array.from({ length: limits.bundleFilesMax + 2 }, (_, i) => fileOf(`${i}`, 1));
  assert.equal(
    bundleFiles(many).map((each) => each.files.length),
    [limits.bundleFilesMax, 2],
  );
});

test.run();
