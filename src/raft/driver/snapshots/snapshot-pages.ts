// Asks another tracker for the pages of a state it holds. Keys are sorted and the state is pinned there, so that any page can be asked for
// again. It outlasts short failures; what it throws means that this fetch is over for now.

import { backoffMs } from '../../../async/backoff.ts';
import { unlessStalled } from '../../../async/deadline.ts';
import { sleep } from '../../../async/sleep.ts';
import { concatBytes, toHex } from '../../../base/bytes.ts';
import type { Clock } from '../../../base/clock.ts';
import { DecodeError } from '../../../base/codec.ts';
import { isOffshoreError, OffshoreError } from '../../../base/errors.ts';
import type { NodeId } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import type { Rng } from '../../../base/rng.ts';
import { pathTo } from '../../../protocol/routes.ts';
import type { Send } from '../../../protocol/send.ts';
import { decodeSnapshotPage, type SnapshotPage } from './snapshot-page.ts';

export interface SnapshotPagesDeps {
  readonly clock: Clock;
  readonly rng: Rng;
  readonly send: Send;
  readonly self: NodeId;
  readonly urlOf: (peer: NodeId) => string | undefined;
}

/** A pinned state and who holds it. */
export interface PageSource {
  readonly peer: NodeId;
  readonly id: string;
}

const backoff = { baseMs: 100, capMs: 2000 };
const passing = ['unreachable', 'timeout', 'bad-answer'] as const;

export class SnapshotPages {
  readonly #deps: SnapshotPagesDeps;

  constructor(deps: SnapshotPagesDeps) {
    this.#deps = deps;
  }

  /** The page after a key. Throws `snapshot-gone` when the state is not held any more. */
  async after(source: PageSource, last: Uint8Array | undefined, signal: AbortSignal): Promise<SnapshotPage> {
    for (let failures = 0; ; failures += 1) {
      try {
        return await unlessStalled(signal, limits.requestTimeoutMs, this.#deps.clock, (inner) => this.#ask(source, last, inner));
      } catch (error) {
        if (signal.aborted || failures >= limits.snapshotPageRetries || !passing.some((code) => isOffshoreError(error, code))) throw error;
        await sleep(backoffMs(backoff, failures, this.#deps.rng), this.#deps.clock, signal);
      }
    }
  }

  async #ask(source: PageSource, last: Uint8Array | undefined, signal: AbortSignal): Promise<SnapshotPage> {
    const url = this.#deps.urlOf(source.peer);
    if (url === undefined) throw new OffshoreError('unreachable', { peer: source.peer });
    const query = { peer: this.#deps.self, after: last === undefined ? undefined : toHex(last) };
    const answer = await this.#deps.send({ to: url, method: 'GET', path: pathTo('snapshot', { id: source.id }, query), headers: {}, body: [] }, signal);
    if (answer.status === 410) throw new OffshoreError('snapshot-gone', { id: source.id });
    if (answer.status !== 200) throw new OffshoreError('bad-answer', { status: answer.status });
    return decodePage(concatBytes(answer.body));
  }
}

function decodePage(bytes: Uint8Array): SnapshotPage {
  try {
    return decodeSnapshotPage(bytes);
  } catch (error) {
    if (error instanceof DecodeError) throw new OffshoreError('bad-answer', {}, { cause: error });
    throw error;
  }
}
