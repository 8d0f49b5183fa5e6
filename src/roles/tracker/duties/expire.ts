// Duty of the leader: sessions, advisory locks, leases on trees that nobody came back to, and feed events whose time is over by cluster age, and what revoked keys held.
// It only names them; `apply` checks each age again.

import type { WallMillis } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import type { Leadership } from '../../../raft/driver/raft-status.ts';
import type { Command } from '../../../storage/meta/core/command.ts';
import { findAbandoned } from '../../../storage/meta/claims/abandoned.ts';
import { clockOf } from '../../../storage/meta/pinned-view.ts';
import type { MetaQueries } from '../../../storage/meta/queries.ts';
import type { Proposer } from '../proposer.ts';
import { readStored, type TrackerRaft } from '../tracker-raft.ts';
import type { Duty } from './duty.ts';

export interface ExpiryDeps {
  readonly raft: Pick<TrackerRaft, 'useMachine'>;
  readonly proposer: Pick<Proposer, 'one'>;
}

export class Expiry implements Duty {
  readonly name = 'expire';
  readonly restMs = limits.expireRestMs;
  /** By the age that the newest entry has: without entries nothing more falls due. */
  readonly wokenBy = ['any-entry'] as const;
  readonly #deps: ExpiryDeps;

  constructor(deps: ExpiryDeps) {
    this.#deps = deps;
  }

  async round(_: Leadership, signal: AbortSignal): Promise<number | undefined> {
    for (let turn = 0; turn < limits.expireTurnsMax; turn += 1) {
      const { commands, rest } = await readStored(this.#deps.raft, findDue);
      for (const command of commands) await this.#deps.proposer.one(command, signal, 'frees');
      if (rest === 'none') return undefined;
    }
    return this.restMs;
  }
}

interface Due {
  readonly commands: readonly Command[];
  readonly rest: 'none' | 'maybe-more';
}

async function findDue(queries: MetaQueries): Promise<Due> {
  const sessions = (await queries.sessionsDue(limits.expireItemsMax)).map((each) => each.session);
  const locks = await queries.locksDue();
  const tops = await queries.leasesDue();
  const feed = await queries.trimmable(limits.feedPageMax);
  // A key that has expired by the wall clock alone is found once cluster age has caught up.
  const freed = await queries.pinned((view) => findAbandoned(view, { age: clockOf(view), wallMs: 0 as WallMillis }, limits.expirePathsMax));
  const isCut = locks.length === limits.expirePathsMax || Object.values(freed).some(({ length }) => length === limits.expirePathsMax);
  return {
    commands: [
      ...(freed.sessions.length > 0 ? [{ kind: 'expire-sessions' as const, sessions: freed.sessions }] : []),
      ...(freed.paths.length > 0 ? [{ kind: 'expire-locks' as const, paths: freed.paths }] : []),
      ...(freed.uploads.length > 0 ? [{ kind: 'expire-uploads' as const, uploads: freed.uploads }] : []),
      ...(sessions.length > 0 ? [{ kind: 'expire-sessions' as const, sessions }] : []),
      ...(locks.length > 0 ? [{ kind: 'expire-locks' as const, paths: locks }] : []),
      ...(tops.length > 0 ? [{ kind: 'expire-leases' as const, tops }] : []),
      ...(feed.rows.length > 0 ? [{ kind: 'trim-feed' as const, rows: feed.rows }] : []),
    ],
    rest: isCut || sessions.length === limits.expireItemsMax || feed.rest === 'maybe-more' ? 'maybe-more' : 'none',
  };
}
