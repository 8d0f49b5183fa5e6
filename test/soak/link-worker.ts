// Somebody without this program, who has two links: gets parts of a film, and sends files into a directory. What the gateway took must be there.

import { createHash, randomBytes } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { KiB, MiB } from '../../src/base/limits.ts';
import { randomInt } from '../../src/base/rng.ts';
import type { LiveCluster } from '../cluster/live-cluster.ts';
import { rest } from './saboteur.ts';
import type { Worker, WorkerDeps } from './worker.ts';

const film = randomBytes(6 * MiB);
const restMs = 300;
const patienceMs = 60_000;
const inbox = '/inbox';

export class LinkWorker implements Worker {
  readonly #deps: WorkerDeps & { readonly cluster: LiveCluster };
  readonly #links: { readonly film: string; readonly inbox: string };
  /** SHA-256 of what was taken since the last look, by name. */
  readonly #sent = new Map<string, string>();
  #names = 0;

  static async begin(deps: WorkerDeps & { readonly cluster: LiveCluster }): Promise<LinkWorker> {
    const { cluster } = deps;
    await cluster.must(['mkdir', inbox]);
    await writeFile(cluster.path('film'), film);
    await cluster.must(['put', cluster.path('film'), '/film']);
    const share = async (...words: readonly string[]): Promise<string> => (await cluster.must(['share', '--expires', '30d', ...words])).stdout.trim();
    return new LinkWorker(deps, { film: await share('/film'), inbox: await share('--method', 'PUT', inbox) });
  }

  private constructor(deps: WorkerDeps & { readonly cluster: LiveCluster }, links: { readonly film: string; readonly inbox: string }) {
    this.#deps = deps;
    this.#links = links;
  }

  async run(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      await (this.#deps.rng() < 0.7 ? this.#get() : this.#send());
      await rest(restMs, signal);
    }
  }

  async judge(): Promise<number> {
    const { cluster, wrong } = this.#deps;
    if (await this.#get() !== 206) wrong('a download link failed on a healthy cluster');
    if (await this.#send() !== 201) wrong('an upload link failed on a healthy cluster');
    const names = [...this.#sent.keys()];
    if (names.length > 0) {
      const { stdout } = await cluster.must(['checksum', ...names.map((name) => `${inbox}/${name}`)]);
      for (const [name, hash] of this.#sent) if (!stdout.includes(`${hash}  ${inbox}/${name}\n`)) wrong(`${inbox}/${name} does not match the file uploaded through the link`);
    }
    await cluster.must(['rm', '-rf', `${inbox}/*`]);
    this.#sent.clear();
    return names.length;
  }

  async #get(): Promise<number | undefined> {
    const start = randomInt(this.#deps.rng, 0, film.length - 1);
    const end = Math.min(film.length, start + randomInt(this.#deps.rng, 1, 2 * MiB));
    return this.#ask('get by link', this.#links.film, { headers: { range: `bytes=${start}-${end - 1}` } }, (status, body) => {
      if (status === 206 && !film.subarray(start, end).equals(body)) this.#deps.wrong(`the gateway returned the wrong content for bytes ${start} to ${end}`);
    });
  }

  async #send(): Promise<number | undefined> {
    this.#names += 1;
    const name = `sent-${this.#names}`;
    const body = randomBytes(randomInt(this.#deps.rng, 0, 300 * KiB));
    return this.#ask('put by link', `${this.#links.inbox}${name}`, { method: 'PUT', body }, (status) => {
      if (status === 201) this.#sent.set(name, createHash('sha256').update(body).digest('hex'));
    });
  }

  /** Answers the status. A body that breaks off is a failure like a refusal. */
  async #ask(what: string, url: string, init: RequestInit, look: (status: number, body: Buffer) => void): Promise<number | undefined> {
    try {
      const response = await fetch(url, { ...init, signal: AbortSignal.timeout(patienceMs) });
      look(response.status, Buffer.from(await response.arrayBuffer()));
      this.#deps.count(what, response.ok ? 'ok' : String(response.status));
      return response.status;
    } catch (error) {
      this.#deps.count(what, error instanceof Error ? error.name : String(error));
      return undefined;
    }
  }
}
