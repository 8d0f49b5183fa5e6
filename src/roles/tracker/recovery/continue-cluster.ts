// Turns what a survivor has into the data directory of a cluster with one voter. It works on ports, so that the simulator
// runs it too.

import { mustExist } from '../../../base/assert.ts';
import { emptyBytes } from '../../../base/bytes.ts';
import type { Clock } from '../../../base/clock.ts';
import type { LogIndex, Term, WallMillis } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import { partsOf } from '../../../base/parts.ts';
import type { Sha256 } from '../../../model/chunk.ts';
import { type SalvagedLog, entriesAfter } from '../../../raft/driver/log/salvage-log.ts';
import { firstBatch } from '../../../raft/driver/members/bootstrap.ts';
import {
  decodeClusterConfig,
  encodeClusterConfig,
  foundingConfig,
} from '../../../raft/driver/members/cluster-config.ts';
import { restoredIndex, recoveredId } from '../../../raft/driver/members/founding-backup.ts';
import { type IdentityFileDeps, openIdentity, markJoined } from '../../../raft/driver/members/identity-file.ts';
import { encodeRestoring, clusterIdOf } from '../../../raft/driver/members/member-codec.ts';
import type { TrackerAddress } from '../../../raft/driver/members/members.ts';
import { openLog } from '../../../raft/driver/state/restore.ts';
import type { OpenKv } from '../../../storage/kv/kv.ts';
import { encodeEntry, encodeCommand } from '../../../storage/meta/core/codec/command-codec.ts';
import type { Entry } from '../../../storage/meta/core/command.ts';
import { journalTable } from '../../../storage/meta/core/journal/records.ts';
import type { Rows } from '../../../storage/meta/core/records/tables.ts';
import { recovered } from '../../../storage/meta/core/recovered.ts';
import { MetaFolders } from '../../../storage/meta/folders.ts';
import type { MetaMachine } from '../../../storage/meta/machine.ts';
import { recoveryCommands } from '../journal/stream-recovery.ts';
import type { WitnessStore } from '../journal/witness-store.ts';
import { lastTimeOf } from '../time/timekeeper.ts';
import { stagePages, pagesOf } from './state-pages.ts';

export interface ContinuedState {
  /** A state that may be changed: a copy, or the survivor's own if that is discarded afterwards. */
  readonly machine: MetaMachine;
  readonly founding: Uint8Array;
  readonly witness: Pick<WitnessStore, 'read'> | undefined;
}

export interface ContinueClusterDeps extends IdentityFileDeps {
  readonly openKv: OpenKv;
  readonly sha256: Sha256;
  readonly clock: Clock;
}

/** Applies every entry, committed or not: one that the survivor holds may have been acknowledged. */
export async function applyLogTail(machine: MetaMachine, log: SalvagedLog): Promise<void> {
  for (const part of partsOf(entriesAfter(log, machine.progress()), limits.applyGroupEntriesMax))
    await machine.apply(
      part.map(({ index, term, type, data }) => ({
        index: index as LogIndex,
        term: term as Term,
        // The members are about to be replaced.
        data: type === 'normal' && index > 1 ? data : emptyBytes,
      })),
    );
}

/** `folder` must have no log yet. `finish` may read the first state. Returns the index at which the log begins. */
export async function continueCluster(
  options: TrackerAddress & {
    readonly folder: string;
    readonly from: ContinuedState;
    readonly disks: readonly string[] | undefined;
    /** For seeders that have known another tracker since the state. */
    readonly indexMin?: LogIndex;
    readonly finish?: (rows: Rows) => void;
  },
  deps: ContinueClusterDeps,
): Promise<LogIndex> {
  const { folder, name, url, from, disks } = options;
  const identity = await openIdentity({ folder, name }, deps);
  const old = from.machine.progress();
  const index = Math.max(restoredIndex(old.index, identity.drawnMs), options.indexMin ?? 0) as LogIndex;
  const at = { index, term: old.term };
  const id = recoveredId(decodeClusterConfig(old.confState).nextId, at.index);
  const members = [{ id, name, url, incarnation: identity.incarnation }];
  const founding = encodeRestoring({ before: from.founding, members, backup: 'recovered', at });
  const cluster = clusterIdOf(founding, (bytes) => deps.sha256([bytes]));
  const first = firstBatch({ cluster, id, founding, log: 'backup' }, identity);
  const stateFolder = mustExist(first.install, 'a restored log begins with a state').folder;
  const states = new MetaFolders(
    { parent: `${folder}/states`, group: 1, cacheBytes: limits.stateCacheBytes },
    { ...deps, open: deps.openKv, io: deps.files },
  );
  const time = { clusterAge: from.machine.clusterAge(), wallMs: (await lastTimeOf(from.machine))?.wallMs ?? 0 };
  const entryTime = { ...time, wallMs: time.wallMs as WallMillis };
  await applyWitnessedRecords(from, entryTime);
  const pin = await from.machine.pin();
  await stagePages({ folder: stateFolder, pages: pagesOf(pin), progress: pin.progress }, states).finally(() =>
    pin.release(),
  );
  const machine = await states.open(stateFolder);
  try {
    const progress = { ...at, confState: encodeClusterConfig(foundingConfig(members)) };
    await machine.rewrite(progress, entryTime, (context) => recovered(context, { from: old.index, disks }));
    options.finish?.(machine.rows);
  } finally {
    await machine.close();
  }
  const log = await openLog(folder, deps.openKv);
  await log.write(first).finally(() => log.close());
  await markJoined(folder, identity, { cluster, id }, deps.files);
  return index;
}

async function applyWitnessedRecords(
  { machine, witness }: ContinuedState,
  time: Omit<Entry, 'commands'>,
): Promise<void> {
  for (const { top } of machine.treeLeases())
    for (const { file, opened } of machine.rows.get(journalTable, top)?.witnessed ?? []) {
      const records = (await witness?.read({ top, file, opened })) ?? [];
      const found = new Map(records.map(({ number, record }) => [number, record]));
      const data = encodeEntry(time, [...recoveryCommands({ top, file, opened }, found)].map(encodeCommand));
      const { index, term } = machine.progress();
      await machine.apply([{ index: (index + 1) as LogIndex, term, data }]);
    }
}
