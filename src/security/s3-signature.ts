// Computes S3 signatures, versions 4 and 2. Signed strings have one character per byte, as Node delivers headers.

import { createHmac, hash, timingSafeEqual } from 'node:crypto';

export interface SigningDay {
  /** For example, `20261226`. */
  readonly date: string;
  readonly region: string;
  /** Absent for S3. */
  readonly service?: 'sts';
}

/** The block size of SHA-256. */
const blockBytes = 64;
const digestBytes = 32;

/** Returns the signing key as hex digits. It is valid for one day and one region. */
export function signingKeyOf(secret: string, { date, region, service }: SigningDay): string {
  return [date, region, service ?? 's3', 'aws4_request']
    .reduce((key, part) => createHmac('sha256', key).update(part).digest(), Buffer.from(`AWS4${secret}`))
    .toString('hex');
}

export function signV4(signingKey: string, text: string): string {
  return createHmac('sha256', Buffer.from(signingKey, 'hex')).update(text, 'latin1').digest('hex');
}

/** `signV4` for many texts: two plain hashes (RFC 2104) take half the time of an `Hmac` object. */
export function signerV4(signingKey: string): (text: string) => string {
  const key = Buffer.from(signingKey.padEnd(2 * blockBytes, '0'), 'hex');
  const padded = (pad: number, textBytes: number): Buffer =>
    Buffer.concat([key.map((byte) => byte ^ pad)], blockBytes + textBytes);
  const outer = padded(0x5c, digestBytes);
  let inner = padded(0x36, 0);
  return (text) => {
    if (inner.length !== blockBytes + text.length) inner = padded(0x36, text.length);
    inner.write(text, blockBytes, 'latin1');
    outer.write(hash('sha256', inner, 'binary'), blockBytes, 'latin1');
    return hash('sha256', outer);
  };
}

/** SHA-256 as hex digits. ASCII text needs no conversion to bytes. */
export function hashSignedText(text: string): string {
  return hash('sha256', Buffer.byteLength(text) === text.length ? text : Buffer.from(text, 'latin1'));
}

export function signV2(secret: string, text: string): string {
  return createHmac('sha1', secret).update(text, 'latin1').digest('base64');
}

/** The credential that trackers accept from an S3 role in place of the key's secret. It cannot sign requests. */
export function dayProofOf(secret: string, day: number): string {
  return createHmac('sha256', secret).update(`offshore s3 ${day}`).digest('base64url');
}

/** The secret of a temporary key. No signature is computed over such a text, so none can reveal it. */
export function sessionSecretOf(
  parentSecret: string,
  terms: { readonly digest: string; readonly expiresMs: number },
): string {
  const text = `offshore sts ${terms.expiresMs} ${terms.digest}`;
  return createHmac('sha256', parentSecret).update(text).digest('hex').slice(0, 40);
}

/** Compares in constant time. */
export function isSameSecret(left: string, right: string): boolean {
  const [one, other] = [Buffer.from(left), Buffer.from(right)];
  return one.length === other.length && timingSafeEqual(one, other);
}
