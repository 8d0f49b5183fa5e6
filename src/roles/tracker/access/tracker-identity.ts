// A tracker's key and secrets. An empty data directory with a secret creates a closed cluster; a directory with data
// stays open or closed like its cluster. A tracker of a closed cluster does not start without its secret.

import { existsSync } from 'node:fs';
import { OffshoreError } from '../../../base/errors.ts';
import type { TrackerOptions } from '../../../config/core/role-options.ts';
import type { Logger } from '../../../observe/log.ts';
import { hasClosedMarker, NodeIdentity, writeClosedMarker } from '../../access/node-identity.ts';
import { initialTrust } from '../../access/peer-list.ts';
import { SecretStore } from '../../access/secret-store.ts';
import { toPem } from '../../../base/certificate-file.ts';
import type { ClusterSecret } from '../../../security/cluster-secret.ts';

export interface TrackerIdentity {
  readonly node: NodeIdentity;
  readonly secrets: SecretStore;
  /**
   * True if it is joining an existing cluster and has not received the list from the leader yet. Its own state may
   * still reflect a time when the cluster was open.
   */
  readonly isJoining: () => boolean;
}

/** Undefined for a tracker with neither a secret nor an invitation. */
export function openTrackerIdentity(
  { data, id, start, invitation }: Pick<TrackerOptions, 'data' | 'id' | 'start' | 'invitation'>,
  deps: { readonly log: Logger; readonly secrets?: SecretStore },
): TrackerIdentity | undefined {
  const secrets = deps.secrets ?? new SecretStore(data);
  const secret = secrets.newest;
  const isEmpty = !existsSync(`${data}/identity`);
  const isClosed = hasClosedMarker(data);
  const trust = secret && initialTrust(secret.authority, isEmpty || isClosed ? 'closed' : 'open');
  const hasInvitation = invitation !== undefined || existsSync(`${data}/invitation`);
  if (secret === undefined && isClosed && !hasInvitation && !secrets.hasEncryptedFiles) throw missingSecretError(data);
  const node = NodeIdentity.open({ directory: data, role: 'tracker', name: id, invitation, initialTrust: trust }, deps);
  if (node === undefined) return undefined;
  const isInitialTracker = secret !== undefined && isEmpty && start === 'found' && !hasInvitation;
  if (isInitialTracker) writeClosedMarker(data);
  if (secret !== undefined && node.issuerSecretNumber < secret.authority.number)
    issueTrackerCertificate(node, secret, []);
  if (node.issuerSecretNumber === secret?.authority.number && node.hasOutdatedCertificate)
    issueTrackerCertificate(node, secret, node.endorsements);
  const isMarkedClosed = isClosed || isInitialTracker;
  return { node, secrets, isJoining: () => !isMarkedClosed && node.isClosed && node.list.trust.changed === 0 };
}

/** The endorsements let a client that knows only an earlier authority verify the certificate. */
export function issueTrackerCertificate(
  node: NodeIdentity,
  secret: ClusterSecret,
  endorsements: readonly string[],
): void {
  const leaf = secret.issue({ role: 'tracker', name: node.name }, node.publicKey);
  node.setCertificate({
    number: secret.authority.number,
    pem: [leaf, ...endorsements.map((each) => Buffer.from(each, 'base64'))].map(toPem).join(''),
  });
}

export function missingSecretError(data: string, number?: number): OffshoreError {
  const hint = `Copy the secrets directory from another tracker, or write your saved secret to ${data}/secrets/${number ?? 'NUMBER'} (mode 600).`;
  return new OffshoreError(
    'permission-denied',
    { hint },
    {
      message: `${data} belongs to a closed cluster, but its secret${number === undefined ? '' : ` number ${number}`} is missing`,
    },
  );
}
