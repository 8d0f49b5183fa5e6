// A file that keeps some space on a tracker's disk. When another program fills the disk, half of it is given up at once,
// for the compactions that LevelDB starts by itself. The rest shrinks just before each write, so that removals still
// reach the log even if the other program goes on writing.

import { Mutex } from '../../../async/mutex.ts';
import { limits } from '../../../base/limits.ts';
import { KiB, MiB } from '../../../base/limits/measures.ts';
import { judgeSpace } from '../../../raft/driver/disk/disk-floors.ts';
import type { FileIo, DiskSpace } from '../../../storage/file-io.ts';
import type { OpenKv } from '../../../storage/kv/kv.ts';
import { prewrittenName } from '../../../storage/kv/prewritten-records.ts';

export class SpaceReserve {
  /** Reports a full disk as merely low while the reserve lasts. */
  readonly files: FileIo;
  readonly #path: string;
  readonly #data: string;
  readonly #real: FileIo;
  readonly #resizing = new Mutex({ waitersMax: limits.proposalsMax });
  /** Undefined until the file has been looked at. */
  #bytes: number | undefined;
  #isShort = true;

  constructor(data: string, files: FileIo) {
    this.#data = data;
    this.#path = `${data}/reserve`;
    this.#real = files;
    this.files = { ...files, space: (path) => (path === data ? this.#space() : files.space(path)) };
  }

  guard(open: OpenKv): OpenKv {
    return async (folder) => {
      // Opening a store writes its write-ahead log to a table. A seeder on the same disk opens its own at the same time.
      await this.#release(2 * MiB + (await this.#logBytes(folder)));
      const kv = await open(folder);
      const write = kv.write.bind(kv);
      kv.write = (batch, durability) => {
        if (!this.#isShort && !this.#resizing.locked) return write(batch, durability);
        const bytes = batch.reduce((sum, row) => sum + row.key.length + (row.kind === 'put' ? row.value.length : 0), 0);
        return this.#release(bytes).then(() => write(batch, durability));
      };
      return kv;
    };
  }

  async #space(): Promise<DiskSpace> {
    const space = await this.#real.space(this.#data);
    const floor = judgeSpace(space);
    const wanted = Math.floor(Math.min(limits.trackerReserveBytes, limits.diskCriticalShare * space.totalBytes));
    this.#isShort = floor !== 'ample';
    if (floor === 'ample' && this.#bytes !== wanted) await this.#resize(() => wanted);
    const half = Math.floor(wanted / 2);
    if (space.freeBytes < half && (this.#bytes ?? 0) > half) await this.#resize((size) => Math.min(size, half));
    const lowBytes = Math.min(limits.diskCriticalBytes, limits.diskCriticalShare * space.totalBytes);
    return floor === 'critical' && (this.#bytes ?? 0) > wanted / 4
      ? { ...space, freeBytes: Math.ceil(lowBytes) }
      : space;
  }

  /** Calls keep their order. */
  #release(bytes: number): Promise<void> {
    return this.#resize(async (size) => {
      const { freeBytes } = await this.#real.space(this.#data);
      return Math.max(0, size - Math.max(0, bytes + 256 * KiB - freeBytes));
    });
  }

  /** A failure is not reported, because the tracker's own writes will find a broken disk. */
  #resize(sizeAfter: (size: number) => number | Promise<number>): Promise<void> {
    return this.#resizing
      .run(new AbortController().signal, async () => {
        const open = (mode: 'update' | 'create') => this.#real.open(this.#path, mode);
        const file = await open('update').catch(() => open('create'));
        try {
          const size = await file.size();
          this.#bytes = await sizeAfter(size);
          if (this.#bytes < size) await file.truncate(this.#bytes);
          if (this.#bytes > size) await file.preallocate(this.#bytes);
        } finally {
          await file.close();
        }
      })
      .catch(() => undefined);
  }

  async #logBytes(folder: string): Promise<number> {
    let bytes = 0;
    for (const name of await this.#real.list(folder)) {
      const file =
        name.endsWith('.log') || name === prewrittenName
          ? await this.#real.open(`${folder}/${name}`, 'read')
          : undefined;
      bytes += (await file?.size().finally(() => file.close())) ?? 0;
    }
    return bytes;
  }
}
