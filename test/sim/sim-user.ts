// Somebody who works in the simulated cluster through the production client, one step after the other until told to stop. What a user is
// told is compared with what it knows; the first difference ends the seed.

import { assert } from '../../src/base/assert.ts';
import { isOffshoreError, messageOf } from '../../src/base/errors.ts';
import { seededRng, type Rng } from '../../src/base/rng.ts';
import { type Calls, openClient, type SimClient } from './client.ts';
import type { World } from './world.ts';

export interface UserOptions {
  readonly name: string;
  readonly timeoutMs: number;
  readonly calls?: Calls;
}

/** After any other error of a change nothing happened. */
const unsure = ['outcome-unknown', 'timeout', 'aborted'] as const;

export abstract class SimUser {
  readonly name: string;
  protected readonly world: World;
  protected readonly rng: Rng;
  protected client: SimClient;
  readonly #options: UserOptions;
  #state: 'working' | 'stopping' = 'working';
  #busy = 0;
  protected readonly thinkMsMax: number = 1500;
  operations = 0;

  constructor(options: UserOptions, world: World) {
    this.name = options.name;
    this.world = world;
    this.#options = options;
    this.client = openClient(options.name, options, world);
    this.rng = seededRng(world.rng() * 2 ** 32);
  }

  get idle(): boolean {
    return this.#busy === 0;
  }

  /** No further step begins. */
  stop(): void {
    this.#state = 'stopping';
  }

  async start(): Promise<void> {
    while (this.#state === 'working') {
      await this.#track(() => this.step());
      await this.client.process.wait('think', this.rng() * this.thinkMsMax);
    }
  }

  /** A look at everything that it knows. Faults are over: what must be there is there, and can be read. */
  readBack(): Promise<void> {
    return this.#track(() => this.lookBack().catch((error: unknown) => {
      assert(!isOffshoreError(error), `durable chunks: everything can be read when all is well: ${messageOf(error)} ${JSON.stringify(isOffshoreError(error) ? error.details : {})}`);
      throw error;
    }));
  }

  protected abstract step(): Promise<void>;

  protected abstract lookBack(): Promise<void>;

  /** Its process dies, whatever was under way; another one goes on. */
  protected startAnew(): void {
    const { process } = this.client;
    process.die();
    this.world.died(process, 'process');
    this.client = openClient(this.name, this.#options, this.world);
  }

  protected note(what: string, path: string, said: string): void {
    this.world.trace.note(this.world.nowMs, this.name, what, () => `${path}: ${said}`);
  }

  async #track(work: () => Promise<void>): Promise<void> {
    this.#busy += 1;
    await work().catch((error: unknown) => this.world.violated(error));
    this.#busy -= 1;
  }
}

/** Whether a change that failed so may have happened, or happen yet. */
export function isUnsure(error: unknown): boolean {
  return unsure.some((code) => isOffshoreError(error, code));
}
