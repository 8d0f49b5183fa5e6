// An in-memory cache of verified blocks, for tests of cached reads. It never evicts.

import { limits } from '../../src/base/limits.ts';
import type { BlockCache } from '../../src/client/read/block-cache.ts';

const { blockBytes } = limits;

export class MemoryBlockCache implements BlockCache {
  readonly #blocks = new Map<string, Uint8Array>();

  async read(
    id: string,
    { start, end }: { readonly start: number; readonly end: number },
  ): Promise<Uint8Array | undefined> {
    const blocks: Uint8Array[] = [];
    for (let at = start; at < end; at += blockBytes) {
      const block = this.#blocks.get(`${id}/${at}`);
      if (block === undefined) return undefined;
      blocks.push(block);
    }
    return Buffer.concat(blocks);
  }

  keep(id: string, start: number, bytes: Uint8Array): void {
    for (let at = 0; at < bytes.length; at += blockBytes) {
      this.#blocks.set(`${id}/${start + at}`, bytes.slice(at, at + blockBytes));
    }
  }
}
