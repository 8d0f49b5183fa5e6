// Acknowledged chunks are where the answers said (G1): a copy counts when it is durable with its stamp, a write reaches `min` of them, and
// whatever a file refers to is on the disk of somebody, as long as no more was lost than the copies allow.

import { assert, mustExist } from '../../../src/base/assert.ts';
import { concatBytes } from '../../../src/base/bytes.ts';
import { decodeUtf8 } from '../../../src/base/utf8.ts';
import type { LogIndex } from '../../../src/base/ids.ts';
import type { Receipt } from '../../../src/client/remote-files.ts';
import { classCode, fromClassCode, neededOf, parseStorageClass, shardNumbers, slotsOf, type ClassCode } from '../../../src/model/storage-class.ts';
import { headerNames } from '../../../src/protocol/headers.ts';
import { pathTo } from '../../../src/protocol/routes.ts';
import type { StoredChunk, TouchAnswer, TouchRequest } from '../../../src/protocol/seeder-api.ts';
import type { Answer, Message } from '../../../src/protocol/send.ts';
import type { ClassChunk } from '../../../src/storage/meta/core/records/records-content.ts';
import { chunkOfPath } from './chunk-path.ts';
import type { HeldBook } from './held-book.ts';
import type { KnownChunk, StateBook } from './state-book.ts';

export interface Holder {
  readonly name: string;
  readonly held: HeldBook;
  /** What its former disks held until they were exchanged. */
  readonly lost: readonly HeldBook[];
}

export interface DurableChunksDeps {
  readonly state: StateBook;
  readonly holders: () => readonly Holder[];
}

export class DurableChunks {
  readonly #deps: DurableChunksDeps;

  constructor(deps: DurableChunksDeps) {
    this.#deps = deps;
  }

  /** `answer` leaves the seeder `from` now. */
  answered(from: string, message: Message, answer: Answer): void {
    if (answer.status >= 300 || message.method === 'GET' || message.method === 'HEAD') return;
    const stamp = Number(message.headers[headerNames.stamp]) as LogIndex;
    const [path = '', query = ''] = message.path.split('?');
    const put = message.method === 'PUT' ? chunkOfPath(path) : undefined;
    if (put !== undefined) {
      this.#stored(from, parse(answer.body) as StoredChunk, put.classCode, stamp);
    } else if (path === pathTo('touch')) {
      const { storageClass, chunks } = parse(message.body) as TouchRequest;
      const { held } = parse(answer.body) as TouchAnswer;
      chunks.forEach((chunk, i) => { if (held[i] === true) this.#mustHave(from, from, { classCode: codeOf(storageClass), chunk }, stamp); });
    } else if (path === pathTo('pack')) {
      const storageClass = mustExist(new URLSearchParams(query).get('class') ?? undefined, 'a pack has a class');
      for (const stored of (parse(answer.body) as { readonly stored: readonly StoredChunk[] }).stored) this.#stored(from, stored, codeOf(storageClass), stamp);
    }
  }

  /** What a client is told after an upload: some loss is survived wherever a list has a second seeder. */
  receipt({ path, copies, lossesSurvived }: Receipt): void {
    const shortest = Math.min(...this.#deps.state.lists.partitions().map(({ lists }) => lists.now.length));
    assert(shortest < 2 || lossesSurvived > 0, `durable chunks: ${path} was acknowledged with ${copies} copies, and every list has ${shortest} seeders`);
  }

  /** Every chunk that a file refers to can be read from the disks. */
  isKept(chunk: KnownChunk, without?: Holder): boolean {
    const storageClass = fromClassCode(chunk.classCode);
    const holders = this.#deps.holders().filter((each) => each !== without);
    const shards = Array.from({ length: shardNumbers(storageClass, chunk.row.bytes) }, (_, shard) => ({ classCode: chunk.classCode, chunk: chunk.chunk, shard }));
    return shards.filter((key) => holders.some(({ held }) => held.holds(key))).length >= neededOf(storageClass, chunk.row.bytes);
  }

  mustBeKept(chunk: KnownChunk): void {
    assert(chunk.row.count === 0 || this.isKept(chunk), `durable chunks: a file refers to ${chunk.classCode}/${chunk.chunk}, and no disk has it`);
  }

  #stored(from: string, stored: StoredChunk, code: ClassCode, stamp: LogIndex): void {
    for (const name of stored.seeders) this.#mustHave(from, name, { classCode: code, chunk: stored.chunk }, stamp);
  }

  /** `from` says that `name` has it. Of another it may have heard so before that one's disk was exchanged: an answer can be under way for long. */
  #mustHave(from: string, name: string, chunk: ClassChunk, stamp: LogIndex): void {
    const holder = this.#deps.holders().find((each) => each.name === name);
    if (holder === undefined) return;
    const books = name === from ? [holder.held] : [holder.held, ...holder.lost];
    const shards = Array.from({ length: slotsOf(fromClassCode(chunk.classCode)) }, (_, shard) => ({ ...chunk, shard }));
    const durable = Math.max(...books.flatMap((book) => shards.map((key) => book.stampOf(key) ?? -1)));
    assert(durable >= stamp, `durable chunks: an answer counts a copy of ${chunk.chunk} with stamp ${stamp} at ${name}, whose disk has ${durable < 0 ? 'none' : durable}`);
  }
}

function codeOf(storageClass: string): ClassCode {
  return classCode(mustExist(parseStorageClass(storageClass), 'the seeder understood the class'));
}

function parse(body: readonly Uint8Array[]): unknown {
  return JSON.parse(mustExist(decodeUtf8(concatBytes(body)), 'JSON is text'));
}
