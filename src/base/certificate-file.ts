// Reads a file of certificates as people have it: PEM in any text encoding, or one certificate in DER, which Windows
// exports by default. It does not validate the certificates.

import { toBase64 } from './base64.ts';
import { decodeTextFile } from './text-file.ts';

/** The reason to give when `certificatesOf` finds none. */
export const noCertificateReason = 'contains no certificate in PEM or DER';

/** In PEM. */
export function certificatesOf(bytes: Uint8Array): readonly string[] {
  // A sequence that begins with a sequence. PKCS #7 and #12 begin with other types.
  const isDer = bytes[0] === 0x30 && bytes[1] === 0x82 && bytes[4] === 0x30;
  if (isDer) return [toPem(bytes)];
  const blocks = decodeTextFile(bytes)?.matchAll(/-----BEGIN ((?:TRUSTED )?CERTIFICATE)-----([\w+/=\s]+)-----END/g);
  return [...(blocks ?? [])].map(([, label = '', body = '']) => pemBlock(label, body));
}

export function toPem(certificate: Uint8Array): string {
  return pemBlock('CERTIFICATE', toBase64(certificate));
}

function pemBlock(label: string, base64: string): string {
  return `-----BEGIN ${label}-----\n${base64.replace(/\s/g, '').replace(/.{1,64}/g, '$&\n')}-----END ${label}-----\n`;
}
