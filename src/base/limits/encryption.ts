// Limits of encryption and compression on disk (docs/encryption.md).

import { KiB, MiB, second } from './measures.ts';

export const encryptionLimits = {
  /** The largest chunk, with the authentication tags of its 64 blocks. */
  storedChunkBytesMax: 4 * MiB + KiB,
  /** More blocks than this are compressed and expanded on other threads. */
  inlineCodedBlocksMax: 2,
  /** The bytes of a block that are sampled to decide whether compression is worth trying. */
  compressionSampleBytes: 1024,
  /** One step of copying a tracker's store to a new key. Writes pause only for the last step. */
  rekeyPageEntries: 1024,
  rekeyPageBytes: MiB,
  /** The keys of earlier openings of a store that stay cached. Others are derived again. */
  valueKeysCachedMax: 1024,
  /** An unlock file of another size is refused. */
  unlockFileBytesMin: 32,
  unlockFileBytesMax: 64 * KiB,
  /** The key shares that a tracker stores for one other tracker. Beyond that it drops the oldest. */
  heldSharesMax: 64,
  /** The shortest and the longest pause before a node tries again to fetch, distribute or change a key. */
  diskKeyRetryMs: 250,
  diskKeyRetryMsMax: 2 * second,
} as const;
