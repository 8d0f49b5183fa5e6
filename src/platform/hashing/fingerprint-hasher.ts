// Recognizes a chunk that this process has hashed before by a keyed fingerprint, which costs a fraction of SHA-256.
// Neither the key nor a fingerprint leaves the process, so a seeder cannot forge a match (docs/decisions/0295).

import { createCipheriv, randomBytes } from 'node:crypto';
import type { ChunkId } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import { LruCache } from '../../base/lru-cache.ts';
import type { HashPool } from '../hash-pool.ts';

export function fingerprintHasher(pool: HashPool): HashPool {
  const [key, nonce] = [randomBytes(32), randomBytes(12)];
  const fingerprints = new LruCache<ChunkId, string>(limits.fingerprintsKeptMax);

  /** Poly1305. The nonce can be reused, because no tag is ever revealed. */
  function fingerprintOf(bytes: Uint8Array): string {
    const cipher = createCipheriv('chacha20-poly1305', key, nonce, { authTagLength: 16 });
    cipher.setAAD(bytes, { plaintextLength: 0 }).final();
    return cipher.getAuthTag().toString('latin1');
  }

  function cacheFingerprint(chunk: ChunkId, bytes: Uint8Array): void {
    if (bytes.length >= limits.largeHashBytesMin) fingerprints.set(chunk, fingerprintOf(bytes));
  }

  return {
    name: async (bytes) => {
      const chunk = await pool.name(bytes);
      cacheFingerprint(chunk, bytes);
      return chunk;
    },
    nameOwned: async (bytes, expected) => {
      const fingerprint = expected && fingerprints.get(expected);
      if (expected !== undefined && fingerprint !== undefined && fingerprint === fingerprintOf(bytes)) {
        fingerprints.set(expected, fingerprint);
        return { chunk: expected, bytes };
      }
      const hashed = await pool.nameOwned(bytes);
      cacheFingerprint(hashed.chunk, hashed.bytes);
      return hashed;
    },
    hash: (bytes, midstates) => pool.hash(bytes, midstates),
    checksums: (bytes) => pool.checksums(bytes),
    midstatesOf: (chunk) => pool.midstatesOf?.(chunk),
    close: () => pool.close(),
  };
}
