// The Raft node of a tracker, with the state machine it carries: the type every part of this role speaks to, and how reads go.

import { assert } from '../../base/assert.ts';
import type { LogIndex } from '../../base/ids.ts';
import type { RaftNode } from '../../raft/driver/raft-node.ts';
import type { CommandResult } from '../../storage/meta/core/command.ts';
import { MetaMachine } from '../../storage/meta/machine.ts';
import type { MetaQueries } from '../../storage/meta/queries.ts';

export type TrackerRaft = RaftNode<readonly CommandResult[]>;

/** All that the routes for reads need. A backup provides it without Raft. */
export type StateReader = Pick<TrackerRaft, 'readBarrier' | 'useMachine'>;

/** For what the machine has in memory. Its state is read by the functions below. */
export function metaMachine(raft: Pick<TrackerRaft, 'machine'>): MetaMachine {
  return asMetaMachine(raft.machine());
}

function asMetaMachine(machine: unknown): MetaMachine {
  assert(machine instanceof MetaMachine, 'a tracker carries the metadata machine');
  return machine;
}

/** A linearizable read on any tracker: the barrier first, then the query on the state that is current then. */
export async function readState<T>(raft: StateReader, signal: AbortSignal, query: (queries: MetaQueries) => Promise<T>): Promise<{ readonly index: LogIndex; readonly value: T }> {
  const index = await raft.readBarrier(signal);
  const value = await readLocal(raft, query);
  return { index, value };
}

/** A read of whatever this tracker has applied; for the duties of a leader and for status, never for clients. */
export function readLocal<T>(raft: Pick<TrackerRaft, 'useMachine'>, query: (queries: MetaQueries) => Promise<T>): Promise<T> {
  return raft.useMachine((machine) => query(asMetaMachine(machine).queries));
}

/** For background reads that recur every second: with `readLocal`, each query would cost a sync that writers wait behind. */
export function readStored<T>(raft: Pick<TrackerRaft, 'useMachine'>, query: (queries: MetaQueries) => Promise<T>): Promise<T> {
  return raft.useMachine((machine) => query(asMetaMachine(machine).storedQueries));
}
