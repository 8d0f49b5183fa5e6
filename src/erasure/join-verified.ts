// A chunk from shards, compared with its name: the first K that come are joined. When the result is wrong, the seals tell who gave wrong data;
// those are left out and others asked.

import { gather } from '../async/gather.ts';
import type { NodeRates } from '../async/node-rates.ts';
import type { Clock } from '../base/clock.ts';
import { isOffshoreError, OffshoreError } from '../base/errors.ts';
import type { ChunkId } from '../base/ids.ts';
import type { Shard } from './shard-seal.ts';
import { joinShards } from './shards.ts';
import type { ErasureCode } from '../model/storage-class.ts';
import type { ChunkHasher, HashedChunk } from './chunk-hasher.ts';

export interface ShardSource {
  /** A shard of the chunk; it need not be verified. */
  ask(signal: AbortSignal): Promise<Shard>;
  /** The data that it gave is not what its seal says. */
  onWrong(): void;
  /** The one shard that it is asked for, if it is only one. */
  readonly shard?: number;
  /** Its name in `rates`. */
  readonly node?: unknown;
}

export interface JoinedChunk extends HashedChunk {
  readonly bytes: Uint8Array;
}

export interface JoinTask {
  readonly chunk: ChunkId;
  readonly code: ErasureCode;
  /** In order of preference: no more are asked than are needed, while they are quick. */
  readonly sources: readonly ShardSource[];
  /** When one more is asked. */
  readonly delayMs: number;
  readonly rates?: NodeRates;
}

interface Given {
  readonly source: ShardSource;
  readonly shard: Shard;
}

/** Throws `chunk-corrupt` when what came was wrong, and what the sources said when they were too few. */
export async function joinVerified(task: JoinTask, deps: { readonly hasher: ChunkHasher; readonly clock: Clock }, signal: AbortSignal): Promise<JoinedChunk> {
  const { chunk, code, delayMs, rates } = task;
  const wrong = new Set<ShardSource>();
  for (;;) {
    const known = new Set<number>();
    const sources = task.sources.filter((source) => !wrong.has(source));
    const peers = rates && { rates, nodeOf: (at: number) => sources[at]?.node };
    const alternatives = sources.map((source) => async (inner: AbortSignal): Promise<Given> => {
      if (source.shard !== undefined && known.has(source.shard)) throw new OffshoreError('chunk-missing', { chunk, shard: source.shard, problem: 'shard already received from another seeder' });
      const shard = await source.ask(inner);
      known.add(shard.shard);
      return { source, shard };
    });
    const { answers, failures } = await gather(alternatives, { needed: code.data, delayMs, peers, keyOf: ({ shard }) => shard.shard }, deps.clock, signal);
    const [first] = answers;
    if (first === undefined || answers.length < code.data) throw whyTooFew(chunk, { found: answers.length, needed: code.data }, failures);
    const { chunkBytes } = first.shard;
    const liars = answers.filter(({ shard }) => shard.chunkBytes !== chunkBytes);
    if (liars.length === 0) {
      const bytes = joinShards(new Map(answers.map(({ shard }) => [shard.shard, shard.data])), code, chunkBytes);
      const hashed = await deps.hasher.hash(bytes);
      if (hashed.chunk === chunk) return { ...hashed, bytes };
      for (const given of answers) if (await deps.hasher.name(given.shard.data) !== given.shard.sha256) liars.push(given);
    }
    if (liars.length === 0) throw new OffshoreError('chunk-corrupt', { chunk, problem: 'the shards are inconsistent' });
    for (const { source } of liars) {
      wrong.add(source);
      source.onWrong();
    }
  }
}

function whyTooFew(chunk: ChunkId, counts: { readonly found: number; readonly needed: number }, failures: readonly unknown[]): unknown {
  const bug = failures.find((failure) => !isOffshoreError(failure));
  if (bug !== undefined) return bug;
  // "Not here" is what most say; another reason tells more.
  const telling = failures.find((failure) => !isOffshoreError(failure, 'chunk-missing')) ?? failures.at(-1);
  return new OffshoreError(isOffshoreError(telling) ? telling.code : 'chunk-missing', { chunk, shards: counts.found, needed: counts.needed }, { cause: telling });
}
