// Renames and removes whole machines. A removal takes as many steps as are possible in one request, and derives them
// from the state, so it can be repeated at any leader: first the disks, then the tracker, then the remaining keys.

import type { Hono, Context } from 'hono';
import { within } from '../../../async/deadline.ts';
import { Mutex } from '../../../async/mutex.ts';
import { OffshoreError } from '../../../base/errors.ts';
import { limits } from '../../../base/limits.ts';
import type { SeederInfo, Layout } from '../../../model/layout.ts';
import { machineNameOf } from '../../../model/machine-name.ts';
import { fromClassCode, widthOf, formatStorageClass } from '../../../model/storage-class.ts';
import {
  renameMachineRequest,
  removeMachineRequest,
  type RemoveMachineRequest,
  type RemoveMachineAnswer,
} from '../../../protocol/machine-api.ts';
import type { SeederChange } from '../../../protocol/seeder-admin-api.ts';
import type { Member } from '../../../raft/driver/members/members.ts';
import { nodesFact } from '../../../storage/meta/core/access/records.ts';
import { mount, readJson, answerJson, frameOf } from '../../http/exchange.ts';
import { proposeAccessChange, auditCommand } from '../access/route-helpers.ts';
import type { SecretManager } from '../access/secret-manager.ts';
import { placesOf } from '../core/seeder-plan.ts';
import { lossesSurvived } from '../core/voting.ts';
import { mustLead } from '../must-lead.ts';
import type { Proposer } from '../proposer.ts';
import type { SeederChangesDeps, SeederChanges } from '../seeder-changes.ts';
import { readState, metaMachine } from '../tracker-raft.ts';
import { type TrackerViewDeps, wellTrackers, seeTrackers } from '../tracker-view.ts';

export interface MachineRouteDeps extends TrackerViewDeps, SeederChangesDeps {
  readonly proposer: Proposer;
  readonly secretManager: SecretManager;
  readonly seederChanges: SeederChanges;
}

export function mountMachineChanges(app: Hono, deps: MachineRouteDeps): void {
  const removing = new Mutex({ waitersMax: limits.changeWaitersMax });
  mount(app, 'renameMachine', async (c, signal) => {
    const { from, to } = await readJson(c, renameMachineRequest, limits.jsonBodyBytesMax, signal);
    await proposeAccessChange(c, deps, { kind: 'rename-machine', from, to }, signal);
    return answerJson(c, {});
  });
  mount(app, 'removeMachine', async (c, signal) => {
    const request = await readJson(c, removeMachineRequest, limits.jsonBodyBytesMax, signal);
    deps.roster.enter(mustLead(deps.raft));
    return answerJson(c, await removing.run(signal, () => removeMachine(c, request, deps, signal)));
  });
}

/** The parts of a machine that are still in the cluster, and the layout that has its disks. */
export async function partsOfMachine(name: string, { raft, layouts }: MachineRouteDeps, signal: AbortSignal) {
  const { value: layout } = await readState(raft, signal, (queries) => layouts.read(queries));
  const isOwn = (node: { readonly name: string }): boolean => machineNameOf(node.name) === name;
  const seeders = layout.seeders.filter(({ state }) => state !== 'removed');
  const allNodes = metaMachine(raft).rows.get(nodesFact, 'only')?.filter(isOwn) ?? [];
  return {
    layout,
    disks: seeders.filter(isOwn),
    remainingDisks: seeders.filter((seeder) => !isOwn(seeder)).length,
    members: raft.status().members.filter(isOwn),
    nodes: allNodes.filter(({ state }) => state !== 'removed'),
    hadTracker: allNodes.some(({ role }) => role === 'tracker'),
  };
}

async function removeMachine(
  c: Context,
  request: RemoveMachineRequest,
  deps: MachineRouteDeps,
  signal: AbortSignal,
): Promise<RemoveMachineAnswer> {
  const { name, mode, force, erased } = request;
  const { raft, roster, seederChanges, secretManager } = deps;
  const { layout, disks, remainingDisks, members, nodes, hadTracker } = await partsOfMachine(name, deps, signal);
  if (mode === 'plan' && disks.length + members.length + nodes.length === 0)
    throw new OffshoreError(
      'not-found',
      { hint: 'To list the machines: offshore machine ls' },
      { message: `There is no machine named ${name}` },
    );
  if (remainingDisks === 0 || members.length === raft.status().members.length)
    throw new OffshoreError(
      'unsafe-change',
      { hint: 'Add another machine first: offshore invite machine NAME' },
      {
        message: `${name} cannot be removed, because no other machine has a ${remainingDisks === 0 ? 'disk' : 'tracker'}`,
      },
    );
  const lost = disks.filter(
    (disk) => !roster.mayBeAlive(disk) && (mode === 'plan' || request.lostDisks.includes(disk.name)),
  );
  const moved = disks.filter((disk) => !lost.includes(disk));
  if (moved.length > 0) mustFitWithout(name, layout, remainingDisks);
  const placesOfDisk = ({ id }: SeederInfo): number => {
    const { partitions, leaving } = placesOf(layout.classes, id);
    return partitions + leaving;
  };
  for (const disk of [...lost, ...moved]) {
    const [seeder, isLost] = [disk.id, lost.includes(disk)];
    const change: SeederChange =
      isLost || placesOfDisk(disk) === 0
        ? { kind: 'remove', seeder, data: isLost ? 'lost' : 'moved' }
        : { kind: 'drain', seeder };
    const danger = force ? 'accept' : isLost ? 'refuse' : 'fewer-copies';
    await seederChanges.run({ change, mode, danger }, signal, frameOf(c).caller.user);
  }
  const answer = {
    lostDisks: lost.map((disk) => disk.name),
    remainingDisks,
    rotatesSecret: hadTracker && !erased,
    partitions: moved.reduce((sum, disk) => sum + placesOfDisk(disk), 0),
  };
  if (mode === 'plan') return { ...answer, state: 'planned' };
  if (answer.partitions > 0) return { ...answer, state: 'moving' };

  for (const member of members) await removeTracker(c, { member, erased }, deps, signal);
  await keepOneVoterOfTwo(deps, signal);
  await secretManager.reconcile(signal);
  const others = nodes.filter(({ role }) => role === 'gateway' || role === 'seeder' || role === 's3');
  // A recovery has revoked the machine's tracker, but has kept the secret so that the machine could return.
  if (answer.rotatesSecret && members.length === 0 && others.length > 0) {
    const replaces = secretManager.mustSecret().authority.number;
    await secretManager.rotate({ replaces, why: 'planned', by: frameOf(c).caller.by }, signal);
  }
  for (const node of others)
    await proposeAccessChange(c, deps, { kind: 'remove-node', name: node.name, role: node.role }, signal);
  return { ...answer, state: 'done' };
}

function mustFitWithout(name: string, { classes }: Layout, remainingDisks: number): void {
  const wide = classes
    .map(({ classCode }) => fromClassCode(classCode))
    .find((each) => each.kind === 'ec' && widthOf(each) > remainingDisks);
  if (wide === undefined) return;
  const hint = `Add disks first. Or convert those files (offshore policy set copies=3 / --convert), discard their history (offshore gc run --now), stop ${name}, and remove it then.`;
  throw new OffshoreError(
    'unsafe-change',
    { hint },
    { message: `Without ${name} there would be too few disks for ${formatStorageClass(wide)}` },
  );
}

/** A leader that is to leave hands over first, and the caller then repeats its request there. */
async function removeTracker(
  c: Context,
  { member: { id, name, incarnation }, erased }: { readonly member: Member; readonly erased: boolean },
  deps: MachineRouteDeps,
  signal: AbortSignal,
): Promise<void> {
  const { raft, clock } = deps;
  const status = raft.status();
  const well = wellTrackers(await seeTrackers(deps, signal), status);
  const voters = status.voters.filter((each) => each !== id);
  const heir = voters.length === 0 ? status.learners.find((each) => well.has(each)) : undefined;
  if (heir === undefined && lossesSurvived(voters, well) < 0)
    throw new OffshoreError(
      'unsafe-change',
      { hint: 'Start the other machines first, or remove those that will not return.' },
      { message: `Without ${name} the cluster would stop` },
    );
  if (id === status.id) {
    if (heir !== undefined) await within(signal, limits.changeStepMsMax, clock, (inner) => raft.promote(heir, inner));
    await raft.transferLeadership('best', signal);
    mustLead(raft);
  }
  await auditCommand(c, deps, `machine remove ${name}${erased ? ' --erased' : ''}`, signal);
  await proposeAccessChange(
    c,
    deps,
    { kind: 'mark-tracker', incarnation, state: erased ? 'erased' : 'seated' },
    signal,
  );
  await raft.remove(id, signal);
}

/** Two voters fail twice as often as one. */
async function keepOneVoterOfTwo({ raft }: MachineRouteDeps, signal: AbortSignal): Promise<void> {
  const { id, voters } = raft.status();
  const other = voters.find((each) => each !== id);
  if (voters.length === 2 && other !== undefined) await raft.demote(other, signal);
}
