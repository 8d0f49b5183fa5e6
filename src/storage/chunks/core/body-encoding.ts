// How the body of a version 2 record is stored, and where its blocks are. Each block is compressed and encrypted by
// itself, so a range needs only its own blocks.

import { limits } from '../../../base/limits.ts';
import { count, hexOf, listOf, maybe, struct } from '../../../base/shape.ts';

export interface BodyEncoding {
  /** The length of each block before encryption; a shorter one is compressed. Empty if no block is compressed. */
  readonly lengths: readonly number[];
  /** The block checksums of an encrypted record are encrypted too, and `crcTag` authenticates them. */
  readonly cipher?: { readonly keyId: string; readonly salt: string; readonly crcTag: string } | undefined;
}

export interface EncodedSize {
  /** Of the plain body. */
  readonly bytes: number;
  readonly encoding?: BodyEncoding | undefined;
}

export const blockTagBytes = 16;

export const bodyEncodingShape = struct<BodyEncoding>({
  lengths: listOf(count()),
  cipher: maybe(struct({ keyId: hexOf(6), salt: hexOf(16), crcTag: hexOf(blockTagBytes) })),
});

export function storedBytesOf(body: EncodedSize): number {
  return body.encoding === undefined ? body.bytes : storedOffsetOf(body, Math.ceil(body.bytes / limits.blockBytes));
}

/** Where a block begins in the stored body. */
export function storedOffsetOf({ bytes, encoding }: EncodedSize, block: number): number {
  let offset = encoding?.cipher === undefined ? 0 : block * blockTagBytes;
  if (encoding === undefined || encoding.lengths.length === 0)
    return offset + Math.min(bytes, block * limits.blockBytes);
  for (let at = 0; at < block; at += 1) offset += encoding.lengths[at] ?? 0;
  return offset;
}
