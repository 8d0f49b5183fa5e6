// Duty of the leader: moves small bodies from the state into bundles on the seeders (docs/decisions/0320). A body
// leaves the state only by the command that names its bundle, which is proposed once that bundle is durable.

import { mustExist } from '../../../base/assert.ts';
import { concatBytes } from '../../../base/bytes.ts';
import { limits } from '../../../base/limits.ts';
import { type ClassCode, formatStorageClass, fromClassCode } from '../../../model/storage-class.ts';
import type { Leadership } from '../../../raft/driver/raft-status.ts';
import type { RelocatedFile } from '../../../storage/meta/core/command.ts';
import { fromLog, loggedFact, loggedOf, loggedTable } from '../../../storage/meta/core/content/logged-bodies.ts';
import { readU64, u64 } from '../../../storage/meta/core/records/key.ts';
import { contentTable } from '../../../storage/meta/core/records/records-content.ts';
import type { PinnedView } from '../../../storage/meta/pinned-view.ts';
import type { Duty } from '../duties/duty.ts';
import { ReplayChunks, type ReplayChunksDeps } from '../journal/replay-chunks.ts';
import type { Proposer } from '../proposer.ts';
import { metaMachine, readLocal } from '../tracker-raft.ts';
import { MoveSchedule } from './move-schedule.ts';

export type BodyMoverDeps = ReplayChunksDeps & { readonly proposer: Pick<Proposer, 'one'> };

interface LoggedBody {
  readonly content: number;
  readonly classCode: ClassCode;
  readonly bytes: Uint8Array;
}

export class BodyMover implements Duty {
  readonly name = 'move-bodies';
  readonly restMs = limits.loggedMoveRestMs;
  readonly wokenBy = [loggedFact];
  readonly #deps: BodyMoverDeps;
  readonly #schedule = new MoveSchedule();
  /** The content at which the next scan begins. It skips the bodies that cannot be moved, and LevelDB's tombstones. */
  #from = 0;

  constructor(deps: BodyMoverDeps) {
    this.#deps = deps;
  }

  async round(_leadership: Leadership, signal: AbortSignal): Promise<number | undefined> {
    const { raft, clock } = this.#deps;
    for (;;) {
      const waitMs = this.#schedule.waitMs(loggedOf(metaMachine(raft).rows).bytes, clock.monotonicMs());
      if (waitMs !== 0) return waitMs;
      const bodies = await readLocal(raft, (queries) => queries.pinned((view) => readBodies(view, this.#from)));
      this.#from = (bodies.at(-1)?.content ?? -1) + 1;
      // Behind a full bundle there may be more that are due.
      if (bodies.length > 0 && bodies.length < limits.bundleFilesMax) this.#schedule.noteMove();
      const classes = [...new Set(bodies.map(({ classCode }) => classCode))];
      const moves = classes.map((code) =>
        this.#move(
          code,
          bodies.filter(({ classCode }) => classCode === code),
          signal,
        ),
      );
      for (const move of await Promise.allSettled(moves)) {
        if (move.status === 'fulfilled') continue;
        this.#schedule.noteFailure(clock.monotonicMs());
        throw move.reason;
      }
    }
  }

  async #move(classCode: ClassCode, bodies: readonly LoggedBody[], signal: AbortSignal): Promise<void> {
    const chunks = await ReplayChunks.open(formatStorageClass(fromClassCode(classCode)), this.#deps, signal);
    const bundle = await chunks.storeChunk(concatBytes(bodies.map(({ bytes }) => bytes)), signal);
    let end = 0;
    const files = bodies.map(({ content, bytes }): RelocatedFile => {
      end += bytes.length;
      return { content, from: fromLog, offset: end - bytes.length };
    });
    const { stamp } = chunks.target;
    await this.#deps.proposer.one({ kind: 'relocate', classCode, bundle, stamp, files }, signal, 'frees');
  }
}

/** As many as fit one bundle. */
async function readBodies(view: PinnedView, from: number): Promise<readonly LoggedBody[]> {
  let total = 0;
  const rows = (await view.scan(loggedTable, { from: u64(from) }, limits.bundleFilesMax)).filter(({ row }) => {
    total += row.bytes;
    return total <= limits.bundleBytesMax;
  });
  const numbers = rows.map(({ body }) => readU64(body, 0));
  const contents = await view.getMany(contentTable, numbers);
  return rows.map(({ body, row: { classCode } }, at) => {
    const stored = contents[at];
    const bytes = mustExist(stored?.kind === 'inline' ? stored.bytes : undefined, 'a logged body is in the state');
    return { content: readU64(body, 0), classCode, bytes };
  });
}
