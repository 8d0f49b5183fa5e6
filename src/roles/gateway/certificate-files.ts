// Reads the files of `--certificate` and `--certificate-key` in the usual formats: PEM in any text encoding, or DER. If
// a file cannot be used, the error names the file and the cause.

import { createPrivateKey, type KeyObject, X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { OffshoreError } from '../../base/errors.ts';
import { decodeTextFile } from '../../base/text-file.ts';

export interface CertificateFiles {
  readonly chain: string;
  readonly key: string;
}

interface Contents {
  readonly certificates: readonly X509Certificate[];
  readonly key: KeyObject | 'encrypted' | undefined;
}

/** Both in PEM, the server's own certificate first. */
export function readCertificateFiles(files: CertificateFiles): { readonly cert: string; readonly key: string } {
  const [chainFile, keyFile] = [parseContents(readFileSync(files.chain)), parseContents(readFileSync(files.key))];
  const [{ certificates }, { key }] = [chainFile, keyFile];
  if (certificates.length === 0 && chainFile.key !== undefined && keyFile.certificates.length > 0)
    throw certificateError(
      `the files are swapped: ${files.chain} is the private key, and ${files.key} is the certificate`,
    );
  if (certificates.length === 0)
    throw certificateError(
      chainFile.key === undefined
        ? `${files.chain} is not a certificate in PEM or DER format. To convert a .pfx or .p12 file: openssl pkcs12 -in FILE -nodes -out both.pem`
        : `${files.chain} contains a private key, but no certificate`,
    );
  if (key === 'encrypted')
    throw certificateError(
      `${files.key} is protected by a passphrase. To remove it: openssl pkey -in FILE -out plain.key`,
    );
  if (key === undefined)
    throw certificateError(
      keyFile.certificates.length > 0
        ? `${files.key} contains a certificate, but no private key`
        : `${files.key} is not a private key in PEM or DER format`,
    );
  const leaf = certificates.find((each) => each.checkPrivateKey(key));
  if (leaf === undefined)
    throw certificateError(`the key in ${files.key} does not match the certificate in ${files.chain}`);
  return {
    cert: [leaf, ...certificates.filter((each) => each !== leaf)].map((each) => each.toString()).join(''),
    key: key.export({ type: 'pkcs8', format: 'pem' }).toString(),
  };
}

function parseContents(bytes: Buffer): Contents {
  const text = decodeTextFile(bytes)?.replace(/^[ \t]+|[ \t]+$/gm, '');
  if (text === undefined) {
    const keys = (['pkcs8', 'pkcs1', 'sec1'] as const).map((type) =>
      parsePrivateKey({ key: bytes, format: 'der', type }),
    );
    return { certificates: parseCertificate(bytes), key: keys.find((each) => each !== undefined) };
  }
  const blocks = text.match(/-----BEGIN CERTIFICATE-----[^-]*-----END CERTIFICATE-----/g) ?? [];
  const isEncrypted = /BEGIN ENCRYPTED PRIVATE KEY|Proc-Type: 4,ENCRYPTED/.test(text);
  return { certificates: blocks.flatMap(parseCertificate), key: isEncrypted ? 'encrypted' : parsePrivateKey(text) };
}

function parseCertificate(encoded: string | Buffer): X509Certificate[] {
  try {
    return [new X509Certificate(encoded)];
  } catch {
    return [];
  }
}

function parsePrivateKey(encoded: Parameters<typeof createPrivateKey>[0]): Contents['key'] {
  try {
    return createPrivateKey(encoded);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'ERR_MISSING_PASSPHRASE' ? 'encrypted' : undefined;
  }
}

function certificateError(message: string): OffshoreError {
  return new OffshoreError('bad-option', { option: '--certificate' }, { message });
}
