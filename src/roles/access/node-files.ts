// What a node's key and list of nodes say about it, and whether they can still be used.

import { createPrivateKey, sign, verify, X509Certificate } from 'node:crypto';
import { AssertionError } from '../../base/assert.ts';
import { emptyBytes } from '../../base/bytes.ts';
import type { Trust } from '../../model/access.ts';
import { readPrivate, removePrivate } from '../../platform/private-files.ts';
import { keyFingerprint, pointOf } from '../../security/certificate.ts';
import { readTrustFile } from './node-identity.ts';

/** Whether the node has its key, and a certificate that belongs to it. */
export function hasIntactKey(data: string): boolean {
  return (
    orUndefined(() => {
      const { publicKey } = new X509Certificate(readTrustFile(`${data}/trust.json`)?.certificate.pem ?? '');
      const signature = sign('sha256', emptyBytes, createPrivateKey(readPrivate(`${data}/node.key`) ?? ''));
      return verify('sha256', emptyBytes, publicKey, signature);
    }) === true
  );
}

/** The node then needs an invitation. It keeps its identity and its data. */
export function discardKey(data: string): void {
  for (const name of ['node.key', 'trust.json']) removePrivate(`${data}/${name}`);
}

/** The name under which the cluster listed this node last. Another node may have a `newer` list. */
export function listedNameOf(data: string, newer?: Trust): string | undefined {
  return orUndefined(() => {
    const stored = readTrustFile(`${data}/trust.json`);
    const key = keyFingerprint(pointOf(new X509Certificate(stored?.certificate.pem ?? '').publicKey));
    return [...(newer?.nodes ?? []), ...(stored?.trust.nodes ?? [])].find((node) => node.key === key)?.name;
  });
}

/** The newest list of nodes that any of these nodes has. */
export function newestTrustOf(directories: readonly string[]): Trust | undefined {
  return directories
    .flatMap((data) => orUndefined(() => readTrustFile(`${data}/trust.json`))?.trust ?? [])
    .sort((left, right) => right.changed - left.changed)[0];
}

/** For files that may be damaged in any way. */
export function orUndefined<Value>(read: () => Value): Value | undefined {
  try {
    return read();
  } catch (error) {
    if (error instanceof AssertionError) throw error;
    return undefined;
  }
}
