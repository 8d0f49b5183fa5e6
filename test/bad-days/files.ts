// The files that the laptop has written, and which of them the cluster must have.

import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import type { Home } from './home.ts';

interface WrittenFile {
  readonly content: Buffer;
  /** A file is `settled` once the cluster has been healthy with it. Only those must survive a recovery. */
  state: 'unacknowledged' | 'acknowledged' | 'settled';
}

export class Files {
  readonly #home: Home;
  readonly #files = new Map<string, WrittenFile>();
  #names = 0;

  constructor(home: Home) {
    this.#home = home;
  }

  get count(): number {
    return this.#files.size;
  }

  /** Resolves with the output if the write failed. */
  async write(timeout = '8s'): Promise<string | undefined> {
    const name = `file${++this.#names}`;
    const file: WrittenFile = {
      content: randomBytes([100, 30_000, 700_000][this.#names % 3] ?? 0),
      state: 'unacknowledged',
    };
    this.#files.set(name, file);
    writeFileSync(`${this.#home.laptop.home}/${name}`, file.content);
    const { code, text } = await this.#home.run(['put', name, `/files/${name}`, `--timeout=${timeout}`]);
    if (code === 0) file.state = 'acknowledged';
    return code === 0 ? undefined : text;
  }

  /** `isRecent` files may be missing. No file may have other contents. */
  async verify(mayBeMissing: 'none' | 'recent'): Promise<void> {
    const home = this.#home;
    const copy = `${home.laptop.home}/copy`;
    rmSync(copy, { recursive: true, force: true });
    const { text } = await home.run(['get', '-r', '/files', copy]);
    for (const [name, file] of this.#files) {
      if (existsSync(`${copy}/${name}`)) {
        assert.ok(readFileSync(`${copy}/${name}`).equals(file.content), `${name} has other contents`);
        file.state = 'settled';
        continue;
      }
      const mayBeLost = file.state === 'unacknowledged' || (file.state === 'acknowledged' && mayBeMissing === 'recent');
      assert.ok(mayBeLost, `${name} is lost, although it was ${file.state}: ${text}`);
      this.#files.delete(name);
    }
  }
}
