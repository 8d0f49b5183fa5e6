// Runs a workload on a series of mounts. Each mount crashes, has its lease recalled, or is partitioned until another
// client takes over. That client must then see everything that the workload synced.

import { isOffshoreError, messageOf } from '../../../src/base/errors.ts';
import { limits } from '../../../src/base/limits.ts';
import { randomInt } from '../../../src/base/rng.ts';
import { openClient, readWhole, type SimClient } from '../client.ts';
import { SimUser } from '../sim-user.ts';
import { SimMount } from './sim-mount.ts';
import { type ObservedFile, FsyncWorkload } from './fsync-workload.ts';

const { signal } = new AbortController();

export class SyncUser extends SimUser {
  readonly #workloads = new Map<string, FsyncWorkload>();
  protected override readonly thinkMsMax = 200;

  protected async step(): Promise<void> {
    const directory = `${this.name}-${this.operations++}`;
    const options = { timeoutMs: 10_000, chunkBytes: limits.mountHeldFileBytesMax };
    const machine = openClient(`${this.name}-mount`, options, this.world);
    await this.#tolerateFailure(this.#work(directory, machine));
    machine.process.die();
    this.world.died(machine.process, 'machine');
    await this.#tolerateFailure(this.#check(directory));
  }

  protected async lookBack(): Promise<void> {
    for (const directory of this.#workloads.keys()) await this.#check(directory);
  }

  async #work(directory: string, machine: SimClient): Promise<void> {
    const path = `/${directory}`;
    await machine.files.run([{ kind: 'make-directory', path, mode: 0o755, parents: 'must-exist' }], { signal });
    const workload = new FsyncWorkload(await SimMount.start(directory, machine, this.rng() * 2 ** 32), this.rng);
    this.#workloads.set(directory, workload);
    for (let steps = randomInt(this.rng, 4, 30); steps > 0; steps -= 1) {
      await workload.step();
      await machine.process.wait('works', this.rng() < 0.05 ? 1200 : this.rng() * 40);
    }
    const roll = this.rng();
    if (roll < 0.2) return this.#check(directory);
    if (roll < 0.5) return this.#partition(directory, workload, machine);
    this.#tolerateFailure(workload.step()).catch((error: unknown) => this.world.violated(error));
    await machine.process.wait('dies', this.rng() * (roll < 0.8 ? 10 : 1500));
  }

  /** Delays the journal record of an `fsync` until after the lease has expired. */
  async #partition(directory: string, workload: FsyncWorkload, { process }: SimClient): Promise<void> {
    await workload.syncAll();
    const partition = this.world.requests.holdBack((from) => from === process.name);
    const syncing = this.#tolerateFailure(workload.writeAndSync());
    await this.#check(directory).finally(partition.release);
    await syncing;
    await process.wait('continues', 1500);
  }

  async #check(directory: string): Promise<void> {
    const validate = this.#workloads.get(directory)?.createValidator();
    if (validate === undefined) return;
    const { files } = this.client;
    const found: ObservedFile[] = [];
    for await (const { name, node } of files.list(`/${directory}`, signal)) {
      const path = `/${directory}/${name}`;
      const bytes = await readWhole(files, path);
      // Skip the check if the directory changed: the last request of a mount without a lease can arrive late.
      if (bytes === undefined || (await files.stat(path, 'never', signal)).ino !== node.ino) return;
      found.push({ name, ino: node.ino, bytes });
    }
    this.note('check', directory, found.map(({ name, bytes }) => `${name} ${bytes.length}`).join());
    validate(found);
  }

  async #tolerateFailure(work: Promise<void>): Promise<void> {
    await work.catch((error: unknown) => {
      if (!isOffshoreError(error)) throw error;
      this.note('fails', '', messageOf(error));
    });
  }
}
