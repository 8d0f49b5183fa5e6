// The header that carries the midstates of a chunk (docs/formats.md, "Midstates").

import { fromBase64, toBase64 } from '../base/base64.ts';
import { limits } from '../base/limits.ts';
import { headerNames } from './headers.ts';

export function midstatesHeader(midstates: Uint8Array | undefined): Readonly<Record<string, string>> {
  return midstates === undefined ? {} : { [headerNames.midstates]: toBase64(midstates) };
}

/** They only save time, so a malformed value counts as none. */
export function parseMidstates(text: string | undefined): Uint8Array | undefined {
  const midstates = text === undefined ? undefined : fromBase64(text);
  return midstates?.length === limits.midstatesBytes ? midstates : undefined;
}
