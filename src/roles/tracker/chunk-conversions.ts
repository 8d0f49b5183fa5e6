// Has seeders store chunks in another class as well. It remembers under which layout, and which chunks: files that share chunks share the work, and
// a stamp is only worth something together with the touches that followed it.

import { forEachLimit } from '../../async/for-each-limit.ts';
import { type Attempt, retry } from '../../async/retry.ts';
import type { Clock } from '../../base/clock.ts';
import { OffshoreError } from '../../base/errors.ts';
import type { ChunkId, LogIndex } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import type { Rng } from '../../base/rng.ts';
import type { ChunkWithParts } from '../../model/chunk-parts.ts';
import { type Layout, listsOf, seederById, type SeederInfo } from '../../model/layout.ts';
import type { ManifestEntry } from '../../model/manifest.ts';
import { type ClassCode, classCode, parseStorageClass } from '../../model/storage-class.ts';
import { mustParse } from '../../protocol/schema/matches-schema.ts';
import { bundleAnswer, type BundleRequest, type ConvertRequest } from '../../protocol/seeder-api.ts';
import type { Answer, Send } from '../../protocol/send.ts';
import { postToSeeder, chunkWriteHeaders } from './seeder-request.ts';
import type { Rebalancer } from './duties/rebalance.ts';
import type { LayoutMemo } from './layout-memo.ts';
import { readState, type TrackerRaft } from './tracker-raft.ts';

export interface ChunkConversionsDeps {
  readonly raft: TrackerRaft;
  readonly layouts: LayoutMemo;
  readonly rebalancer: Pick<Rebalancer, 'layOut'>;
  readonly send: Send;
  readonly clock: Clock;
  readonly rng: Rng;
}

type ChunkEntry = Extract<ManifestEntry, { kind: 'chunk' }>;

/** Under which layout chunks were stored, and which: a later stamp says nothing of chunks that were touched before it. */
interface Standing {
  readonly stamp: LogIndex;
  readonly layout: Layout;
  readonly stored: Set<ChunkId>;
}

export class ChunkConversions {
  readonly from: string;
  readonly to: string;
  readonly #deps: ChunkConversionsDeps;
  #standing: Standing | undefined;

  constructor(options: { readonly from: string; readonly to: string }, deps: ChunkConversionsDeps) {
    this.from = options.from;
    this.to = options.to;
    this.#deps = deps;
  }

  /** Index at which the layout was read, before any chunk that is stored from now on. */
  async stamp(signal: AbortSignal): Promise<LogIndex> {
    return (await this.#stand(signal)).stamp;
  }

  /** The trackers want the chunks under a new stamp: each is asked for again, and those that are there do not travel. */
  startOver(): void {
    this.#standing = undefined;
  }

  /** Resolves when every place of their lists has them. Throws why one could not be stored. */
  async store(entries: readonly ManifestEntry[], signal: AbortSignal): Promise<void> {
    const standing = await this.#stand(signal);
    const missing = new Map(entries.flatMap((entry) => (entry.kind === 'chunk' && !standing.stored.has(entry.chunk) ? [[entry.chunk, entry] as const] : [])));
    const options = { attemptsMax: limits.conversionTries, deadlineMs: limits.conversionMsMax, backoff: { baseMs: 500, capMs: 8000 } };
    await forEachLimit(missing.values(), limits.conversionsInFlight, async (entry, each) => {
      await retry((attempt) => this.#ask(entry, standing, attempt), options, this.#deps, each);
      if (standing.stored.size < limits.conversionsRemembered) standing.stored.add(entry.chunk);
    }, signal);
  }

  /** A small file leaves the chunk that it shares for one of its own in the other class. Answers its name. */
  async extract(file: ChunkWithParts, signal: AbortSignal): Promise<ChunkId> {
    const { stamp, layout } = await this.#stand(signal);
    const options = { attemptsMax: limits.conversionTries, deadlineMs: limits.conversionMsMax, backoff: { baseMs: 500, capMs: 8000 } };
    const request: BundleRequest = { from: this.from, to: this.to, chunks: [file] };
    return retry(async (attempt) => {
      const known = attempt.previous?.way === 'fresh-layout' ? await this.#readLayout(attempt.signal) : layout;
      const holders = (listsOf(known, codeOf(this.from), file.chunk)?.now ?? []).flatMap((id) => seederById(known, id) ?? []).filter(({ state }) => state === 'up');
      const seeder = holders[(attempt.number - 1) % Math.max(1, holders.length)];
      if (seeder === undefined) throw new OffshoreError('chunk-unreachable', { chunk: file.chunk });
      return mustParse(await this.#post('bundle', request, { seeder, known, stamp }, attempt.signal), bundleAnswer, seeder.name).chunk;
    }, options, this.#deps, signal);
  }

  async #post(route: 'bundle' | 'convertChunk', request: BundleRequest | ConvertRequest, to: { readonly seeder: SeederInfo; readonly known: Layout; readonly stamp: LogIndex }, signal: AbortSignal): Promise<Answer> {
    const headers = chunkWriteHeaders({ layout: to.known.version, stamp: to.stamp, reach: 'everywhere' });
    return postToSeeder(to.seeder, { route, body: request, timeoutMs: limits.requestTimeoutMs, headers }, this.#deps, signal);
  }

  /** A seeder of the new list, so that it can store its part and relay the others; another one at each attempt. */
  async #ask({ chunk, bytes }: ChunkEntry, { stamp, layout }: Standing, attempt: Attempt): Promise<void> {
    const known = attempt.previous?.way === 'fresh-layout' ? await this.#readLayout(attempt.signal) : layout;
    const seeders = this.#coordinators(known, chunk);
    const seeder = seeders[(attempt.number - 1) % Math.max(1, seeders.length)];
    if (seeder === undefined) throw new OffshoreError('too-few-copies', { chunk, storageClass: this.to });
    const request: ConvertRequest = { chunk, bytes, from: this.from, to: this.to };
    await this.#post('convertChunk', request, { seeder, known, stamp }, attempt.signal);
  }

  /** Those that have the old form come first: it need not travel to them. */
  #coordinators(layout: Layout, chunk: ChunkId): readonly SeederInfo[] {
    const old = listsOf(layout, codeOf(this.from), chunk)?.now ?? [];
    const now = (listsOf(layout, codeOf(this.to), chunk)?.now ?? []).flatMap((id) => seederById(layout, id) ?? []).filter(({ state }) => state === 'up');
    return [...now.filter(({ id }) => old.includes(id)), ...now.filter(({ id }) => !old.includes(id))];
  }

  async #stand(signal: AbortSignal): Promise<Standing> {
    if (this.#standing !== undefined) return this.#standing;
    const { raft, layouts, rebalancer } = this.#deps;
    const read = (): Promise<{ readonly value: Standing }> => readState(raft, signal, async (queries) => ({ stamp: await queries.index(), layout: await layouts.read(queries), stored: new Set() }));
    const { value } = await read();
    if (value.layout.classes.some(({ classCode: code }) => code === codeOf(this.to))) return (this.#standing = value);
    await rebalancer.layOut(codeOf(this.to), signal);
    return (this.#standing = (await read()).value);
  }

  async #readLayout(signal: AbortSignal): Promise<Layout> {
    return (await readState(this.#deps.raft, signal, (queries) => this.#deps.layouts.read(queries))).value;
  }
}

function codeOf(text: string): ClassCode {
  const parsed = parseStorageClass(text);
  if (parsed === undefined) throw new OffshoreError('bad-request', { field: 'storageClass', storageClass: text });
  return classCode(parsed);
}
