// Chooses how a node hashes on this machine.

import { readFileSync } from 'node:fs';
import { loadFfi } from '../bundled-file.ts';
import { type HashPool, hashPool, hashThreads } from '../hash-pool.ts';
import { laneHasher } from './lane-hasher.ts';
import { Sha256Lanes } from './sha256-lanes.ts';

/** `reservedCores` are left to the rest of the process. */
export function nodeHasher({ reservedCores = 0 }: { readonly reservedCores?: number } = {}): HashPool {
  const threads = hashThreads(reservedCores);
  const pool = hashPool({ threads });
  const lanes = lanesIfQuicker();
  return lanes === undefined ? pool : laneHasher(pool, lanes, threads);
}

/** `sha256_multi_block` is internal to OpenSSL, so only the major version that the tests ran with is called. */
function lanesIfQuicker(): Sha256Lanes | undefined {
  if (process.arch !== 'x64' || !process.versions.openssl.startsWith('3.')) return undefined;
  try {
    const flags = /^flags\s*:(.*)$/m.exec(readFileSync('/proc/cpuinfo', 'latin1'))?.[1]?.split(' ') ?? [];
    const ffi = flags.includes('ssse3') && !flags.includes('sha_ni') ? loadFfi() : undefined;
    return ffi && new Sha256Lanes(ffi);
  } catch {
    // Not Linux, or a Node.js that uses the system's OpenSSL.
    return undefined;
  }
}
