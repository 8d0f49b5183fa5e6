// Follows a path lookup through directories that the user may not search. That is allowed only straight down, to a
// directory that is shared with the user. Every other lookup fails alike, whether or not its names exist.

import type { Ino } from '../../../../base/ids.ts';
import type { Dirent } from '../records/records-names.ts';
import type { GrantResolver } from './grant-resolver.ts';

export class Passage {
  readonly #grants: GrantResolver | undefined;
  /** The closed directory that the lookup is in. */
  #current: Ino | undefined;

  constructor(grants: GrantResolver | undefined) {
    this.#grants = grants;
  }

  /** False while the lookup has not arrived at a shared directory. */
  get isComplete(): boolean {
    return this.#current === undefined;
  }

  /** Whether the lookup may continue with this entry of `parent`. */
  admits({ parent, entry, isSearchable }: PassageStep): boolean {
    if (isSearchable && this.isComplete) return true;
    if (this.#grants === undefined || entry?.kind !== 'directory' || (this.#current ?? parent) !== parent) return false;
    this.#current = this.#grants.isGranted(entry.ino) ? undefined : entry.ino;
    return true;
  }
}

interface PassageStep {
  readonly parent: Ino;
  readonly entry: Pick<Dirent, 'ino' | 'kind'> | undefined;
  readonly isSearchable: boolean;
}
