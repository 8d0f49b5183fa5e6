// What an upload of one large file stored so far, on the local disk: after a kill or a power cut the next upload of the same file neither reads nor sends
// it again. A hint and no more: seeders are asked about every chunk, and a journal that cannot be written or read costs time only.

import * as fs from 'node:fs/promises';
import { crc32c } from '../../base/crc32c.ts';
import type { ChunkId } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import { encodeUtf8 } from '../../base/utf8.ts';
import type { ChunkMemory } from '../../client/remote-files.ts';
import type { ManifestEntry } from '../../model/manifest.ts';
import { errnoOf } from '../files/local-files.ts';

const entryPattern = /^(\d{1,10}) (hole|[0-9a-f]{64}) (\d{1,10}) ([0-9a-f]{8})$/;

export class UploadJournal implements ChunkMemory {
  readonly #path: string;
  /** Of the file as it was when it was opened: another version of it has no use for these chunks. */
  readonly #version: string;
  #handle: fs.FileHandle | undefined;
  #seed = 0;
  #writing: Promise<void> = Promise.resolve();

  constructor(path: string, version: string) {
    this.#path = path;
    this.#version = version;
  }

  async recall(chunkBytes: number): Promise<ReadonlyMap<number, ManifestEntry>> {
    const head = `offshore-upload 1 ${chunkBytes} ${this.#version}`;
    // Lines of another head never pass for lines of this one.
    this.#seed = crc32c(encodeUtf8(head));
    const lines = await this.#read();
    const isOurs = lines[0] === head;
    this.#handle = await quietly(() => fs.open(this.#path, isOurs ? 'a' : 'w', 0o600));
    // A line that a power cut left unfinished ends here.
    this.#append(isOurs ? '' : head);
    return isOurs ? this.#entriesIn(lines) : new Map();
  }

  note(number: number, entry: ManifestEntry): void {
    const text = `${number} ${entry.kind === 'hole' ? 'hole' : entry.chunk} ${entry.bytes}`;
    this.#append(`${text} ${this.#crcOf(text)}`);
  }

  /** Always the last call. */
  async close(journal: 'keep' | 'remove'): Promise<void> {
    await this.#writing;
    await this.#handle?.close();
    if (journal === 'remove') await quietly(() => fs.rm(this.#path, { force: true }));
  }

  async #read(): Promise<readonly string[]> {
    const text = await quietly(async () => ((await fs.stat(this.#path)).size > limits.uploadJournalBytesMax ? '' : fs.readFile(this.#path, 'latin1')));
    return text?.split('\n') ?? [];
  }

  #entriesIn(lines: readonly string[]): Map<number, ManifestEntry> {
    const entries = new Map<number, ManifestEntry>();
    for (const line of lines) {
      const [, number, name, bytes, crc] = entryPattern.exec(line) ?? [];
      if (name === undefined || crc !== this.#crcOf(line.slice(0, -9))) continue;
      entries.set(Number(number), name === 'hole' ? { kind: 'hole', bytes: Number(bytes) } : { kind: 'chunk', chunk: name as ChunkId, bytes: Number(bytes) });
    }
    return entries;
  }

  #crcOf(text: string): string {
    return crc32c(encodeUtf8(text), this.#seed).toString(16).padStart(8, '0');
  }

  #append(line: string): void {
    this.#writing = this.#writing.then(async () => {
      await quietly(async () => this.#handle?.appendFile(`${line}\n`));
    });
  }
}

/** Undefined when the disk refuses: an upload does not fail for its journal. */
async function quietly<T>(call: () => Promise<T>): Promise<T | undefined> {
  try {
    return await call();
  } catch (error) {
    if (errnoOf(error) === undefined) throw error;
    return undefined;
  }
}
