// Decorator of the key-value port that encrypts values. It lies below the guards, so checksums and the state hash cover
// plain values. Every opening derives a new key, so a copied or restored disk never repeats a nonce.

import { randomBytes } from 'node:crypto';
import { toHex } from '../../base/bytes.ts';
import { OffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import { LruCache } from '../../base/lru-cache.ts';
import type { Kv, KvReader, KvWrite } from '../kv/kv.ts';
import { type CipherInput, decrypt, deriveKey, type DiskKey, encrypt, nonceBytes } from './cipher.ts';

/** Whether a row may be stored unencrypted. */
export type IsPublicRow = (key: Uint8Array, value: Uint8Array) => boolean;

/** An encrypted value begins with this byte, a salt and a counter. A public value that begins with it is encrypted too. */
const marker = 0xe5;
const saltEnd = 13;
const headerEnd = 19;

export class ValueCipher {
  readonly #diskKey: DiskKey;
  readonly #header = Buffer.concat([Uint8Array.of(marker), randomBytes(saltEnd - 1)], headerEnd);
  readonly #keysBySalt = new LruCache<string, Uint8Array>(limits.valueKeysCachedMax);
  #counter = 0;

  constructor(diskKey: DiskKey) {
    this.#diskKey = diskKey;
  }

  encrypt(rowKey: Uint8Array, value: Uint8Array): Uint8Array {
    this.#counter += 1;
    this.#header.writeUIntBE(this.#counter, saltEnd, headerEnd - saltEnd);
    return Buffer.concat([this.#header, ...encrypt(this.#inputOf(rowKey, this.#header), value)]);
  }

  /** Returns undefined for a damaged value. */
  decrypt(rowKey: Uint8Array, stored: Uint8Array): Uint8Array | undefined {
    if (stored[0] !== marker) return stored;
    if (stored.length < headerEnd) return undefined;
    return decrypt(
      this.#inputOf(rowKey, Buffer.from(stored.buffer, stored.byteOffset, headerEnd)),
      stored.subarray(headerEnd),
    );
  }

  #inputOf(associated: Uint8Array, header: Buffer): CipherInput {
    const salt = header.toString('latin1', 1, saltEnd);
    let key = this.#keysBySalt.get(salt);
    if (key === undefined) {
      key = deriveKey(this.#diskKey.bytes, header.subarray(1, saltEnd));
      this.#keysBySalt.set(salt, key);
    }
    return { key, nonce: header.subarray(headerEnd - nonceBytes), associated };
  }
}

/** The caller has made sure that `diskKey` is the store's key, so a value that does not decrypt is damaged. */
export function encryptedKv(
  inner: Kv,
  { diskKey, isPublic, folder }: { readonly diskKey: DiskKey; readonly isPublic: IsPublicRow; readonly folder: string },
): Kv {
  const cipher = new ValueCipher(diskKey);
  const toStored = (write: KvWrite): KvWrite =>
    write.kind === 'delete' || (write.value[0] !== marker && isPublic(write.key, write.value))
      ? write
      : { kind: 'put', key: write.key, value: cipher.encrypt(write.key, write.value) };
  const toPlain = (key: Uint8Array, stored: Uint8Array): Uint8Array => {
    const value = cipher.decrypt(key, stored);
    if (value === undefined) throw new OffshoreError('state-damaged', { folder, key: toHex(key) });
    return value;
  };
  const readerOf = (reader: KvReader): KvReader => ({
    get: (key) => {
      const stored = reader.get(key);
      return stored && toPlain(key, stored);
    },
    getMany: async (keys) =>
      (await reader.getMany(keys)).map((stored, at) => stored && toPlain(keys[at] as Uint8Array, stored)),
    page: async (range, limit) =>
      (await reader.page(range, limit)).map(({ key, value }) => ({ key, value: toPlain(key, value) })),
  });
  return {
    ...readerOf(inner),
    write: (batch, durability) => inner.write(batch.map(toStored), durability),
    pin: () => {
      const pin = inner.pin();
      return { ...readerOf(pin), release: () => pin.release() };
    },
    flush: () => inner.flush(),
    close: () => inner.close(),
  };
}
