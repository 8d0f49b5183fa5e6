// Keys of people and programs: an id of 20 characters and a secret of 40, the sizes that S3 clients expect. The state has the SHA-256 of the secret;
// 240 random bits need no slow hash.

import { hash, randomBytes, timingSafeEqual } from 'node:crypto';
import type { KeyPair } from '../model/access-strings.ts';

const idLetters = 'ABCDEFGHIJKLMNOPQRSTUVWXYZ234567';
const idLength = 20;
export const keyPairBytes = idLength + 30;

export function drawKeyPair(): KeyPair {
  return keyPairOf(randomBytes(keyPairBytes));
}

export function keyPairOf(bytes: Buffer): KeyPair {
  const id = [...bytes.subarray(0, idLength)].map((byte) => idLetters[byte % idLetters.length]).join('');
  return { id, secret: bytes.subarray(idLength).toString('base64url') };
}

/** As 64 hex digits; also for tokens of invitations and links. */
export function hashOfSecret(secret: string): string {
  return hash('sha256', secret);
}

export function isSecretOf(hashed: string, secret: string): boolean {
  return timingSafeEqual(Buffer.from(hashed, 'latin1'), Buffer.from(hashOfSecret(secret), 'latin1'));
}

export function toBearer({ id, secret }: KeyPair): string {
  return `Bearer ${id}.${secret}`;
}

/** Undefined for a header of another form. */
export function parseBearer(header: string): KeyPair | undefined {
  const [, id, secret] = /^Bearer ([A-Z2-7]{20})\.([\w-]{40})$/.exec(header) ?? [];
  return id === undefined || secret === undefined ? undefined : { id, secret };
}
