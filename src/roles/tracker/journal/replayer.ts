// Duty of the leader: replays the journals of sealed leases until each has succeeded. Each user has one replay running
// at a time, so that a long replay does not block the trees of other users.

import { AssertionError } from '../../../base/assert.ts';
import { limits } from '../../../base/limits.ts';
import { errorFields } from '../../../observe/log.ts';
import type { Leadership } from '../../../raft/driver/raft-status.ts';
import { isSealed, type TreeLease, treeLeasesFact } from '../../../storage/meta/core/records/records-leases.ts';
import type { Duty } from '../duties/duty.ts';
import { metaMachine } from '../tracker-raft.ts';
import { Replay, type ReplayDeps } from './replay.ts';
import type { StreamRecovery } from './stream-recovery.ts';

export interface ReplayerDeps extends ReplayDeps {
  readonly recovery: Pick<StreamRecovery, 'recover'>;
  readonly onBug: (error: Error) => void;
}

export class Replayer implements Duty {
  readonly name = 'replay';
  readonly restMs = limits.changePollMs;
  readonly wokenBy = [treeLeasesFact];
  readonly #deps: ReplayerDeps;
  readonly #busyUsers = new Set<string>();

  constructor(deps: ReplayerDeps) {
    this.#deps = deps;
  }

  async round(_: Leadership, signal: AbortSignal): Promise<number | undefined> {
    const sealed = this.#sealed();
    for (const { user } of sealed) if (!this.#busyUsers.has(user)) void this.#replayFor(user, signal);
    return sealed.length === 0 ? undefined : limits.replayRetryMs;
  }

  /** Releases every sealed lease without replaying its journal. Returns the number of leases. */
  async discardAll(signal: AbortSignal): Promise<number> {
    const sealed = this.#sealed();
    for (const lease of sealed) await new Replay(lease, this.#deps, signal).releaseLease();
    return sealed.length;
  }

  async #replayFor(user: string, signal: AbortSignal): Promise<void> {
    this.#busyUsers.add(user);
    for (const lease of this.#sealed().filter((each) => each.user === user)) {
      await this.#replay(lease, signal).catch((error: unknown) => {
        if (signal.aborted) return;
        if (error instanceof AssertionError) this.#deps.onBug(error);
        else this.#deps.log.warn('duty.failed', { duty: this.name, ...errorFields(error) });
      });
    }
    this.#busyUsers.delete(user);
  }

  async #replay(lease: TreeLease, signal: AbortSignal): Promise<void> {
    await this.#deps.recovery.recover(lease.top, signal);
    await new Replay(lease, this.#deps, signal).run();
  }

  #sealed(): readonly TreeLease[] {
    return metaMachine(this.#deps.raft).treeLeases().filter(isSealed);
  }
}
