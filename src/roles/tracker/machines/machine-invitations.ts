// Invitations for whole machines. One is stored as the invitation of the machine's gateway, under a hash that no
// gateway can present, so that `invite ls`, `invite remove` and expiry apply to it unchanged.

import type { Hono } from 'hono';
import { Mutex } from '../../../async/mutex.ts';
import { OffshoreError, ignoreOffshoreError } from '../../../base/errors.ts';
import { limits } from '../../../base/limits.ts';
import { type Invitation, invitationString, machineInvitationString } from '../../../model/access-strings.ts';
import { hasExpired, timeAfter } from '../../../model/access.ts';
import { machineNameOf } from '../../../model/machine-name.ts';
import { inviteMachineRequest, type JoinMachineRequest, joinMachineRequest } from '../../../protocol/machine-api.ts';
import { hashOfSecret } from '../../../security/key-pair.ts';
import { invitationsFact, nodesFact } from '../../../storage/meta/core/access/records.ts';
import { answerJson, mount, readJson } from '../../http/exchange.ts';
import { mustBeTls } from '../access/admission.ts';
import { nowOf, proposeAccessChange, proposeAccessChanges } from '../access/route-helpers.ts';
import { mustLead } from '../must-lead.ts';
import { metaMachine } from '../tracker-raft.ts';
import { seeTrackers } from '../tracker-view.ts';
import { partsOfMachine, type MachineRouteDeps } from './machine-changes.ts';

export interface MachineInvitationDeps extends MachineRouteDeps {
  readonly drawSecret: () => string;
}

export function mountMachineInvitations(app: Hono, deps: MachineInvitationDeps): void {
  const exchanging = new Mutex({ waitersMax: limits.changeWaitersMax });
  mount(app, 'inviteMachine', async (c, signal) => {
    const { name, lastsMs, replaces } = await readJson(c, inviteMachineRequest, limits.jsonBodyBytesMax, signal);
    deps.roster.enter(mustLead(deps.raft));
    if (replaces) mustBeReplaceable(name, deps);
    else await mustNotBeRunning(name, deps, signal);
    const [token, ends] = [deps.drawSecret(), timeAfter(nowOf(deps), lastsMs)];
    await proposeAccessChange(
      c,
      deps,
      {
        kind: 'invite',
        invitation: { hash: machineHash(token, replaces ? 'replace' : 'add'), role: 'gateway', name, ends },
      },
      signal,
    );
    return answerJson(c, {
      invitation: machineInvitationString.format({ name, token, ...clusterOf(deps) }),
      endsMs: ends.wallMs,
    });
  });
  mount(app, 'joinMachine', async (c, signal) => {
    mustBeTls(c);
    const request = await readJson(c, joinMachineRequest, 2 * limits.unauthenticatedBodyBytesMax, signal);
    deps.roster.enter(mustLead(deps.raft));
    const invitations = await exchanging.run(signal, () => exchange(request, deps, signal));
    const { seeders } = (await partsOfMachine(request.name, deps, signal)).layout;
    const removedDisks = seeders.flatMap(({ state, incarnation }) =>
      state === 'removed' && request.disks?.includes(incarnation) ? [incarnation] : [],
    );
    return answerJson(c, { invitations, removedDisks });
  });
}

async function mustNotBeRunning(name: string, deps: MachineRouteDeps, signal: AbortSignal): Promise<void> {
  const { disks } = await partsOfMachine(name, deps, signal);
  const tracker = (await seeTrackers(deps, signal)).find(({ member }) => member.name === name);
  // Heartbeats are missed only after some seconds.
  if (tracker === undefined ? disks.some((disk) => deps.roster.isAlive(disk.id)) : tracker.self !== undefined)
    throw new OffshoreError(
      'exists',
      { hint: `Choose another name, or stop ${name} first. To replace it anyway: offshore machine replace ${name}` },
      { message: `A machine named ${name} is already running` },
    );
}

function mustBeReplaceable(name: string, { raft }: MachineRouteDeps): void {
  const { voters, leader } = raft.status();
  if (voters.length === 1 && leader?.name === name)
    throw new OffshoreError(
      'unsafe-change',
      {
        hint: `Add the new machine under another name (offshore invite machine NAME), and then run: offshore machine remove ${name}`,
      },
      { message: `${name} cannot be replaced, because the cluster would stop without it` },
    );
}

/** Lets the new disks take the places of the old ones. A disk that may have the last copy of some data stays listed. */
async function removeReplacedDisks(
  { name, disks: kept = [] }: JoinMachineRequest,
  deps: MachineRouteDeps,
  signal: AbortSignal,
): Promise<void> {
  for (const { id: seeder, incarnation } of (await partsOfMachine(name, deps, signal)).disks) {
    const change = { kind: 'remove', seeder, data: 'lost' } as const;
    if (!kept.includes(incarnation))
      await deps.seederChanges.run({ change, mode: 'run', danger: 'refuse' }, signal).catch(ignoreOffshoreError);
  }
}

/** The nodes' tokens are derived from the machine's, so a request whose response was lost can be repeated. */
async function exchange(
  request: JoinMachineRequest,
  deps: MachineInvitationDeps,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const { name: machine, token, nodes } = request;
  const { rows } = metaMachine(deps.raft);
  const pending = () =>
    metaMachine(deps.raft)
      .rows.get(invitationsFact, 'only')
      ?.open.filter(({ ends }) => !hasExpired(ends, nowOf(deps))) ?? [];
  const invitees = nodes
    .filter(({ role, name }) => (role === 'seeder' ? machineNameOf(name) : name) === machine)
    .map((node) => ({ ...node, token: hashOfSecret(`${token} ${node.role} ${node.name}`) }));
  const [adding, replacing] = (['add', 'replace'] as const).map((purpose) =>
    pending().find(({ hash, name }) => hash === machineHash(token, purpose) && name === machine),
  );
  const invitation = adding ?? replacing;
  if (invitation !== undefined) {
    if (replacing === undefined) await mustNotBeRunning(machine, deps, signal);
    else if (request.disks !== undefined) await removeReplacedDisks(request, deps, signal);
    const active = rows.get(nodesFact, 'only')?.filter(({ state }) => state !== 'removed') ?? [];
    const otherTrackers = new Set(
      [...active, ...pending()].flatMap(({ role, name }) => (role === 'tracker' && name !== machine ? [name] : [])),
    );
    const ends = timeAfter(nowOf(deps), limits.nodeInvitationMsDefault);
    const invites = invitees
      .filter(({ role }) => role !== 'tracker' || otherTrackers.size < limits.machineTrackersMax)
      .map(
        ({ token: own, ...node }) =>
          ({ kind: 'invite', invitation: { ...node, hash: hashOfSecret(own), ends } }) as const,
      );
    // An expired invitation replaces the machine's. `withdraw` would also remove the invitation of a user of that name.
    const spent = { kind: 'invite', invitation: { ...invitation, ends: timeAfter(nowOf(deps), 0) } } as const;
    await proposeAccessChanges(deps.proposer, { by: undefined, changes: [spent, ...invites] }, signal);
  }
  const hashes = new Set(pending().map(({ hash }) => hash));
  const invited = invitees.filter((each) => hashes.has(hashOfSecret(each.token)));
  if (invited.length === 0) throw new OffshoreError('invitation-refused');
  return invited.map((each) => invitationString.format({ ...each, ...clusterOf(deps) }));
}

function machineHash(token: string, purpose: 'add' | 'replace'): string {
  return hashOfSecret(`${purpose === 'add' ? 'machine' : 'replacement'} ${token}`);
}

function clusterOf({ raft, secretManager }: MachineInvitationDeps): Pick<Invitation, 'trackers' | 'authority'> {
  return {
    trackers: raft.status().members.map(({ name, url }) => ({ name, url })),
    authority: secretManager.mustSecret().authority,
  };
}
