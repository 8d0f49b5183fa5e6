// Keys for users and programs: a 20-character id and a 40-character secret, the sizes that S3 clients expect. The
// state stores the SHA-256 of the secret; 240 random bits do not need a slow hash.

import { hash, randomBytes, timingSafeEqual } from 'node:crypto';
import { keyIdPattern, type KeyPair } from '../model/access-strings.ts';

const idAlphabet = 'ABCDEFGHIJKLMNOPQRSTUVWXYZ234567';
const idLength = 20;
export const keyPairBytes = idLength + 30;

/** The secret never starts with a hyphen, because programs would parse it as an option. */
export function generateAccessKey(): KeyPair {
  const pair = keyPairOf(randomBytes(keyPairBytes));
  return pair.secret.startsWith('-') ? generateAccessKey() : pair;
}

export function keyPairOf(bytes: Buffer): KeyPair {
  const id = [...bytes.subarray(0, idLength)].map((byte) => idAlphabet[byte % idAlphabet.length]).join('');
  return { id, secret: bytes.subarray(idLength).toString('base64url') };
}

/** Returns 64 hex digits. Also used for invitation and link tokens. */
export function hashOfSecret(secret: string): string {
  return hash('sha256', secret);
}

export function matchesSecretHash(hashed: string, secret: string): boolean {
  return timingSafeEqual(Buffer.from(hashed, 'latin1'), Buffer.from(hashOfSecret(secret), 'latin1'));
}

export function toBearer({ id, secret }: KeyPair): string {
  return `Bearer ${id}.${secret}`;
}

/** Returns undefined if the header has any other format. */
export function parseBearer(header: string): KeyPair | undefined {
  const [, id, secret] = /^Bearer ([A-Z2-7]{20})\.([\w-]{40})$/.exec(header) ?? [];
  return id === undefined || secret === undefined ? undefined : { id, secret };
}

/** An S3 access key from another system can have any form. Its key is stored under an id that is derived from it. */
export function keyIdOf(accessKey: string): string {
  return keyIdPattern.test(accessKey)
    ? accessKey
    : keyPairOf(hash('sha256', `offshore access key ${accessKey}`, 'buffer')).id;
}
