// Decrypts what an encrypted tracker writes, for the other checkers. No nonce may be used twice, and no log entry may be
// written unencrypted to an encrypted store.

import { assert, mustExist } from '../../../src/base/assert.ts';
import { toHex } from '../../../src/base/bytes.ts';
import { diskKeysOf, type TrackerKeys } from '../../../src/roles/tracker/encryption/key-shares.ts';
import { mustFindKey } from '../../../src/storage/encryption/cipher.ts';
import { ValueCipher } from '../../../src/storage/encryption/encrypted-kv.ts';
import type { KvEntry, KvWrite } from '../../../src/storage/kv/kv.ts';

export class StoredValues {
  readonly #keys: () => TrackerKeys | undefined;
  readonly #ciphers = new Map<string, ValueCipher>();
  readonly #nonces = new Set<string>();

  constructor(keys: () => TrackerKeys | undefined) {
    this.#keys = keys;
  }

  readRows(folder: string, rows: readonly KvEntry[]): readonly KvEntry[] {
    const cipher = this.#cipherOf(folder);
    return cipher === undefined ? rows : rows.map((row) => ({ ...row, value: decryptRow(cipher, row) }));
  }

  readWrites(folder: string, writes: readonly KvWrite[]): readonly KvWrite[] {
    const cipher = this.#cipherOf(folder);
    if (cipher === undefined) return writes;
    return writes.map((write) => {
      if (write.kind === 'delete') return write;
      const value = decryptRow(cipher, write);
      if (value === write.value)
        assert(write.key[0] !== 'l'.charCodeAt(0), `encrypted at rest: ${folder} has a log entry in clear`);
      else {
        const nonce = toHex(write.value.subarray(0, 19));
        assert(!this.#nonces.has(nonce), `no nonce is used twice: ${folder}`);
        this.#nonces.add(nonce);
      }
      return { ...write, value };
    });
  }

  #cipherOf(folder: string): ValueCipher | undefined {
    const id = /\/key-(\w+)$/.exec(folder)?.[1];
    if (id !== undefined && !this.#ciphers.has(id))
      this.#ciphers.set(
        id,
        new ValueCipher(
          mustFindKey(diskKeysOf(mustExist(this.#keys(), 'the tracker is unlocked')), { id, what: folder }),
        ),
      );
    return this.#ciphers.get(id ?? '');
  }
}

function decryptRow(cipher: ValueCipher, { key, value }: KvEntry): Uint8Array {
  return mustExist(cipher.decrypt(key, value), 'a stored value decrypts');
}
