// A tracker's wrapping key is derived from two random shares, and from the unlock file if there is one. One share is in
// its own disk.key, and the other is on every other tracker. So one disk opens nothing, and any two trackers start.

import { emptyBytes, fromHex, toHex } from '../../../base/bytes.ts';
import { OffshoreError } from '../../../base/errors.ts';
import { limits } from '../../../base/limits.ts';
import { errnoCodeOf } from '../../../platform/errno-code.ts';
import { deriveKey, type DiskKey, keyFromHex, toDiskKey } from '../../../storage/encryption/cipher.ts';
import { openWrappings, toWrapping, type Wrapping } from '../../../storage/encryption/key-file.ts';
import type { FileIo } from '../../../storage/file-io.ts';

export interface UnlockFile {
  readonly path: string;
  readonly key: DiskKey;
}

/** The only voter of a cluster has an unlock file instead of a peer's share. */
export interface SharePair {
  readonly serial: number;
  /** Describes what the pair was generated for. When that changes, a new pair replaces it. */
  readonly purpose: string;
  readonly ownShare: string;
  readonly peerShare: string;
  readonly unlockFile: Wrapping['unlockFile'];
  readonly wrappingKey: string;
}

/** The encrypted contents of a tracker's disk.key. Keys are in hex, and lists are oldest first. */
export interface TrackerKeys {
  readonly generation: number;
  readonly diskKeys: readonly string[];
  readonly pairs: readonly SharePair[];
  /** The fingerprint of a lasting key that has been on this disk unencrypted. */
  readonly exposedId: string | undefined;
  readonly recoveryKey: string | undefined;
}

export function wrappingKeyOf(
  { ownShare, peerShare }: Pick<SharePair, 'ownShare' | 'peerShare'>,
  file: UnlockFile | undefined,
): DiskKey {
  return toDiskKey(
    deriveKey(fromHex(ownShare), `offshore/at-rest/1 shares ${peerShare} ${toHex(file?.key.bytes ?? emptyBytes)}`),
  );
}

export function wrappingsOf(keys: TrackerKeys): readonly Wrapping[] {
  const wrapWith = (key: string): Wrapping => toWrapping(keyFromHex(key), keys);
  return [
    ...keys.pairs.map(({ wrappingKey, ownShare, unlockFile }) => ({ ...wrapWith(wrappingKey), ownShare, unlockFile })),
    ...(keys.recoveryKey === undefined ? [] : [wrapWith(keys.recoveryKey)]),
  ];
}

/** Returns undefined if no combination fits. */
export function openWithShares(
  wrappings: readonly Wrapping[],
  peerShares: readonly string[],
  file: UnlockFile | undefined,
): TrackerKeys | undefined {
  const candidates = wrappings.flatMap(({ ownShare, unlockFile }) =>
    ownShare === undefined
      ? []
      : ['', ...peerShares].map((peerShare) => wrappingKeyOf({ ownShare, peerShare }, unlockFile && file)),
  );
  return openWrappings<TrackerKeys>(wrappings, candidates);
}

export function diskKeysOf(keys: TrackerKeys): readonly DiskKey[] {
  return keys.diskKeys.map(keyFromHex);
}

export function toUnlockFile(path: string, bytes: Uint8Array): UnlockFile {
  return { path, key: toDiskKey(deriveKey(bytes, 'offshore/at-rest/1 unlock file')) };
}

/** Throws `disk-key-missing`, also for a file that cannot be an unlock file. */
export async function readUnlockFile(path: string, io: FileIo): Promise<UnlockFile> {
  const refusal = (problem: string) =>
    new OffshoreError('disk-key-missing', {}, { message: `The unlock file ${path} ${problem}` });
  const read = async (): Promise<Uint8Array> => {
    const handle = await io.open(path, 'read');
    return handle.read(0, limits.unlockFileBytesMax + 1).finally(() => handle.close());
  };
  const bytes = await read().catch((error: unknown) => {
    throw refusal(errnoCodeOf(error) === 'ENOENT' ? 'is missing' : `cannot be read (${errnoCodeOf(error)})`);
  });
  if (bytes.length < limits.unlockFileBytesMin || bytes.length > limits.unlockFileBytesMax)
    throw refusal(`must have ${limits.unlockFileBytesMin} to ${limits.unlockFileBytesMax} random bytes`);
  return toUnlockFile(path, bytes);
}
