// Reads whatever is intact in a tracker's data directory, through a scratch directory, so that nothing in it changes.

import { readFileSync } from 'node:fs';
import { createPublicKey } from 'node:crypto';
import { DecodeError } from '../../base/codec.ts';
import { isOffshoreError, OffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import { nodeClock } from '../../platform/node-clock.ts';
import { sha256Of } from '../../platform/node-crypto.ts';
import { nodeFileIo } from '../../platform/node-file-io.ts';
import { listPrivate, readPrivate } from '../../platform/private-files.ts';
import type { SalvagedLog } from '../../raft/driver/log/salvage-log.ts';
import { openLog } from '../../raft/driver/state/restore.ts';
import { keyFingerprint, pointOf } from '../../security/certificate.ts';
import type { ClusterSecret } from '../../security/cluster-secret.ts';
import type { DiskKey } from '../../storage/encryption/cipher.ts';
import { EncryptedStores } from '../../storage/encryption/encrypted-stores.ts';
import {
  type Wrapping,
  keyFilePaths,
  diskKeyFile,
  decodeKeyFile,
  openWrappings,
} from '../../storage/encryption/key-file.ts';
import { checkedOpen } from '../../storage/kv/check-level-files.ts';
import { openGuardedKv } from '../../storage/kv/kv-guarded.ts';
import { openLevelKv } from '../../storage/kv/kv-level.ts';
import type { OpenKv } from '../../storage/kv/kv.ts';
import { MetaFolders } from '../../storage/meta/folders.ts';
import type { MetaMachine } from '../../storage/meta/machine.ts';
import { recoveryKeyOf } from '../access/lasting-keys.ts';
import { orUndefined } from '../access/node-files.ts';
import { SecretStore } from '../access/secret-store.ts';
import { upgradeAdvice } from '../tracker/cure.ts';
import { type TrackerKeys, diskKeysOf } from '../tracker/encryption/key-shares.ts';
import { isPublicTrackerRow } from '../tracker/encryption/tracker-encryption.ts';
import { WitnessStore } from '../tracker/journal/witness-store.ts';
import { readSalvagedLog } from '../tracker/recovery/repair-log.ts';
import type { Scratch } from './scratch.ts';
import { prewrittenOpen } from '../../storage/kv/kv-prewritten.ts';

export interface TrackerDisk {
  readonly data: string;
  readonly machine: MetaMachine | undefined;
  readonly log: SalvagedLog | undefined;
  readonly witness: WitnessStore | undefined;
  readonly secrets: readonly ClusterSecret[];
  /** Whether its log and its witnessed records open without a repair. */
  readonly isWhole: boolean;
}

export function metaFolders(data: string, open: OpenKv): MetaFolders {
  return new MetaFolders(
    { parent: `${data}/states`, group: 1, cacheBytes: limits.stateCacheBytes },
    { open, io: nodeFileIo(), sha256: sha256Of, clock: nodeClock },
  );
}

export function openWithKeys(diskKeys: readonly DiskKey[]): OpenKv {
  const io = nodeFileIo();
  const open = prewrittenOpen(checkedOpen(openLevelKv, io), io);
  return new EncryptedStores({ open, io, keys: () => diskKeys, isPublic: isPublicTrackerRow }).open;
}

/** Calls `askSecret` only if the disk is encrypted. Throws `disk-key-wrong`. */
export async function openTrackerDisk(
  data: string,
  askSecret: () => Promise<ClusterSecret>,
  scratch: Scratch,
): Promise<TrackerDisk> {
  const diskKeys = await unlockDisk(data, askSecret);
  const copy = await scratch.mirror(data, ['raft-log', 'states', 'witness']);
  const open = openWithKeys(diskKeys);
  const log = await readSalvagedLog(copy, { files: nodeFileIo(), diskKeys });
  let machine: MetaMachine | undefined;
  for (const folder of log?.state ? [log.state.folder] : listPrivate(`${copy}/states`)) {
    const opened = await metaFolders(copy, open).open(folder).catch(unlessDamaged);
    if (opened !== undefined && scratch.own(opened).progress().index >= (machine?.progress().index ?? 0))
      machine = opened;
  }
  const witness = await openGuardedKv(open, `${copy}/witness`).then(WitnessStore.open).catch(unlessDamaged);
  const secrets = orUndefined(() => new SecretStore(data).unlock(diskKeys).all) ?? [];
  const isLogWhole = await openLog(copy, open).then((store) => store.close().then(() => true), unlessDamaged);
  return {
    data,
    machine,
    log,
    secrets,
    witness: witness && scratch.own(witness),
    isWhole: isLogWhole === true && witness !== undefined,
  };
}

export function unlessDamaged(error: unknown): undefined {
  if (isOffshoreError(error, 'version-unsupported')) throw upgradeAdvice(error, 'the disks') ?? error;
  if (!isOffshoreError(error) && !(error instanceof DecodeError)) throw error;
}

export function readWrappings(data: string): readonly Wrapping[] | undefined {
  const copies = keyFilePaths(diskKeyFile, data).map((path) => orUndefined(() => readFileSync(path)));
  return orUndefined(() => decodeKeyFile(diskKeyFile, data, copies));
}

async function unlockDisk(data: string, askSecret: () => Promise<ClusterSecret>): Promise<readonly DiskKey[]> {
  const wrappings = readWrappings(data);
  if (wrappings === undefined) return [];
  const secret = await askSecret();
  // The recovery key depends on the node's key, of which either file may be damaged.
  const sources = [
    () => readPrivate(`${data}/node.key`) ?? '',
    () => JSON.parse(readPrivate(`${data}/trust.json`) ?? '').certificate.pem as string,
  ];
  const nodeKeys = sources.flatMap((pem) => orUndefined(() => keyFingerprint(pointOf(createPublicKey(pem())))) ?? []);
  const keys = openWrappings<TrackerKeys>(
    wrappings,
    nodeKeys.map((key) => recoveryKeyOf(secret, key)),
  );
  if (keys !== undefined) return diskKeysOf(keys);
  throw new OffshoreError(
    'disk-key-wrong',
    { hint: 'Use the secret that was saved last. Nothing was changed.' },
    { message: `Wrong key: this secret does not open ${data}` },
  );
}
