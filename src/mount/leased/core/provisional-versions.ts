// Provisional versions for uncommitted changes. They are fractions between the highest known log index and the next, so
// comparing versions gives the order in which the changes happened.

import type { LogIndex } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import type { Operation } from '../../../model/operation.ts';

const step = 2 ** -20;

export class ProvisionalVersions {
  #last = 0;
  /** The log index at which each provisional version was committed. */
  readonly #committed = new Map<LogIndex, LogIndex>();
  /** The base version of each open draft. These are never evicted from `#committed`. */
  readonly #bases = new Map<object, LogIndex>();

  observe(index: LogIndex): void {
    this.#last = Math.max(this.#last, Math.floor(index));
  }

  next(): LogIndex {
    const next = this.#last + step;
    // After a million changes within one index, further changes share a version.
    if (Math.floor(next) === Math.floor(this.#last)) this.#last = next;
    return this.#last as LogIndex;
  }

  recordCommit(version: LogIndex, index: LogIndex): void {
    this.#committed.set(version, index);
    if (this.#committed.size <= 2 * limits.mountUntoldMax + this.#bases.size) return;
    const bases = new Set(this.#bases.values());
    for (const oldest of [...this.#committed.keys()].slice(0, -limits.mountUntoldMax)) {
      if (!bases.has(oldest)) this.#committed.delete(oldest);
    }
  }

  /** `version` is undefined if the draft is closed or has no base. */
  setBase(draft: object, version: LogIndex | undefined): void {
    if (version === undefined) this.#bases.delete(draft);
    else this.#bases.set(draft, version);
  }

  /**
   * The version as the trackers know it. For an evicted or lost version, the result is not the node's version at the
   * trackers.
   */
  committedOf(version: LogIndex): LogIndex {
    return this.maybeCommittedOf(version) ?? (Math.floor(version) as LogIndex);
  }

  /** Undefined if the version is not committed yet, or was evicted or lost. */
  maybeCommittedOf(version: LogIndex): LogIndex | undefined {
    return Number.isInteger(version) ? version : this.#committed.get(version);
  }

  /** Rewrites an operation's expected version for sending to the trackers. */
  forTrackers(operation: Operation): Operation {
    return mapExpectedVersion(operation, (version) => this.committedOf(version));
  }

  /** Rewrites an operation's expected version for local validation: that version may have been committed since. */
  forCache(operation: Operation): Operation {
    return mapExpectedVersion(operation, (version) => this.#committed.get(version) ?? version);
  }
}

function mapExpectedVersion(operation: Operation, versionOf: (version: LogIndex) => LogIndex): Operation {
  if (!('expect' in operation) || operation.expect?.kind !== 'version') return operation;
  return { ...operation, expect: { ...operation.expect, version: versionOf(operation.expect.version) } };
}
