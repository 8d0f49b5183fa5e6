// A client that keeps writing new files, and remembers when each was begun and how it was acknowledged.

import { randomInt } from '../../../src/base/rng.ts';
import { ignoreOffshoreError, messageOf, type OffshoreError } from '../../../src/base/errors.ts';
import { fileOf } from '../../support/fake-client.ts';
import { openClient } from '../client.ts';
import type { World } from '../world.ts';

export interface WrittenFile {
  readonly path: string;
  readonly body: Uint8Array;
  /** In the world's time. */
  readonly begunMs: number;
  readonly index: number;
  readonly term: number | undefined;
}

export class Writer {
  readonly acknowledged: WrittenFile[] = [];
  isStopped = false;

  constructor(name: string, world: World) {
    this.#run(name, world).catch((error: unknown) => world.violated(error));
  }

  async #run(name: string, world: World): Promise<void> {
    const { files, process } = openClient(name, { timeoutMs: 15_000, chunkBytes: 2048 }, world);
    const note = (error: unknown): undefined => {
      world.trace.note(
        world.nowMs,
        name,
        'fails',
        () => `${messageOf(error)} ${JSON.stringify((error as OffshoreError).details)}`,
      );
      ignoreOffshoreError(error);
    };
    for (let count = 1; !this.isStopped; count++) {
      const body = Uint8Array.from({ length: 1500 }, () => randomInt(world.rng, 0, 255));
      const [path, begunMs] = [`/${name}-${count}`, world.nowMs];
      const { signal } = new AbortController();
      const { index } = (await files.upload(fileOf(body), path, { signal }).catch(note)) ?? {};
      if (index !== undefined) this.acknowledged.push({ path, body, begunMs, index, term: termOf(index, world) });
      await process.wait('rest', randomInt(world.rng, 100, 900));
    }
  }
}

/** The term of a committed entry. */
function termOf(index: number, { trackers }: World): number | undefined {
  return trackers.find(({ tracker }) => (tracker?.raft.status().applied ?? 0) >= index)?.log.termAt(index);
}
