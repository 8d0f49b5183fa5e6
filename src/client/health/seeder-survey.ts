// Asks seeders what they hold, for one command: a few questions at once, and who does not answer is not asked again and is remembered as away.
// It never turns a missing answer into "holds nothing".

import { forEachLimit } from '../../async/for-each-limit.ts';
import type { Clock } from '../../base/clock.ts';
import { isOffshoreError } from '../../base/errors.ts';
import type { ChunkId, NodeName, SeederId } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import { listsOf, seederById, type Layout, type SeederInfo } from '../../model/layout.ts';
import { formatStorageClass, fromClassCode, type ClassCode } from '../../model/storage-class.ts';
import { headerNames, jsonType } from '../../protocol/headers.ts';
import { encodeJson } from '../../protocol/json-body.ts';
import { pathTo } from '../../protocol/routes.ts';
import { type FindHeldRequest, type HeldAnswer, heldAnswer } from '../../protocol/seeder-api.ts';
import type { Message, Send } from '../../protocol/send.ts';
import { mustParse } from '../../protocol/schema/matches-schema.ts';
import type { ClusterIdentity } from '../../rpc/cluster-identity.ts';
import type { ChunkRef, FoundPart } from '../core/chunk-standing.ts';
import { mustSucceed, sendWithin } from '../../rpc/send-within.ts';

export type Verify = 'nothing' | 'bytes';
export type PartsOfChunks = ReadonlyMap<ChunkId, readonly FoundPart[]>;

export interface SurveyDeps {
  readonly identity: ClusterIdentity;
  readonly send: Send;
  readonly clock: Clock;
}

interface Question {
  readonly seeder: SeederInfo;
  readonly chunks: ChunkId[];
  bytes: number;
}

export class SeederSurvey {
  readonly #verify: Verify;
  readonly #deps: SurveyDeps;
  readonly #away = new Map<SeederId, NodeName>();
  /** Copies that were read and found damaged. */
  damaged = 0;

  constructor(options: { readonly verify: Verify }, deps: SurveyDeps) {
    this.#verify = options.verify;
    this.#deps = deps;
  }

  readonly isAway = (seeder: SeederId): boolean => this.#away.has(seeder);

  get away(): readonly NodeName[] {
    return [...this.#away.values()].sort();
  }

  /** Who holds each of the chunks, of all that their partitions name. */
  async find(chunks: readonly ChunkRef[], layout: Layout, signal: AbortSignal): Promise<PartsOfChunks> {
    const found = new Map<ChunkId, FoundPart[]>();
    for (const classCode of new Set(chunks.map((each) => each.classCode))) {
      const storageClass = formatStorageClass(fromClassCode(classCode));
      const questions = toQuestions(chunks.filter((each) => each.classCode === classCode), layout, this.#verify);
      await forEachLimit(questions, limits.surveyAsksMax, async ({ seeder, chunks: named }, inner) => {
        const body: FindHeldRequest = { storageClass, chunks: named, verify: this.#verify };
        const message = { method: 'POST', path: pathTo('findHeld'), body: [encodeJson(body)] } as const;
        addParts(found, seeder, await this.#ask(seeder, message, inner));
      }, signal);
    }
    return found;
  }

  /** All that seeders hold of a class with ids in (after, through], live or not. */
  async list(classCode: ClassCode, range: { readonly after: ChunkId | undefined; readonly through: ChunkId | undefined }, layout: Layout, signal: AbortSignal): Promise<PartsOfChunks> {
    const found = new Map<ChunkId, FoundPart[]>();
    const seeders = layout.seeders.filter(({ state }) => state !== 'removed');
    await forEachLimit(seeders, limits.surveyAsksMax, async (seeder, inner) => {
      let { after } = range;
      do {
        const query = { class: formatStorageClass(fromClassCode(classCode)), after, through: range.through, verify: this.#verify };
        const answer = await this.#ask(seeder, { method: 'GET', path: pathTo('held', {}, query), body: [] }, inner);
        addParts(found, seeder, answer);
        after = answer?.next;
      } while (after !== undefined);
    }, signal);
    return found;
  }

  async #ask(seeder: SeederInfo, message: Pick<Message, 'method' | 'path' | 'body'>, signal: AbortSignal): Promise<HeldAnswer | undefined> {
    if (this.isAway(seeder.id)) return undefined;
    const { identity } = this.#deps;
    // Looking after data is no traffic of clients, for which repair would make room.
    const headers = { ...identity.headers(), [headerNames.contentType]: jsonType, [headerNames.purpose]: 'upkeep' };
    try {
      const answer = await sendWithin({ to: seeder.url, headers, ...message }, this.#verify === 'bytes' ? limits.requestTimeoutMs : limits.touchMs, this.#deps, signal);
      identity.check(answer, seeder.name);
      const held = mustParse(mustSucceed(answer, seeder.name), heldAnswer, seeder.name);
      this.damaged += held.damaged;
      return held;
    } catch (error) {
      if (signal.aborted || !isOffshoreError(error)) throw error;
      this.#away.set(seeder.id, seeder.name);
      return undefined;
    }
  }
}

/** One question a seeder and as many chunks as it answers for at once. */
function toQuestions(chunks: readonly ChunkRef[], layout: Layout, verify: Verify): readonly Question[] {
  const questions: Question[] = [];
  const open = new Map<SeederId, Question>();
  for (const { classCode, chunk, bytes } of chunks) {
    const lists = listsOf(layout, classCode, chunk);
    for (const id of new Set([...(lists?.now ?? []), ...(lists?.before ?? [])])) {
      const seeder = seederById(layout, id);
      if (seeder === undefined || seeder.state === 'removed') continue;
      let question = open.get(id);
      const isFull = question !== undefined && (question.chunks.length >= limits.findChunksMax || (verify === 'bytes' && question.bytes + bytes > limits.verifyBytesMax));
      if (question === undefined || isFull) {
        question = { seeder, chunks: [], bytes: 0 };
        questions.push(question);
        open.set(id, question);
      }
      question.chunks.push(chunk);
      question.bytes += bytes;
    }
  }
  return questions;
}

function addParts(found: Map<ChunkId, FoundPart[]>, seeder: SeederInfo, answer: HeldAnswer | undefined): void {
  for (const part of answer?.held ?? []) {
    const known = found.get(part.chunk);
    if (known === undefined) found.set(part.chunk, [{ ...part, seeder: seeder.id }]);
    else known.push({ ...part, seeder: seeder.id });
  }
}
