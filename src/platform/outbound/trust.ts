// The certificate authorities that are trusted for servers outside the cluster: those of Node.js, those of the system,
// and given ones. A changed file takes effect without a restart. Connections between nodes never use them.

import { readFileSync, statSync } from 'node:fs';
import tls from 'node:tls';
import { certificatesOf, noCertificateReason } from '../../base/certificate-file.ts';
import { limits } from '../../base/limits.ts';
import { LruCache } from '../../base/lru-cache.ts';

/** Of Debian, Fedora, SUSE, and Alpine, BSD and macOS. */
const systemBundles = [
  '/etc/ssl/certs/ca-certificates.crt',
  '/etc/pki/tls/certs/ca-bundle.crt',
  '/etc/ssl/ca-bundle.pem',
  '/etc/ssl/cert.pem',
];
const variables = ['NODE_EXTRA_CA_CERTS', 'SSL_CERT_FILE'];

const contexts = new LruCache<string, { readonly version: string; readonly context: tls.SecureContext }>(
  limits.outboundTrustsMax,
);

/** `given`: further certificates, in PEM. Returns the same object until a file changes. */
export function trustedContext(given = ''): tls.SecureContext {
  const paths = [...new Set([...systemBundles, ...variables.flatMap((name) => process.env[name] || [])])];
  const version = paths
    .map((path) => `${path} ${ifReadable(() => statSync(path, { throwIfNoEntry: false })?.ctimeMs)}`)
    .join();
  const known = contexts.get(given);
  if (known?.version === version) return known.context;
  // Node.js 22.15 and later also read the stores of macOS and Windows.
  const native = (tls as { getCACertificates?(type: 'system'): string[] }).getCACertificates?.('system') ?? [];
  const all = new Set([...tls.rootCertificates, ...native, ...paths.flatMap(certificatesIn), given]);
  const context = tls.createSecureContext({ ca: [...all] });
  contexts.set(given, { version, context });
  return context;
}

/** What to do about an unknown certificate authority. */
export function trustAdvice(): string {
  const useless = variables.find((name) => process.env[name] && certificatesIn(process.env[name]).length === 0);
  return useless === undefined
    ? `If it has a private certificate authority, add that to the system's store, or set ${variables[0]} to its file.`
    : `${useless} names ${process.env[useless]}, which cannot be read or ${noCertificateReason}.`;
}

function certificatesIn(path: string): readonly string[] {
  return ifReadable(() => certificatesOf(readFileSync(path))) ?? [];
}

function ifReadable<Value>(read: () => Value): Value | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}
