// The smallest state machine on a key-value store: every command is appended to a list under its index. For tests of the Raft driver.

import { ByteReader, ByteWriter } from '../../src/base/codec.ts';
import { assert } from '../../src/base/assert.ts';
import { equalBytes } from '../../src/base/bytes.ts';
import { OffshoreError } from '../../src/base/errors.ts';
import type { ClusterAge, LogIndex, Term } from '../../src/base/ids.ts';
import { decodeUtf8, encodeUtf8 } from '../../src/base/utf8.ts';
import type { FileIo } from '../../src/storage/file-io.ts';
import type { Kv, KvReader, KvWrite, OpenKv } from '../../src/storage/kv/kv.ts';
import type { CommittedEntry, StagedPart, StateFolders, StateMachine, StatePin, StateProgress, StateStaging } from '../../src/storage/state-machine.ts';

/** How many commands the list holds after this one. */
export type ListResult = number;

/** Small, so that a state of a test has many pages. */
export const pageEntries = 10;

const progressKey = new Uint8Array([0]);
/** Beside a state on its way: what it is from, and how much of it is there. */
const bookmarkKey = new Uint8Array([2]);
const start: StateProgress = { index: 0 as LogIndex, term: 0 as Term, confState: new Uint8Array(0) };

export class AppendListMachine implements StateMachine<ListResult> {
  readonly #kv: Kv;
  #progress: StateProgress;
  #count: number;
  /** Holds every apply back while a test wants it to. */
  gate: Promise<void> = Promise.resolve();

  private constructor(kv: Kv, stored: { readonly progress: StateProgress; readonly count: number }) {
    this.#kv = kv;
    this.#progress = stored.progress;
    this.#count = stored.count;
  }

  static open(kv: Kv): AppendListMachine {
    return new AppendListMachine(kv, readProgress(kv));
  }

  progress(): StateProgress {
    return this.#progress;
  }

  clusterAge(): ClusterAge {
    return 0 as ClusterAge;
  }

  async apply(group: readonly CommittedEntry[]): Promise<readonly ListResult[]> {
    await this.gate;
    const writes: KvWrite[] = [];
    const results: ListResult[] = [];
    for (const entry of group) {
      assert(entry.index === this.#progress.index + 1, 'entries are applied in order, each once');
      if (entry.data.length > 0) {
        writes.push({ kind: 'put', key: itemKey(entry.index), value: entry.data });
        this.#count += 1;
      }
      this.#progress = { index: entry.index, term: entry.term, confState: entry.confState ?? this.#progress.confState };
      results.push(this.#count);
    }
    writes.push({ kind: 'put', key: progressKey, value: encodeProgress(this.#progress, this.#count) });
    await this.#kv.write(writes, 'synced');
    return results;
  }

  /** The commands in order, as text. */
  async list(): Promise<readonly string[]> {
    const page = await this.#kv.page({ from: new Uint8Array([1]) }, { entries: 1_000_000 });
    return page.map((entry) => decodeUtf8(entry.value) ?? '?');
  }

  async flush(): Promise<void> {}

  storedIndex(): LogIndex {
    return this.progress().index;
  }

  async pin(): Promise<StatePin> {
    const pin = this.#kv.pin();
    return {
      progress: this.#progress,
      page: (after, bytesMax) => pin.page(after === undefined ? {} : { from: new Uint8Array([...after, 0]) }, { entries: pageEntries, bytes: bytesMax }),
      release: () => pin.release(),
    };
  }

  close(): Promise<void> {
    return this.#kv.close();
  }
}

/** Makes a store hold this list, as of `progress`. */
export async function writeList(kv: Kv, progress: StateProgress, items: readonly string[]): Promise<void> {
  await kv.write([
    ...items.map((item, at): KvWrite => ({ kind: 'put', key: itemKey((at + 1) as LogIndex), value: encodeUtf8(item) })),
    { kind: 'put', key: progressKey, value: encodeProgress(progress, items.length) },
  ], 'synced');
}

export interface AppendListFoldersDeps {
  readonly openKv: OpenKv;
  /** Absent for stores in memory, whose folders are emptied instead. */
  readonly files?: FileIo;
}

export class AppendListFolders implements StateFolders<ListResult> {
  readonly #root: string;
  readonly #deps: AppendListFoldersDeps;
  /** What was opened last, for tests that look inside. */
  current: AppendListMachine | undefined;

  constructor(root: string, deps: AppendListFoldersDeps) {
    this.#root = root;
    this.#deps = deps;
  }

  async open(folder: string): Promise<AppendListMachine> {
    await this.#deps.files?.makeFolder(this.#root);
    const kv = await this.#deps.openKv(`${this.#root}/${folder}`);
    if (kv.get(bookmarkKey) !== undefined) await kv.write([{ kind: 'delete', key: bookmarkKey }], 'synced');
    this.current = AppendListMachine.open(kv);
    return this.current;
  }

  async stage(folder: string, source: string): Promise<StateStaging> {
    const kv = await this.#deps.openKv(`${this.#root}/${folder}`);
    let part = readPart(kv, source);
    if (part.last === undefined) {
      const left = await kv.page({}, { entries: 1_000_000 });
      await kv.write(left.map(({ key }) => ({ kind: 'delete', key })), 'synced');
    }
    return {
      get part() { return part; },
      put: async (entries) => {
        part = { last: entries.at(-1)?.key ?? part.last, entries: part.entries + entries.length, bytes: part.bytes + entries.length };
        await kv.write([...entries.map(({ key, value }): KvWrite => ({ kind: 'put', key, value })), { kind: 'put', key: bookmarkKey, value: encodePart(part, source) }], 'synced');
      },
      seal: async (expected) => {
        const { progress } = readProgress(kv);
        await kv.close();
        const same = progress.index === expected.index && progress.term === expected.term && equalBytes(progress.confState, expected.confState);
        if (!same) throw new OffshoreError('state-damaged', { index: progress.index, expected: expected.index });
      },
      leave: () => kv.close(),
      discard: async () => {
        await kv.write([{ kind: 'delete', key: bookmarkKey }], 'synced').catch(() => undefined);
        await kv.close();
      },
    };
  }

  async removeOthers(isNeeded: (folder: string) => boolean): Promise<void> {
    const names = (await this.#deps.files?.list(this.#root)) ?? [];
    for (const name of names) {
      if (name.startsWith('state-') && !isNeeded(name)) await this.#deps.files?.removeFolder(`${this.#root}/${name}`);
    }
  }
}

function encodePart(part: StagedPart, source: string): Uint8Array {
  return new ByteWriter().text(source).bytes(part.last ?? new Uint8Array(0)).varint(part.entries).varint(part.bytes).finish();
}

function readPart(kv: KvReader, source: string): StagedPart {
  const bytes = kv.get(bookmarkKey);
  const reader = new ByteReader(bytes ?? encodePart({ last: undefined, entries: 0, bytes: 0 }, ''));
  if (reader.text() !== source) return { last: undefined, entries: 0, bytes: 0 };
  return { last: reader.bytes(), entries: reader.varint(), bytes: reader.varint() };
}

function itemKey(index: LogIndex): Uint8Array {
  return new ByteWriter(9).u8(1).u64(index).finish();
}

function encodeProgress(progress: StateProgress, count: number): Uint8Array {
  return new ByteWriter().varint(progress.index).varint(progress.term).bytes(progress.confState).varint(count).finish();
}

function readProgress(kv: KvReader): { readonly progress: StateProgress; readonly count: number } {
  const bytes = kv.get(progressKey);
  if (bytes === undefined) return { progress: start, count: 0 };
  const reader = new ByteReader(bytes);
  const progress = { index: reader.varint() as LogIndex, term: reader.varint() as Term, confState: reader.bytes() };
  return { progress, count: reader.varint() };
}
