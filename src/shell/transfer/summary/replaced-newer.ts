// Records the files that a tree transfer replaced although the target was newer, usually because someone else had
// edited it.

import { limits } from '../../../base/limits.ts';
import { quoteName } from '../../failure.ts';

export class ReplacedNewer {
  count = 0;
  readonly #paths: string[] = [];

  add(path: string): void {
    this.count += 1;
    if (this.#paths.length < limits.newerFilesNamedMax) this.#paths.push(path);
  }

  get names(): string {
    const more = this.count - this.#paths.length;
    return `${this.#paths.map(quoteName).join(', ')}${more > 0 ? ` and ${more} more` : ''}`;
  }

  /** Fields for the JSON summary. Empty if no newer file was replaced. */
  get fields(): object {
    return this.count === 0 ? {} : { newerReplaced: this.count, newerPaths: this.#paths };
  }
}
