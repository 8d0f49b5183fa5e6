import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { patternBytes } from '../../../test/support/fake-client.ts';
import { Semaphore } from '../../async/semaphore.ts';
import { limits } from '../../base/limits.ts';
import { BudgetShare } from './budget-share.ts';
import { splitIntoChunks, type SourceChunk } from './chunker.ts';
import { UploadBufferPool } from './upload-buffer-pool.ts';

const chunkBytes = limits.pooledBytesMin;
const parts = [1, 2, 3].map((seed) => patternBytes(chunkBytes, seed));

/** Releases the first piece again after every piece that it reads. */
async function piecesOf(options: { memory?: UploadBufferPool }) {
  const stream = (async function* () {
    yield* parts;
  })();
  const budget = new BudgetShare(new Semaphore({ permits: 3 * chunkBytes, waitersMax: 1 }));
  const { signal } = new AbortController();
  const pieces: SourceChunk[] = [];
  for await (const piece of splitIntoChunks(
    { kind: 'stream', stream },
    { path: '/f', chunkBytes, ...options },
    budget,
    signal,
  )) {
    pieces.push(piece);
    pieces[0]?.release();
  }
  return pieces.map(({ bytes }) => parts.findIndex((part) => Buffer.from(part).equals(bytes)));
}

test('a released piece of a stream is reused once, however often it is released', async () => {
  assert.equal(await piecesOf({ memory: new UploadBufferPool(chunkBytes) }), [1, 1, 2]);
});

test('pieces are not overwritten unless the caller allows their reuse', async () => {
  assert.equal(await piecesOf({}), [0, 1, 2]);
});

test('a stream that is shorter or longer than announced fails before its last chunk is delivered', async () => {
  for (const [bytes, expected] of [
    [5, '3 2'],
    [6, '3 bad-request'],
    [4, 'bad-request'],
  ] as const) {
    const stream = (async function* () {
      yield new Uint8Array(5);
    })();
    const budget = new BudgetShare(new Semaphore({ permits: chunkBytes, waitersMax: 1 }));
    const seen: unknown[] = [];
    try {
      const options = { path: '/f', chunkBytes: 3 };
      for await (const piece of splitIntoChunks(
        { kind: 'stream', stream, bytes },
        options,
        budget,
        new AbortController().signal,
      ))
        seen.push(piece.bytes.length);
    } catch (error) {
      seen.push((error as { code?: string }).code);
    }
    assert.is(seen.join(' '), expected);
  }
});

test.run();
