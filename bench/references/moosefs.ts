// MooseFS 3 on this machine: a master, and three chunkservers that can sync as our seeders do. Between its daemons it refuses 127.0.0.1.

import { copyFile, mkdir, readFile, writeFile } from 'node:fs/promises';
import type { Bench } from '../harness/bench.ts';
import type { MountOptions } from '../harness/mount.ts';
import { OwnNetwork, ownNetworkPackages } from '../harness/own-network.ts';
import { copies, MountedReference, type ReferenceOptions } from './mounted-reference.ts';
import { portsOfReferences } from './ports.ts';

export const moosefsPackages = ['moosefs-master', 'moosefs-chunkserver', 'moosefs-client', ...ownNetworkPackages] as const;

const emptyMetadata = '/var/lib/mfs/metadata.mfs.empty';

export class Moosefs extends MountedReference {
  readonly #network = new OwnNetwork();

  static start(bench: Bench, options: ReferenceOptions): Promise<Moosefs> {
    return new Moosefs(bench, options).startOrDispose();
  }

  override async mount(name?: string): Promise<string> {
    const point = await super.mount(name);
    // It asks the master itself.
    await this.bench.clients.run({ name: 'mfssetgoal', ...this.#network.enter({ program: 'mfssetgoal', args: [String(copies), point] }) });
    return point;
  }

  override async [Symbol.asyncDispose](): Promise<void> {
    await super[Symbol.asyncDispose]();
    this.#network[Symbol.dispose]();
  }

  protected async startDaemons(): Promise<void> {
    await this.#startMaster();
    for (let number = 1; number <= copies; number += 1) await this.#startChunkserver(number);
  }

  protected async mountOptionsFor(point: string): Promise<MountOptions> {
    return { name: 'mfsmount', point, ...this.#network.enter({ program: 'mfsmount', args: ['-f', '-H', this.#network.host, '-P', String(this.#port + 2), '-o', 'mfsnice=0', point] }) };
  }

  get #port(): number {
    return portsOfReferences(this.bench) + 30;
  }

  async #startMaster(): Promise<void> {
    const data = `${this.options.folder}/master`;
    await mkdir(data, { recursive: true });
    await copyFile(emptyMetadata, `${data}/metadata.mfs`);
    await writeFile(`${data}/exports.cfg`, `${this.#network.host} / rw,alldirs,admin,maproot=0:0\n`);
    await writeFile(`${data}/topology.cfg`, '');
    await this.#startDaemon('mfsmaster', 'mfsmaster', data, {
      EXPORTS_FILENAME: `${data}/exports.cfg`, TOPOLOGY_FILENAME: `${data}/topology.cfg`, MATOML_LISTEN_HOST: this.#network.host, MATOML_LISTEN_PORT: this.#port, MATOCS_LISTEN_HOST: this.#network.host,
      MATOCS_LISTEN_PORT: this.#port + 1, MATOCL_LISTEN_HOST: this.#network.host, MATOCL_LISTEN_PORT: this.#port + 2,
    });
  }

  async #startChunkserver(number: number): Promise<void> {
    const data = `${this.options.folder}/chunkserver-${number}`;
    await mkdir(`${data}/disk`, { recursive: true });
    await writeFile(`${data}/hdd.cfg`, `${data}/disk\n`);
    await this.#startDaemon(`mfschunkserver-${number}`, 'mfschunkserver', data, {
      HDD_CONF_FILENAME: `${data}/hdd.cfg`, HDD_FSYNC_BEFORE_CLOSE: this.options.closedFiles === 'stored' ? 1 : 0, MASTER_HOST: this.#network.host, MASTER_PORT: this.#port + 1, CSSERV_LISTEN_HOST: this.#network.host, CSSERV_LISTEN_PORT: this.#port + 2 + number,
    });
  }

  async #startDaemon(name: string, program: string, data: string, options: Readonly<Record<string, string | number>>): Promise<void> {
    const all = { WORKING_USER: 'root', WORKING_GROUP: 'root', DATA_PATH: data, NICE_LEVEL: 0, ...options };
    await writeFile(`${data}/daemon.cfg`, Object.entries(all).map(([key, value]) => `${key} = ${value}\n`).join(''));
    const log = `${this.options.folder}/${name}.log`;
    const isReady = async (): Promise<boolean> => /initialized properly/.test(await readFile(log, 'utf8'));
    await this.startDaemon({ name, ...this.#network.enter({ program, args: ['-f', '-c', `${data}/daemon.cfg`, 'start'] }), log, isReady });
  }
}
