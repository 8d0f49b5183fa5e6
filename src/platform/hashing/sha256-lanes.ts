// SHA-256 in eight vector lanes, over eight bodies or over one. A hash is sequential, but given its state at seven
// points (its midstates), the eight segments can be hashed in parallel, and each final state compared with the next
// segment's initial state (docs/decisions/0295).

import { promisify } from 'node:util';
import { equalBytes, toHex } from '../../base/bytes.ts';
import type { ChunkId } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import type { Ffi } from '../bundled-file.ts';

export const lanes = 8;
const stateWords = 8;
const blockBytes = 64;
/** OpenSSL's `SHA256_CTX`: the state, the count of bits in two words, a partial block, and two lengths. */
const contextWords = 28;

type NativeFunction = (...values: readonly unknown[]) => unknown;

/** On the calling thread, or on one of libuv's. */
export type HashMode = 'inline' | 'thread';

/** Calls the OpenSSL inside Node.js. The bytes must not change until a call settles. */
export class Sha256Lanes {
  readonly #addressOf: Ffi['address'];
  readonly #init: NativeFunction;
  readonly #update: NativeFunction;
  readonly #final: NativeFunction;
  readonly #updateInThread: NativeFunction;
  readonly #lanes: NativeFunction;
  readonly #lanesInThread: NativeFunction;

  /** Throws where Node.js does not export these functions. */
  constructor(ffi: Ffi) {
    const node = ffi.load(null);
    const update = node.func('int SHA256_Update(void *, const void *, size_t)');
    const multiBlock = node.func('void sha256_multi_block(void *, const void *, int)');
    this.#addressOf = ffi.address;
    this.#init = node.func('int SHA256_Init(void *)');
    this.#update = update;
    this.#final = node.func('int SHA256_Final(void *, void *)');
    this.#updateInThread = promisify(update.async);
    this.#lanes = multiBlock;
    this.#lanesInThread = promisify(multiBlock.async);
  }

  /** Up to eight bodies, on the calling thread. It takes as long as 2.5 sequential hashes of the longest. */
  hashEach(bodies: readonly Uint8Array[]): readonly ChunkId[] {
    const initial = this.#newContext();
    const states = new Uint32Array(lanes * stateWords);
    for (let word = 0; word < stateWords; word += 1) states.fill(initial[word] ?? 0, word * lanes, (word + 1) * lanes);
    const inputs = new BigUint64Array(2 * lanes);
    for (const [lane, bytes] of bodies.entries()) {
      inputs[2 * lane] = this.#addressOf(bytes);
      inputs[2 * lane + 1] = BigInt(Math.floor(bytes.length / blockBytes));
    }
    this.#lanes(states, inputs, lanes / 4);
    return bodies.map((bytes, lane) => {
      const hashedBytes = bytes.length - (bytes.length % blockBytes);
      const context = initial.slice();
      for (let word = 0; word < stateWords; word += 1) context[word] = states[word * lanes + lane] ?? 0;
      context[stateWords] = 8 * hashedBytes;
      return this.#finish(context, bytes, hashedBytes);
    });
  }

  /** Sequential, without midstates: one call instead of eight. */
  async name(bytes: Uint8Array): Promise<ChunkId> {
    const context = this.#newContext();
    await this.#updateInThread(context, bytes, lanes * segmentBytes(bytes));
    return this.#finish(context, bytes);
  }

  /** Sequential, and as slow as any SHA-256. */
  async hash(
    bytes: Uint8Array,
    mode: HashMode = 'thread',
  ): Promise<{ readonly chunk: ChunkId; readonly midstates: Uint8Array }> {
    const segment = segmentBytes(bytes);
    const context = this.#newContext();
    const states = new Uint32Array((lanes - 1) * stateWords);
    for (let lane = 0; lane < lanes; lane += 1) {
      if (lane > 0) states.set(context.subarray(0, stateWords), (lane - 1) * stateWords);
      if (mode === 'inline') this.#update(context, bytes.subarray(lane * segment), segment);
      else await this.#updateInThread(context, bytes.subarray(lane * segment), segment);
    }
    return { chunk: this.#finish(context, bytes), midstates: new Uint8Array(states.buffer) };
  }

  /**
   * The same hash in a third of the time. Undefined unless every midstate is correct, so midstates need not be trusted.
   */
  async hashFrom(bytes: Uint8Array, midstates: Uint8Array): Promise<ChunkId | undefined> {
    const segment = segmentBytes(bytes);
    if (midstates.length !== limits.midstatesBytes || segment === 0) return undefined;
    const context = this.#newContext();
    const initialStates = new Uint32Array(lanes * stateWords);
    initialStates.set(context.subarray(0, stateWords));
    new Uint8Array(initialStates.buffer).set(midstates, 4 * stateWords);
    // For each lane, the address of its segment and the number of its blocks.
    const inputs = new BigUint64Array(2 * lanes);
    const address = this.#addressOf(bytes);
    for (let lane = 0; lane < lanes; lane += 1)
      inputs.set([address + BigInt(lane * segment), BigInt(segment / blockBytes)], 2 * lane);
    const states = transpose(initialStates);
    await this.#lanesInThread(states, inputs, lanes / 4);
    const finalStates = transpose(states);
    if (!equalBytes(new Uint8Array(finalStates.buffer, 0, midstates.length), midstates)) return undefined;
    context.set([...finalStates.subarray(-stateWords), 8 * lanes * segment]);
    return this.#finish(context, bytes);
  }

  #newContext(): Uint32Array {
    const context = new Uint32Array(contextWords);
    this.#init(context);
    return context;
  }

  /** Hashes the remaining bytes and returns the digest. */
  #finish(context: Uint32Array, bytes: Uint8Array, hashedBytes = lanes * segmentBytes(bytes)): ChunkId {
    const rest = bytes.subarray(hashedBytes);
    const digest = new Uint8Array(4 * stateWords);
    this.#update(context, rest, rest.length);
    this.#final(digest, context);
    return toHex(digest) as ChunkId;
  }
}

function segmentBytes({ length }: Uint8Array): number {
  return Math.floor(length / (lanes * blockBytes)) * blockBytes;
}

/** OpenSSL keeps the first words of all lanes together, then the second ones. */
function transpose(words: Uint32Array): Uint32Array {
  return words.map((_, at) => words[(at % lanes) * stateWords + Math.floor(at / lanes)] ?? 0);
}
