// Compresses and expands the blocks of a chunk with Brotli at quality 0, which every supported Node.js has.

import { promisify } from 'node:util';
import { brotliCompress, brotliCompressSync, brotliDecompress, brotliDecompressSync, constants } from 'node:zlib';
import { limits } from '../../../base/limits.ts';
import { looksRandom } from '../../../base/looks-random.ts';

const { blockBytes } = limits;
const sampleBytes = limits.compressionSampleBytes;
const compressOptions = {
  chunkSize: blockBytes + 64,
  params: { [constants.BROTLI_PARAM_QUALITY]: 0, [constants.BROTLI_PARAM_LGWIN]: 18 },
};
const expandOptions = { chunkSize: blockBytes + 64, maxOutputLength: blockBytes };

/** Replaces each block that shrinks by an eighth. One at a time, because disk I/O needs the same threads. */
export async function compressBlocks(blocks: readonly Uint8Array[]): Promise<readonly Uint8Array[]> {
  const result = [...blocks];
  for (const [at, block] of blocks.entries()) {
    // Sampling is bound by cache misses. A quarter of the sample recognizes 99% of random blocks.
    if (looksRandom(block, sampleBytes / 4) || looksRandom(block, sampleBytes)) continue;
    const packed =
      blocks.length <= limits.inlineCodedBlocksMax
        ? brotliCompressSync(block, compressOptions)
        : await promisify(brotliCompress)(block, compressOptions);
    // The copy releases the much larger output buffer.
    if (8 * packed.length <= 7 * block.length) result[at] = Buffer.from(packed);
  }
  return result;
}

/** `blocks`: how many the whole read has. Returns undefined for damaged input. */
export async function expandBlock(packed: Uint8Array, blocks: number): Promise<Uint8Array | undefined> {
  try {
    return blocks <= limits.inlineCodedBlocksMax
      ? brotliDecompressSync(packed, expandOptions)
      : await promisify(brotliDecompress)(packed, expandOptions);
  } catch {
    return undefined;
  }
}
