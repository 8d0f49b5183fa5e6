// Versions of what changed here and is not told yet: above every index that was heard of, and below the next one. So whoever compares versions finds them in
// the order in which things happened.

import type { LogIndex } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import type { Operation } from '../../../model/operation.ts';

const step = 2 ** -20;

export class Versions {
  #last = 0;
  /** What became of those that were told. */
  readonly #told = new Map<LogIndex, LogIndex>();
  /** Versions that open drafts build on, by draft. They are not forgotten. */
  readonly #bases = new Map<object, LogIndex>();

  heard(index: LogIndex): void {
    this.#last = Math.max(this.#last, Math.floor(index));
  }

  next(): LogIndex {
    const next = this.#last + step;
    // A million changes within one index: the last ones have the same.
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

  /** Undefined: the draft has ended, or has no base. */
  noteBase(draft: object, version: LogIndex | undefined): void {
    if (version === undefined) this.#bases.delete(draft);
    else this.#bases.set(draft, version);
  }

  /** The version that the trackers know. One that was forgotten, or lost, is none of theirs. */
  realOf(version: LogIndex): LogIndex {
    return this.maybeRealOf(version) ?? (Math.floor(version) as LogIndex);
  }

  /** Undefined if it is not committed yet, or was forgotten or lost. */
  maybeRealOf(version: LogIndex): LogIndex | undefined {
    return Number.isInteger(version) ? version : this.#told.get(version);
  }

  /** An operation as it is sent to them. */
  real(operation: Operation): Operation {
    return expecting(operation, (version) => this.realOf(version));
  }

  /** An operation as it is judged here: what it expects may have been told since. */
  known(operation: Operation): Operation {
    return expecting(operation, (version) => this.#told.get(version) ?? version);
  }
}

function expecting(operation: Operation, versionOf: (version: LogIndex) => LogIndex): Operation {
  if (!('expect' in operation) || operation.expect?.kind !== 'version') return operation;
  return { ...operation, expect: { ...operation.expect, version: versionOf(operation.expect.version) } };
}
