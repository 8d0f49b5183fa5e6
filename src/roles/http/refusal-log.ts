// Writes down whom a node refused: address and route, never a credential. A flood of refusals fills no disk: the metrics count what the log leaves out.

import type { Clock } from '../../base/clock.ts';
import { isOffshoreError } from '../../base/errors.ts';
import { limits, second } from '../../base/limits.ts';
import type { Logger } from '../../observe/log.ts';

const refusals: ReadonlySet<string> = new Set([
  'permission-denied',
  'key-refused',
  'ticket-refused',
  'invitation-refused',
  'link-refused',
  'member-removed',
]);

export class RefusalLog {
  readonly #deps: { readonly log: Logger; readonly clock: Clock };
  #second = 0;
  #written = 0;

  constructor(deps: { readonly log: Logger; readonly clock: Clock }) {
    this.#deps = deps;
  }

  /** Passes over errors that are no refusals. */
  note(
    error: unknown,
    request: { readonly route: string; readonly address: string; readonly user?: string | undefined },
  ): void {
    if (!isOffshoreError(error) || !refusals.has(error.code)) return;
    const now = Math.floor(this.#deps.clock.monotonicMs() / second);
    this.#written = now === this.#second ? this.#written + 1 : 1;
    this.#second = now;
    if (this.#written <= limits.refusalsLoggedMax)
      this.#deps.log.warn('access.refused', { ...request, code: error.code });
  }
}
