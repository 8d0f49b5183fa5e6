// Which rows a command will read, as far as that can be told from rows known so far: the machine fetches them ahead, in a few rounds,
// so that apply itself never waits for a cold disk. Only a hint: apply reads whatever else it needs.

import type { ChunkId, Ino, PageId } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import { partitionOf, sliceOf } from '../../../model/chunk.ts';
import { decodePage, type ManifestEntry } from '../../../model/manifest.ts';
import type { Operation } from '../../../model/operation.ts';
import { type ClassCode, classCode, formatStorageClass, fromClassCode, parseStorageClass } from '../../../model/storage-class.ts';
import { spanOf } from './content/bundles.ts';
import type { Command } from './command.ts';
import type { Key } from './records/key.ts';
import type { Since } from './records/record-parts.ts';
import { seederNameTable, seederTable, sessionTable } from './records/records-cluster.ts';
import { bundleTable, chunkTable, type ClassPage, contentCountTable, contentTable, pageCountTable, pageTable } from './records/records-content.ts';
import { classTable, partitionTable, sliceTable, uploadTable } from './records/records-data.ts';
import { type ChangeRow, changeTable, operationTable } from './records/records-change.ts';
import { detachedTable, direntTable, hasContent, historyTable, type Inode, inodeTable, quotaTable, standingTable } from './records/records-names.ts';
import { rootIno } from './namespace/resolve.ts';
import type { Table } from './records/tables.ts';
import { fromLog, loggedTable } from './content/logged-bodies.ts';

/** `undefined`: not fetched yet. `null`: no such row. */
export type Peek = (key: Key) => Uint8Array | null | undefined;

class Wishes {
  readonly keys = new Set<Key>();
  /** Directories by path, so that a thousand operations in one directory walk to it once. */
  readonly directories = new Map<string, Ino | 'elsewhere'>();
  /** Consecutive files usually share their bundle. */
  lastBundle: ChunkId | undefined;
  readonly #heads: readonly string[];
  readonly #peek: Peek;

  constructor(heads: readonly string[], peek: Peek) {
    this.#heads = heads;
    this.#peek = peek;
  }

  /** The row when it is known; otherwise it is wished for, and whatever hangs on it waits for the next round. */
  want<K, V>(table: Table<K, V>, name: K): V | undefined {
    const bytes = this.wish(table, name);
    return bytes === undefined || bytes === null ? undefined : table.decode(bytes);
  }

  wish<K, V>(table: Table<K, V>, name: K): Uint8Array | null | undefined {
    const key = (this.#heads[table.number] as string) + table.key(name) as Key;
    const bytes = this.#peek(key);
    if (bytes === undefined) this.keys.add(key);
    return bytes;
  }
}

export function keysOf(commands: readonly Command[], heads: readonly string[], peek: Peek): ReadonlySet<Key> {
  const wishes = new Wishes(heads, peek);
  for (const command of commands) wishCommand(wishes, command);
  return wishes.keys;
}

function wishCommand(wishes: Wishes, command: Command): void {
  switch (command.kind) {
    case 'batch':
      if (command.session !== undefined) wishes.wish(sessionTable, command.session.id);
      wishes.wish(operationTable, command.operation);
      for (const operation of command.operations) wishOperation(wishes, operation);
      return;
    case 'condemn':
    case 'forget-condemned':
      for (const { classCode: code, chunk } of command.chunks) {
        wishes.wish(chunkTable, { classCode: code, chunk });
        wishes.wish(sliceTable, { classCode: code, slice: sliceOf(chunk) });
      }
      return;
    case 'set-layout':
      for (const move of command.moves) wishes.wish(partitionTable, { classCode: command.classCode, partition: move.partition });
      return;
    case 'settle':
      for (const item of command.items) wishes.wish(partitionTable, item);
      return;
    case 'register-seeder':
      wishes.wish(seederNameTable, command.name);
      return;
    case 'seeder-state':
    case 'label-seeder':
    case 'remove-seeder':
      wishes.wish(seederTable, command.seeder);
      return;
    case 'prune':
      for (const change of command.changes) {
        const row = wishes.want(changeTable, change);
        if (row !== undefined) wishes.wish(operationTable, row.operation);
        for (const of of row?.records ?? []) {
          const old = wishes.want(historyTable, { of, until: change });
          if (of.kind === 'dirent') wishes.wish(standingTable, of.parent);
          else if (old !== undefined) wishReleased(wishes, inodeTable.decode(old));
        }
      }
      return;
    case 'give-up':
      for (const { ino, until } of command.versions) {
        wishNode(wishes, ino);
        const old = wishes.want(historyTable, { of: { kind: 'inode', ino }, until });
        if (old !== undefined) wishReleased(wishes, inodeTable.decode(old));
      }
      return;
    case 'thin':
      for (const { ino, until } of command.versions) {
        wishes.wish(changeTable, until);
        const old = wishes.want(historyTable, { of: { kind: 'inode', ino }, until });
        if (old === undefined) continue;
        const inode = inodeTable.decode(old);
        wishes.wish(changeTable, inode.since);
        wishReleased(wishes, inode);
      }
      for (const file of command.files) {
        wishes.wish(detachedTable, file);
        wishes.wish(changeTable, file.since);
        wishReleased(wishes, wishes.want(inodeTable, file.ino));
      }
      return;
    case 'relocate':
      wishEntries(wishes, formatStorageClass(fromClassCode(command.classCode)), [{ kind: 'chunk', ...command.bundle }]);
      for (const { content, from } of command.files) {
        wishes.wish(contentTable, content);
        if (from === fromLog) wishes.wish(loggedTable, content);
        else wishPage(wishes, { classCode: command.classCode, page: from });
      }
      return;
    case 'reap':
      for (const tree of command.trees) {
        wishes.wish(detachedTable, tree);
        const below = tree.below.flatMap((name) => wishes.want(direntTable, name)?.ino ?? []);
        for (const ino of [tree.ino, ...below]) {
          wishes.wish(standingTable, ino);
          wishReleased(wishes, wishes.want(inodeTable, ino));
        }
      }
      return;
    default:
      // The others read a handful of rows, or rows that are named by rows.
  }
}

function wishOperation(wishes: Wishes, operation: Operation): void {
  if (operation.kind === 'together') {
    for (const each of operation.operations) wishOperation(wishes, each);
    return;
  }
  if ('path' in operation) wishPath(wishes, operation.path);
  if ('from' in operation) {
    wishPath(wishes, operation.from);
    wishPath(wishes, operation.to);
  }
  if (operation.kind === 'take-back') {
    const row = wishes.want(changeTable, operation.change);
    if (row !== undefined) wishTaken(wishes, operation.change, row);
  }
  if (operation.kind === 'stage') {
    wishes.wish(uploadTable, operation.upload);
    wishEntries(wishes, operation.storageClass, operation.entries);
  }
  if (operation.kind === 'publish' && operation.content.kind === 'bundled' && operation.content.bundle.chunk !== wishes.lastBundle) {
    wishes.lastBundle = operation.content.bundle.chunk;
    wishEntries(wishes, operation.content.storageClass, [{ kind: 'chunk', ...operation.content.bundle }]);
  }
  if (operation.kind === 'publish' && operation.content.kind === 'chunked') {
    const { content } = operation;
    for (const page of content.pages) {
      if (page.kind === 'carried') wishEntries(wishes, content.storageClass, page.entries);
      else wishStaged(wishes, content.storageClass, page.page);
    }
  }
}

/** Entry after entry as far as known. Links are not followed: rare, and then apply reads the rest itself. */
function wishPath(wishes: Wishes, path: string): void {
  const cut = path.lastIndexOf('/');
  const parent = directoryAt(wishes, path.slice(0, Math.max(cut, 0)));
  if (parent === 'elsewhere' || cut + 1 === path.length) return;
  const dirent = wishes.want(direntTable, { parent, name: path.slice(cut + 1) });
  if (dirent !== undefined) wishNode(wishes, dirent.ino);
}

function directoryAt(wishes: Wishes, path: string): Ino | 'elsewhere' {
  const known = wishes.directories.get(path);
  if (known !== undefined) return known;
  const found = path === '' ? rootIno : directoryIn(wishes, path);
  if (found !== 'elsewhere') {
    wishNode(wishes, found);
    wishes.wish(quotaTable, found);
  }
  wishes.directories.set(path, found);
  return found;
}

function directoryIn(wishes: Wishes, path: string): Ino | 'elsewhere' {
  const cut = path.lastIndexOf('/');
  const parent = cut < 0 || path.length > limits.pathBytesMax ? 'elsewhere' : directoryAt(wishes, path.slice(0, cut));
  if (parent === 'elsewhere') return 'elsewhere';
  const dirent = wishes.want(direntTable, { parent, name: path.slice(cut + 1) });
  return dirent?.kind === 'directory' ? dirent.ino : 'elsewhere';
}

/** What a change replaced, and what stands in its place. */
function wishTaken(wishes: Wishes, until: Since, row: ChangeRow): void {
  wishes.wish(operationTable, row.operation);
  for (const of of row.records) {
    const old = wishes.want(historyTable, { of, until });
    if (of.kind === 'inode') {
      wishNode(wishes, of.ino);
      continue;
    }
    const nodes = [wishes.want(direntTable, of)?.ino, old === undefined ? undefined : direntTable.decode(old).ino];
    for (const ino of nodes) if (ino !== undefined) wishNode(wishes, ino);
  }
}

function wishNode(wishes: Wishes, ino: Ino): void {
  wishes.wish(inodeTable, ino);
  wishes.wish(standingTable, ino);
}

/** What a version of a file gives back when it is forgotten: its content, pages, chunks. Contents of many pages are given back in steps. */
function wishReleased(wishes: Wishes, inode: Inode | undefined): void {
  if (inode?.kind !== 'file' || !hasContent(inode.body)) return;
  wishes.wish(contentCountTable, inode.body.content);
  const content = wishes.want(contentTable, inode.body.content);
  if (content?.kind === 'bundled') {
    wishes.wish(bundleTable, { classCode: content.classCode, page: content.page, span: spanOf(inode.body.content) });
    wishPage(wishes, content);
  }
  if (content?.kind !== 'pages' || content.pages.length > limits.contentPagesAtOnceMax) return;
  for (const page of content.pages) wishPage(wishes, { classCode: content.classCode, page });
}

function wishPage(wishes: Wishes, name: ClassPage): void {
  const body = wishes.want(pageTable, name);
  if (wishes.want(pageCountTable, name)?.count !== 1 || body === undefined) return;
  for (const entry of decodePage(body)) if (entry.kind === 'chunk') wishes.wish(chunkTable, { classCode: name.classCode, chunk: entry.chunk });
}

function wishEntries(wishes: Wishes, storageClass: string, entries: readonly ManifestEntry[]): void {
  const code = codeOf(storageClass);
  if (code === undefined) return;
  const layout = wishes.want(classTable, code);
  for (const entry of entries) {
    if (entry.kind === 'hole') continue;
    wishes.wish(chunkTable, { classCode: code, chunk: entry.chunk });
    wishes.wish(sliceTable, { classCode: code, slice: sliceOf(entry.chunk) });
    if (layout !== undefined) wishes.wish(partitionTable, { classCode: code, partition: partitionOf(entry.chunk, layout.partitions) });
  }
}

function wishStaged(wishes: Wishes, storageClass: string, page: PageId): void {
  const code = codeOf(storageClass);
  if (code === undefined) return;
  wishes.wish(pageCountTable, { classCode: code, page });
  wishes.wish(pageTable, { classCode: code, page });
}

function codeOf(text: string): ClassCode | undefined {
  const parsed = parseStorageClass(text);
  return parsed === undefined ? undefined : classCode(parsed);
}
