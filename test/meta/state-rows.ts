// All rows of a state as they are stored, by table, and the tree that they say there was right after any entry. Reads no query of the
// product: what it finds can judge them.

import { mustExist } from '../../src/base/assert.ts';
import type { Ino } from '../../src/base/ids.ts';
import { formatStorageClass, fromClassCode } from '../../src/model/storage-class.ts';
import type { KvEntry } from '../../src/storage/kv/kv.ts';
import { bodyAt, fromBytes, readU32, readU64, readUtf8, tableAt } from '../../src/storage/meta/core/records/key.ts';
import type { Since } from '../../src/storage/meta/core/records/record-parts.ts';
import { type Dirent, direntTable, historyTable, inodeTable, type Inode } from '../../src/storage/meta/core/records/records-names.ts';
import type { Table } from '../../src/storage/meta/core/records/tables.ts';
import type { MetaMachine } from '../../src/storage/meta/machine.ts';

/** A version of a dirent or inode; `until` is absent while it is the present one. */
export interface Version<V> {
  readonly row: V;
  readonly until?: Since;
}

export class StateRows {
  readonly entries: readonly KvEntry[];
  readonly #tables = new Map<number, { readonly body: string; readonly value: Uint8Array }[]>();

  constructor(entries: readonly KvEntry[]) {
    this.entries = entries;
    for (const { key, value } of entries) {
      const table = mustExist(key[tableAt], 'a key names its table');
      const rows = this.#tables.get(table) ?? [];
      rows.push({ body: fromBytes(key).slice(bodyAt), value });
      this.#tables.set(table, rows);
    }
  }

  static async of(machine: MetaMachine): Promise<StateRows> {
    const pin = await machine.pin();
    const entries: KvEntry[] = [];
    for (let page = await pin.page(undefined, 1 << 22); page.length > 0; page = await pin.page(entries.at(-1)?.key, 1 << 22)) entries.push(...page);
    await pin.release();
    return new StateRows(entries);
  }

  /** Rows by the body of their keys. */
  all<K, V>(table: Table<K, V>): ReadonlyMap<string, V> {
    return new Map((this.#tables.get(table.number) ?? []).map(({ body, value }) => [body, table.decode(value)]));
  }

  /** Every version of each inode or directory entry, oldest first, by the body of its key. */
  versions<K, V extends Dirent | Inode>(table: Table<K, V>): ReadonlyMap<string, readonly Version<V>[]> {
    const versions = new Map<string, Version<V>[]>();
    const add = (body: string, version: Version<V>): void => void versions.set(body, [...(versions.get(body) ?? []), version]);
    for (const [body, value] of this.all(historyTable)) {
      if (body.charCodeAt(0) !== table.number) continue;
      const end = body.length - 12;
      const until = { index: readU64(body, end), position: readU32(body, end + 8) } as Since;
      add(body.slice(1, end - (table.number === direntTable.number ? 1 : 0)), { row: table.decode(value), until });
    }
    for (const [body, row] of this.all(table)) add(body, { row });
    return versions;
  }

  /** The tree right after the entry at `index`, in the words of `NamespaceModel.dump`. */
  treeAt(index: number): string[] {
    const there = <V extends Dirent | Inode>(all: readonly Version<V>[]): V | undefined =>
      all.find(({ row, until }) => row.since.index <= index && (until === undefined || until.index > index))?.row;
    const inodes = new Map([...this.versions(inodeTable)].map(([body, all]) => [readU64(body, 0) as Ino, there(all)]));
    const children = new Map<number, { readonly name: string; readonly ino: Ino }[]>();
    for (const [body, all] of this.versions(direntTable)) {
      const dirent = there(all);
      const parent = readU64(body, 0);
      if (dirent !== undefined) children.set(parent, [...(children.get(parent) ?? []), { name: readUtf8(body, 8), ino: dirent.ino }]);
    }
    const lines: string[] = [];
    const visit = (directory: number, path: string): { readonly bytes: number; readonly inodes: number } => {
      let [bytes, count] = [0, 0];
      for (const { name, ino } of children.get(directory) ?? []) {
        const inode = mustExist(inodes.get(ino), `${path}/${name} had an inode`);
        const below = inode.kind === 'directory' ? visit(ino, `${path}/${name}`) : { bytes: inode.kind === 'file' ? inode.bytes : 0, inodes: 0 };
        bytes += below.bytes;
        count += 1 + below.inodes;
        const detail = inode.kind === 'file' ? inode.bytes : inode.kind === 'symlink' ? inode.target
          : `${inode.policy === undefined ? '-' : formatStorageClass(fromClassCode(inode.policy))} ${(children.get(ino) ?? []).length} ${below.bytes} ${below.inodes}`;
        lines.push(`${path}/${name} ${inode.kind} ${inode.since.index} ${inode.mode} ${inode.uid}:${inode.gid} ${detail}`);
      }
      return { bytes, inodes: count };
    };
    visit(1, '');
    return lines.sort();
  }
}
