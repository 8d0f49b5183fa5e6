// Helpers for the access routes: proposing a change for the caller, reading rows, and the leader's two clocks.

import type { Context } from 'hono';
import type { Clock } from '../../../base/clock.ts';
import { OffshoreError } from '../../../base/errors.ts';
import type { WallMillis } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import type { Actor, LeaderTime, Requester } from '../../../model/access.ts';
import { UserQueries } from '../../../storage/meta/access/user-queries.ts';
import type { AccessChange } from '../../../storage/meta/core/access/change.ts';
import { keyTable } from '../../../storage/meta/core/access/records.ts';
import { fixedExpiryOf } from '../../../storage/meta/core/access/actor.ts';
import type { Command } from '../../../storage/meta/core/command.ts';
import { timeRecordOf } from '../../../storage/meta/core/time/time-record.ts';
import { believedTime } from '../../../storage/meta/core/time/trusted-time.ts';
import type { PinnedView } from '../../../storage/meta/pinned-view.ts';
import type { MetaQueries } from '../../../storage/meta/queries.ts';
import { frameOf, type Frame } from '../../http/exchange.ts';
import type { Proposer } from '../proposer.ts';
import { metaMachine, readState, type TrackerRaft } from '../tracker-raft.ts';

export interface AccessRouteDeps {
  readonly raft: TrackerRaft;
  readonly proposer: Pick<Proposer, 'one' | 'clusterAge'>;
  readonly clock: Clock;
}

/** Proposes a change for the caller. Access can be revoked even when the disk is full. */
export async function proposeAccessChange(
  c: Context,
  { proposer }: { readonly proposer: Pick<Proposer, 'one'> },
  accessChange: AccessChange,
  signal: AbortSignal,
): Promise<void> {
  const { by } = frameOf(c).caller;
  await proposer.one({ kind: 'access', ...(by === undefined ? {} : { by }), change: accessChange }, signal, 'frees');
}

/** Proposes the changes, and the commands in `along`, in one log entry. Throws if any of them is refused. */
export async function proposeAccessChanges(
  proposer: Pick<Proposer, 'propose'>,
  {
    by,
    changes,
    along = [],
  }: {
    readonly by: Requester | undefined;
    readonly changes: readonly AccessChange[];
    readonly along?: readonly Command[];
  },
  signal: AbortSignal,
): Promise<void> {
  const commands = changes.map(
    (each, at) => ({ kind: 'access', ...(by === undefined || at > 0 ? {} : { by }), change: each }) as const,
  );
  const urgency = changes[0]?.kind === 'add-link' ? 'ordinary' : 'frees';
  for (const result of (await proposer.propose([...commands, ...along], signal, urgency)).results)
    if (result.kind === 'refused') throw new OffshoreError(result.code, result.details);
}

/**
 * Writes the audit record before an administrator's command runs, so that none runs unrecorded. Unauthenticated callers
 * get no audit record.
 */
export async function auditCommand(
  c: Context,
  deps: { readonly proposer: Pick<Proposer, 'one'> },
  description: string,
  signal: AbortSignal,
): Promise<void> {
  if (frameOf(c).caller.by !== undefined)
    await proposeAccessChange(
      c,
      deps,
      { kind: 'deed', what: [...description].slice(0, limits.auditTextMax).join('') },
      signal,
    );
}

export async function readRows<Value>(
  { raft }: Pick<AccessRouteDeps, 'raft'>,
  signal: AbortSignal,
  read: (view: PinnedView) => Value | Promise<Value>,
): Promise<Value> {
  return (await readState(raft, signal, (queries) => queries.pinned(async (view) => read(view)))).value;
}

/** The namespace as the caller may see it. */
export function queriesForCaller(c: Context, queries: MetaQueries): UserQueries {
  return queriesForFrame(frameOf(c), queries);
}

export function queriesForFrame({ caller, wallMs }: Frame, queries: MetaQueries): UserQueries {
  return new UserQueries(queries, { by: caller.by, wallMs: wallMs() as WallMillis });
}

/** A follower knows only the cluster age of its newest entry. */
export function nowOf({ raft, proposer, clock }: AccessRouteDeps): LeaderTime {
  const age = raft.leadership() === undefined ? metaMachine(raft).clusterAge() : proposer.clusterAge();
  return believedTime(timeRecordOf(metaMachine(raft).rows), { age, wallMs: clock.wallMs() });
}

export function mustActorOf(c: Context): Actor {
  const { actor } = frameOf(c).caller;
  if (actor === undefined)
    throw new OffshoreError('permission-denied', { hint: 'This operation requires a user key.' });
  return actor;
}

/** For requests that lead to a new login, whose key would otherwise have more rights than the caller's. */
export function mustHaveFullKey(c: Context, { raft }: Pick<AccessRouteDeps, 'raft'>): Actor {
  const [actor, { by }] = [mustActorOf(c), frameOf(c).caller];
  const isFull = by?.kind === 'key' && by.as === undefined && actor.scopes.length === 0;
  if (isFull && fixedExpiryOf(metaMachine(raft).rows.get(keyTable, by.id)) === undefined) return actor;
  throw new OffshoreError('permission-denied', {
    hint: 'This operation requires a key with no --path restriction and no expiry.',
  });
}

/** A seeder may act only on its own behalf. Returns its listed name, which a renamed seeder may not use yet. */
export function mustMatchSeeder(c: Context, seeder: { readonly name: string; readonly incarnation: string }): string {
  const { peer } = frameOf(c).caller;
  if (peer === undefined) return seeder.name;
  if (peer.standing === 'listed' && peer.incarnation === seeder.incarnation) return peer.name;
  const hint = `This key was issued to ${peer.name} for a different data directory. Start the node with an empty directory and a new invitation.`;
  throw new OffshoreError('permission-denied', { name: seeder.name, hint });
}
