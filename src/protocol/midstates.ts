// The header that carries the midstates of a chunk, or of the large chunks of a pack (docs/formats.md, "Midstates").

import { fromBase64, toBase64 } from '../base/base64.ts';
import type { ChunkId } from '../base/ids.ts';
import { limits } from '../base/limits.ts';
import { headerNames } from './headers.ts';

export function midstatesHeader(midstates: Uint8Array | undefined): Readonly<Record<string, string>> {
  return midstates === undefined ? {} : { [headerNames.midstates]: toBase64(midstates) };
}

/** Midstates are only an optimization, so a malformed value is ignored. */
export function parseMidstates(text: string | undefined): Uint8Array | undefined {
  const midstates = text === undefined ? undefined : fromBase64(text);
  return midstates?.length === limits.midstatesBytes ? midstates : undefined;
}

export function packMidstatesHeader(
  chunks: readonly { readonly chunk: ChunkId }[],
  hasher: { midstatesOf?(chunk: ChunkId): Uint8Array | undefined },
): Readonly<Record<string, string>> {
  const items = chunks.flatMap(({ chunk }, position) => {
    const midstates = hasher.midstatesOf?.(chunk);
    return midstates === undefined ? [] : [`${position}:${toBase64(midstates)}`];
  });
  return items.length === 0 ? {} : { [headerNames.midstates]: items.slice(0, limits.packMidstatesMax).join() };
}

/** Keyed by the position of the chunk in the pack. */
export function parsePackMidstates(text: string | undefined): ReadonlyMap<number, Uint8Array | undefined> {
  const items = text?.split(',', limits.packMidstatesMax).map((item) => item.split(':')) ?? [];
  return new Map(items.map(([position, midstates]) => [Number(position), parseMidstates(midstates)]));
}
