// Adds the trackers of `serve` to the Raft group without an administrator. Two voters fail twice as often as one, so
// the second tracker stays a learner until there is a third. A listed tracker has the secret, so this grants it nothing.

import type { Hono } from 'hono';
import { within } from '../../../async/deadline.ts';
import { Mutex } from '../../../async/mutex.ts';
import { sleep } from '../../../async/sleep.ts';
import { isOffshoreError, OffshoreError } from '../../../base/errors.ts';
import type { NodeId, NodeName } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import { empty } from '../../../protocol/schema/values.ts';
import type { TrackerAddress } from '../../../raft/driver/members/members.ts';
import { nodesFact } from '../../../storage/meta/core/access/records.ts';
import { answerJson, frameOf, mount, readJson } from '../../http/exchange.ts';
import type { CredentialManagerDeps } from '../access/credential-manager.ts';
import type { SecretManager } from '../access/secret-manager.ts';
import { mustLead } from '../must-lead.ts';
import { metaMachine } from '../tracker-raft.ts';
import { seeTrackers, type TrackerViewDeps, wellTrackers } from '../tracker-view.ts';

export interface SeatDeps extends TrackerViewDeps {
  readonly secretManager: Pick<SecretManager, 'reconcile'>;
}

export function mountSeatApi(app: Hono, deps: SeatDeps): void {
  const seating = new Mutex({ waitersMax: limits.changeWaitersMax });
  mount(app, 'requestSeat', async (c, signal) => {
    await readJson(c, empty, limits.jsonBodyBytesMax, signal);
    mustLead(deps.raft);
    const { peer } = frameOf(c).caller;
    const node = metaMachine(deps.raft)
      .rows.get(nodesFact, 'only')
      ?.find(({ key }) => peer?.standing === 'listed' && key === peer.key);
    if (node === undefined) throw new OffshoreError('permission-denied');
    const address = { name: node.name as NodeName, url: node.url };
    await within(signal, limits.changeStepMsMax, deps.clock, (inner) =>
      seating.run(inner, () => seat(address, node.incarnation, deps, inner)),
    );
    return answerJson(c, {});
  });
}

/** Runs in the new tracker until it is a voter. */
export async function requestSeatUntilVoter(
  { raft, identity, trackers, clock }: Pick<CredentialManagerDeps, 'raft' | 'identity' | 'trackers' | 'clock'>,
  signal: AbortSignal,
): Promise<void> {
  while (!signal.aborted && !raft.status().voters.some((id) => id === raft.status().id)) {
    const isAnswered =
      identity?.node.isListed &&
      (await trackers()
        .ask('requestSeat', {}, empty, signal, limits.changeStepMsMax)
        .then(
          () => true,
          (error: unknown) => (isOffshoreError(error) || signal.aborted ? false : Promise.reject(error)),
        ));
    const isWaitingForThird = isAnswered && raft.status().members.length === 2;
    await sleep(isWaitingForThird ? limits.dutySafetyMs : limits.heartbeatMs, clock, signal).catch(() => undefined);
  }
}

async function seat(address: TrackerAddress, incarnation: string, deps: SeatDeps, signal: AbortSignal): Promise<void> {
  const { raft } = deps;
  const healthy = async (): Promise<ReadonlySet<NodeId>> =>
    wellTrackers(await seeTrackers(deps, signal), raft.status());
  const { members } = raft.status();
  const predecessor = members.find((member) => member.name === address.name && member.incarnation !== incarnation);
  if (predecessor !== undefined) {
    if ((await healthy()).has(predecessor.id)) throw new OffshoreError('exists', { tracker: address.name });
    if (raft.status().voters.includes(predecessor.id)) await raft.replace(predecessor.id, address, signal);
    else await raft.remove(predecessor.id, signal);
  }
  if (!raft.status().members.some((member) => member.incarnation === incarnation))
    await raft.addLearner(address, signal);
  const { voters, learners } = raft.status();
  const vacant = limits.machineTrackersMax - voters.length;
  if (vacant > 0 && learners.length >= vacant) {
    const well = await healthy();
    const ready = learners.filter((id) => well.has(id)).slice(0, vacant);
    for (const id of ready.length === vacant ? ready : []) await raft.promote(id, signal);
  }
  await deps.secretManager.reconcile(signal);
}
