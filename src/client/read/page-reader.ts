// Fetches a few pages of a chunk with one request to one seeder (docs/decisions/0177). It neither retries nor hedges:
// after any failure the caller reads whole blocks.

import type { Clock } from '../../base/clock.ts';
import { isOffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import { type Layout, listsOf, seederById, type SeederInfo } from '../../model/layout.ts';
import type { PageLine, PagesRequest } from '../../protocol/page-frame.ts';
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
interface Lines {
  readonly idle: PageLine[];
  busy: number;
  /** A seeder of an earlier release refuses these connections, and is not retried before this time. */
  retryMs: number;
}

export class PageReader {
  readonly #zone: string | undefined;
  readonly #deps: PageReaderDeps;
  readonly #affinity: SeederAffinity;
  /** By URL. */
  readonly #lines = new Map<string, Lines>();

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
    const lines = this.#linesTo(seeder);
    if (lines.busy >= limits.pageLinesMax) return undefined;
    lines.busy += 1;
    try {
      let line = lines.idle.pop();
      while (line?.isOpen === false) line = lines.idle.pop();
      line ??= await this.#open(seeder, lines, signal);
      if (line === undefined) return undefined;
      const sentMs = clock.monotonicMs();
      const pages = await line.read(request);
      lines.idle.push(line);
      if (pages === undefined) this.#affinity.drop(seeder.id);
      else this.#affinity.noteResponse(seeder.id, sentMs);
      return pages;
    } catch (error) {
      if (!isOffshoreError(error) || signal.aborted) throw error;
      // A healthy seeder also closes a connection when its ticket expires.
      if (error.code !== 'unreachable') seeders.blame(seeder);
      this.#affinity.drop(seeder.id);
      return undefined;
    } finally {
      lines.busy -= 1;
    }
  }

  async #open(seeder: SeederInfo, lines: Lines, signal: AbortSignal): Promise<PageLine | undefined> {
    const { seeders, clock } = this.#deps;
    if (clock.monotonicMs() < lines.retryMs) return undefined;
    const line = await seeders.openPageLine(seeder, signal);
    if (line === undefined) lines.retryMs = clock.monotonicMs() + limits.pageLineRetryMs;
    return line;
  }

  #linesTo({ url }: SeederInfo): Lines {
    const lines = this.#lines.get(url) ?? { idle: [], busy: 0, retryMs: 0 };
    this.#lines.set(url, lines);
    return lines;
  }

  /** Saves ranking the copies for each read. */
  #preferredFor({ classCode, chunk }: PagesRequest, layout: Layout): SeederInfo | undefined {
    const id = this.#affinity.preferred;
    if (id === undefined || listsOf(layout, classCode, chunk)?.now.includes(id) !== true) return undefined;
    const seeder = seederById(layout, id);
    return this.#zone === undefined || seeder?.zone === this.#zone ? seeder : undefined;
  }
}
