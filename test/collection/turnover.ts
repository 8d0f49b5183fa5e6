// The same contents over and over under new names, the old names removed at the same time: every chunk is condemned again and again while
// somebody sends it. Readers take what was just published; other clients write and tell how long that takes them.

import { concatBytes, equalBytes } from '../../src/base/bytes.ts';
import type { TreeFile } from '../../src/client/remote-files.ts';
import type { Operation } from '../../src/model/operation.ts';
import type { LiveCluster } from '../cluster/live-cluster.ts';
import { Load, type Latencies } from '../large-state/load.ts';
import { processClient } from '../support/process-client.ts';

export interface TurnoverFigures {
  readonly files: number;
  readonly uploadSeconds: number;
  /** Removing all of the first tree while all of it is uploaded again. */
  readonly turnoverSeconds: number;
  readonly filesRead: number;
  /** After the second tree was removed too: until the trash was empty, and until seeders had their space back. */
  readonly trashSeconds: number;
  readonly spaceSeconds: number;
  readonly chunksHeld: { readonly full: number; readonly end: number };
  readonly writers: { readonly alone: Latencies; readonly duringTurnover: Latencies; readonly duringCollection: Latencies };
}

interface TurnoverDeps {
  readonly cluster: LiveCluster;
  readonly say: (line: string) => void;
  readonly wrong: (what: string) => void;
}

const perFolder = 1000;
const readers = 3;
/** On a machine that others keep busy a hundred thousand files take long. */
const patient = { timeoutMs: 7_200_000 };
const never = new AbortController().signal;

export class Turnover {
  readonly #files: number;
  readonly #deps: TurnoverDeps;
  readonly #client: ReturnType<typeof processClient>;

  constructor(options: { readonly files: number }, deps: TurnoverDeps) {
    this.#files = options.files;
    this.#deps = deps;
    this.#client = processClient(deps.cluster.trackerUrls, { timeoutMs: 120_000 });
  }

  async run(): Promise<TurnoverFigures> {
    const { cluster, say, wrong } = this.#deps;
    const load = new Load(cluster.trackerUrls);
    try {
      const uploadSeconds = await seconds(() => this.#upload('/first', () => undefined));
      const full = await this.#chunksHeld();
      say(`${this.#files} files uploaded in ${uploadSeconds} s`);
      // A grace shorter than a batch under way would have it sent for ever.
      const grace = `${Math.max(2, Math.round(this.#files / 1000))}s`;
      for (const [name, value] of [['history-age', '1s'], ['collect-grace', grace], ['quarantine', '0s']] as const) await cluster.must(['config', 'set', name, value]);
      load.take();
      await new Promise((resolve) => setTimeout(resolve, 10_000));
      const alone = load.take();

      const published = { count: 0, state: 'growing' as 'growing' | 'complete' };
      const reading = Promise.all(Array.from({ length: readers }, () => this.#read(published)));
      const turnoverSeconds = await seconds(() => Promise.all([this.#remove('/first'), this.#upload('/second', (count) => { published.count = count; })]));
      published.state = 'complete';
      const filesRead = (await reading).reduce((sum, each) => sum + each, 0);
      const duringTurnover = load.take();
      say(`removed and uploaded again in ${turnoverSeconds} s; ${filesRead} files read meanwhile`);
      await cluster.must(['gc', 'run'], patient);
      const checked = await cluster.run(['fsck', '/second'], patient);
      if (checked.code !== 0) wrong(`fsck exits ${checked.code}: ${checked.stdout.slice(-1000)}${checked.stderr.slice(-1000)}`);

      await cluster.must(['config', 'set', 'history-age', '7d']);
      await cluster.must(['config', 'set', 'collect-grace', '1d']);
      await cluster.must(['rm', '-r', '/second']);
      load.take();
      const trashSeconds = await seconds(() => cluster.must(['trash', 'empty', '--yes'], patient));
      const spaceSeconds = await seconds(() => cluster.must(['gc', 'run', '--now'], patient));
      const duringCollection = load.take();
      const end = await this.#chunksHeld();
      if (end > 0) wrong(`${end} chunks are still held`);
      return { files: this.#files, uploadSeconds, turnoverSeconds, filesRead, trashSeconds, spaceSeconds, chunksHeld: { full, end }, writers: { alone, duringTurnover, duringCollection } };
    } finally {
      await load.end();
      for (const failure of load.failures) wrong(failure);
      await this.#client.close();
    }
  }

  async #upload(top: string, onCount: (files: number) => void): Promise<void> {
    let count = 0;
    for await (const outcome of this.#client.files.uploadTree(this.#tree(top), { signal: never, parents: 'make' })) {
      if (!outcome.ok) this.#deps.wrong(`${outcome.path}: ${outcome.error.message}`);
      count += 1;
      onCount(count);
    }
  }

  async *#tree(top: string): AsyncGenerator<TreeFile, void, undefined> {
    for (let i = 0; i < this.#files; i += 1) {
      const body = bodyOf(i);
      yield { path: pathOf(top, i), attributes: {}, source: { kind: 'file', bytes: body.length, read: async (offset, length) => body.subarray(offset, offset + length) } };
    }
  }

  /** One by one, as a script would: each is a removal with a history of its own. */
  async #remove(top: string): Promise<void> {
    for (let at = 0; at < this.#files; at += perFolder) {
      const operations = Array.from({ length: Math.min(perFolder, this.#files - at) }, (_, i): Operation => ({ kind: 'remove', path: pathOf(top, at + i), what: 'file' }));
      for (const outcome of await this.#client.files.run(operations, { signal: never })) if (!outcome.ok) this.#deps.wrong(`remove: ${outcome.code}`);
    }
  }

  /** Files come in about the order of their numbers: one that is not there yet is no mistake, anything else is. */
  async #read(published: { readonly count: number; readonly state: 'growing' | 'complete' }): Promise<number> {
    let read = 0;
    for (let turn = 0; published.state === 'growing'; turn += 1) {
      const i = Math.floor((published.count * ((turn * 37) % 100)) / 100);
      const path = pathOf('/second', i);
      try {
        const file = await this.#client.files.open(path, never);
        const parts: Uint8Array[] = [];
        for await (const part of file.read({ start: 0, end: file.node.bytes }, { signal: never })) parts.push(part);
        if (!equalBytes(concatBytes(parts), bodyOf(i))) this.#deps.wrong(`${path} has the wrong content`);
        read += 1;
      } catch (error) {
        if (!(error instanceof Error && 'code' in error && error.code === 'not-found')) this.#deps.wrong(`${path}: ${String(error)}`);
        await new Promise((resolve) => setTimeout(resolve, 20));
      }
    }
    return read;
  }

  /** By the seeder that has the most. */
  async #chunksHeld(): Promise<number> {
    const { seeders } = await this.#client.files.status(never);
    return Math.max(...seeders.map(({ chunks }) => chunks ?? 0));
  }
}

function pathOf(top: string, i: number): string {
  return `${top}/${Math.floor(i / perFolder)}/${i}`;
}

/** More than an inline file takes. */
function bodyOf(i: number): Uint8Array {
  return new TextEncoder().encode(`${i} `.repeat(Math.ceil(1500 / `${i} `.length)));
}

async function seconds(work: () => Promise<unknown>): Promise<number> {
  const startMs = performance.now();
  await work();
  return Math.round((performance.now() - startMs) / 100) / 10;
}
