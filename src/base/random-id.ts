// Ids that a client generates itself, for operations and uploads. 128 bits, so that clients never collide. They are not
// secrets.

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
