// Ids that a client generates itself, for operations and uploads. 128 bits, so that clients never collide. They are not
// secrets.

import { toHex } from './bytes.ts';
import type { Clock } from './clock.ts';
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

/**
 * The same, but its first 8 digits are the time in seconds. For an id that becomes a key of the state: among random
 * keys, LevelDB would rewrite their whole table after each flush. A wrong clock only costs that locality.
 */
export function orderedId(rng: Rng, clock: Pick<Clock, 'wallMs'>): string {
  return ((clock.wallMs() / 1000) >>> 0).toString(16).padStart(8, '0') + randomId(rng).slice(8);
}
