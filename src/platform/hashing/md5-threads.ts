// Computes the MD5 of large bodies on other threads, since it takes as long as all else that the main thread does with
// their bytes. The bytes are copied into a few shared buffers, which are reused.

import { Worker } from 'node:worker_threads';
import { registerReclaimableMemory } from '../../async/reclaimable-memory.ts';
import { OffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import { hashThreads } from '../hash-pool.ts';

// Source text, because a bundle and a single executable have no second file to start.
const threadSource = `
const { parentPort } = require('node:worker_threads');
const { createHash } = require('node:crypto');
const hashes = new Map();
parentPort.on('message', ({ id, bytes, isLast }) => {
  const hash = (hashes.get(id) ?? createHash('md5')).update(bytes);
  if (isLast) hashes.delete(id);
  else hashes.set(id, hash);
  parentPort.postMessage(isLast ? hash.digest('hex') : '');
});
`;

export class Md5Threads {
  #threads: Md5Thread[] = [];

  constructor() {
    registerReclaimableMemory(this);
  }

  /** Yields the parts of `body`, and then passes their MD5 to `onDigest`. */
  async *digest(body: AsyncIterable<Uint8Array>, onDigest: (hex: string) => void): AsyncGenerator<Uint8Array> {
    const thread = this.#leastBusy();
    const id = thread.open();
    const queued: Promise<unknown>[] = [];
    let [step, filled] = [thread.takeBuffer(), 0];
    let digest: Promise<string | undefined>;
    try {
      for await (const part of body) {
        for (let at = 0; at < part.length; ) {
          if (filled === step.length) {
            if (queued.push(thread.post(id, step, 'more')) > limits.md5StepsAheadMax) await queued.shift();
            [step, filled] = [thread.takeBuffer(), 0];
          }
          const taken = part.subarray(at, at + step.length - filled);
          // `set` copies into shared memory byte by byte.
          step.fill(taken, filled, filled + taken.length);
          filled += taken.length;
          at += taken.length;
        }
        yield part;
      }
    } finally {
      digest = thread.post(id, step.subarray(0, filled), 'last');
    }
    const hex = await digest;
    if (hex === undefined) throw new OffshoreError('aborted', { reason: 'hashing thread exited' });
    onDigest(hex);
  }

  /** Ends the threads that have no body; the next body starts another. */
  releaseMemory(): void {
    for (const thread of this.#threads) if (thread.bodies === 0) thread.stop();
  }

  #leastBusy(): Md5Thread {
    this.#threads = this.#threads.filter(({ isAlive }) => isAlive).sort((left, right) => left.bodies - right.bodies);
    const [least] = this.#threads;
    if (least !== undefined && (least.bodies === 0 || this.#threads.length >= hashThreads(1))) return least;
    const thread = new Md5Thread();
    this.#threads.push(thread);
    return thread;
  }
}

class Md5Thread {
  readonly #worker = new Worker(threadSource, { eval: true });
  readonly #free: Buffer[] = [];
  /** In the order of their messages. */
  readonly #waiting: ((digest: string | undefined) => void)[] = [];
  #ids = 0;
  bodies = 0;
  isAlive = true;

  constructor() {
    this.#worker.on('message', (digest: string) => this.#waiting.shift()?.(digest)).unref();
    this.#worker.on('error', () => this.stop());
  }

  open(): number {
    this.bodies += 1;
    this.#ids += 1;
    return this.#ids;
  }

  takeBuffer(): Buffer {
    return this.#free.pop() ?? Buffer.from(new SharedArrayBuffer(limits.md5StepBytes));
  }

  /** Takes the buffer back. Undefined if the thread has failed. */
  async post(id: number, bytes: Buffer, step: 'more' | 'last'): Promise<string | undefined> {
    if (!this.isAlive) return undefined;
    this.#worker.postMessage({ id, bytes, isLast: step === 'last' });
    const digest = await new Promise<string | undefined>((resolve) => this.#waiting.push(resolve));
    this.#free.push(Buffer.from(bytes.buffer));
    if (step === 'last') this.bodies -= 1;
    return digest;
  }

  stop(): void {
    this.isAlive = false;
    for (const resolve of this.#waiting.splice(0)) resolve(undefined);
    void this.#worker.terminate();
  }
}
