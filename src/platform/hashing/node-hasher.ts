// Chooses how a node or a mount hashes on this machine.

import { readFileSync } from 'node:fs';
import { limits } from '../../base/limits.ts';
import { loadFfi } from '../bundled-file.ts';
import { type HashPool, hashPool, hashThreads } from '../hash-pool.ts';
import { fingerprintHasher } from './fingerprint-hasher.ts';
import { type LaneOptions, laneHasher } from './lane-hasher.ts';
import { Sha256Lanes } from './sha256-lanes.ts';

/** `reservedCores` are left to the rest of the process. */
export function nodeHasher({ reservedCores = 0 }: { readonly reservedCores?: number } = {}): HashPool {
  // The first transfer of a buffer makes V8 discard all optimized code that uses typed arrays. Now there is none yet.
  const buffer = new ArrayBuffer(1);
  structuredClone(buffer, { transfer: [buffer] });
  const threads = hashThreads(reservedCores);
  return maybeInLanes(hashPool({ threads }), { threads });
}

/** For a gateway or an S3 role. With a seeder in the process, chunks arrive verified and need no fingerprints. */
export function servingHasher(localUrls: ReadonlySet<string> | undefined): HashPool {
  return localUrls?.size ? nodeHasher() : fingerprintHasher(nodeHasher());
}

export function mountHasher(): HashPool {
  const pool = hashPool({ unthreadedBytesMax: limits.hashUnthreadedBytesMax });
  return maybeInLanes(pool, { threads: hashThreads(0), inlineBytesMax: limits.mountHashInlineBytesMax });
}

function maybeInLanes(pool: HashPool, options: LaneOptions): HashPool {
  const lanes = lanesIfFaster();
  return lanes === undefined ? pool : laneHasher(pool, lanes, options);
}

/** `sha256_multi_block` is internal to OpenSSL, so only the major version that the tests ran with is called. */
function lanesIfFaster(): Sha256Lanes | undefined {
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
