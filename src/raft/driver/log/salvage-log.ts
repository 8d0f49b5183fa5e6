// Reads what is intact in a log that may be damaged, and writes the log again if the state makes up for the rest.

import { DecodeError } from '../../../base/codec.ts';
import { isOffshoreError, ignoreOffshoreError } from '../../../base/errors.ts';
import type { KvReader } from '../../../storage/kv/kv.ts';
import type { StateProgress } from '../../../storage/state-machine.ts';
import type { Entry } from '../../core/types.ts';
import { decodeClusterConfig } from '../members/cluster-config.ts';
import { keys, type Head, decodeHead, blockRange, decodeBlock, decodeLogIdentity, decodeState } from './log-records.ts';
import type { LogIdentity, InstalledState, LogChange, LogPlace } from './log-store.ts';

export interface SalvagedLog {
  readonly identity: LogIdentity | undefined;
  readonly state: InstalledState | undefined;
  readonly head: Head | undefined;
  /** In order, possibly with gaps. */
  readonly entries: readonly Entry[];
}

export async function salvageLog(kv: KvReader): Promise<SalvagedLog> {
  const read = <Value>(key: Uint8Array, decode: (bytes: Uint8Array) => Value): Value | undefined => {
    try {
      const bytes = kv.get(key);
      return bytes && decode(bytes);
    } catch (error) {
      if (error instanceof DecodeError || isOffshoreError(error, 'state-damaged')) return undefined;
      throw error;
    }
  };
  const head = read(keys.head, decodeHead);
  const blocks = (await kv.page(blockRange, { entries: 2 ** 31 - 1 }).catch(ignoreOffshoreError)) ?? [];
  const entries = blocks.flatMap(({ key }) => read(key, (bytes) => decodeBlock(key, bytes))?.entries ?? []);
  return {
    head,
    identity: read(keys.identity, decodeLogIdentity),
    state: read(keys.state, decodeState),
    entries: entries.filter(({ index }) => index <= (head?.last.index ?? index)),
  };
}

/** The entries that follow a state, up to the first gap. None if the log has another entry at the state's index. */
export function entriesAfter({ entries }: SalvagedLog, state: LogPlace): readonly Entry[] {
  const tail: Entry[] = [];
  for (const entry of entries) {
    if (entry.index === state.index && entry.term !== state.term) break;
    const last = tail.at(-1) ?? state;
    if (entry.index === last.index + 1 && entry.term >= last.term) tail.push(entry);
  }
  return tail;
}

/**
 * The first batch of a log that has everything that this tracker has acknowledged, or undefined. The head must be the
 * newest. A sole voter owes its log to no other tracker, so it may continue from a state that is ahead of the log.
 */
export function repairedLog(log: SalvagedLog, applied: StateProgress): LogChange | undefined {
  const { identity, state, head } = log;
  if (identity === undefined || state === undefined || head === undefined || applied.index === 0) return undefined;
  const entries = entriesAfter(log, applied);
  const last = entries.at(-1) ?? applied;
  const { voters } = decodeClusterConfig(applied.confState).confState;
  const isWhole = last.index === head.last.index && last.term === head.last.term;
  if (!isWhole && !(last.index > head.last.index && voters.length === 1 && voters[0] === identity.id)) return undefined;
  const { term, vote, commit } = head.hardState;
  return {
    create: { identity, state },
    install: { folder: state.folder, at: { index: applied.index, term: applied.term } },
    ...(entries.length > 0 && { entries }),
    hardState: { term: Math.max(term, last.term), vote, commit: Math.max(commit, applied.index) },
  };
}
