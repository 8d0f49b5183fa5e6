// What every row of the benchmark gets: how much to do, where, and how to say how far it is.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import type { Clients } from './clients.ts';
import { fillerName, fillFreeMemory } from './free-memory.ts';
import { installPackages, type Package } from './packages.ts';

export interface Sizes {
  readonly rounds: number;
  /** Of a large file. */
  readonly mib: number;
  /** Of a tree of small ones. */
  readonly files: number;
  /** On metadata, a round. */
  readonly operations: number;
  readonly inodes: number;
  /** What lies free before a turn: little, as on a machine that has worked for a while, or whatever it is. */
  readonly memory: 'filled' | 'as it is';
}

export const fullSizes: Sizes = { rounds: 5, mib: 1024, files: 10_000, operations: 12_800, inodes: 10_000_000, memory: 'filled' };
export const quickSizes: Sizes = { rounds: 2, mib: 16, files: 200, operations: 320, inodes: 10_000, memory: 'as it is' };

/** Of an operation on metadata, ours and the reference's: so many clients at once wait for each other where the machine has much else to do. */
export const answerMsMax = 120_000;

/** What a row may have on the disks at any time. */
const diskGiBMax = 20;
/** Of that, for files that are kept beside the cluster, and for segments that wait to be filled. */
const spareGiB = 6;

export interface BenchOptions extends Sizes {
  /** Empty, and removed after the row; temporary folders of everything that runs are made in it. */
  readonly folder: string;
  readonly basePort: number;
  readonly signal: AbortSignal;
  readonly clients: Clients;
  readonly say: (line: string) => void;
  /** The program of an earlier release, which the rows of mounts then time too. */
  readonly earlier?: string | undefined;
}

export class Bench {
  readonly sizes: Sizes;
  readonly folder: string;
  readonly basePort: number;
  readonly signal: AbortSignal;
  readonly clients: Clients;
  readonly say: (line: string) => void;
  readonly earlier: string | undefined;
  readonly #packages = new Map<string, Package>();

  constructor({ folder, basePort, signal, clients, say, earlier, ...sizes }: BenchOptions) {
    this.earlier = earlier;
    this.sizes = sizes;
    this.folder = folder;
    this.basePort = basePort;
    this.signal = signal;
    this.clients = clients;
    this.say = say;
  }

  /** Debian's packages that the row used. */
  get packages(): readonly Package[] {
    return [...this.#packages.values()];
  }

  /** Throws `Unavailable` when one of them cannot be had here. */
  install(names: readonly string[]): void {
    for (const each of installPackages(names, this.say)) this.#packages.set(each.name, each);
  }

  /** How many rounds one cluster serves before a fresh one takes its place: what is uploaded stays, and the disks are not for us alone. */
  stints(storedGiBEachRound: number): readonly number[] {
    const atOnce = Math.max(1, Math.floor((diskGiBMax - spareGiB) / storedGiBEachRound));
    const { rounds } = this.sizes;
    return Array.from({ length: Math.ceil(rounds / atOnce) }, (_, stint) => Math.min(atOnce, rounds - stint * atOnce));
  }

  /** Nobody pays for what somebody else wrote or gave back before. */
  async settle(): Promise<void> {
    await once(spawn('sync', ['-f', this.folder], { stdio: 'ignore' }), 'close');
    if (this.sizes.memory === 'filled') await fillFreeMemory(`${this.folder}/${fillerName}`, this.signal);
  }
}
