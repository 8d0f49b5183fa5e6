// A process that could not sync a file does not write to it again (G7): what the kernel forgot would lie before what comes after it.

import { assert } from '../../../src/base/assert.ts';

export class FailedFiles {
  readonly #paths = new Set<string>();

  failed(path: string): void {
    this.#paths.add(path);
  }

  /** Another process may: it looks at what is there first. */
  restarted(): void {
    this.#paths.clear();
  }

  wrote(who: string, path: string): void {
    assert(!this.#paths.has(path), `nothing is written after a failed sync: ${who} goes on with ${path}`);
  }
}
