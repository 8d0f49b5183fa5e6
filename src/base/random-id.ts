// Names that a client draws itself: operation ids and upload ids. 128 bits, so that two clients never meet; not secrets.

import { toHex } from './bytes.ts';
import { randomInt, type Rng } from './rng.ts';

/** 32 lower-case hex digits. */
export function randomId(rng: Rng): string {
  const bytes = new Uint8Array(16);
  for (let at = 0; at < bytes.length; at += 2) {
    const value = randomInt(rng, 0, 0xffff);
    bytes[at] = value >> 8;
    bytes[at + 1] = value;
  }
  return toHex(bytes);
}
