// Decides whether a node's pass carries a certificate, and builds its chain. The chain of a gateway or an S3 role leads
// to the CA that devices have installed, whichever secret is current.

import { X509Certificate } from 'node:crypto';
import { toPem } from '../../../base/certificate-file.ts';
import { isFrontendRole, type NodeRole } from '../../../model/access.ts';
import { decompressPublicKey, lacksAddress } from '../../../security/certificate.ts';
import type { ClusterSecret } from '../../../security/cluster-secret.ts';
import { chainToRoot, type DeviceAuthority } from '../../../security/device-authority.ts';

export interface CertificateRequest {
  readonly subject: { readonly role: NodeRole; readonly name: string; readonly address: string | undefined };
  /** The number of the secret that issued the node's certificate, as the node reports it. */
  readonly certified: number | undefined;
  /** The chain that the node presented when its connection began, which it may have replaced since. */
  readonly presented: readonly Uint8Array[];
}

export interface Authorities {
  readonly secret: ClusterSecret;
  readonly devices: DeviceAuthority | undefined;
  /** In base64. Below format level 5, which has no `devices`, they lead to the earlier authorities. */
  readonly endorsements: readonly string[];
}

/** Returns the new chain in PEM, or undefined if the node keeps its own. */
export function certificateFor(
  { subject, certified, presented }: CertificateRequest,
  { secret, devices, endorsements }: Authorities,
): string | undefined {
  const [leaf] = presented;
  if (leaf === undefined) return undefined;
  if (certified !== secret.authority.number) {
    const own = toPem(secret.issue(subject, new X509Certificate(leaf).publicKey));
    if (devices !== undefined) return own + chainToRoot(devices, secret);
    const earlier = isFrontendRole(subject.role) ? endorsements : [];
    return own + earlier.map((each) => toPem(Buffer.from(each, 'base64'))).join('');
  }
  if (devices === undefined || presented.some((each) => toPem(each) === devices.root)) return undefined;
  // An earlier release issued it without a chain. It is kept, because browsers have stored exceptions for it.
  const isCurrent =
    new X509Certificate(leaf).verify(decompressPublicKey(secret.authority.key)) &&
    !lacksAddress(toPem(leaf), subject.address);
  return isCurrent ? toPem(leaf) + chainToRoot(devices, secret) : undefined;
}
