// Clients that write all the time, one operation after the other, and what that was like for them: before something happens, and during it.

import { encodeUtf8 } from '../../src/base/utf8.ts';
import { processClient } from '../support/process-client.ts';

export interface Latencies {
  readonly operations: number;
  readonly medianMs: number;
  readonly p99Ms: number;
  readonly slowestMs: number;
}

const writersCount = 4;

export class Load {
  readonly failures: string[] = [];
  readonly #clients: readonly ReturnType<typeof processClient>[];
  readonly #writers: Promise<void>;
  #state: 'running' | 'ending' = 'running';
  #tookMs: number[] = [];

  constructor(trackers: readonly string[], pauseMs = 20) {
    this.#clients = Array.from({ length: writersCount }, () => processClient(trackers));
    this.#writers = Promise.all(this.#clients.map((client, writer) => this.#write(client, writer, pauseMs))).then(() => undefined);
  }

  /** Since the last call. */
  take(): Latencies {
    const sorted = this.#tookMs.sort((left, right) => left - right);
    this.#tookMs = [];
    const at = (share: number): number => sorted[Math.min(sorted.length - 1, Math.floor(sorted.length * share))] ?? 0;
    return { operations: sorted.length, medianMs: at(0.5), p99Ms: at(0.99), slowestMs: at(1) };
  }

  async end(): Promise<void> {
    this.#state = 'ending';
    await this.#writers;
    for (const client of this.#clients) await client.close();
  }

  async #write(client: ReturnType<typeof processClient>, writer: number, pauseMs: number): Promise<void> {
    for (let at = 0; this.#state === 'running'; at += 1) {
      const path = `/load/${writer}/${at}`;
      const startMs = performance.now();
      const [outcome] = await client.files.run([{
        kind: 'publish', path, parents: 'make', attributes: {}, content: { kind: 'inline', bytes: encodeUtf8(path) },
      }], { signal: new AbortController().signal }).catch((error: unknown) => [{ ok: false as const, code: String(error) }]);
      this.#tookMs.push(performance.now() - startMs);
      if (outcome?.ok !== true) this.failures.push(`${path}: ${outcome?.code}`);
      await new Promise((resolve) => setTimeout(resolve, pauseMs));
    }
  }
}
