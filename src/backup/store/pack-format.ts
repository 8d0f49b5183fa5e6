// The layout of a pack: its encrypted blobs, their encrypted list, and the offset of that list as a u32.

import { emptyBytes } from '../../base/bytes.ts';
import { ByteWriter, getU32 } from '../../base/codec.ts';
import type { BlobCopy, Pack } from './blob-table.ts';
import type { BackupCipher, BlobPlace } from './cipher.ts';
import type { EncodedBlob } from './compression.ts';
import { type BackupStore, withoutTwinSuffix } from './objects.ts';

export function packSaltOf(name: string): string {
  return withoutTwinSuffix(name).slice('packs/'.length);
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
export async function readPackEntries(
  { target, cipher }: BackupStore,
  { name, bytes }: Pick<Pack, 'name' | 'bytes'>,
  signal: AbortSignal,
): Promise<Uint8Array | undefined> {
  const end = bytes - 4;
  const tail = end > 0 ? await target.get(name, { start: end, end: bytes }, signal) : undefined;
  const start = tail?.length === 4 ? getU32(tail, 0) : end;
  const list = start < end ? await target.get(name, { start, end }, signal) : undefined;
  return list && cipher.decrypt({ salt: packSaltOf(name), offset: start, label: 'list' }, list)?.bytes;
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
