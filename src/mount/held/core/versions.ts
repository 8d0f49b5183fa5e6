// Provisional versions for uncommitted changes. They are fractions between the highest known log index and the next, so
// comparing versions gives the order in which the changes happened.

import type { LogIndex } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import type { Operation } from '../../../model/operation.ts';

const step = 2 ** -20;

export class Versions {
  #last = 0;
  /** The log index at which each provisional version was committed. */
  readonly #told = new Map<LogIndex, LogIndex>();
  /** The base version of each open draft. These are never evicted from `#committed`. */
  readonly #bases = new Map<object, LogIndex>();

  heard(index: LogIndex): void {
    this.#last = Math.max(this.#last, Math.floor(index));
  }

  next(): LogIndex {
    const next = this.#last + step;
    // After a million changes within one index, further changes share a version.
    if (Math.floor(next) === Math.floor(this.#last)) this.#last = next;
    return this.#last as LogIndex;
  }

  told(version: LogIndex, index: LogIndex): void {
    this.#told.set(version, index);
    if (this.#told.size <= 2 * limits.mountUntoldMax + this.#bases.size) return;
    const bases = new Set(this.#bases.values());
    for (const oldest of [...this.#told.keys()].slice(0, -limits.mountUntoldMax)) {
      if (!bases.has(oldest)) this.#told.delete(oldest);
    }
  }

  /** `version` is undefined if the draft is closed or has no base. */
  noteBase(draft: object, version: LogIndex | undefined): void {
    if (version === undefined) this.#bases.delete(draft);
    else this.#bases.set(draft, version);
  }

  /**
   * The version as the trackers know it. For an evicted or lost version, the result is not the node's version at the
   * trackers.
   */
  realOf(version: LogIndex): LogIndex {
    return this.maybeRealOf(version) ?? (Math.floor(version) as LogIndex);
  }

  /** Undefined if the version is not committed yet, or was evicted or lost. */
  maybeRealOf(version: LogIndex): LogIndex | undefined {
    return Number.isInteger(version) ? version : this.#told.get(version);
  }

  /** Rewrites an operation's expected version for sending to the trackers. */
  real(operation: Operation): Operation {
    return expecting(operation, (version) => this.realOf(version));
  }

  /** Rewrites an operation's expected version for local validation: that version may have been committed since. */
  known(operation: Operation): Operation {
    return expecting(operation, (version) => this.#told.get(version) ?? version);
  }
}

function expecting(operation: Operation, versionOf: (version: LogIndex) => LogIndex): Operation {
  if (!('expect' in operation) || operation.expect?.kind !== 'version') return operation;
  return { ...operation, expect: { ...operation.expect, version: versionOf(operation.expect.version) } };
}
