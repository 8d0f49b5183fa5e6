// Fetches a few pages of a chunk with one request to one seeder (docs/decisions/0177). It neither retries nor hedges:
// after any failure the caller reads whole blocks.

import type { Clock } from '../../base/clock.ts';
import { isOffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import { type Layout, listsOf, seederById, type SeederInfo } from '../../model/layout.ts';
import type { PageConnection, PagesRequest } from '../../protocol/page-frame.ts';
import type { LayoutCache } from '../wire/layout-cache.ts';
import { SeederAffinity } from '../wire/seeder-affinity.ts';
import type { SeederClient } from '../wire/seeder-client.ts';

export interface PageReaderDeps {
  readonly layouts: Pick<LayoutCache, 'peek' | 'current'>;
  readonly seeders: Pick<SeederClient, 'openPageLine' | 'blame'>;
  readonly clock: Clock;
  /** The seeder that ranks first for a chunk. */
  readonly best: (request: PagesRequest, layout: Layout) => SeederInfo | undefined;
}

/** The connections to one seeder. */
interface ConnectionPool {
  readonly idle: PageConnection[];
  busy: number;
  /** A seeder of an earlier release refuses these connections, and is not retried before this time. */
  retryMs: number;
}

export class PageReader {
  readonly #zone: string | undefined;
  readonly #deps: PageReaderDeps;
  readonly #affinity: SeederAffinity;
  /** By URL. */
  readonly #pools = new Map<string, ConnectionPool>();

  constructor({ zone }: { readonly zone?: string }, deps: PageReaderDeps) {
    this.#zone = zone;
    this.#deps = deps;
    this.#affinity = new SeederAffinity(deps.clock);
  }

  async read(request: PagesRequest, signal: AbortSignal): Promise<Uint8Array | undefined> {
    const { layouts, seeders, clock, best } = this.#deps;
    const layout = layouts.peek() ?? (await layouts.current(signal));
    const seeder = this.#preferredFor(request, layout) ?? best(request, layout);
    if (seeder === undefined) return undefined;
    const pool = this.#poolFor(seeder);
    if (pool.busy >= limits.pageConnectionsMax) return undefined;
    pool.busy += 1;
    try {
      let connection = pool.idle.pop();
      while (connection?.isOpen === false) connection = pool.idle.pop();
      connection ??= await this.#open(seeder, pool, signal);
      if (connection === undefined) return undefined;
      const sentMs = clock.monotonicMs();
      const pages = await connection.read(request);
      pool.idle.push(connection);
      if (pages === undefined) this.#affinity.drop(seeder.id);
      else this.#affinity.recordResponse(seeder.id, sentMs);
      return pages;
    } catch (error) {
      if (!isOffshoreError(error) || signal.aborted) throw error;
      // A healthy seeder also closes a connection when its ticket expires.
      if (error.code !== 'unreachable') seeders.blame(seeder);
      this.#affinity.drop(seeder.id);
      return undefined;
    } finally {
      pool.busy -= 1;
    }
  }

  async #open(seeder: SeederInfo, pool: ConnectionPool, signal: AbortSignal): Promise<PageConnection | undefined> {
    const { seeders, clock } = this.#deps;
    if (clock.monotonicMs() < pool.retryMs) return undefined;
    const connection = await seeders.openPageLine(seeder, signal);
    if (connection === undefined) pool.retryMs = clock.monotonicMs() + limits.pageConnectionRetryMs;
    return connection;
  }

  #poolFor({ url }: SeederInfo): ConnectionPool {
    const pool = this.#pools.get(url) ?? { idle: [], busy: 0, retryMs: 0 };
    this.#pools.set(url, pool);
    return pool;
  }

  /** Saves ranking the copies for each read. */
  #preferredFor({ classCode, chunk }: PagesRequest, layout: Layout): SeederInfo | undefined {
    const id = this.#affinity.preferred;
    if (id === undefined || listsOf(layout, classCode, chunk)?.now.includes(id) !== true) return undefined;
    const seeder = seederById(layout, id);
    return this.#zone === undefined || seeder?.zone === this.#zone ? seeder : undefined;
  }
}
