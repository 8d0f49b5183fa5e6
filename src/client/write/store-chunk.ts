// One chunk of a write, from bytes to durable: named by its hash, asked for, and sent when too few seeders have it.

import { isZero } from '../../base/bytes.ts';
import type { ManifestEntry } from '../../model/manifest.ts';
import type { PackedChunk } from '../../protocol/seeder-api.ts';
import type { Holders, NamedChunk } from './chunk-writer.ts';
import type { Reach } from '../core/reach.ts';
import type { WriteGrant } from '../wire/layout-cache.ts';
import type { TouchQueue } from './touch-queue.ts';
import type { UploadContext } from './upload-context.ts';

export interface StoredEntry {
  readonly entry: ManifestEntry;
  /** Absent for a hole. */
  readonly reach: Reach | undefined;
}

/**
 * `bytesSent` is 0 when the cluster had the chunk. Without `touches` it is sent in any case. A chunk is added to `sent` before it is sent.
 * With `isOwned`, the caller must not read the bytes again.
 */
export async function storeChunk(
  given: Uint8Array, under: { readonly isOwned?: boolean; readonly touches: TouchQueue | undefined; readonly grant: () => WriteGrant; readonly sent: NamedChunk[] }, context: UploadContext, signal: AbortSignal,
): Promise<StoredEntry & { readonly bytesSent: number }> {
  if (isZero(given)) return { entry: { kind: 'hole', bytes: given.length }, reach: undefined, bytesSent: 0 };
  const { hasher, writer } = context;
  const { chunk, bytes } = (under.isOwned === true ? await hasher.nameOwned?.(given) : undefined) ?? { chunk: await hasher.name(given), bytes: given };
  const entry = { kind: 'chunk', chunk, bytes: bytes.length } as const;
  const held: Holders = await under.touches?.touch(entry, signal) ?? new Set();
  const grant = under.grant();
  const { enough, reach } = writer.judge(entry, held, grant);
  if (enough) return { entry, reach, bytesSent: 0 };
  under.sent.push(entry);
  const holders = new Set([...held, ...await sendChunk({ chunk, bytes }, grant, context, signal)]);
  return { entry, reach: writer.judge(entry, holders, grant).reach, bytesSent: bytes.length };
}

/** At the pace that the client keeps. */
export function sendChunk(chunk: PackedChunk, grant: WriteGrant, { bandwidth, writer }: Pick<UploadContext, 'bandwidth' | 'writer'>, signal: AbortSignal): Promise<Holders> {
  return bandwidth.run({ bytes: chunk.bytes.length, direction: 'up' }, signal, () => writer.send(chunk, grant, signal));
}
