// Decides when a folder's user is notified: once for each new thing to look at, and at most once a minute. Being
// offline is no news, and neither is a file that is still being written.

import type { CancelTimer, Clock } from '../base/clock.ts';
import { syncLimits as limits } from '../base/limits/sync.ts';
import type { FolderStatus } from '../model/synced-folder.ts';

export interface NewsDeps {
  readonly clock: Clock;
  notify(title: string, text: string): void;
}

export class FolderNews {
  readonly #folder: string;
  readonly #deps: NewsDeps;
  readonly #told = new Set<string>();
  #untold: string[] = [];
  #cancelRest: CancelTimer | undefined;

  constructor(folder: string, deps: NewsDeps) {
    this.#folder = folder;
    this.#deps = deps;
  }

  take({ state, problem, notes }: FolderStatus): void {
    const current = new Map(
      notes.map(({ kind, path, text }) => [`${kind} ${path}`, path === '' ? text : `${path}: ${text}`]),
    );
    if (state === 'stopped' && problem !== undefined) current.set(problem.text, `Sync has stopped. ${problem.text}`);
    for (const [key, text] of current) if (!this.#told.has(key) && !key.startsWith('busy ')) this.#untold.push(text);
    // A failure has no note while it is being retried.
    if (state === 'up-to-date' || state === 'waiting') this.#told.clear();
    for (const key of current.keys()) this.#told.add(key);
    if (this.#cancelRest === undefined) this.#tell();
  }

  close(): void {
    this.#cancelRest?.();
  }

  #tell(): void {
    const [first, ...others] = this.#untold;
    this.#untold = [];
    this.#cancelRest = undefined;
    if (first === undefined) return;
    const more = others.length === 0 ? '' : ` (and ${others.length} more)`;
    this.#deps.notify(`OFFSHORE: ${this.#folder}`, `${first}${more}. To see what to do: offshore folder`);
    this.#cancelRest = this.#deps.clock.schedule(limits.notificationMs, () => this.#tell());
  }
}
