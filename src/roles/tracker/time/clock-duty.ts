// Has the leader's clock reviewed while nothing is written, hands the leadership to a tracker with a better clock, and
// lets root confirm a clock.

import type { Hono } from 'hono';
import { OffshoreError } from '../../../base/errors.ts';
import { limits } from '../../../base/limits.ts';
import { confirmClockRequest } from '../../../protocol/machine-api.ts';
import type { Leadership } from '../../../raft/driver/raft-status.ts';
import { earliestClockMs } from '../../../storage/meta/core/time/time-record.ts';
import { mount, readJson, answerJson } from '../../http/exchange.ts';
import { auditCommand } from '../access/route-helpers.ts';
import { clocksAgree } from '../../../storage/meta/core/time/judge-clock.ts';
import type { Duty } from '../duties/duty.ts';
import { mustLead } from '../must-lead.ts';
import type { Proposer } from '../proposer.ts';
import { type TrackerViewDeps, seeTrackers } from '../tracker-view.ts';

export interface ClockDutyDeps extends TrackerViewDeps {
  readonly proposer: Proposer;
}

export class ClockDuty implements Duty {
  readonly name = 'clock';
  readonly restMs = limits.dutyRestMs;
  readonly wokenBy = [];
  readonly #deps: ClockDutyDeps;

  constructor(deps: ClockDutyDeps) {
    this.#deps = deps;
  }

  async round(_: Leadership, signal: AbortSignal): Promise<undefined> {
    const { raft, proposer, clock } = this.#deps;
    await proposer.time.review(signal, 'routine');
    if (proposer.time.record.doubt === undefined) return;
    const voters = (await seeTrackers(this.#deps, signal)).flatMap(({ member: { id }, self }) =>
      self?.wallMs === undefined || !raft.status().voters.includes(id) ? [] : [{ id, wallMs: self.wallMs }],
    );
    const heir = voters.find(
      ({ wallMs }) =>
        wallMs >= earliestClockMs &&
        !clocksAgree(wallMs, clock.wallMs()) &&
        2 * voters.filter((other) => clocksAgree(other.wallMs, wallMs)).length > raft.status().voters.length,
    );
    if (heir !== undefined) await raft.transferLeadership(heir.id, signal);
  }
}

export async function peerClocks(deps: TrackerViewDeps, signal: AbortSignal): Promise<readonly number[]> {
  const { id } = deps.raft.status();
  return (await seeTrackers(deps, signal)).flatMap(({ member, self }) =>
    member.id === id ? [] : (self?.wallMs ?? []),
  );
}

export function mountClockApi(app: Hono, deps: ClockDutyDeps): void {
  mount(app, 'confirmClock', async (c, signal) => {
    const { wallMs } = await readJson(c, confirmClockRequest, limits.jsonBodyBytesMax, signal);
    mustLead(deps.raft);
    if (!clocksAgree(wallMs, deps.clock.wallMs()) || wallMs < earliestClockMs)
      throw new OffshoreError(
        'precondition-failed',
        { hint: 'Set the clock of that machine, and of this one. On Debian: timedatectl set-ntp true' },
        {
          message: `The clock of ${deps.raft.status().name} says ${new Date(deps.clock.wallMs()).toISOString()}, which cannot be confirmed from this machine`,
        },
      );
    await deps.proposer.time.review(signal, 'confirm');
    await auditCommand(c, deps, 'clock confirm', signal);
    return answerJson(c, {});
  });
}
