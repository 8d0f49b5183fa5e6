// What a seeder says that it holds: one copy or shard, whether anything needs it or not.

import type { ChunkId } from '../base/ids.ts';

export interface HeldPart {
  readonly chunk: ChunkId;
  readonly shard: number;
  readonly bytes: number;
  /** What the seeder takes it for, as far as it followed the feed. */
  readonly liveness: 'fresh' | 'live' | 'condemned';
  /** Wall time at which every byte was compared last; 0 when nobody knows. */
  readonly verifiedMs: number;
  /** It was compared with its checksums only, by the first release. The seeder is going to hash it. */
  readonly unhashed?: true;
}
