// Three nginx servers that get the same file at once, as a client without a cluster would keep three copies.

import { readdir, rm } from 'node:fs/promises';
import type { Bench } from '../harness/bench.ts';
import type { Groups } from '../harness/process-usage.ts';
import { portsOfReferences } from './ports.ts';
import { Nginx } from './nginx.ts';

export class NginxTrio implements AsyncDisposable {
  readonly #servers: readonly Nginx[];
  readonly #bench: Bench;

  static async start(bench: Bench): Promise<NginxTrio> {
    const servers: Nginx[] = [];
    try {
      for (const number of [1, 2, 3]) servers.push(await Nginx.start({ name: `nginx-${number}`, folder: `${bench.folder}/nginx-${number}`, port: portsOfReferences(bench) + number }));
      return new NginxTrio(servers, bench);
    } catch (error) {
      await endAll(servers);
      throw error;
    }
  }

  private constructor(servers: readonly Nginx[], bench: Bench) {
    this.#servers = servers;
    this.#bench = bench;
  }

  get urls(): readonly string[] {
    return this.#servers.map(({ url }) => url);
  }

  get groups(): Groups {
    return new Map(this.#servers.flatMap((server) => [...server.groups]));
  }

  /** Returns when all three copies are on the disk. */
  async put(source: string, name: string): Promise<void> {
    await Promise.all(this.#servers.map(async ({ url, files }) => {
      await this.#bench.clients.run({ name: 'curl', program: 'curl', args: ['-sSf', '-T', source, `${url}/${name}`] });
      await this.#bench.clients.run({ name: 'sync', program: 'sync', args: ['-f', `${files}/${name}`] });
    }));
  }

  async clear(): Promise<void> {
    for (const { files } of this.#servers) for (const name of await readdir(files)) await rm(`${files}/${name}`, { recursive: true });
  }

  [Symbol.asyncDispose](): Promise<void> {
    return endAll(this.#servers);
  }
}

async function endAll(servers: readonly Nginx[]): Promise<void> {
  for (const server of servers) await server[Symbol.asyncDispose]();
}
