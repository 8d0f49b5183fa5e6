// Routes about invitations and the list of nodes, and the pass that clients, seeders and gateways fetch from the leader.

import type { Context, Hono } from 'hono';
import { mustExist } from '../../../base/assert.ts';
import { isOffshoreError, OffshoreError } from '../../../base/errors.ts';
import { limits } from '../../../base/limits.ts';
import {
  type Actor,
  hasExpired,
  isFrontendRole,
  timeAfter,
  type LeaderTime,
  type Trust,
} from '../../../model/access.ts';
import { invitationString } from '../../../model/access-strings.ts';
import {
  type InvitationsAnswer,
  type InviteAnswer,
  inviteRequest,
  type JoinAnswer,
  joinRequest,
  type NodesAnswer,
  type PassAnswer,
  passRequest,
  removeNodeRequest,
  withdrawRequest,
  type InviteRequest,
} from '../../../protocol/access-api.ts';
import { certifiedAddressOf, keyFingerprint } from '../../../security/certificate.ts';
import type { ClusterSecret } from '../../../security/cluster-secret.ts';
import { hashOfSecret } from '../../../security/key-pair.ts';
import { dayOf, formatTicket, proofOf, type Ticket } from '../../../security/ticket.ts';
import { trustOf } from '../../../storage/meta/access/lists.ts';
import { liveKey } from '../../../storage/meta/core/access/actor.ts';
import {
  accessFact,
  invitationsFact,
  keyTable,
  nodesFact,
  userTable,
} from '../../../storage/meta/core/access/records.ts';
import type { PeerList } from '../../access/peer-list.ts';
import { answerJson, frameOf, knockOf, mount, readJson } from '../../http/exchange.ts';
import type { RouteCaller } from '../../http/gate.ts';
import { mustManageUser } from '../accounts/admin-limits.ts';
import { mustHaveNoSecondFactor } from '../accounts/second-factors.ts';
import type { Vault } from './vault.ts';
import { mustLead } from '../must-lead.ts';
import { metaMachine } from '../tracker-raft.ts';
import { validateInvitation, type AdmissionDeps, mustBeTls } from './admission.ts';
import { certificateFor } from './node-certificate.ts';
import type { SecretManager } from './secret-manager.ts';
import {
  type AccessRouteDeps,
  mustActorOf,
  mustHaveFullKey,
  nowOf,
  proposeAccessChange,
  readRows,
} from './route-helpers.ts';
import type { SeederTrust } from './seeder-trust.ts';
import { tunnelGatewayOf } from './tunnel-gateway.ts';
import { empty } from '../../../protocol/schema/values.ts';

export interface NodesApiDeps extends AccessRouteDeps, AdmissionDeps {
  readonly secretManager: Pick<SecretManager, 'mustSecret' | 'reconcile' | 'deviceAuthority' | 'ensureDeviceAuthority'>;
  readonly list: Pick<PeerList, 'peers'> | undefined;
  readonly drawSecret: () => string;
  readonly vault: Vault;
  readonly seederTrust: Pick<SeederTrust, 'recordSent'>;
}

export function mountNodesApi(app: Hono, deps: NodesApiDeps): void {
  mount(app, 'invite', async (c, signal) =>
    invite(c, await readJson(c, inviteRequest, limits.jsonBodyBytesMax, signal), deps, signal),
  );
  mount(app, 'inviteSelf', async (c, signal) => {
    await readJson(c, empty, limits.jsonBodyBytesMax, signal);
    const { name } = mustHaveFullKey(c, deps);
    return invite(c, { role: 'user', name, lastsMs: limits.loginCodeMs }, deps, signal);
  });
  mount(app, 'joinNode', (c, signal) => join(c, deps, signal));
  mount(app, 'pass', (c, signal) => issuePass(c, deps, signal));
  mount(app, 'invitations', async (c, signal) => {
    const open = await readRows(deps, signal, (view) => view.get(invitationsFact, 'only')?.open ?? []);
    const invitations = open
      .filter(({ ends }) => !hasExpired(ends, nowOf(deps)))
      .map(({ role, name, ends }) => ({ role, name, endsMs: ends.wallMs }));
    return answerJson(c, { invitations } satisfies InvitationsAnswer);
  });
  mount(app, 'withdraw', async (c, signal) => {
    await proposeAccessChange(
      c,
      deps,
      { kind: 'withdraw', ...(await readJson(c, withdrawRequest, limits.jsonBodyBytesMax, signal)) },
      signal,
    );
    return answerJson(c, {});
  });
  mount(app, 'nodes', async (c, signal) =>
    answerJson(c, {
      nodes: await readRows(deps, signal, (view) => view.get(nodesFact, 'only') ?? []),
    } satisfies NodesAnswer),
  );
  mount(app, 'removeNode', async (c, signal) => {
    await proposeAccessChange(
      c,
      deps,
      { kind: 'remove-node', ...(await readJson(c, removeNodeRequest, limits.jsonBodyBytesMax, signal)) },
      signal,
    );
    await deps.secretManager.reconcile(signal);
    return answerJson(c, {});
  });
}

async function invite(
  c: Context,
  { role, name: rawName, lastsMs }: InviteRequest,
  deps: NodesApiDeps,
  signal: AbortSignal,
): Promise<Response> {
  mustLead(deps.raft);
  const name = role === 'user' ? rawName.toLowerCase() : rawName;
  const actor = mustActorOf(c);
  if (role === 'user' && name !== actor.name) {
    mustManageUser(actor, name);
    const hint = `${name} can add a device from one that is logged in. If the factor is lost: user reset ${name}`;
    await readRows(deps, signal, (view) => mustHaveNoSecondFactor(view, { user: name, hint }, deps.vault));
  }
  const { authority } = deps.secretManager.mustSecret();
  const token = deps.drawSecret();
  const ends = timeAfter(nowOf(deps), lastsMs);
  await proposeAccessChange(
    c,
    deps,
    { kind: 'invite', invitation: { hash: hashOfSecret(token), role, name, ends } },
    signal,
  );
  const trackers = deps.raft.status().members.map(({ name: tracker, url }) => ({ name: tracker, url }));
  return answerJson(c, {
    invitation: invitationString.format({ role, name, trackers, authority, token }),
    endsMs: ends.wallMs,
  } satisfies InviteAnswer);
}

async function join(c: Context, deps: NodesApiDeps, signal: AbortSignal): Promise<Response> {
  const { certificate, address } = mustBeTls(c);
  const { token, ...request } = await readJson(c, joinRequest, limits.unauthenticatedBodyBytesMax, signal);
  mustLead(deps.raft);
  deps.secretManager.mustSecret();
  const peer = certificate === undefined ? undefined : deps.list?.peers.authenticate(certificate);
  if (certificate === undefined || peer === undefined) throw new OffshoreError('invitation-refused');
  if (peer.standing === 'removed') throw new OffshoreError('member-removed', { name: peer.name });
  const holdsSecret = peer.standing === 'vouched' && peer.name === request.name;
  // A new tracker gets no further list until it has reached the leader that this one names.
  const { incarnation } = deps.raft.status();
  if (
    request.role === 'tracker' &&
    !holdsSecret &&
    !currentTrust(deps).nodes.some((node) => node.incarnation === incarnation)
  )
    throw new OffshoreError('starting', { reason: "the leader's key is not on the list of nodes yet" });
  const admission = holdsSecret
    ? ({ kind: 'holds-secret', number: peer.authority.number } as const)
    : validateInvitation({ ...request, token: token ?? '', isRetry: peer.standing === 'listed' }, deps);
  await proposeAccessChange(
    c,
    deps,
    { kind: 'join', admission, node: { ...request, key: keyFingerprint(certificate.point), state: 'joined' } },
    signal,
  );
  deps.log.info('access.joined', { role: request.role, name: request.name, address });
  return answerJson(c, { trust: currentTrust(deps) } satisfies JoinAnswer);
}

async function issuePass(c: Context, deps: NodesApiDeps, signal: AbortSignal): Promise<Response> {
  const { known, certified } = await readJson(c, passRequest, limits.unauthenticatedBodyBytesMax, signal);
  mustLead(deps.raft);
  const { caller } = frameOf(c);
  // A pass must not depend on a write to the log. The next pass tries again.
  if (caller.peer !== undefined && isFrontendRole(caller.peer.role))
    await deps.secretManager
      .ensureDeviceAuthority(signal)
      .catch((error: unknown) => (isOffshoreError(error) ? undefined : Promise.reject(error)));
  const secret = deps.secretManager.mustSecret();
  const trust = currentTrust(deps);
  const now = nowOf(deps);
  const ticket = formatTicket(ticketFor(caller, now, deps));
  // Only users need proofs, and seeders when chunks are sent without TLS. Otherwise seeders authenticate each other by
  // certificate, and a gateway reads no files as itself.
  const needsProofs = caller.peer === undefined || (caller.peer.role === 'seeder' && trust.chunks === 'local');
  const nodes = needsProofs ? trust.nodes.filter(({ role, state }) => role !== 'tracker' && state !== 'removed') : [];
  const proofs = nodes.map(({ key }) => ({ node: key, proof: proofOf(ticket, secret.ticketKey(key, dayOf(now.age))) }));
  const own = caller.peer === undefined ? {} : { own: nodeCredentials(c, { secret, now, certified }, deps) };
  if (caller.peer?.role === 'seeder') deps.seederTrust.recordSent(caller.peer.name, trust.changed);
  return answerJson(c, {
    ...(trust.changed === known ? {} : { trust }),
    ticket,
    proofs,
    ...own,
    ...tunnelGatewayOf(deps.raft),
  } satisfies PassAnswer);
}

/** A ticket expires no later than its key. */
function ticketFor({ peer, actor, by, parties }: RouteCaller, now: LeaderTime, { raft }: NodesApiDeps): Ticket {
  const key = by !== undefined && by.kind !== 'link' ? metaMachine(raft).rows.get(keyTable, by.id) : undefined;
  const remainingMs =
    key?.ends === undefined
      ? limits.ticketMs
      : Math.min(limits.ticketMs, key.ends.age - now.age, key.ends.wallMs - now.wallMs);
  const times = { made: now.age, ends: timeAfter(now, Math.max(0, remainingMs)).age };
  if (peer !== undefined) return { name: peer.name, key: peer.key, party: 'seeder', chunks: 'write', ...times };
  const user = mustExist(actor, 'a caller with a pass is a node or a user');
  const party = (['root', 'operator', 'user'] as const).find((each) => parties.includes(each)) ?? 'link';
  return { name: user.name, key: by?.id ?? '', party, chunks: mayWrite(user) ? 'write' : 'read', ...times };
}

function mayWrite({ scopes, link }: Actor): boolean {
  return (
    (scopes.length === 0 || scopes.some(({ rights }) => rights.includes('write'))) &&
    (link?.rights.includes('write') ?? true)
  );
}

function nodeCredentials(
  c: Context,
  {
    secret,
    now,
    certified,
  }: { readonly secret: ClusterSecret; readonly now: LeaderTime; readonly certified: number | undefined },
  { raft, secretManager }: NodesApiDeps,
): NonNullable<PassAnswer['own']> {
  const { role, name, key } = mustExist(frameOf(c).caller.peer, 'only nodes get keys');
  const { rows } = metaMachine(raft);
  const today = dayOf(now.age);
  const ticketKeys = [today - 1, today, today + 1]
    .filter((day) => day >= 0)
    .map((day) => ({ day, key: secret.ticketKey(key, day).toString('hex') }));
  const metricsKeys = (rows.get(accessFact, 'only')?.metricsKeys ?? []).flatMap((id) => {
    const row = liveKey(rows, id, now);
    return row !== undefined && rows.get(userTable, row.user)?.state === 'on' ? [{ id, hash: row.hash }] : [];
  });
  const { number } = secret.authority;
  const address = certifiedAddressOf(rows.get(nodesFact, 'only')?.find((node) => node.key === key));
  const pem = certificateFor(
    { subject: { role, name, address }, certified, presented: knockOf(c).connection.certificate?.chain ?? [] },
    {
      secret,
      devices: isFrontendRole(role) ? secretManager.deviceAuthority() : undefined,
      endorsements: rows.get(accessFact, 'only')?.endorsements ?? [],
    },
  );
  return { age: now.age, ticketKeys, metricsKeys, ...(pem !== undefined && { certificate: { number, pem } }) };
}

export function currentTrust({ raft }: Pick<AccessRouteDeps, 'raft'>): Trust {
  const { rows } = metaMachine(raft);
  return trustOf(rows, mustExist(rows.get(accessFact, 'only'), 'a state with a secret has an access row'));
}
