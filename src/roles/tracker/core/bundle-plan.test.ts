import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { ChunkId } from '../../../base/ids.ts';
import { KiB, limits } from '../../../base/limits.ts';
import { type FileInChunk, planBundle, filesOfFirstChunks } from './bundle-plan.ts';

function fileIn(chunk: string, length: number, offset: number, bytes: number): FileInChunk {
  return { chunk: { chunk: chunk as ChunkId, bytes: length }, offset, bytes };
}

test('files from several chunks are laid out consecutively, and identical ranges only once', () => {
  const files = [fileIn('a', 100, 50, 10), fileIn('b', 100, 0, 5), fileIn('a', 100, 0, 20), fileIn('a', 100, 50, 10)];
  const { chunks, files: placed, bytes } = planBundle(files);
  assert.equal(
    chunks.map(({ chunk, parts }) => [chunk, parts.map(({ offset }) => offset)]),
    [
      ['a', [0, 50]],
      ['b', [0]],
    ],
  );
  assert.equal([placed.map(({ offset }) => offset), bytes], [[20, 30, 0, 20], 35]);
});

test('a chunk that is fully in use keeps its byte order', () => {
  const { chunks } = planBundle([fileIn('a', 30, 10, 20), fileIn('a', 30, 0, 10)]);
  assert.equal(
    chunks[0]?.parts.map(({ offset }) => offset),
    [0, 10],
  );
});

test('files beyond the size or file limit of a bundle are left out of the plan', () => {
  const files = Array.from({ length: 70 }, (_, i) => fileIn(`${i}`, 64 * KiB, 0, 64 * KiB));
  const { files: placed, bytes } = planBundle(files);
  assert.equal([placed.length, bytes], [64, limits.bundleBytesMax]);
  const many = Array.from({ length: limits.bundleFilesMax + 1 }, (_, i) => fileIn('a', 5000, i, 1));
  assert.is(planBundle(many).files.length, limits.bundleFilesMax);
});

test('on a full disk only small chunks are merged', () => {
  const selected = (...lengths: number[]): string =>
    filesOfFirstChunks(
      lengths.flatMap((length, at) => [0, 10].map((offset) => fileIn(`${at}`, length * KiB, offset, 10))),
    )
      .map(({ chunk }) => chunk.chunk)
      .join('');
  assert.is(selected(1920, 1920), '00');
  assert.is(selected(100, 1920, 100), '00');
  assert.is(selected(200, 200, 200), '0011');
  assert.is(selected(200, 200), '0011');
});

test.run();
