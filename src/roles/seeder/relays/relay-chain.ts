// A large chunk travels in a chain: the coordinator sends it to one seeder, which passes it on to the last. Each link
// then carries it once. The coordinator keeps the chunk until it hears that the last seeder has it, and sends it there
// itself if the middle one is slow, fails or is of an earlier release (docs/decisions/0318).

import type { CancelTimer, Clock } from '../../../base/clock.ts';
import { ignoreOffshoreError } from '../../../base/errors.ts';
import { limits } from '../../../base/limits.ts';
import type { SeederInfo } from '../../../model/layout.ts';
import { formatStorageClass, fromClassCode } from '../../../model/storage-class.ts';
import { headerNames, jsonType } from '../../../protocol/headers.ts';
import { encodeJson } from '../../../protocol/json-body.ts';
import { pathTo } from '../../../protocol/routes.ts';
import type { Answer, Send } from '../../../protocol/send.ts';
import { type PassedOnRequest, passedOnAnswer, storedChunk } from '../../../protocol/seeder-api.ts';
import { mustSucceed } from '../../../rpc/send-within.ts';
import { type ChunkName, formatChunkName } from '../unreferenced-chunks.ts';
import { mustParse } from '../../../protocol/schema/matches-schema.ts';

export interface RelayChainDeps {
  readonly send: Send;
  readonly clock: Clock;
  readonly stopping: AbortSignal;
}

export class RelayChain {
  readonly #deps: RelayChainDeps;
  /** The chunks that this seeder passes on, by chunk and receiver. */
  readonly #passing = new Map<string, { readonly isStored: Promise<boolean>; cancel?: CancelTimer }>();
  /** A moving average of the time until the middle seeder responds. */
  #relayMs = 0;

  constructor(deps: RelayChainDeps) {
    this.#deps = deps;
  }

  /** On the coordinator: whether `last` has the chunk from `middle`, whose response to the relay is `relayed`. */
  reaches(
    name: ChunkName,
    { middle, last }: { readonly middle: SeederInfo; readonly last: SeederInfo },
    relayed: Promise<Answer>,
  ): Promise<boolean> {
    const { clock, send, stopping } = this.#deps;
    const startedMs = clock.monotonicMs();
    const ask = async (response: Answer): Promise<boolean> => {
      this.#relayMs += (clock.monotonicMs() - startedMs - this.#relayMs) / 4;
      if (mustParse(response, storedChunk, middle.name).isPassingOn !== true) return false;
      const storageClass = formatStorageClass(fromClassCode(name.classCode));
      const body = [encodeJson({ storageClass, chunk: name.chunk, to: last.id } satisfies PassedOnRequest)];
      const headers = { [headerNames.contentType]: jsonType };
      const answer = await send({ to: middle.url, method: 'POST', path: pathTo('passedOn'), headers, body }, stopping);
      return mustParse(mustSucceed(answer, middle.name), passedOnAnswer, middle.name).isStored;
    };
    return new Promise((resolve, reject) => {
      const cancel = clock.schedule(Math.max(limits.chainHedgeMsMin, 4 * this.#relayMs), () => resolve(false));
      relayed
        .finally(cancel)
        .then(ask)
        .catch(ignoreOffshoreError)
        .then((isStored) => resolve(isStored === true), reject);
    });
  }

  /** On the middle seeder: keeps the result of passing a chunk on until the coordinator asks for it. */
  notePassing(name: ChunkName, to: number, isStored: Promise<boolean>): void {
    this.#passing.set(keyOf(name, to), { isStored });
    void isStored.then(() => {
      const entry = this.#passing.get(keyOf(name, to));
      if (entry?.isStored === isStored)
        entry.cancel = this.#deps.clock.schedule(limits.passedOnMs, () => this.#passing.delete(keyOf(name, to)));
    });
  }

  async hasPassedOn(name: ChunkName, to: number): Promise<boolean> {
    const entry = this.#passing.get(keyOf(name, to));
    this.#passing.delete(keyOf(name, to));
    entry?.cancel?.();
    return entry?.isStored ?? false;
  }
}

function keyOf(name: ChunkName, to: number): string {
  return `${formatChunkName(name)} ${to}`;
}
