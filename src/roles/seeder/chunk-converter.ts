// Stores a chunk of one class in another one as well. It is done when every place of the new list has its part and has read it back: only then may
// whoever asked give up the old form. What a file has there already is not sent again; shards that no file has may be those of any program.

import { mapLimit } from '../../async/for-each-limit.ts';
import { isOffshoreError } from '../../base/errors.ts';
import type { ChunkId, ClusterId, SeederId } from '../../base/ids.ts';
import type { SeederInfo } from '../../model/layout.ts';
import { type ClassCode, formatStorageClass, fromClassCode, slotsHolding } from '../../model/storage-class.ts';
import { headerNames, jsonType } from '../../protocol/headers.ts';
import { encodeJson } from '../../protocol/json-body.ts';
import { pathTo } from '../../protocol/routes.ts';
import { type StoredChunk, touchAnswer, type TouchRequest } from '../../protocol/seeder-api.ts';
import type { Send } from '../../protocol/send.ts';
import { mustParse } from '../../protocol/schema/matches-schema.ts';
import type { ChunkStore } from '../../storage/chunks/chunk-store.ts';
import type { ChunkSource } from './chunk-source.ts';
import type { Coordinator, WriteRequest } from './coordinator.ts';
import { type LayoutView, standingOf } from './layout-view.ts';

export interface ChunkToConvert {
  readonly chunk: ChunkId;
  readonly bytes: number;
  readonly from: ClassCode;
}

export interface ChunkConverterDeps {
  readonly store: ChunkStore;
  readonly layout: LayoutView;
  readonly source: Pick<ChunkSource, 'findWhole'>;
  readonly coordinator: Coordinator;
  readonly send: Send;
}

export class ChunkConverter {
  readonly #options: { readonly self: () => SeederId; readonly cluster: () => ClusterId };
  readonly #deps: ChunkConverterDeps;

  constructor(options: { readonly self: () => SeederId; readonly cluster: () => ClusterId }, deps: ChunkConverterDeps) {
    this.#options = options;
    this.#deps = deps;
  }

  /** `to` names the class it gets. Throws what finding, cutting and storing it throw. */
  async convert({ chunk, bytes, from }: ChunkToConvert, to: WriteRequest, signal: AbortSignal): Promise<StoredChunk> {
    const { layout, source, coordinator } = this.#deps;
    const key = { classCode: to.classCode, chunk, shard: 0 };
    const current = await layout.atLeast(to.known, signal);
    const standing = standingOf(current, this.#options.self(), key, to.known);
    if (standing.kind === 'listed') {
      const places = standing.seeders.slice(0, slotsHolding(fromClassCode(to.classCode), bytes));
      const held = await mapLimit(places, places.length, (seeder, each) => this.#isHeldBy(seeder, chunk, to, each), signal);
      if (held.every((each) => each)) return { chunk, seeders: places.map((seeder) => seeder.name) };
    }
    const whole = await source.findWhole({ classCode: from, chunk, bytes }, current, signal);
    const [stored] = await coordinator.storeAndRelay([{ key, parts: [whole.bytes], blockCrcs: whole.blockCrcs, stamp: to.stamp }], { ...to, reach: 'everywhere' }, signal);
    return stored ?? { chunk, seeders: [] };
  }

  /** Renews the stamp where it is. Whoever cannot be asked now has nothing: storing it there will say why. */
  async #isHeldBy(seeder: SeederInfo, chunk: ChunkId, { classCode, known, stamp }: WriteRequest, signal: AbortSignal): Promise<boolean> {
    const { store, coordinator, send } = this.#deps;
    if (seeder.id === this.#options.self()) {
      const [held] = await store.touch([{ classCode, chunk, shard: await coordinator.shardHere({ classCode, chunk }, known, signal) }], stamp);
      return held === true;
    }
    const request: TouchRequest = { storageClass: formatStorageClass(fromClassCode(classCode)), stamp, chunks: [chunk], counts: 'proved' };
    const headers = { [headerNames.contentType]: jsonType, [headerNames.cluster]: this.#options.cluster(), [headerNames.layout]: String(known), [headerNames.purpose]: 'upkeep' };
    try {
      const answer = await send({ to: seeder.url, method: 'POST', path: pathTo('touch'), headers, body: [encodeJson(request)] }, signal);
      return answer.status === 200 && mustParse(answer, touchAnswer, seeder.name).held[0] === true;
    } catch (error) {
      if (!isOffshoreError(error) || signal.aborted) throw error;
      return false;
    }
  }
}
