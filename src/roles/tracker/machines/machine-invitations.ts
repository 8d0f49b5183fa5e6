// Invitations for whole machines. One is stored as the invitation of the machine's gateway, under a hash that no
// gateway can present, so that `invite ls`, `invite remove` and expiry apply to it unchanged.

import type { Hono } from 'hono';
import { Mutex } from '../../../async/mutex.ts';
import { OffshoreError } from '../../../base/errors.ts';
import { limits } from '../../../base/limits.ts';
import { type Invitation, invitationString, machineInvitationString } from '../../../model/access-strings.ts';
import { hasExpired, timeAfter } from '../../../model/access.ts';
import { machineNameOf } from '../../../model/machine-name.ts';
import { inviteMachineRequest, type JoinMachineRequest, joinMachineRequest } from '../../../protocol/machine-api.ts';
import { hashOfSecret } from '../../../security/key-pair.ts';
import { invitationsFact, nodesFact } from '../../../storage/meta/core/access/records.ts';
import { answerJson, mount, readJson } from '../../http/exchange.ts';
import { mustBeTls } from '../access/admission.ts';
import { type AccessRouteDeps, nowOf, proposeAccessChange, proposeAccessChanges } from '../access/route-helpers.ts';
import type { SecretManager } from '../access/secret-manager.ts';
import { mustLead } from '../must-lead.ts';
import type { Proposer } from '../proposer.ts';
import { metaMachine } from '../tracker-raft.ts';

export interface MachineInvitationDeps extends AccessRouteDeps {
  readonly proposer: Pick<Proposer, 'one' | 'propose' | 'clusterAge'>;
  readonly secretManager: Pick<SecretManager, 'mustSecret'>;
  readonly drawSecret: () => string;
}

export function mountMachineInvitations(app: Hono, deps: MachineInvitationDeps): void {
  const exchanging = new Mutex({ waitersMax: limits.changeWaitersMax });
  mount(app, 'inviteMachine', async (c, signal) => {
    const { name, lastsMs } = await readJson(c, inviteMachineRequest, limits.jsonBodyBytesMax, signal);
    mustLead(deps.raft);
    const [token, ends] = [deps.drawSecret(), timeAfter(nowOf(deps), lastsMs)];
    await proposeAccessChange(
      c,
      deps,
      { kind: 'invite', invitation: { hash: machineHash(token), role: 'gateway', name, ends } },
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
    mustLead(deps.raft);
    return answerJson(c, { invitations: await exchanging.run(signal, () => exchange(request, deps, signal)) });
  });
}

/** The nodes' tokens are derived from the machine's, so a request whose response was lost can be repeated. */
async function exchange(
  { name: machine, token, nodes }: JoinMachineRequest,
  deps: MachineInvitationDeps,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const { rows } = metaMachine(deps.raft);
  const pending = () =>
    metaMachine(deps.raft)
      .rows.get(invitationsFact, 'only')
      ?.open.filter(({ ends }) => !hasExpired(ends, nowOf(deps))) ?? [];
  const invitees = nodes
    .filter(({ role, name }) => (role === 'seeder' ? machineNameOf(name) : name) === machine)
    .map((node) => ({ ...node, token: hashOfSecret(`${token} ${node.role} ${node.name}`) }));
  const invitation = pending().find(({ hash, name }) => hash === machineHash(token) && name === machine);
  if (invitation !== undefined) {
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

function machineHash(token: string): string {
  return hashOfSecret(`machine ${token}`);
}

function clusterOf({ raft, secretManager }: MachineInvitationDeps): Pick<Invitation, 'trackers' | 'authority'> {
  return {
    trackers: raft.status().members.map(({ name, url }) => ({ name, url })),
    authority: secretManager.mustSecret().authority,
  };
}
