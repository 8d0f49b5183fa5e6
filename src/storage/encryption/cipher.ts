// The primitives of encryption at rest: HMAC-SHA-256 derives keys, and AES-256-GCM encrypts. A disk key never encrypts
// anything itself. Callers derive a key from it and a random salt, so that they can count nonces from zero.

import { createCipheriv, createDecipheriv, createHmac, randomBytes } from 'node:crypto';
import { fromHex } from '../../base/bytes.ts';
import { OffshoreError } from '../../base/errors.ts';

export interface DiskKey {
  /** Its fingerprint. Stored data names it, which tells a wrong key from damage. */
  readonly id: string;
  readonly bytes: Uint8Array;
}

export interface CipherInput {
  readonly key: Uint8Array;
  readonly nonce: Uint8Array;
  readonly associated?: Uint8Array;
}

export const nonceBytes = 12;
const authTagLength = 16;

export function toDiskKey(bytes: Uint8Array): DiskKey {
  return { id: deriveKey(bytes, 'offshore/fingerprint').toString('hex', 0, 6), bytes };
}

export function deriveKey(key: Uint8Array, input: Uint8Array | string): Buffer {
  return createHmac('sha256', key).update(input).digest();
}

/** Returns the ciphertext and its tag. */
export function encrypt({ key, nonce, associated }: CipherInput, plain: Uint8Array): readonly [Uint8Array, Uint8Array] {
  const cipher = createCipheriv('aes-256-gcm', key, nonce);
  if (associated !== undefined) cipher.setAAD(associated);
  const body = cipher.update(plain);
  cipher.final();
  return [body, cipher.getAuthTag()];
}

/** `sealed` is a ciphertext and its tag. Returns undefined if they are not authentic. */
export function decrypt({ key, nonce, associated }: CipherInput, sealed: Uint8Array): Uint8Array | undefined {
  if (sealed.length < authTagLength) return undefined;
  const cipher = createDecipheriv('aes-256-gcm', key, nonce).setAuthTag(sealed.subarray(-authTagLength));
  if (associated !== undefined) cipher.setAAD(associated);
  const plain = cipher.update(sealed.subarray(0, -authTagLength));
  try {
    cipher.final();
  } catch {
    return undefined;
  }
  return new Uint8Array(plain.buffer, plain.byteOffset, plain.length);
}

/** Encrypts a standalone message: 16 bytes of salt, the ciphertext, and its tag. */
export function wrap(key: DiskKey, purpose: string, plain: Uint8Array): Uint8Array {
  const salt = randomBytes(16);
  return Buffer.concat([salt, ...encrypt(wrapInput(key, purpose, salt), plain)]);
}

export function unwrap(key: DiskKey, purpose: string, wrapped: Uint8Array): Uint8Array | undefined {
  return decrypt(wrapInput(key, purpose, wrapped.subarray(0, 16)), wrapped.subarray(16));
}

/** Throws unless `keys` has the key with which `what` was encrypted. */
export function mustFindKey(
  keys: readonly DiskKey[],
  { id, what }: { readonly id: string; readonly what: string },
): DiskKey {
  const key = keys.find((each) => each.id === id);
  if (key !== undefined) return key;
  const hint = "The data is unchanged. Put back this node's current disk.key, or replace the node.";
  throw keys.length === 0
    ? new OffshoreError('disk-key-missing', { hint }, { message: `${what} is encrypted, but disk.key is missing` })
    : new OffshoreError('disk-key-wrong', { hint }, { message: `Wrong key: disk.key does not open ${what}` });
}

function wrapInput({ bytes }: DiskKey, purpose: string, salt: Uint8Array): CipherInput {
  return { key: deriveKey(bytes, salt), nonce: new Uint8Array(nonceBytes), associated: Buffer.from(purpose) };
}

export function keyFromHex(key: string): DiskKey {
  return toDiskKey(fromHex(key));
}
