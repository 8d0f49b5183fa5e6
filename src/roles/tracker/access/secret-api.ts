// Routes about the secret, and about closing and opening the cluster.

import { X509Certificate } from 'node:crypto';
import type { Context, Hono } from 'hono';
import { isOffshoreError, OffshoreError } from '../../../base/errors.ts';
import { limits } from '../../../base/limits.ts';
import { memoizeLast } from '../../../base/memoize-last.ts';
import {
  type AccessAnswer,
  type AuthorityAnswer,
  checkSecretRequest,
  rotateRequest,
  type SecretAnswer,
  type SecretsAnswer,
  setAccessRequest,
} from '../../../protocol/access-api.ts';
import type { TrackerClient } from '../../../rpc/tracker-client.ts';
import { toPem } from '../../../base/certificate-file.ts';
import type { ClusterSecret } from '../../../security/cluster-secret.ts';
import type { DeviceAuthority } from '../../../security/device-authority.ts';
import { accessFact, nodesFact } from '../../../storage/meta/core/access/records.ts';
import { seeders } from '../../../storage/meta/query-cluster.ts';
import { answerJson, frameOf, mount, readJson } from '../../http/exchange.ts';
import { mustLead } from '../must-lead.ts';
import { seeTrackers, type TrackerViewDeps } from '../tracker-view.ts';
import type { SecretManager } from './secret-manager.ts';
import { proposeAccessChange, type AccessRouteDeps, auditCommand, readRows } from './route-helpers.ts';
import type { CredentialManager } from './credential-manager.ts';
import { currentTrust } from './nodes-api.ts';
import type { SeederTrust } from './seeder-trust.ts';
import type { TrackerGate } from './tracker-gate.ts';
import type { TrackerIdentity } from './tracker-identity.ts';
import { isFrontendRole } from '../../../model/access.ts';

export interface SecretApiDeps extends AccessRouteDeps, TrackerViewDeps {
  readonly identity: TrackerIdentity | undefined;
  readonly secretManager: Pick<
    SecretManager,
    'mustSecret' | 'rotate' | 'secretFile' | 'deviceAuthority' | 'ensureDeviceAuthority'
  >;
  readonly credentialManager: Pick<CredentialManager, 'fetchSecrets'>;
  readonly gate: Pick<TrackerGate, 'keylessClients'>;
  readonly seederTrust: Pick<SeederTrust, 'waitUntilSent'>;
  readonly clientOf: (trackers: readonly string[]) => TrackerClient;
}

export function mountSecretApi(app: Hono, deps: SecretApiDeps): void {
  const rootOf = memoizeLast((secret: ClusterSecret) => toPem(secret.endorse(secret)));
  const fingerprintOf = memoizeLast((pem: string) => new X509Certificate(pem).fingerprint256);
  mount(app, 'authority', (c) => {
    const secret = deps.identity?.secrets.newest;
    if (secret === undefined) return answerJson(c, {});
    const { authority } = secret;
    const devices = deviceAuthorityIfKnown(deps);
    // The chains of gateways skip this authority after the next rotation, unless it is the one that the CA certified.
    const lasting = devices === undefined || devices.number === authority.number ? '' : devices.root;
    return answerJson(c, {
      authority,
      certificate: rootOf(secret) + lasting,
      ...(devices && { devices: { certificate: devices.root, fingerprint: fingerprintOf(devices.root) } }),
    } satisfies AuthorityAnswer);
  });
  mount(app, 'access', async (c, signal) => answerJson(c, await readAccessStatus(deps, signal)));
  mount(app, 'setAccess', (c, signal) => setAccess(c, deps, signal));
  mount(app, 'secret', async (c, signal) => {
    mustBeTrustedWithSecret(c);
    const isRoot = frameOf(c).caller.parties.includes('root');
    await auditCommand(c, deps, isRoot ? 'secret show' : 'had a gateway read the secret, to add a backup', signal);
    return answerJson(c, toSecretResponse(deps.secretManager.mustSecret()));
  });
  mount(app, 'checkSecret', async (c, signal) => {
    const { key } = await readJson(c, checkSecretRequest, limits.jsonBodyBytesMax, signal);
    mustLead(deps.raft);
    const { number, key: expectedKey } = deps.secretManager.mustSecret().authority;
    if (key !== expectedKey)
      throw new OffshoreError(
        'precondition-failed',
        { number, hint: 'To print the current secret: `secret show`.' },
        { message: `The secret does not match the cluster's current secret (number ${number})` },
      );
    await proposeAccessChange(c, deps, { kind: 'note-saved', number }, signal);
    return answerJson(c, {});
  });
  mount(app, 'rotateSecret', async (c, signal) => {
    const request = await readJson(c, rotateRequest, limits.jsonBodyBytesMax, signal);
    mustLead(deps.raft);
    const hadDevices = deviceAuthorityIfKnown(deps) !== undefined;
    const secret = await deps.secretManager.rotate({ ...request, by: frameOf(c).caller.by }, signal);
    // The caller needs the new secret even if this fails. A gateway's next pass tries again.
    if (hadDevices) await deps.secretManager.ensureDeviceAuthority(signal).catch(() => undefined);
    return answerJson(c, toSecretResponse(secret));
  });
  mount(app, 'secrets', (c) => {
    // A removed tracker can issue itself any certificate with the old secret, but cannot add itself to the list.
    if (frameOf(c).caller.peer?.standing !== 'listed')
      throw new OffshoreError('starting', { reason: 'the caller is not on the list of nodes' });
    return answerJson(c, { secrets: (deps.identity?.secrets.all ?? []).map(toSecretResponse) } satisfies SecretsAnswer);
  });
  mount(app, 'fetchSecrets', async (c, signal) => {
    const { peer } = frameOf(c).caller;
    const from =
      peer?.standing === 'listed'
        ? deps.raft.status().members.find(({ incarnation }) => incarnation === peer.incarnation)
        : undefined;
    if (from === undefined)
      throw new OffshoreError('starting', { reason: 'the caller is not a member of the cluster' });
    await deps.credentialManager.fetchSecrets(deps.clientOf([from.url]), signal);
    return answerJson(c, {});
  });
}

/** Undefined also while this tracker lacks the state or the secret. */
function deviceAuthorityIfKnown({ secretManager }: SecretApiDeps): DeviceAuthority | undefined {
  try {
    return secretManager.deviceAuthority();
  } catch (error) {
    if (isOffshoreError(error)) return undefined;
    throw error;
  }
}

async function setAccess(c: Context, deps: SecretApiDeps, signal: AbortSignal): Promise<Response> {
  const { access } = await readJson(c, setAccessRequest, limits.jsonBodyBytesMax, signal);
  mustLead(deps.raft);
  const keyless =
    access === 'open'
      ? []
      : (await readAccessStatus(deps, signal)).nodes.filter(({ identity }) => identity !== 'listed');
  const [first] = keyless;
  if (first !== undefined) {
    const hint =
      first.role === 'tracker'
        ? `Copy the secret to the data directory of ${first.name}, and restart it.`
        : `Restart it with an invitation: offshore invite ${first.role} ${first.name}`;
    throw new OffshoreError(
      'unsafe-change',
      { hint },
      {
        message: `Closing the cluster would lock out ${keyless.map(({ role, name }) => `${role} ${name}`).join(', ')}: no key yet`,
      },
    );
  }
  await proposeAccessChange(c, deps, { kind: 'set-access', access }, signal);
  const { changed, nodes } = currentTrust(deps);
  const names = nodes.filter(({ role, state }) => role === 'seeder' && state !== 'removed').map(({ name }) => name);
  await deps.seederTrust.waitUntilSent(names, changed, signal);
  return answerJson(c, {});
}

/** Keyless gateways are missing from the result, because the cluster does not know them. */
async function readAccessStatus(deps: SecretApiDeps, signal: AbortSignal): Promise<AccessAnswer> {
  const { fact, rows, stores } = await readRows(deps, signal, (view) => ({
    fact: view.get(accessFact, 'only'),
    rows: view.get(nodesFact, 'only') ?? [],
    stores: seeders(view),
  }));
  const activeNodes = rows.filter(({ state }) => state !== 'removed');
  const isListed = (role: string, node: { readonly name: string; readonly incarnation: string }): boolean =>
    activeNodes.some((row) => row.role === role && row.name === node.name && row.incarnation === node.incarnation);
  const trackers = (await seeTrackers(deps, signal)).map(
    ({ member, self }) =>
      ({
        role: 'tracker',
        name: member.name,
        identity: isListed('tracker', member)
          ? 'listed'
          : (member.id === deps.raft.status().id ? deps.identity?.secrets.newest : self?.authority) === undefined
            ? 'keyless'
            : 'has-secret',
        ...secretFileOf(member.id === deps.raft.status().id ? deps.secretManager : self),
      }) as const,
  );
  const others = [
    ...stores
      .filter(({ state }) => state !== 'removed')
      .map(
        (seeder) =>
          ({ role: 'seeder', name: seeder.name, identity: isListed('seeder', seeder) ? 'listed' : 'keyless' }) as const,
      ),
    ...activeNodes
      .filter(({ role }) => isFrontendRole(role))
      .map(({ role, name }) => ({ role, name, identity: 'listed' }) as const),
  ];
  return {
    access: fact?.access ?? 'open',
    ...(fact === undefined ? {} : { secret: fact.authority.number }),
    nodes: [...trackers, ...others],
    keylessClients: deps.gate.keylessClients(),
  };
}

function secretFileOf(tracker: { readonly secretFile?: string | undefined } | undefined): {
  readonly secretFile?: string;
} {
  return tracker?.secretFile === undefined ? {} : { secretFile: tracker.secretFile };
}

/**
 * An administrator must never hold the secret or a backup's key, because either opens everybody's files. A gateway may
 * read them on an administrator's behalf, and does not pass them on.
 */
export function mustBeTrustedWithSecret(c: Context): void {
  const { parties, isMediated } = frameOf(c).caller;
  if (parties.includes('root') || isMediated === true) return;
  throw new OffshoreError(
    'permission-denied',
    { hint: 'Administrators can add, browse and restore backups in the console.' },
    { message: 'This needs the cluster secret, which only root may read' },
  );
}

export function toSecretResponse(secret: ClusterSecret): SecretAnswer {
  return { number: secret.authority.number, secret: secret.reveal() };
}
