// A client that keeps files with real chunks in a directory of its own, through the production library, and knows what they must be. Where
// it was not told whether a change happened, either may be true, and it leaves the name alone from then on.

import { assert } from '../../src/base/assert.ts';
import { equalBytes } from '../../src/base/bytes.ts';
import { isOffshoreError, messageOf } from '../../src/base/errors.ts';
import { randomInt } from '../../src/base/rng.ts';
import type { TreeFile, UploadSource } from '../../src/client/remote-files.ts';
import { fileOf } from '../support/fake-client.ts';
import { drawBody, type ChunkSize } from './bodies.ts';
import { readWhole, requestSignal, type SimClient } from './client.ts';
import { isUnsure, SimUser, type UserOptions } from './sim-user.ts';
import type { World } from './world.ts';

/** What a path may hold; `undefined`: nothing. One element: it is known. */
type Expected = readonly (Uint8Array | undefined)[];

export interface FileClientOptions extends UserOptions {
  readonly chunkBytes: ChunkSize;
}

export class FileClient extends SimUser {
  readonly #chunkBytes: ChunkSize;
  readonly #expected = new Map<string, Expected>();
  readonly #isShared: boolean;
  /** Paths that the requests of this step use. */
  readonly #taken = new Set<string>();
  #named = 0;

  constructor(options: FileClientOptions, world: World) {
    super(options, world);
    this.#chunkBytes = options.chunkBytes;
    this.#isShared = options.calls === 'shared';
  }

  protected async lookBack(): Promise<void> {
    for (const path of this.#expected.keys()) await this.#read(path, 'must-answer');
  }

  /** A client that shares its calls makes several requests at once, each for another path. */
  protected async step(): Promise<void> {
    this.#taken.clear();
    await Promise.all(Array.from({ length: this.#isShared ? randomInt(this.rng, 1, 6) : 1 }, () => this.#request()));
  }

  #signal(): AbortSignal {
    return requestSignal(this.client, this.#isShared && this.rng() < 0.15, this.rng);
  }

  #request(): Promise<void> {
    const dice = this.rng();
    const old = this.#pickKnown();
    if (old !== undefined) this.#taken.add(old);
    if (dice < 0.4 || old === undefined) return this.#put(dice < 0.1 && old !== undefined ? old : this.#freshPath());
    if (dice < 0.5) return this.#isShared ? this.#put(this.#freshPath()) : this.#putTree();
    if (dice < 0.75) return this.#read(old, 'may-fail');
    if (dice < 0.85) return this.#rename(old);
    return this.#remove(old);
  }

  async #put(path: string): Promise<void> {
    const whole = drawBody(this.rng, this.#chunkBytes);
    const body = this.#isShared && this.rng() < 0.8 ? whole.subarray(0, randomInt(this.rng, 1100, 1500)) : whole;
    const source: UploadSource = fileOf(body);
    await this.#change('put', [[path, body]], async () => {
      const receipt = await this.client.files.upload(source, path, { parents: 'make', signal: this.#signal() });
      this.world.check(() => this.world.durable.receipt(receipt));
    });
  }

  /** Small files in packs. */
  async #putTree(): Promise<void> {
    const bodies = Array.from({ length: randomInt(this.rng, 2, 5) }, () => [this.#freshPath(), drawBody(this.rng, this.#chunkBytes)] as const);
    async function* files(): AsyncGenerator<TreeFile> {
      for (const [path, body] of bodies) yield { path, source: fileOf(body), attributes: {} };
    }
    this.operations += 1;
    for await (const outcome of this.client.files.uploadTree(files(), { parents: 'make', signal: new AbortController().signal })) {
      const body = bodies.find(([path]) => path === outcome.path)?.[1];
      this.note('put-in-pack', outcome.path, outcome.ok ? 'done' : messageOf(outcome.error));
      if (outcome.ok) this.#expected.set(outcome.path, [body]);
      else if (isUnsure(outcome.error)) this.#expected.set(outcome.path, [undefined, body]);
    }
  }

  #rename(from: string): Promise<void> {
    const to = this.#freshPath();
    const body = this.#expected.get(from)?.[0];
    return this.#change('rename', [[from, undefined], [to, body]], () => this.#run({ kind: 'rename', from, to, replace: 'never' }));
  }

  #remove(path: string): Promise<void> {
    return this.#change('remove', [[path, undefined]], () => this.#run({ kind: 'remove', path, what: 'file' }));
  }

  async #run(operation: Parameters<SimClient['files']['run']>[0][number]): Promise<void> {
    const [outcome] = await this.client.files.run([operation], { signal: this.#signal() });
    assert(outcome?.ok === true, `a client alone in its directory is obeyed: ${JSON.stringify({ operation, outcome })}`);
  }

  async #change(what: string, changes: readonly (readonly [string, Uint8Array | undefined])[], work: () => Promise<void>): Promise<void> {
    this.operations += 1;
    try {
      await work();
      this.note(what, changes[0]?.[0] ?? '', 'done');
      for (const [path, body] of changes) this.#expected.set(path, [body]);
    } catch (error) {
      if (!isOffshoreError(error)) throw error;
      this.note(what, changes[0]?.[0] ?? '', messageOf(error));
      if (isUnsure(error)) for (const [path, body] of changes) this.#expected.set(path, [...(this.#expected.get(path) ?? [undefined]), body]);
    }
  }

  async #read(path: string, patience: 'may-fail' | 'must-answer'): Promise<void> {
    const expected = this.#expected.get(path) ?? [undefined];
    this.operations += 1;
    const found = await readWhole(this.client.files, path, patience === 'may-fail' ? this.#signal() : undefined).catch((error: unknown) => {
      if (!isOffshoreError(error)) throw error;
      this.note('get', path, messageOf(error));
      assert(patience === 'may-fail', `durable chunks: ${path} can be read when all is well: ${messageOf(error)} ${JSON.stringify(error.details)}`);
      return 'failed' as const;
    });
    if (found === 'failed') return;
    this.note('get', path, found === undefined ? 'nothing' : `${found.length} bytes`);
    const fits = expected.some((each) => (each === undefined || found === undefined ? each === found : equalBytes(each, found)));
    assert(fits, `acknowledged files: ${path} has ${found?.length ?? 'no'} bytes, which nobody wrote there last`);
  }

  /** A file that is surely there. */
  #pickKnown(): string | undefined {
    const known = [...this.#expected].filter(([path, bodies]) => !this.#taken.has(path) && bodies.length === 1 && bodies[0] !== undefined).map(([path]) => path);
    return known[randomInt(this.rng, 0, Math.max(0, known.length - 1))];
  }

  #freshPath(): string {
    this.#named += 1;
    return `/${this.name}/${this.#named}`;
  }
}
