// What a check adds up to: live chunks by how they stand, copies that nobody verified, and what is held for nothing. Pure but for its own counts.

import type { ChunkId, SeederId } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import { listsOf, type Layout } from '../../model/layout.ts';
import type { ClassCode } from '../../model/storage-class.ts';
import { judgeChunk, type ChunkRef, type ChunkStanding, type FoundPart } from './chunk-standing.ts';

/** A chunk that is not as its class promises. */
export interface Trouble extends ChunkRef, Pick<ChunkStanding, 'state' | 'losses'> {}

export interface Amount {
  readonly chunks: number;
  readonly bytes: number;
}

export interface Strays {
  /** Held and not live: uploads under way, or given up. */
  readonly fresh: number;
  /** Waiting for removal. */
  readonly condemned: number;
  /** Live, on a seeder that its partition does not name any more. */
  readonly unlisted: number;
}

export class CheckTally {
  readonly #by: { readonly layout: Layout; readonly isAway: (seeder: SeederId) => boolean };
  readonly strays = { fresh: 0, condemned: 0, unlisted: 0 };
  /** Known for good: a seeder that may have the rest does not answer. */
  readonly troubles = new Map<string, Trouble>();
  /** To be looked at again: perhaps they were on their way. */
  suspects: Trouble[] = [];
  looked: Amount = { chunks: 0, bytes: 0 };
  unverifiedCopies = 0;
  unhashedCopies = 0;
  /** Files whose chunks the trackers do not name to this user. */
  uncheckedFiles = 0;
  /** Troubles beyond those that are remembered. */
  unremembered = 0;

  constructor(by: { readonly layout: Layout; readonly isAway: (seeder: SeederId) => boolean }) {
    this.#by = by;
  }

  /** Live chunks, and everything that was found of them. */
  add(live: readonly ChunkRef[], parts: ReadonlyMap<ChunkId, readonly FoundPart[]>): void {
    for (const ref of live) {
      const standing = judgeChunk(ref, parts.get(ref.chunk) ?? [], this.#by);
      this.looked = { chunks: this.looked.chunks + 1, bytes: this.looked.bytes + ref.bytes };
      this.unverifiedCopies += standing.parts.filter(({ verifiedMs }) => verifiedMs === 0).length;
      this.unhashedCopies += standing.parts.filter(({ unhashed }) => unhashed === true).length;
      if (standing.state === 'full') continue;
      const trouble = { ...ref, state: standing.state, losses: standing.losses };
      if (standing.away.length > 0) this.#remember(trouble);
      else if (this.suspects.length < limits.chunksRememberedMax) this.suspects.push(trouble);
      else this.unremembered += 1;
    }
  }

  /** Parts found in a range of ids of which `live` are all that is live. */
  addStrays(classCode: ClassCode, live: ReadonlySet<ChunkId>, parts: Iterable<FoundPart>): void {
    for (const { chunk, seeder, liveness } of parts) {
      if (live.has(chunk)) {
        const lists = listsOf(this.#by.layout, classCode, chunk);
        if (lists?.now.includes(seeder) !== true && lists?.before.includes(seeder) !== true) this.strays.unlisted += 1;
      } else if (liveness === 'condemned') this.strays.condemned += 1;
      else this.strays.fresh += 1;
    }
  }

  /** The second look at a suspect, under the layout of that moment. */
  confirm(ref: ChunkRef, parts: readonly FoundPart[], layout: Layout): void {
    const { state, losses } = judgeChunk(ref, parts, { ...this.#by, layout });
    if (state !== 'full') this.#remember({ ...ref, state, losses });
  }

  #remember(trouble: Trouble): void {
    if (this.troubles.size < limits.chunksRememberedMax) this.troubles.set(troubleKey(trouble), trouble);
    else this.unremembered += 1;
  }
}

export function troubleKey(ref: Pick<ChunkRef, 'classCode' | 'chunk'>): string {
  return `${ref.classCode}/${ref.chunk}`;
}
