// Decides `/readyz?copies`: whether a seeder has fetched what it missed while it was down. Chunks that it begins to want
// later are ignored, because under constant writes some chunk is always on its way.

import { limits } from '../../base/limits.ts';
import { type Health, healthy, unhealthy } from '../../observe/health.ts';
import type { ChunkStore } from '../../storage/chunks/chunk-store.ts';

export class CatchUp {
  /** Undefined until all wanted chunks fit on one page. */
  #missing: ReadonlySet<string> | undefined;

  /** The seeder must have followed the feed to its end. */
  async check(store: Pick<ChunkStore, 'wanted'>): Promise<Health> {
    if (this.#missing?.size === 0) return healthy;
    const page = await store.wanted(undefined, limits.wantedPageMax);
    if (page.length === limits.wantedPageMax) return unhealthy(`missing chunks: at least ${page.length}`);
    const names = page.map(({ classCode, chunk }) => `${classCode}/${chunk}`);
    this.#missing = new Set(names.filter((name) => this.#missing?.has(name) ?? true));
    return this.#missing.size === 0 ? healthy : unhealthy(`missing chunks: ${this.#missing.size}`);
  }
}
