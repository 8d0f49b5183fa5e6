// Serves the CA that devices install, and its fingerprint, to anyone. The gateway finds it at the end of its own
// chain, so the download needs no tracker.

import { X509Certificate } from 'node:crypto';
import { toPem } from '../../base/certificate-file.ts';
import { OffshoreError } from '../../base/errors.ts';
import type { HttpReply } from '../../http/reply.ts';
import { type DeviceAuthorityInfo, deviceAuthorityPaths } from '../../model/device-authority.ts';

/** `issuers`: the gateway's chain without its own certificate, in base64. Undefined for any other path. */
export function authorityReply(path: string, issuers: () => readonly string[]): HttpReply | undefined {
  if (path !== deviceAuthorityPaths.certificate && path !== deviceAuthorityPaths.info) return undefined;
  const last = issuers().at(-1);
  const root = last === undefined ? undefined : new X509Certificate(Buffer.from(last, 'base64'));
  if (root === undefined || root.subject !== root.issuer)
    throw new OffshoreError(
      'not-found',
      { hint: 'It requires a closed cluster at format level 5 or later.' },
      { message: 'This cluster has no CA for devices yet' },
    );
  const info: DeviceAuthorityInfo = {
    name: root.subject.replace(/^.*CN=/s, ''),
    sha256: root.fingerprint256,
  };
  // This media type makes iOS offer the certificate as a profile.
  const [type, body] =
    path === deviceAuthorityPaths.info
      ? ['application/json', JSON.stringify(info)]
      : ['application/x-x509-ca-cert', toPem(root.raw)];
  return { status: 200, headers: { 'content-type': type, 'cache-control': 'no-store' }, body };
}
