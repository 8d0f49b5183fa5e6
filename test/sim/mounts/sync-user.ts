// Runs a workload on a series of mounts. Each mount crashes, has its lease recalled, or is partitioned until another
// client takes over. That client must then see everything that the workload synced.

import { isOffshoreError, messageOf } from '../../../src/base/errors.ts';
import { limits } from '../../../src/base/limits.ts';
import { randomInt } from '../../../src/base/rng.ts';
import { openClient, readWhole, type SimClient } from '../client.ts';
import { SimUser } from '../sim-user.ts';
import { SimMount } from './sim-mount.ts';
import { type FoundFile, SyncProgram } from './sync-program.ts';

const { signal } = new AbortController();

export class SyncUser extends SimUser {
  readonly #programs = new Map<string, SyncProgram>();
  protected override readonly thinkMsMax = 200;

  protected async step(): Promise<void> {
    const directory = `${this.name}-${this.operations++}`;
    const options = { timeoutMs: 10_000, chunkBytes: limits.mountHeldFileBytesMax };
    const machine = openClient(`${this.name}-mount`, options, this.world);
    await this.#unlessFailed(this.#work(directory, machine));
    machine.process.die();
    this.world.died(machine.process, 'machine');
    await this.#unlessFailed(this.#check(directory));
  }

  protected async lookBack(): Promise<void> {
    for (const directory of this.#programs.keys()) await this.#check(directory);
  }

  async #work(directory: string, machine: SimClient): Promise<void> {
    const path = `/${directory}`;
    await machine.files.run([{ kind: 'make-directory', path, mode: 0o755, parents: 'must-exist' }], { signal });
    const program = new SyncProgram(await SimMount.enter(directory, machine, this.rng() * 2 ** 32), this.rng);
    this.#programs.set(directory, program);
    for (let steps = randomInt(this.rng, 4, 30); steps > 0; steps -= 1) {
      await program.step();
      await machine.process.wait('works', this.rng() < 0.05 ? 1200 : this.rng() * 40);
    }
    const dice = this.rng();
    if (dice < 0.2) return this.#check(directory);
    if (dice < 0.5) return this.#cutOff(directory, program, machine);
    this.#unlessFailed(program.step()).catch((error: unknown) => this.world.violated(error));
    await machine.process.wait('dies', this.rng() * (dice < 0.8 ? 10 : 1500));
  }

  /** Delays the journal record of an `fsync` until after the lease has expired. */
  async #cutOff(directory: string, program: SyncProgram, { process }: SimClient): Promise<void> {
    await program.syncAll();
    const cut = this.world.requests.holdBack((from) => from === process.name);
    const syncing = this.#unlessFailed(program.writeAndSync());
    await this.#check(directory).finally(cut.release);
    await syncing;
    await process.wait('continues', 1500);
  }

  async #check(directory: string): Promise<void> {
    const mustFit = this.#programs.get(directory)?.expect();
    if (mustFit === undefined) return;
    const { files } = this.client;
    const found: FoundFile[] = [];
    for await (const { name, node } of files.list(`/${directory}`, signal)) {
      const path = `/${directory}/${name}`;
      const bytes = await readWhole(files, path);
      // Skip the check if the directory changed: the last request of a mount without a lease can arrive late.
      if (bytes === undefined || (await files.stat(path, 'never', signal)).ino !== node.ino) return;
      found.push({ name, ino: node.ino, bytes });
    }
    this.note('check', directory, found.map(({ name, bytes }) => `${name} ${bytes.length}`).join());
    mustFit(found);
  }

  async #unlessFailed(work: Promise<void>): Promise<void> {
    await work.catch((error: unknown) => {
      if (!isOffshoreError(error)) throw error;
      this.note('fails', '', messageOf(error));
    });
  }
}
