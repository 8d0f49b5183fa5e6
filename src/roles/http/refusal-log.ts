// Logs the requests that a node refused: address and route, never a credential. The log is rate-limited so that a flood
// cannot fill the disk; the metrics count the omitted refusals.

import type { Clock } from '../../base/clock.ts';
import { isOffshoreError } from '../../base/errors.ts';
import { limits, second } from '../../base/limits.ts';
import type { Logger } from '../../observe/log.ts';

const refusalCodes: ReadonlySet<string> = new Set([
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
  /** The address of each line written in that second. */
  #written: string[] = [];

  constructor(deps: { readonly log: Logger; readonly clock: Clock }) {
    this.#deps = deps;
  }

  /** Ignores errors that are not refusals. */
  note(
    error: unknown,
    request: { readonly route: string; readonly address: string; readonly user?: string | undefined },
  ): void {
    if (!isOffshoreError(error) || !refusalCodes.has(error.code)) return;
    const now = Math.floor(this.#deps.clock.monotonicMs() / second);
    if (now !== this.#second) [this.#second, this.#written] = [now, []];
    // One address gets at most half of the lines, so that its flood cannot hide other refusals.
    const linesForAddress = this.#written.filter((address) => address === request.address).length;
    if (linesForAddress >= limits.refusalsLoggedMax - this.#written.length) return;
    this.#written.push(request.address);
    this.#deps.log.warn('access.refused', { ...request, code: error.code });
  }
}
