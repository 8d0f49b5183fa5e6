// Randomness of the running process: a generator seeded once from the operating system. Not for secrets: those come from node:crypto.

import { randomBytes } from 'node:crypto';
import { seededRng, type Rng } from '../base/rng.ts';

/**
 * A generator of its own: two nodes started at one moment must not draw the same election timeouts. The seed has 128 bits:
 * with 32, two of 100,000 commands would probably draw the same operation id.
 */
export function nodeRng(): Rng {
  const bytes = randomBytes(16);
  return seededRng(bytes.readUInt32BE(0), bytes.readUInt32BE(4), bytes.readUInt32BE(8), bytes.readUInt32BE(12));
}
