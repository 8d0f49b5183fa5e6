// Encrypts the contents of a backup with AES-256-GCM. Every object has its own key, derived from the backup key and a
// random salt, so an offset within the object is a unique nonce.

import { createCipheriv, createDecipheriv, createHmac } from 'node:crypto';
import { fromHex, toHex } from '../../base/bytes.ts';
import { ByteWriter } from '../../base/codec.ts';
import { KiB } from '../../base/limits/measures.ts';
import type { EncodedBlob } from './compression.ts';

const tagBytes = 16;
/** The codec and the tag. */
export const blobOverheadBytes = 1 + tagBytes;
/** Node.js allocates the output of each call. Small outputs reuse memory, and do not trigger full garbage collections. */
const stepBytes = 64 * KiB;
export const saltBytes = 16;

/** `label` says what a blob is. It is authenticated, so the target cannot pass one blob off as another. */
export interface BlobPlace {
  readonly salt: string;
  readonly offset: number;
  readonly label: string;
}

export interface DecryptJob {
  readonly key: Uint8Array;
  readonly nonce: Uint8Array;
  readonly label: string;
  readonly tag: Uint8Array;
  readonly body: Uint8Array;
}

/** Port: takes over a pooled `body`, and decrypts it in place. Undefined if it is not authentic. */
export type DecryptOwned = (job: DecryptJob) => Promise<Uint8Array | undefined>;

export class BackupCipher {
  readonly #key: Uint8Array;

  constructor(key: Uint8Array) {
    this.#key = key;
  }

  /** Identifies the key without revealing it. */
  get fingerprint(): string {
    return this.derive('fingerprint').toString('hex', 0, 8);
  }

  derive(purpose: string): Buffer {
    return createHmac('sha256', this.#key).update(`offshore/off-site/1 ${purpose}`).digest();
  }

  *encrypt({ salt, offset, label }: BlobPlace, { codec, bytes }: EncodedBlob): Generator<Uint8Array, void, undefined> {
    const cipher = createCipheriv('aes-256-gcm', this.derive(salt), nonceOf(offset)).setAAD(Buffer.from(label));
    for (let at = 0; at < bytes.length; at += stepBytes) yield cipher.update(bytes.subarray(at, at + stepBytes));
    yield Buffer.concat([cipher.update(Uint8Array.of(codec)), cipher.final(), cipher.getAuthTag()]);
  }

  /** Undefined if the bytes are damaged, or were encrypted with another key or for another place. */
  decrypt(place: BlobPlace, sealed: Uint8Array): EncodedBlob | undefined {
    if (sealed.length <= tagBytes) return undefined;
    const { key, nonce, label, tag, body } = this.#jobFor(place, sealed);
    const cipher = createDecipheriv('aes-256-gcm', key, nonce).setAAD(Buffer.from(label)).setAuthTag(tag);
    const plain = cipher.update(body);
    try {
      cipher.final();
    } catch {
      return undefined;
    }
    return splitCodec(plain);
  }

  /** Like `decrypt`, for a pooled buffer that the caller gives up. */
  async decryptOwned(place: BlobPlace, sealed: Uint8Array, decrypt: DecryptOwned): Promise<EncodedBlob | undefined> {
    const plain = sealed.length <= tagBytes ? undefined : await decrypt(this.#jobFor(place, sealed));
    return plain && splitCodec(plain);
  }

  /** An object that is one blob begins with its salt. */
  seal({ salt, label }: Omit<BlobPlace, 'offset'>, bytes: Uint8Array): readonly Uint8Array[] {
    return [fromHex(salt), ...this.encrypt({ salt, offset: 0, label }, { codec: 0, bytes })];
  }

  unseal(label: string, sealed: Uint8Array | undefined): Uint8Array | undefined {
    return (
      sealed &&
      this.decrypt({ salt: toHex(sealed.subarray(0, saltBytes)), offset: 0, label }, sealed.subarray(saltBytes))?.bytes
    );
  }

  #jobFor({ salt, offset, label }: BlobPlace, sealed: Uint8Array): DecryptJob {
    const tag = Uint8Array.from(sealed.subarray(-tagBytes));
    return {
      key: this.derive(salt),
      nonce: Uint8Array.from(nonceOf(offset)),
      label,
      tag,
      body: sealed.subarray(0, -tagBytes),
    };
  }
}

function splitCodec(plain: Uint8Array): EncodedBlob {
  return { codec: plain.at(-1) as number, bytes: new Uint8Array(plain.buffer, plain.byteOffset, plain.length - 1) };
}

function nonceOf(offset: number): Uint8Array {
  return new ByteWriter().u32(0).u64(offset).finish();
}
