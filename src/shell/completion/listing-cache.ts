// Listings that TAB asked for lately: pressing it twice must not ask the cluster twice. At the prompt they are kept in memory; for bash,
// zsh and fish, where each TAB is a process of its own, the newest one is kept in a file.

import type { Clock } from '../../base/clock.ts';
import { MiB, limits } from '../../base/limits.ts';
import { readLocalText, replacePrivateText } from '../files/local-files.ts';

export interface Listed {
  readonly name: string;
  readonly isDirectory: boolean;
}

export interface ListingCache {
  /** Undefined when there is none, or it is too old. */
  find(key: string): Promise<readonly Listed[] | undefined>;
  keep(key: string, entries: readonly Listed[]): Promise<void>;
}

const listingsMax = 64;

export class MemoryListings implements ListingCache {
  readonly #clock: Clock;
  readonly #kept = new Map<string, { readonly atMs: number; readonly entries: readonly Listed[] }>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  async find(key: string): Promise<readonly Listed[] | undefined> {
    const found = this.#kept.get(key);
    return found !== undefined && this.#clock.monotonicMs() - found.atMs < limits.completionCacheMs ? found.entries : undefined;
  }

  async keep(key: string, entries: readonly Listed[]): Promise<void> {
    if (this.#kept.size >= listingsMax) this.#kept.clear();
    this.#kept.set(key, { atMs: this.#clock.monotonicMs(), entries });
  }
}

/** One listing in a file. What cannot be read or written is no listing: TAB goes on without. */
export class FileListing implements ListingCache {
  readonly #path: string;
  readonly #clock: Clock;
  /** Whatever decides about the cluster: two of them may have directories of one name. */
  readonly #cluster: string;

  constructor(path: string, clock: Clock, cluster: string) {
    this.#path = path;
    this.#clock = clock;
    this.#cluster = cluster;
  }

  async find(key: string): Promise<readonly Listed[] | undefined> {
    try {
      const kept: unknown = JSON.parse((await readLocalText(this.#path, MiB)) ?? 'null');
      const ageMs = isKept(kept) && kept.cluster === this.#cluster && kept.key === key ? this.#clock.wallMs() - kept.atMs : Number.POSITIVE_INFINITY;
      return isKept(kept) && ageMs >= 0 && ageMs < limits.completionCacheMs ? kept.entries : undefined;
    } catch {
      return undefined;
    }
  }

  async keep(key: string, entries: readonly Listed[]): Promise<void> {
    await replacePrivateText(this.#path, JSON.stringify({ cluster: this.#cluster, key, atMs: this.#clock.wallMs(), entries }), 'cached').catch(() => undefined);
  }
}

function isKept(value: unknown): value is { readonly cluster: string; readonly key: string; readonly atMs: number; readonly entries: readonly Listed[] } {
  return typeof value === 'object' && value !== null && 'cluster' in value && 'key' in value && 'atMs' in value && typeof value.atMs === 'number'
    && 'entries' in value && Array.isArray(value.entries) && value.entries.every((entry: unknown) => typeof entry === 'object' && entry !== null && 'name' in entry && typeof entry.name === 'string');
}
