// The layout of a pack: its encrypted blobs, their encrypted list, and the offset of that list as a u32.

import { hash } from 'node:crypto';
import { emptyBytes } from '../../base/bytes.ts';
import { ByteWriter, getU32 } from '../../base/codec.ts';
import { limits } from '../../base/limits.ts';
import { type BlobCopy, blobsOf, type Pack, packEntryBytes } from './blob-table.ts';
import { type BackupCipher, blobOverheadBytes, type BlobPlace } from './cipher.ts';
import { decompress, type EncodedBlob } from './compression.ts';
import { type BackupFormat, type BackupStore, withoutTwinSuffix, withSecondRead } from './objects.ts';

export function packNameOf(salt: string, format: BackupFormat): string {
  return format === 1 ? `packs/${salt}` : `packs/2/${salt.slice(0, 2)}/${salt}`;
}

function packSaltOf(name: string): string {
  return withoutTwinSuffix(name).slice(name.lastIndexOf('/') + 1);
}

export function packTrailer(
  cipher: BackupCipher,
  { salt, offset }: Omit<BlobPlace, 'label'>,
  entries: Uint8Array,
): readonly Uint8Array[] {
  return [
    ...cipher.encrypt({ salt, offset, label: 'list' }, { codec: 0, bytes: entries }),
    new ByteWriter().u32(offset).finish(),
  ];
}

/** Returns the pack's own list of its blobs, or undefined if that is damaged. */
export function readPackEntries(
  { target, cipher }: BackupStore,
  { name, bytes }: Pick<Pack, 'name' | 'bytes'>,
  signal: AbortSignal,
): Promise<Uint8Array | undefined> {
  return withSecondRead(async () => {
    const end = bytes - 4;
    const tail = end > 0 ? await target.get(name, { start: end, end: bytes }, signal) : undefined;
    const start = tail?.length === 4 ? getU32(tail, 0) : end;
    const list = start < end ? await target.get(name, { start, end }, signal) : undefined;
    return list && cipher.decrypt({ salt: packSaltOf(name), offset: start, label: 'list' }, list)?.bytes;
  });
}

/** False if blobs were removed from the pack's record, so that the rest does not add up to its size. */
export function hasAllEntries(pack: Pack): boolean {
  const listedBytes = blobsOf(pack).reduce((sum, { start, end }) => sum + end - start + packEntryBytes, 0);
  return listedBytes + blobOverheadBytes + 4 === pack.bytes;
}

/** Downloads, decrypts and hashes blobs of one pack. Returns the ids of those that fail twice. */
export async function findLostBlobs(
  { target, cipher }: BackupStore,
  all: readonly BlobCopy[],
  signal: AbortSignal,
): Promise<ReadonlySet<string>> {
  const failing = async (blobs: readonly BlobCopy[]): Promise<readonly BlobCopy[]> => {
    const failed: BlobCopy[] = [];
    let window = { bytes: undefined as Uint8Array | undefined, offset: 0, end: 0 };
    for (const blob of blobs) {
      if (blob.end > window.end) {
        const { start, pack } = blob;
        const end = Math.max(blob.end, blobs.findLast((each) => each.end <= start + limits.chunkBytesMax)?.end ?? 0);
        window = { bytes: await target.get(pack.name, { start, end }, signal), offset: start, end };
      }
      const encoded = decryptBlob(cipher, blob, window);
      if (encoded === undefined || hash('sha256', await decompress(encoded)) !== blob.id) failed.push(blob);
    }
    return failed;
  };
  return new Set((await failing(await failing(all))).map(({ id }) => id));
}

export function blobPlaceOf({ id, pack, start }: BlobCopy): BlobPlace {
  return { salt: packSaltOf(pack.name), offset: start, label: id };
}

/** `bytes` were read from the pack, beginning at `offset`. Undefined if the blob is damaged. */
export function decryptBlob(
  cipher: BackupCipher,
  blob: BlobCopy,
  { bytes = emptyBytes, offset }: { readonly bytes: Uint8Array | undefined; readonly offset: number },
): EncodedBlob | undefined {
  return cipher.decrypt(blobPlaceOf(blob), bytes.subarray(blob.start - offset, blob.end - offset));
}
