// A cluster with every role and many files, and the work whose cost may depend on their number. Files are in directories
// of a thousand. One in 200 has two chunks, which the leader never bundles, and the others are stored in the metadata.

import { hash, randomBytes } from 'node:crypto';
import { rm } from 'node:fs/promises';
import { forEachLimit } from '../../src/async/for-each-limit.ts';
import type { ChunkId, LogIndex } from '../../src/base/ids.ts';
import type { RemoteFiles } from '../../src/client/remote-files.ts';
import type { FileContent, Operation } from '../../src/model/operation.ts';
import { saveSecret } from '../../test/backup/targets.ts';
import { type LiveCluster, pause } from '../../test/cluster/live-cluster.ts';
import { fill } from '../../test/large-state/fill.ts';
import { chunked, copies3 } from '../../test/meta/state-world.ts';
import { processClient } from '../../test/support/process-client.ts';
import { type BackupShell, openBackupShell } from './backup-shell.ts';
import type { Bench } from './bench.ts';
import { withOwnCluster } from './own-cluster.ts';
import { cpuSecondsOf, ownMiB } from './process-usage.ts';

const long = { timeoutMs: 3 * 3_600_000 };

export function withFilledCluster(
  bench: Bench,
  { inodes, basePort }: { readonly inodes: number; readonly basePort: number },
  use: (cluster: FilledCluster) => Promise<void>,
): Promise<void> {
  return withOwnCluster(bench, { basePort, gateways: 1, s3: 1, capacity: '1G' }, async ({ live }) => {
    const { files, close } = processClient(live.trackerUrls, { timeoutMs: 120_000 });
    await using runner = openBackupShell(live.program, { OFFSHORE_TRACKER: live.trackerUrls.join() });
    const cluster = new FilledCluster(inodes, { live, files, runner, signal: bench.signal });
    const sampling = setInterval(() => cluster.sampleMemory(), 500);
    try {
      // The layout must be older than the stamps of the chunks.
      await live.must(['put', '-', '/first'], { stdin: 'x'.repeat(1e6) });
      await fill(live.trackerUrls, inodes, bench.say, bench.signal);
      await cluster.addChunks();
      await saveSecret(live);
      await live.must(['backup', 'add', 'usb', live.path('target'), '--keep=all']);
      await use(cluster);
    } finally {
      clearInterval(sampling);
      await close();
    }
  });
}

interface Parts {
  readonly live: LiveCluster;
  readonly files: RemoteFiles;
  readonly runner: BackupShell;
  readonly signal: AbortSignal;
}

export class FilledCluster {
  readonly inodes: number;
  /** In MiB, by process, including the time of filling. */
  readonly peaks = new Map<string, number>();
  readonly #parts: Parts;
  #count = 0;

  constructor(inodes: number, parts: Parts) {
    this.inodes = inodes;
    this.#parts = parts;
  }

  /** Without mapped files, which the system takes back when it needs the memory. */
  sampleMemory(): void {
    const { live, runner } = this.#parts;
    for (const [name, pid] of [...live.pids, ['backup runner', runner.pid] as const])
      this.peaks.set(name, Math.max(ownMiB(pid), this.peaks.get(name) ?? 0));
  }

  addChunks(): Promise<void> {
    const { files, signal } = this.#parts;
    const store = async (bytes: Uint8Array) => {
      const entry = { kind: 'chunk', chunk: hash('sha256', bytes) as ChunkId, bytes: bytes.length } as const;
      await files.backups.storeChunk({ ...entry, classCode: copies3 }, bytes, signal);
      return entry;
    };
    return this.#publish(this.inodes / 200, async () => ({
      path: this.#newPath(),
      content: chunked([await store(randomBytes(100)), await store(randomBytes(100))], 0),
    }));
  }

  async stat(): Promise<void> {
    await this.#parts.files.stat(this.#oldPath(), 'never', this.#parts.signal);
  }

  create(): Promise<void> {
    return this.addFiles(1);
  }

  async list(): Promise<void> {
    let names = 0;
    for await (const _ of this.#parts.files.list(this.#oldPath().replace(/\/[^/]*$/, ''), this.#parts.signal))
      names += 1;
    if (names !== 999) throw new Error(`a directory has ${names} files`);
  }

  addFiles(count: number): Promise<void> {
    return this.#publish(count, async () => ({ path: this.#newPath(), content: smallContent() }));
  }

  editFiles(count: number): Promise<void> {
    return this.#publish(count, async () => ({ path: this.#oldPath(), content: smallContent() }));
  }

  backUp(): Promise<void> {
    return this.#parts.runner.backUp();
  }

  async check(): Promise<void> {
    await this.#parts.live.must(['fsck'], long);
  }

  /** Returns a follower's name. */
  async killTracker(): Promise<string> {
    const { live, files, signal } = this.#parts;
    const { leader, trackers } = await files.status(signal);
    const name = trackers.find((each) => each.name !== leader)?.name ?? '';
    await live.cluster('kill', name);
    return name;
  }

  /** Until it has verified its state and caught up. */
  async startTracker(name: string, ...options: readonly string[]): Promise<void> {
    const { code, stderr } = await this.#parts.live.cluster('start', name, '--timeout=100s', ...options);
    if (code !== 0) throw new Error(stderr);
  }

  async replaceTracker(name: string): Promise<void> {
    const { live, files, signal } = this.#parts;
    await files.trackers.compact(signal);
    await rm(`${live.dir}/${name}/states`, { recursive: true });
    await this.startTracker(name, '--join');
    await live.must(['tracker', 'replace', name, '--yes'], long);
  }

  /** Waits until the trackers have finished the compactions that earlier work has caused. */
  async settle(): Promise<void> {
    for (let last = -1, tries = 0; tries < 300; tries += 1) {
      const used = cpuSecondsOf(this.#parts.live.pids);
      if (used - last < 0.15) return;
      last = used;
      await pause(1000);
    }
  }

  async #publish(
    count: number,
    next: () => Promise<{ readonly path: string; readonly content: FileContent }>,
  ): Promise<void> {
    const { files, signal } = this.#parts;
    for (let left = count; left > 0; left -= 1000) {
      const operations: Operation[] = [];
      const stamp = count === 1 ? 0 : (await files.status(signal)).index;
      const add = async (): Promise<void> => {
        const { path, content } = await next();
        const stamped = content.kind === 'chunked' ? { ...content, stamp: stamp as LogIndex } : content;
        operations.push({ kind: 'publish', path, content: stamped, parents: 'make', attributes: {} });
      };
      await forEachLimit(Array.from({ length: Math.min(left, 1000) }), 64, add, signal);
      const failure = (await files.run(operations, { signal })).find(({ ok }) => !ok);
      if (failure !== undefined) throw new Error(JSON.stringify(failure));
    }
  }

  #newPath(): string {
    this.#count += 1;
    return `/new/${Math.floor(this.#count / 1000)}/file-${this.#count}.txt`;
  }

  /** Anywhere in the tree, because what was used last is fast at any size. */
  #oldPath(): string {
    const random = (count: number): number => Math.floor(Math.random() * count);
    return `/large/${String(random(this.inodes / 1000)).padStart(6, '0')}/file-${random(999)}.txt`;
  }
}

function smallContent(): FileContent {
  return { kind: 'inline', bytes: randomBytes(16) };
}
