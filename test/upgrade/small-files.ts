// The older release stores each small file in its own chunk. Clients of both releases must read these files correctly
// before, during and after the leader packs them into bundles.

import { randomBytes } from 'node:crypto';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { RemoteFiles } from '../../src/client/remote-files.ts';

type Offshore = (args: readonly string[]) => Promise<string>;

const count = 40;
const { signal } = new AbortController();

export class SmallFiles {
  readonly #texts = Array.from({ length: count }, (_, i) => `${i} ${randomBytes(1000 + 100 * i).toString('hex')}`);

  async put(older: Offshore, directory: string): Promise<void> {
    await mkdir(join(directory, 'small'));
    for (const [i, text] of this.#texts.entries()) await writeFile(join(directory, 'small', String(i)), text);
    await older(['put', '-r', join(directory, 'small'), '/small']);
  }

  async check(programs: readonly Offshore[], when: string): Promise<void> {
    for (const program of programs) {
      const texts = await program(['cat', ...this.#texts.map((_, i) => `/small/${i}`)]);
      if (texts !== this.#texts.join(''))
        throw new Error(`small files had the wrong content ${when} they were bundled`);
    }
  }

  /** Reads the files repeatedly until they share chunks. Returns the number of rounds. */
  async readUntilBundled(files: RemoteFiles, programs: readonly Offshore[]): Promise<number> {
    for (let reads = 1; ; reads += 1) {
      await this.check(programs, 'while');
      const chunks = new Set<string>();
      for (let i = 0; i < count; i += 1)
        for await (const { chunk } of files.places(`/small/${i}`, signal)) chunks.add(chunk);
      if (chunks.size < count / 2) return reads;
    }
  }
}
