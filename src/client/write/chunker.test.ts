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

test.run();
