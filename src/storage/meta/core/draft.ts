// What entries of one group have changed so far, over a view of the state that they do not touch until all is written at once.
// An operation that is refused half-way is taken back by `rollback`, so an operation either happens whole or not at all.
// `seal` encodes what it wrote while that is still possible: a row without a stored form must not come to light in a committed entry.

import { mustExist } from '../../../base/assert.ts';
import { equalBytes } from '../../../base/bytes.ts';
import { type Key, keyHead, tablesMax } from './records/key.ts';
import { RowMemo } from './row-memo.ts';
import type { Rows, Table, View } from './records/tables.ts';

/** One row of the state before and after. `undefined`: no row. */
export interface RowChange {
  readonly key: Key;
  readonly before: Uint8Array | undefined;
  readonly after: Uint8Array | undefined;
}

interface Cell {
  readonly key: Key;
  before: Uint8Array | undefined;
  readonly form: { readonly encode: (row: never) => Uint8Array | undefined; readonly decode: (bytes: Uint8Array) => unknown };
  /** `asStored`: nobody has asked yet what `before` says. */
  row: unknown;
  changed: boolean;
  /** It is in `#written`. */
  isListed: boolean;
  /** The row as bytes, once sealed. */
  encoded: Uint8Array | undefined;
}

const asStored = Symbol('as stored');
const cellOverheadBytes = 300;

type Undo = Readonly<Pick<Cell, 'row' | 'changed' | 'encoded'>> & { readonly cell: Cell };

export class Draft implements Rows {
  /** Set while a user's batch runs. */
  follower: number | undefined;
  /** Set for a draft that is never written. */
  isRehearsal = false;
  readonly #view: View;
  readonly #heads: readonly string[];
  readonly #cells = new Map<Key, Cell>();
  readonly #named = new RowMemo<Cell>();
  /** Also cells whose change was rolled back. */
  #written: Cell[] = [];
  #bytesRead = 0;
  /** What was written since the last savepoint, and while more is held what was written before it. */
  #journal: Undo[] = [];
  #savedAt = 0;
  #isHeld = false;

  constructor(view: View, group: number) {
    this.#view = view;
    this.#heads = keyHeads(group);
  }

  get<K, V>(table: Table<K, V>, name: K): V | undefined {
    return decodedRow<V>(this.#cell(table, name));
  }

  put<K, V>(table: Table<K, V>, name: NoInfer<K>, row: NoInfer<V>): void {
    this.#set(this.#cell(table, name), row);
  }

  /** `get` and `put` of one row in one look; the row must exist. */
  update<K, V>(table: Table<K, V>, name: NoInfer<K>, change: (row: V) => NoInfer<V>): void {
    const cell = this.#cell(table, name);
    this.#set(cell, change(mustExist(decodedRow<V>(cell), 'an updated row exists')));
  }

  /** `put` of a row that cannot exist yet, because its number was just handed out: spares the look. */
  insert<K, V>(table: Table<K, V>, name: NoInfer<K>, row: NoInfer<V>): void {
    const key = this.#key(table, name);
    let cell = this.#cells.get(key);
    if (cell === undefined) {
      cell = { key, before: undefined, form: table, row: undefined, changed: false, isListed: false, encoded: undefined };
      this.#cells.set(key, cell);
    }
    this.#set(cell, row);
  }

  remove<K, V>(table: Table<K, V>, name: NoInfer<K>): void {
    const cell = this.#cell(table, name);
    if (cell.row !== undefined) this.#set(cell, undefined);
  }

  /** Everything so far stays whatever is rolled back later. */
  savepoint(): void {
    if (this.#isHeld) this.#savedAt = this.#journal.length;
    else this.#journal = [];
  }

  /** Back to the last savepoint. */
  rollback(): void {
    this.#undo(this.#savedAt);
  }

  /** From now on until `release` everything can be taken back, whatever savepoints there are. */
  hold(): void {
    this.#journal = [];
    this.#isHeld = true;
  }

  /** Back to where `hold` was called. */
  rollbackHeld(): void {
    this.#undo(0);
  }

  release(): void {
    this.#isHeld = false;
    this.#savedAt = 0;
    this.#journal = [];
  }

  /**
   * Encodes every row written since the last savepoint. `unstorable`: one of them has no stored form, and the caller must roll back.
   * Left for later it would end every tracker, again at each start, because the entry is committed.
   */
  seal(): 'sealed' | 'unstorable' {
    const written = this.#isHeld ? this.#journal.slice(this.#savedAt) : this.#journal;
    return written.every(({ cell }) => cell.row === undefined || encodedRow(cell) !== undefined) ? 'sealed' : 'unstorable';
  }

  /** Rows that differ from the view. */
  changes(): RowChange[] {
    const changes: RowChange[] = [];
    for (const cell of this.#written) {
      if (!cell.changed) continue;
      const after = cell.row === undefined ? undefined : mustExist(encodedRow(cell), 'a row that stays was sealed');
      if (after === undefined && cell.before === undefined) continue;
      if (after !== undefined && cell.before !== undefined && equalBytes(after, cell.before)) continue;
      changes.push({ key: cell.key, before: cell.before, after });
    }
    return changes;
  }

  /** Call when the view has taken over `changes()`. The draft is then as good as a new one, and keeps the rows that it has only read decoded. */
  settle(): void {
    for (const cell of this.#written) {
      cell.isListed = false;
      if (!cell.changed) continue;
      cell.before = cell.row === undefined ? undefined : encodedRow(cell);
      cell.row = cell.before === undefined ? undefined : asStored;
      cell.changed = false;
      cell.encoded = undefined;
      this.#bytesRead += cell.before?.length ?? 0;
    }
    this.#written = [];
    this.#journal = [];
  }

  /** An estimate of its memory once it is settled. */
  get bytesHeld(): number {
    return this.#bytesRead + cellOverheadBytes * this.#cells.size;
  }

  #undo(from: number): void {
    for (let i = this.#journal.length - 1; i >= from; i -= 1) {
      const undo = this.#journal[i] as Undo;
      undo.cell.row = undo.row;
      undo.cell.changed = undo.changed;
      undo.cell.encoded = undo.encoded;
    }
    this.#journal.length = from;
  }

  #key<K, V>(table: Table<K, V>, name: K): Key {
    return (this.#heads[table.number] as string) + table.key(name) as Key;
  }

  #cell<K, V>(table: Table<K, V>, name: K): Cell {
    return this.#named.get(table, name, this.#find);
  }

  readonly #find = <K, V>(table: Table<K, V>, body: string): Cell => {
    const key = (this.#heads[table.number] as string) + body as Key;
    const known = this.#cells.get(key);
    if (known !== undefined) return known;
    const before = this.#view.get(key);
    const cell: Cell = { key, before, form: table, row: before === undefined ? undefined : asStored, changed: false, isListed: false, encoded: undefined };
    this.#bytesRead += before?.length ?? 0;
    this.#cells.set(key, cell);
    return cell;
  };

  #set(cell: Cell, row: unknown): void {
    this.#journal.push({ cell, row: cell.row, changed: cell.changed, encoded: cell.encoded });
    if (!cell.isListed) this.#written.push(cell);
    cell.isListed = true;
    cell.row = row;
    cell.changed = true;
    cell.encoded = undefined;
  }
}

/** A cell is only ever filled through the table whose number is in its key. */
function decodedRow<V>(cell: Cell): V | undefined {
  if (cell.row === asStored) cell.row = cell.form.decode(cell.before as Uint8Array);
  return cell.row as V | undefined;
}

/** Undefined for a row that has no stored form. */
function encodedRow(cell: Cell): Uint8Array | undefined {
  cell.encoded ??= cell.form.encode(cell.row as never);
  return cell.encoded;
}

/** Made once for each group: every read of the state and every applied batch asks for them. */
const headsByGroup = new Map<number, readonly string[]>();

/** First bytes of the keys of each table of a group, by table number. */
export function keyHeads(group: number): readonly string[] {
  let heads = headsByGroup.get(group);
  if (heads === undefined) {
    heads = ['', ...Array.from({ length: tablesMax - 1 }, (_, i) => keyHead(group, i + 1))];
    headsByGroup.set(group, heads);
  }
  return heads;
}
