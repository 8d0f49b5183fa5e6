// Finds the copies of a blob by its id. A backup has millions of blobs, so they stay in the packs' binary lists, and the
// hash table is a typed array: about 60 bytes for each blob.

import { fromHex, toHex } from '../../base/bytes.ts';
import { ByteWriter, getU32 } from '../../base/codec.ts';

/** 32 bytes of id · u32 offset · u32 length. */
export const packEntryBytes = 40;

export interface Pack {
  readonly name: string;
  /** 0 if the object no longer exists. */
  readonly bytes: number;
  readonly entries: Uint8Array;
  /** New points must not rely on a retired pack, because it will be deleted. It is never put back into use. */
  readonly retiredMs?: number;
}

export interface BlobCopy {
  readonly id: string;
  readonly pack: Pack;
  /** Its position in the pack's list. */
  readonly number: number;
  readonly start: number;
  readonly end: number;
}

export function blobsOf(pack: Pack): readonly BlobCopy[] {
  return Array.from({ length: pack.entries.length / packEntryBytes }, (_, number) =>
    copyAt(pack, number, toHex(pack.entries, number * packEntryBytes, 32)),
  );
}

export function toPackEntries(blobs: readonly Pick<BlobCopy, 'id' | 'start' | 'end'>[]): Uint8Array {
  return blobs
    .reduce(
      (writer, { id, start, end }) =>
        writer
          .hex(id)
          .u32(start)
          .u32(end - start),
      new ByteWriter(blobs.length * packEntryBytes),
    )
    .finish();
}

export class BlobTable {
  readonly #seed: number;
  readonly #packs: Pack[] = [];
  /** Pairs of a pack's position plus one, and an entry's number. Linear probing. */
  #slots = new Uint32Array(0);
  #count = 0;

  /** A secret `seed` keeps users from choosing chunks that collide. */
  constructor(seed: number, packs: Iterable<Pack>) {
    this.#seed = seed;
    this.add([...packs]);
  }

  add(packs: readonly Pack[]): void {
    let first = this.#packs.length;
    for (const pack of packs) {
      this.#packs.push(pack);
      this.#count += pack.entries.length / packEntryBytes;
    }
    if (3 * this.#count >= this.#slots.length) [this.#slots, first] = [new Uint32Array(4 * this.#count + 1024), 0];
    const slots = this.#slots;
    for (let position = first; position < this.#packs.length; position += 1) {
      const { entries } = this.#packs[position] as Pack;
      for (let at = 0; at < entries.length; at += packEntryBytes) {
        let slot = this.#firstSlot(entries, at);
        while (slots[slot] !== 0) slot = (slot + 2) % slots.length;
        slots[slot] = position + 1;
        slots[slot + 1] = at / packEntryBytes;
      }
    }
  }

  /** Copies in active packs come first. Every runner gets the same order. */
  copiesOf(id: string): readonly BlobCopy[] {
    const [slots, wanted, copies] = [this.#slots, fromHex(id), [] as BlobCopy[]];
    for (let slot = this.#firstSlot(wanted, 0); slots[slot] !== 0; slot = (slot + 2) % slots.length) {
      const [pack, number] = [this.#packs[(slots[slot] as number) - 1] as Pack, slots[slot + 1] as number];
      if (wanted.every((byte, at) => byte === pack.entries[number * packEntryBytes + at]))
        copies.push(copyAt(pack, number, id));
    }
    return copies.sort(
      (left, right) => Number(isActive(right)) - Number(isActive(left)) || (left.pack.name < right.pack.name ? -1 : 1),
    );
  }

  #firstSlot(bytes: Uint8Array, at: number): number {
    const hash = Math.imul(getU32(bytes, at), this.#seed | 1) ^ getU32(bytes, at + 4);
    return 2 * ((hash >>> 0) % (this.#slots.length / 2));
  }
}

export function isActive({ pack }: { readonly pack: Pack }): boolean {
  return pack.retiredMs === undefined;
}

function copyAt(pack: Pack, number: number, id: string): BlobCopy {
  const start = getU32(pack.entries, number * packEntryBytes + 32);
  return { id, pack, number, start, end: start + getU32(pack.entries, number * packEntryBytes + 36) };
}
