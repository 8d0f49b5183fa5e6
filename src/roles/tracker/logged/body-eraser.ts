// After `gc run --now`, every tracker erases the small bodies that have passed through its log and its state, as the
// seeders erase chunks. A tracker that is down or short of space does so when it can.

import { sleep } from '../../../async/sleep.ts';
import type { Clock } from '../../../base/clock.ts';
import { limits } from '../../../base/limits.ts';
import { decodeUtf8, encodeUtf8 } from '../../../base/utf8.ts';
import { errorFields, type Logger } from '../../../observe/log.ts';
import type { FileIo } from '../../../storage/file-io.ts';
import { loggedOf } from '../../../storage/meta/core/content/logged-bodies.ts';
import { AssertionError } from '../../../base/assert.ts';
import { orAborted } from '../../../async/abort.ts';
import type { WakeUps } from '../duties/wake-ups.ts';
import { metaMachine, type TrackerRaft } from '../tracker-raft.ts';
import type { TrackerStores } from './tracker-stores.ts';

export interface BodyEraserDeps {
  readonly raft: TrackerRaft;
  readonly stores: Pick<TrackerStores, 'erase'>;
  readonly wakeUps: WakeUps;
  readonly files: FileIo;
  readonly clock: Clock;
  readonly log: Logger;
}

export class BodyEraser {
  /** The state's `eraseThrough` at the start of the last erasure. */
  erasedThrough = 0;
  readonly #path: string;
  readonly #deps: BodyEraserDeps;

  constructor({ data }: { readonly data: string }, deps: BodyEraserDeps) {
    this.#path = `${data}/erased`;
    this.#deps = deps;
  }

  async run(signal: AbortSignal): Promise<void> {
    const { raft, wakeUps, files, clock, log } = this.#deps;
    const wanted = (): number => (raft.isRunning ? loggedOf(metaMachine(raft).rows).eraseThrough : 0);
    const isDue = (): boolean => wanted() > this.erasedThrough;
    this.erasedThrough = Number(decodeUtf8((await files.readFile(this.#path)) ?? new Uint8Array())) || 0;
    while (!signal.aborted) {
      try {
        if (!isDue()) await wakeUps.sleep(limits.passRestMsMax, isDue, signal);
        else if (raft.status().disk === 'ample') await this.#erase(wanted(), signal);
      } catch (error) {
        if (error instanceof AssertionError) throw error;
        if (!signal.aborted) log.warn('duty.failed', { duty: 'erase', ...errorFields(error) });
      }
      if (!signal.aborted && isDue()) await sleep(limits.jobPollMs, clock, signal).catch(() => undefined);
    }
  }

  async #erase(through: number, signal: AbortSignal): Promise<void> {
    const { raft, stores, files, clock } = this.#deps;
    // The log drops whole blocks, and one with an earlier entry can extend to its present end.
    const { last } = raft.status();
    while ((await raft.compactLog(signal)).through < Math.min(last, raft.status().last))
      await sleep(limits.jobPollMs, clock, signal);
    metaMachine(raft).releaseIdlePin();
    await orAborted(stores.erase(), signal);
    await files.replaceFile(this.#path, encodeUtf8(String(through)));
    this.erasedThrough = through;
  }
}
