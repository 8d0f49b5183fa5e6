// Assembles a tracker's access control: its gate, the upkeep of its own credentials, the leader's duty, and their
// routes.

import type { Hono } from 'hono';
import { limits } from '../../../base/limits.ts';
import type { TrackerOptions } from '../../../config/core/role-options.ts';
import { ClusterIdentity } from '../../../rpc/cluster-identity.ts';
import { TrackerClient } from '../../../rpc/tracker-client.ts';
import type { RoleDeps } from '../../role.ts';
import { mountAccountApi } from '../accounts/account-api.ts';
import { mountAlarmApi } from '../accounts/alarm-api.ts';
import { mountLinkSecretsApi } from '../accounts/link-secrets.ts';
import { mountOpenIdApi } from '../accounts/openid-api.ts';
import { PasswordChecker } from '../accounts/password-checker.ts';
import { mountShareApi } from '../api/shares.ts';
import { mountBackupTargetApi } from '../backup/target-api.ts';
import { mountEventApi } from '../events/event-api.ts';
import { EventSender } from '../events/event-sender.ts';
import type { Proposer } from '../proposer.ts';
import { readLocal, type TrackerRaft } from '../tracker-raft.ts';
import type { TreeRecalls } from '../tree-recalls.ts';
import { SecretManager } from './secret-manager.ts';
import { FileOwners } from './file-owners.ts';
import { CredentialManager } from './credential-manager.ts';
import { mountNodesApi } from './nodes-api.ts';
import { mountUsersApi } from './users-api.ts';
import { mountSecretApi } from './secret-api.ts';
import { TrackerGate } from './tracker-gate.ts';
import type { TrackerIdentity } from './tracker-identity.ts';
import { mountS3Api } from '../s3/s3-api.ts';
import { S3Secrets } from './s3-secrets.ts';
import { SeederTrust } from './seeder-trust.ts';
import { Vault } from './vault.ts';

export interface TrackerAccessDeps extends RoleDeps {
  readonly raft: TrackerRaft;
  readonly proposer: Proposer;
  readonly recalls: TreeRecalls;
  readonly identity: TrackerIdentity | undefined;
  readonly diskReady: () => Promise<void>;
  readonly drawSecret: () => string;
  readonly fail: (error: Error) => void;
}

export interface TrackerAccess {
  readonly gate: TrackerGate;
  readonly credentialManager: CredentialManager;
  readonly secretManager: SecretManager;
  /** It is created here, because it needs the vault. */
  readonly eventSender: EventSender;
  /** A client for the trackers that are known now. */
  readonly trackers: () => TrackerClient;
  mount(app: Hono): void;
}

export function createTrackerAccess(
  options: Pick<TrackerOptions, 'id' | 'advertise' | 'data' | 'peers' | 'chunks'>,
  deps: TrackerAccessDeps,
): TrackerAccess {
  const { raft, identity } = deps;
  const list = identity?.node.list;
  const clientOf = (trackers: readonly string[]): TrackerClient =>
    new TrackerClient({ trackers, timeoutMs: limits.trackerMutationMs }, { ...deps, identity: new ClusterIdentity() });
  const trackers = (): TrackerClient => {
    const { leader, members } = raft.status();
    const known =
      leader === undefined ? [...new Set([...members, ...options.peers].map(({ url }) => url))] : [leader.url];
    return clientOf(known.length === 0 ? [options.advertise] : known);
  };
  const vault = new Vault({ secrets: identity?.secrets });
  const s3Secrets = new S3Secrets({ vault });
  const gate: TrackerGate = new TrackerGate({
    ...deps,
    list,
    s3Secrets,
    onUse: (credential) => credentialManager.recordUse(credential),
  });
  const credentialManager = new CredentialManager(options, { ...deps, fact: () => gate.fact(), trackers });
  const secretManager = new SecretManager({ chunks: options.chunks ?? 'tls', data: options.data }, { ...deps, vault });
  const owners = new FileOwners({
    read: (read) => readLocal(raft, (queries) => queries.pinned(read)),
    clock: deps.clock,
  });
  const eventSender = new EventSender({ ...deps, vault });
  const seederTrust = new SeederTrust(deps);
  const mount = (app: Hono): void => {
    const accountDeps = { ...deps, secretManager, owners, vault, gate, passwords: new PasswordChecker(deps) };
    mountUsersApi(app, accountDeps);
    mountAccountApi(app, accountDeps);
    mountOpenIdApi(app, accountDeps);
    mountAlarmApi(app, accountDeps);
    mountEventApi(app, accountDeps, eventSender);
    mountBackupTargetApi(app, accountDeps);
    mountShareApi(app, accountDeps);
    mountLinkSecretsApi(app, accountDeps);
    mountNodesApi(app, { ...accountDeps, list, seederTrust });
    mountS3Api(app, { ...deps, s3Secrets });
    mountSecretApi(app, { ...deps, secretManager, credentialManager, gate, clientOf, seederTrust });
  };
  return { gate, credentialManager, secretManager, eventSender, trackers, mount };
}
