// The model of one file's contents: which writes a reader must see, may see and must not see. A write consists of
// identical cells that name it, so any content can be traced back to its writes. Uses no code of the product.

export type MountName = 'A' | 'B';
export type Client = MountName | 'shell';

/** A log is only appended to. A table is written in place, one slot at a time. */
export interface Layout {
  readonly kind: 'log' | 'table';
  readonly cellsPerWrite: number;
}

export interface Write {
  readonly tag: string;
  readonly client: Client;
  /** The slot of a table. Ignored in a log. */
  readonly slot: number;
  /** `truncate`: the file was emptied just before this write. */
  readonly effect: 'write' | 'truncate';
  /** Logical time, counted per file. */
  readonly madeAt: number;
  /** `closed`: visible everywhere, but not yet durable. `uncertain`: its mount died before it had to be durable. */
  state: 'buffered' | 'closed' | 'durable' | 'uncertain';
  /** The logical time by which it left the state `buffered`. */
  settledAt: number;
}

/** Divides the page size, so a write that the kernel splits is never torn within a cell. */
export const cellBytes = 32;
const hole = '\0'.repeat(cellBytes);

interface Run {
  readonly tag: string;
  readonly start: number;
  cells: number;
}

export class Contents {
  readonly layout: Layout;
  readonly writes: Write[] = [];
  readonly #label: string;
  #now = 0;

  constructor(label: string, layout: Layout) {
    this.#label = label;
    this.layout = layout;
  }

  add(what: Pick<Write, 'client' | 'slot' | 'effect'>): Write {
    this.#now += 1;
    const tag = `${this.#label}.w${this.writes.length + 1}`;
    const write: Write = { ...what, tag, madeAt: this.#now, state: 'buffered', settledAt: Number.POSITIVE_INFINITY };
    this.writes.push(write);
    return write;
  }

  bytesOf({ tag }: Write): string {
    return `${tag.padEnd(cellBytes - 1)}\n`.repeat(this.layout.cellsPerWrite);
  }

  settle(writes: readonly Write[], state: Exclude<Write['state'], 'buffered'>): void {
    this.#now += 1;
    for (const write of writes) {
      if (write.state === 'durable' || write.state === 'uncertain') continue;
      write.state = state;
      write.settledAt = Math.min(write.settledAt, this.#now);
    }
  }

  madeBy(client: Client): readonly Write[] {
    return this.writes.filter((write) => write.client === client && write.state !== 'uncertain');
  }

  /**
   * What a client that opens the file now must see. A mount with buffered writes continues from the version that they
   * change, so it need not see newer writes of other clients.
   */
  visibleTo(client: Client): readonly Write[] {
    const own = this.madeBy(client);
    if (own.some(({ state }) => state === 'buffered')) return own;
    return this.writes.filter(({ state }) => state === 'closed' || state === 'durable');
  }

  /** Returns the first rule that `bytes` violates, for a reader that must see `required`. */
  violation(bytes: string, required: readonly Write[]): string | undefined {
    const runs = runsOf(bytes);
    const problem = this.#unexpected(runs, required) ?? this.#missing(runs, required);
    const found = runs.map(({ tag, cells }) => (cells === this.layout.cellsPerWrite ? tag : `${tag}×${cells}`));
    return problem === undefined ? undefined : `${problem}; the file contains [${found.join(' ')}]`;
  }

  #unexpected(runs: readonly Run[], required: readonly Write[]): string | undefined {
    const { kind, cellsPerWrite } = this.layout;
    const earlier: Write[] = [];
    for (const { tag, start, cells } of runs) {
      if (tag === 'hole' && kind === 'table') continue;
      const write = this.writes.find((each) => each.tag === tag);
      if (write === undefined) return `${tag} was never written to this file`;
      const newer = required.find((each) => precedes(write, each) && this.#overwrites(each, write));
      if (newer !== undefined) return `${tag} is back, although ${newer.tag} replaced it`;
      if (cellsOf(runs, write) > cellsPerWrite) return `${tag} is duplicated`;
      const offset = start - write.slot * cellsPerWrite;
      if (kind === 'table' && (offset < 0 || offset + cells > cellsPerWrite)) return `${tag} is at the wrong offset`;
      if (kind === 'log' && earlier.some((each) => precedes(write, each))) return `${tag} is out of order`;
      earlier.push(write);
    }
    return undefined;
  }

  #missing(runs: readonly Run[], required: readonly Write[]): string | undefined {
    const lost = required.find((write) => {
      if (this.writes.some(({ effect, madeAt }) => effect === 'truncate' && madeAt > write.madeAt)) return false;
      // Older writes of the slot were rejected above, so any write that fills it is a legitimate winner.
      const rivals = this.layout.kind === 'log' ? [write] : this.writes.filter(({ slot }) => slot === write.slot);
      return rivals.reduce((sum, each) => sum + cellsOf(runs, each), 0) < this.layout.cellsPerWrite;
    });
    return lost === undefined ? undefined : `${lost.tag} (${lost.state}, by ${lost.client}) is missing`;
  }

  #overwrites(newer: Write, older: Write): boolean {
    return newer.effect === 'truncate' || (this.layout.kind === 'table' && newer.slot === older.slot);
  }
}

/** Writes of different clients are concurrent while the first is buffered, and may then take effect in either order. */
function precedes(first: Write, second: Write): boolean {
  return (first.client === second.client ? first.madeAt : first.settledAt) < second.madeAt;
}

function cellsOf(runs: readonly Run[], { tag }: Write): number {
  return runs.reduce((sum, run) => sum + (run.tag === tag ? run.cells : 0), 0);
}

function runsOf(bytes: string): readonly Run[] {
  const runs: Run[] = [];
  for (let at = 0; at < bytes.length; at += cellBytes) {
    const cell = bytes.slice(at, at + cellBytes);
    const tag = cell === hole ? 'hole' : (/^(?=.{31}\n)([\w.]+) +\n$/.exec(cell)?.[1] ?? JSON.stringify(cell));
    const last = runs.at(-1);
    if (last?.tag === tag) last.cells += 1;
    else runs.push({ tag, start: at / cellBytes, cells: 1 });
  }
  return runs;
}
