// The journals of one command's uploads: one for each large file, by its path. Those that nobody came back for are removed after a while.

import * as fs from 'node:fs/promises';
import { InlineCalls } from '../../async/inline-calls.ts';
import type { Clock } from '../../base/clock.ts';
import { limits, second } from '../../base/limits.ts';
import { encodeUtf8 } from '../../base/utf8.ts';
import type { FileSource } from '../../client/remote-files.ts';
import { findLocal, guarded, openLocalSource, realLocal } from '../files/local-files.ts';
import type { StreamingHash } from '../shell-io.ts';
import { UploadJournal } from './upload-journal.ts';

/** A file that changed this lately may change again without its time showing it. */
const settledMs = 2 * second;

export interface UploadJournalsDeps {
  /** Undefined: there is no place for journals. */
  readonly folder: string | undefined;
  readonly clock: Clock;
  readonly sha256: () => StreamingHash;
}

export class UploadJournals {
  readonly #deps: UploadJournalsDeps;
  readonly #calls: InlineCalls;
  readonly #open = new Map<string, UploadJournal>();
  #prepared: Promise<'ready' | 'refused'> | undefined;

  constructor(deps: UploadJournalsDeps) {
    this.#deps = deps;
    this.#calls = new InlineCalls(deps.clock);
  }

  /** The file to upload, with its journal if it is large. */
  async source(path: string): Promise<FileSource> {
    const { folder, clock, sha256 } = this.#deps;
    const source = await openLocalSource(path, this.#calls);
    if (folder === undefined || source.bytes < limits.journalledBytesMin) return source;
    const { dev, ino, size, mtimeNs, ctimeNs } = await guarded(path, () => fs.stat(path, { bigint: true }));
    if (clock.wallMs() - Number(ctimeNs / 1_000_000n) < settledMs) return source;
    if (await (this.#prepared ??= this.#prepare(folder)) === 'refused') return source;
    const name = sha256();
    name.update(encodeUtf8(await realLocal(path)));
    // Of an earlier try of this command.
    await this.#open.get(path)?.close('keep');
    const journal = new UploadJournal(`${folder}/${name.hex().slice(0, 32)}.upload`, [dev, ino, size, mtimeNs, ctimeNs].join(' '));
    this.#open.set(path, journal);
    return { ...source, memory: journal };
  }

  /** The file is published: nothing is left to go on with. */
  async done(path: string): Promise<void> {
    await this.#open.get(path)?.close('remove');
    this.#open.delete(path);
  }

  /** What is not done stays for the next try. */
  async close(): Promise<void> {
    for (const journal of this.#open.values()) await journal.close('keep');
    this.#open.clear();
  }

  async #prepare(folder: string): Promise<'ready' | 'refused'> {
    try {
      await fs.mkdir(folder, { recursive: true, mode: 0o700 });
      for (const name of await fs.readdir(folder)) {
        const path = `${folder}/${name}`;
        // Other commands remove theirs meanwhile.
        const node = await findLocal(path, 'never');
        if (node !== undefined && this.#deps.clock.wallMs() - node.mtimeMs > limits.journalAgeMsMax) await fs.rm(path, { force: true });
      }
      return 'ready';
    } catch {
      // Without a journal an upload is only slower to take up again.
      return 'refused';
    }
  }
}
