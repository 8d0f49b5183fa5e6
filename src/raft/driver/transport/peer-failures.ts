// Reports lost messages and dead peers to the core, and starts an early campaign when the leader has died.

import type { Clock } from '../../../base/clock.ts';
import type { NodeId } from '../../../base/ids.ts';
import type { Rng } from '../../../base/rng.ts';
import type { RawNode } from '../../core/raw-node.ts';
import { EarlyCampaign, turnOf } from '../early-campaign.ts';
import type { LeaderWatch } from '../leader-watch.ts';

export interface PeerFailuresDeps {
  readonly clock: Clock;
  readonly rng: Rng;
  readonly core: RawNode;
  readonly leader: Pick<LeaderWatch, 'lead'>;
  readonly voters: () => readonly number[];
  /** Runs a call on the core outside a turn, unless the loop has ended. */
  readonly guard: (call: () => void) => void;
  readonly wake: () => void;
}

export class PeerFailures {
  readonly campaign: EarlyCampaign;
  readonly #deps: PeerFailuresDeps;

  constructor(deps: PeerFailuresDeps) {
    this.#deps = deps;
    this.campaign = new EarlyCampaign({ clock: deps.clock, rng: deps.rng, campaign: () => this.#campaignEarly() });
  }

  /**
   * A snapshot that the peer may have been fetching is offered again as soon as it responds, because it may return
   * before a timeout would detect its absence.
   */
  unreachable(peer: NodeId): void {
    this.#deps.core.reportUnreachable(peer);
    this.#deps.core.reportSnapshot(peer, 'failed');
  }

  died(peer: NodeId): void {
    const { core, leader, voters, wake } = this.#deps;
    if (leader.lead !== peer) return;
    core.forgetLeader();
    const { id, term } = core.basicStatus();
    const followers = voters().filter((voter) => voter !== peer);
    this.campaign.arm(turnOf(id, followers, term));
    wake();
  }

  #campaignEarly(): void {
    const { core, leader, guard, wake } = this.#deps;
    if (leader.lead !== undefined) return;
    guard(() => core.campaign());
    wake();
  }
}
