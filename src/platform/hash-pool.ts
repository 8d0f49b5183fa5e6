// Names chunks off the main thread: SHA-256 of the body and CRC-32 of its blocks, in a few worker threads started when first needed.
// It never keeps a caller's bytes: they are read where they are when shared, transferred and back by `nameOwned`, else copied into a shared slot of the thread.
// Sharing pays only for a few buffers used again and again: a thread lets go of shared memory late (400 fresh buffers of 4 MiB, one
// after the other: 1.1 GB resident, against 97 MB when they are copied; the copy costs the main thread 1.3 ms each).

import { hash } from 'node:crypto';
import { availableParallelism } from 'node:os';
import { Worker } from 'node:worker_threads';
import { chunkBuffers } from '../async/chunk-buffers.ts';
import { registerReclaimableMemory } from '../async/reclaimable-memory.ts';
import { mustExist } from '../base/assert.ts';
import { OffshoreError } from '../base/errors.ts';
import type { ChunkId } from '../base/ids.ts';
import { limits } from '../base/limits.ts';
import type { ChunkHasher, HashedChunk } from '../erasure/chunk-hasher.ts';
import { expectBodies } from './expect-bodies.ts';
import { blockCrc } from '../erasure/block-crc.ts';

export interface HashPool extends Required<Omit<ChunkHasher, 'midstatesOf'>>, Pick<ChunkHasher, 'midstatesOf'> {
  /** Hashes that are under way fail as `aborted`. */
  close(): Promise<void>;
}

interface Job {
  readonly bytes: Uint8Array;
  readonly wants: Task['wants'];
  readonly memory: 'kept' | 'transferred';
  resolve(result: Result): void;
  reject(error: Error): void;
}

/** `bytes`: of a buffer that was transferred. */
type Result = HashedChunk & { readonly bytes?: Uint8Array };

/** What a thread is sent. The same names are used in `threadSource`. */
interface Task {
  readonly wants: 'name' | 'checksums';
  readonly buffer: ArrayBufferLike;
  readonly offset: number;
  readonly length: number;
}

// Source text, because a bundle and a single executable have no second file to start. Built-ins only.
const threadSource = `
const { parentPort, workerData: blockBytes } = require('node:worker_threads');
const { createHash } = require('node:crypto');
const { crc32 } = require('node:zlib');
parentPort.on('message', ({ wants, buffer, offset, length }) => {
  const bytes = new Uint8Array(buffer, offset, length);
  const blockCrcs = new Uint32Array(wants === 'name' ? 0 : Math.ceil(length / blockBytes));
  for (let i = 0; i < blockCrcs.length; i += 1) blockCrcs[i] = crc32(bytes.subarray(i * blockBytes, (i + 1) * blockBytes));
  const hashed = { chunk: createHash('sha256').update(bytes).digest('hex'), blockCrcs };
  if (buffer instanceof SharedArrayBuffer) parentPort.postMessage(hashed);
  else parentPort.postMessage(Object.assign(hashed, { bytes }), [buffer]);
});
`;

/** Each thread takes about 15 MiB; none starts for up to `unthreadedBytesMax` in `limits.hashUnthreadedMs`. */
export function hashPool({ threads = hashThreads(0), unthreadedBytesMax = 0 }: { readonly threads?: number; readonly unthreadedBytesMax?: number } = {}): HashPool {
  return new ThreadPool(threads, unthreadedBytesMax);
}

export function hashThreads(reservedCores: number): number {
  return Math.min(limits.hashThreadsMax, Math.max(1, availableParallelism() - reservedCores));
}

/** The same result on the calling thread; for small bodies and for tests. */
export function hashInline(bytes: Uint8Array): HashedChunk {
  return { chunk: nameInline(bytes), blockCrcs: checksumsInline(bytes) };
}

function checksumsInline(bytes: Uint8Array): Uint32Array {
  const blockCrcs = new Uint32Array(Math.ceil(bytes.length / limits.blockBytes));
  for (let i = 0; i < blockCrcs.length; i += 1) blockCrcs[i] = blockCrc(bytes.subarray(i * limits.blockBytes, (i + 1) * limits.blockBytes));
  return blockCrcs;
}

export function nameInline(bytes: Uint8Array): ChunkId {
  return hash('sha256', bytes, 'hex') as ChunkId;
}

class ThreadPool implements HashPool {
  readonly #threadsMax: number;
  readonly #threads = new Set<HashThread>();
  readonly #waiting: Job[] = [];
  readonly #unthreadedBytesMax: number;
  #closed = false;
  #unthreaded = { bytes: 0, untilMs: 0 };

  constructor(threads: number, unthreadedBytesMax: number) {
    this.#unthreadedBytesMax = unthreadedBytesMax;
    this.#threadsMax = threads;
    registerReclaimableMemory(this);
  }

  /** Ends the threads that have no job; the next job starts another. */
  async releaseMemory(): Promise<void> {
    const idle = [...this.#threads].filter((thread) => thread.isIdle);
    for (const thread of idle) this.#threads.delete(thread);
    await Promise.all(idle.map((thread) => thread.stop()));
  }

  async name(bytes: Uint8Array): Promise<ChunkId> {
    return this.#isQuickerHere(bytes) ? nameInline(bytes) : (await this.#enqueue(bytes, 'name')).chunk;
  }

  async nameOwned(owned: Uint8Array): Promise<{ readonly chunk: ChunkId; readonly bytes: Uint8Array }> {
    // Other memory may be part of something larger.
    if (!chunkBuffers.isCheckedOut(owned)) return { chunk: await this.name(owned), bytes: owned };
    const { chunk, bytes = owned } = await this.#enqueue(owned, 'name', 'transferred');
    chunkBuffers.adopt(bytes, owned);
    return { chunk, bytes };
  }

  async hash(bytes: Uint8Array): Promise<HashedChunk> {
    return this.#isQuickerHere(bytes) ? hashInline(bytes) : this.#enqueue(bytes, 'checksums');
  }

  /** On this thread: copying the bytes to another one would take as long. */
  async checksums(bytes: Uint8Array): Promise<Uint32Array> {
    return checksumsInline(bytes);
  }

  /** Starting a thread takes as long as hashing tens of megabytes, so a light load does without, and so do the bytes that come while one starts. */
  #isQuickerHere({ length }: Uint8Array): boolean {
    if (length <= limits.hashInlineBytesMax) return true;
    if (this.#unthreadedBytesMax === 0 || this.#closed) return false;
    if (this.#threads.size > 0) return ![...this.#threads].some((thread) => thread.isOnline);
    const nowMs = performance.now();
    if (nowMs > this.#unthreaded.untilMs) this.#unthreaded = { bytes: 0, untilMs: nowMs + limits.hashUnthreadedMs };
    this.#unthreaded.bytes += length;
    if (this.#unthreaded.bytes > this.#unthreadedBytesMax) this.#maybeStart();
    return true;
  }

  async #enqueue(bytes: Uint8Array, wants: Task['wants'], memory: Job['memory'] = 'kept'): Promise<Result> {
    if (this.#closed) throw new OffshoreError('aborted', { reason: 'hashing was stopped' });
    if (this.#waiting.length >= limits.hashQueueMax) throw new OffshoreError('overloaded', { queue: 'hash' });
    return new Promise<Result>((resolve, reject) => {
      this.#waiting.push({ bytes, wants, memory, resolve, reject });
      this.#next();
    });
  }

  async close(): Promise<void> {
    this.#closed = true;
    for (const job of this.#waiting.splice(0)) job.reject(new OffshoreError('aborted', { reason: 'hashing was stopped' }));
    await Promise.all([...this.#threads].map((thread) => thread.stop()));
  }

  #next(): void {
    if (this.#waiting.length === 0) return;
    const thread = [...this.#threads].find((each) => each.isIdle) ?? this.#maybeStart();
    if (thread === undefined) return;
    const job = this.#waiting.shift();
    if (job !== undefined) thread.run(job);
  }

  #maybeStart(): HashThread | undefined {
    if (this.#threads.size >= this.#threadsMax) return undefined;
    // Whoever hashes chunks moves them. Trackers do not: their heap grows with the number of files, and must not grow to a multiple of that.
    expectBodies();
    const thread = new HashThread({
      onIdle: () => this.#next(),
      onEnd: () => {
        this.#threads.delete(thread);
        if (!this.#closed) this.#next();
      },
    });
    this.#threads.add(thread);
    return thread;
  }
}

/** One worker, one job at a time. It keeps the process alive only while it works. */
class HashThread {
  readonly #worker: Worker;
  #slot: SharedArrayBuffer | undefined;
  #job: Job | undefined;
  isOnline = false;

  constructor(events: { readonly onIdle: () => void; readonly onEnd: () => void }) {
    this.#worker = new Worker(threadSource, { eval: true, workerData: limits.blockBytes });
    this.#worker.unref();
    this.#worker.once('online', () => (this.isOnline = true));
    this.#worker.on('message', (hashed: Result) => {
      const job = mustExist(this.#job, 'a thread answers only while it has a job');
      this.#job = undefined;
      this.#worker.unref();
      job.resolve(hashed);
      events.onIdle();
    });
    const end = (cause: unknown): void => {
      this.#job?.reject(new OffshoreError('aborted', { reason: 'hashing thread exited' }, { cause }));
      this.#job = undefined;
      events.onEnd();
    };
    this.#worker.once('error', end);
    this.#worker.once('exit', end);
  }

  get isIdle(): boolean {
    return this.#job === undefined;
  }

  run(job: Job): void {
    this.#job = job;
    this.#worker.ref();
    this.#worker.postMessage(this.#toTask(job), job.memory === 'transferred' ? [job.bytes.buffer as ArrayBuffer] : []);
  }

  async stop(): Promise<void> {
    // A late result would unreference the thread, and the process would exit before this resolves.
    this.#worker.removeAllListeners('message');
    await this.#worker.terminate();
  }

  /** Copying 4 MiB into a slot that is in cache already costs a tenth of hashing them; structured cloning costs several times that. */
  #toTask({ bytes, wants, memory }: Job): Task {
    if (memory === 'transferred' || bytes.buffer instanceof SharedArrayBuffer) return { wants, buffer: bytes.buffer, offset: bytes.byteOffset, length: bytes.length };
    if (this.#slot === undefined || this.#slot.byteLength < bytes.length) this.#slot = new SharedArrayBuffer(Math.max(limits.chunkBytesMax, bytes.length));
    // `set` into shared memory copies byte by byte when the source is not aligned, five times as slowly.
    Buffer.from(this.#slot, 0, bytes.length).fill(bytes);
    return { wants, buffer: this.#slot, offset: 0, length: bytes.length };
  }
}
