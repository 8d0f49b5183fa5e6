// One node of the explored group: the real core, its disk, and the work that waits for local threads. A member never changes:
// what happens to it makes another one (`act.ts`), so that every state can be left in many ways.

import { emptyBytes } from '../../src/base/bytes.ts';
import { MemoryStorage } from '../doubles/raft/memory-storage.ts';
import { RawNode } from '../../src/raft/core/raw-node.ts';
import type { ConfChangeV2, Message, RaftConfig, RaftId, Snapshot } from '../../src/raft/core/types.ts';
import { noNode } from '../../src/raft/core/types.ts';
import type { Deferred } from './configuration.ts';

export type MemberOptions = Omit<RaftConfig, 'id' | 'storage' | 'applied'>;

export type Input =
  | { readonly kind: 'deliver'; readonly message: Message }
  | { readonly kind: 'campaign' | 'tick' | 'propose' | 'compact' | Deferred }
  /** A crash and a new start. */
  | { readonly kind: 'restart' }
  /** `acknowledged`: the highest index that was committed anywhere when the read was asked for. */
  | { readonly kind: 'read'; readonly acknowledged: number }
  | { readonly kind: 'transfer'; readonly to: RaftId }
  | { readonly kind: 'report'; readonly about: RaftId; readonly outcome: 'finished' | 'failed' }
  | { readonly kind: 'reconfigure'; readonly change: ConfChangeV2 };

export interface Outcome {
  readonly member: Member;
  /** To other nodes. */
  readonly sent: readonly Message[];
}

/** What happens to a member. A planted bug is another one around `act`. */
export type Act = (member: Member, input: Input) => Outcome;

export interface Member {
  readonly id: RaftId;
  readonly options: MemberOptions;
  readonly deferred: ReadonlySet<Deferred>;
  readonly raw: RawNode;
  readonly storage: MemoryStorage;
  readonly appendWork: readonly Message[];
  readonly applyWork: readonly Message[];
}

/** What a member knows at the start: its term, and the terms of the entries after the snapshot. */
export interface Start {
  readonly snapshot: Snapshot;
  readonly term: number;
  readonly entries: readonly number[];
}

/** Without a start: one that knows nothing and waits to be added. */
export function startMember(of: Pick<Member, 'id' | 'options' | 'deferred'>, start: Start | undefined): Member {
  const storage = new MemoryStorage();
  if (start !== undefined) {
    const { index } = start.snapshot.meta;
    storage.applySnapshot(start.snapshot);
    storage.setHardState({ term: start.term, vote: noNode, commit: index });
    storage.append(start.entries.map((term, i) => ({ term, index: index + 1 + i, type: 'normal', data: emptyBytes })));
  }
  return restartMember(of, storage);
}

/** From what is durable. */
export function restartMember({ id, options, deferred }: Pick<Member, 'id' | 'options' | 'deferred'>, storage: MemoryStorage): Member {
  const raw = new RawNode({ ...options, id, storage, applied: storage.snapshot().meta.index });
  return { id, options, deferred, raw, storage, appendWork: [], applyWork: [] };
}
