// The owner of an encrypted simulated cluster: turns encryption on, and rotates the disk keys whenever the last change
// has finished, so that faults strike conversions, rotations and the time between them.

import { assert } from '../../src/base/assert.ts';
import { ignoreOffshoreError } from '../../src/base/errors.ts';
import { randomInt, type Rng } from '../../src/base/rng.ts';
import { openClient } from './client.ts';
import type { World } from './world.ts';

export class KeyOwner {
  hasBegun = false;
  isFinished = false;
  #isStopping = false;
  readonly #world: World;

  constructor(world: World) {
    this.#world = world;
  }

  async run(authorityKey: string, rng: Rng): Promise<void> {
    const { files, process } = openClient('owner', { timeoutMs: 10_000 }, this.#world);
    const { signal } = new AbortController();
    const step = async (): Promise<void> => {
      const { encryption, secret } = await files.status(signal);
      if (secret?.copy === 'unsaved') await files.access.checkSecret(authorityKey, signal);
      if (encryption !== undefined && encryption.phase !== 'done') return;
      this.isFinished = this.#isStopping && encryption !== undefined;
      if (!this.#isStopping)
        await files.access.encrypt({ action: encryption === undefined ? 'on' : 'rotate', mode: 'run' }, signal);
      this.hasBegun = true;
    };
    while (!this.isFinished) {
      await process.wait('rest', this.hasBegun && !this.#isStopping ? randomInt(rng, 500, 4000) : 500);
      await step().catch(ignoreOffshoreError);
    }
  }

  stop(): void {
    this.#isStopping = true;
  }

  /** Call once it has finished. */
  checkSeeders(): void {
    for (const { name, held } of this.#world.seeders)
      assert(!held.keyIds().has(undefined), `encrypted at rest: ${name} has a record in clear`);
  }
}
