// The points that a gateway holds open, each with its index in memory and its metadata in a temporary file. A point
// goes on loading when a request for it is cancelled, so a retry after a proxy's timeout does not start again.

import { anySignal, orAborted } from '../../../async/abort.ts';
import { within } from '../../../async/deadline.ts';
import type { Clock } from '../../../base/clock.ts';
import { isOffshoreError, OffshoreError } from '../../../base/errors.ts';
import { limits } from '../../../base/limits.ts';

interface Entry<Point> {
  readonly loaded: Promise<Point>;
  readonly closing: AbortController;
  users: number;
  cancelExpiry: () => void;
}

export class OpenPoints<Point extends { close(): Promise<void> }> {
  /** The least recently used comes first. */
  readonly #entries = new Map<string, Entry<Point>>();
  readonly #deps: { readonly clock: Clock; readonly stopping: AbortSignal };

  constructor(deps: { readonly clock: Clock; readonly stopping: AbortSignal }) {
    this.#deps = deps;
    deps.stopping.addEventListener('abort', () => {
      for (const [key, entry] of this.#entries) this.#close(key, entry);
    });
  }

  /** The point stays open until it is released. Throws `overloaded` if all places are in use. */
  async acquire(
    key: string,
    load: (signal: AbortSignal) => Promise<Point>,
    signal: AbortSignal,
  ): Promise<{ readonly point: Point; readonly release: () => void }> {
    const entry = this.#entries.get(key) ?? this.#open(key, load);
    this.#entries.delete(key);
    this.#entries.set(key, entry);
    entry.cancelExpiry();
    entry.users += 1;
    const release = (): void => {
      entry.users -= 1;
      if (entry.users === 0) void entry.loaded.then(() => this.#expireLater(key, entry), ignore);
    };
    try {
      return { point: await orAborted(entry.loaded, signal), release };
    } catch (error) {
      release();
      throw error;
    }
  }

  #open(key: string, load: (signal: AbortSignal) => Promise<Point>): Entry<Point> {
    const { clock, stopping } = this.#deps;
    if (this.#entries.size >= limits.backupOpenPointsMax) {
      const idle = [...this.#entries].find(([, { users }]) => users === 0);
      const message = `This gateway is already reading ${this.#entries.size} other points`;
      if (idle === undefined) throw new OffshoreError('overloaded', { hint: 'Try again later.' }, { message });
      this.#close(...idle);
    }
    const closing = new AbortController();
    const loaded = within(anySignal([stopping, closing.signal]), limits.backupLoadMsMax, clock, load).catch(
      (cause: unknown) => {
        if (!isOffshoreError(cause) || cause.details['timeoutMs'] !== limits.backupLoadMsMax) throw cause;
        const hint = 'Use the shell: offshore backup restore';
        throw new OffshoreError('timeout', { hint }, { cause, message: 'This backup takes too long to open' });
      },
    );
    const entry = { loaded, closing, users: 0, cancelExpiry: ignore };
    loaded.catch(() => this.#close(key, entry));
    return entry;
  }

  #expireLater(key: string, entry: Entry<Point>): void {
    entry.cancelExpiry();
    if (entry.users === 0 && !entry.closing.signal.aborted)
      entry.cancelExpiry = this.#deps.clock.schedule(limits.backupOpenPointIdleMs, () => this.#close(key, entry));
  }

  #close(key: string, entry: Entry<Point>): void {
    if (entry.closing.signal.aborted) return;
    this.#entries.delete(key);
    entry.cancelExpiry();
    entry.closing.abort();
    entry.loaded.then((point) => point.close()).catch(ignore);
  }
}

function ignore(): void {}
