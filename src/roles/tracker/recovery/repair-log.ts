// Replaces a damaged log whose damage is in entries that the state has already applied.

import { equalBytes } from '../../../base/bytes.ts';
import { ignoreOffshoreError } from '../../../base/errors.ts';
import type { Logger } from '../../../observe/log.ts';
import { keys } from '../../../raft/driver/log/log-records.ts';
import { LevelLogStore } from '../../../raft/driver/log/log-store-level.ts';
import { type SalvagedLog, salvageLog, repairedLog } from '../../../raft/driver/log/salvage-log.ts';
import type { DiskKey } from '../../../storage/encryption/cipher.ts';
import { EncryptedStores } from '../../../storage/encryption/encrypted-stores.ts';
import type { FileIo } from '../../../storage/file-io.ts';
import { salvageKv } from '../../../storage/kv/kv-salvaged.ts';
import type { OpenKv } from '../../../storage/kv/kv.ts';
import type { MetaFolders } from '../../../storage/meta/folders.ts';
import { isPublicTrackerRow } from '../encryption/tracker-encryption.ts';

export interface RepairLogDeps {
  readonly files: FileIo;
  readonly openKv: OpenKv;
  readonly states: MetaFolders;
  readonly diskKeys: readonly DiskKey[];
  readonly log: Logger;
}

/** Reads the log of a tracker's data directory. Undefined if nothing of it can be read. */
export async function readSalvagedLog(
  data: string,
  { files, diskKeys }: Pick<RepairLogDeps, 'files' | 'diskKeys'>,
): Promise<(SalvagedLog & { readonly isHeadNewest: boolean }) | undefined> {
  let isHeadNewest = false;
  const open: OpenKv = async (folder) => {
    const { kv, lastBatch } = await salvageKv(folder, files);
    isHeadNewest = lastBatch.some((key) => equalBytes(key, keys.head));
    return kv;
  };
  const stores = new EncryptedStores({ open, io: files, keys: () => diskKeys, isPublic: isPublicTrackerRow });
  const kv = await stores.open(`${data}/raft-log`).catch(ignoreOffshoreError);
  return kv === undefined ? undefined : { ...(await salvageLog(kv)), isHeadNewest };
}

/** Returns false, and changes nothing, if an acknowledged entry or a vote might be lost. */
export async function repairLog(data: string, deps: RepairLogDeps): Promise<boolean> {
  const { files, states, openKv } = deps;
  const log = await readSalvagedLog(data, deps);
  if (log?.state === undefined || !log.isHeadNewest) return false;
  const machine = await states.open(log.state.folder);
  const applied = machine.progress();
  await machine.close();
  const batch = repairedLog(log, applied);
  if (batch === undefined) return false;
  const [current, repaired, damaged] = [`${data}/raft-log`, `${data}/raft-log.new`, `${data}/raft-log.damaged`];
  for (const leftover of [repaired, damaged]) await files.removeFolder(leftover);
  const store = await LevelLogStore.open(await openKv(repaired));
  await store.write(batch).finally(() => store.close());
  await files.rename(current, damaged);
  await files.rename(repaired, current);
  await files.syncFolder(data);
  await files.removeFolder(damaged);
  deps.log.warn('raft.log-repaired', { index: applied.index, entries: batch.entries?.length ?? 0 });
  return true;
}
