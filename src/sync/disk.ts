// Port: the local disk below one synced folder. Paths are relative to it, and spelled as the cluster spells names.
// Every method throws OffshoreError. Implementations: roles/sync/node-disk.ts, and test/sync/memory-disk.ts.

import type { FileSource } from '../client/remote-files.ts';
import type { LocalNode } from './core/item.ts';

/** A file that is being downloaded. */
export interface Draft {
  /** What it contains so far. */
  readonly source: FileSource;
  write(offset: number, bytes: Uint8Array): Promise<void>;
  /** Makes it durable. It gets the mode of the file `like`, if there is one. */
  finish(attributes: Pick<LocalNode, 'bytes' | 'mtimeMs' | 'isExecutable'>, like: string | undefined): Promise<void>;
  close(): void;
}

export interface Disk {
  /** With `names`, only the entries that have exactly one of them. */
  list(path: string, names?: ReadonlySet<string>): Promise<readonly LocalNode[]>;
  /** On a disk that ignores case, this also finds an entry under another spelling. */
  stat(path: string): LocalNode | undefined;
  /** Undefined if there is no such file. */
  readText(path: string, bytesMax: number): Promise<string | undefined>;
  /** Its reads throw `changed` unless the file still is `node`. */
  open(path: string, node: LocalNode): FileSource;
  /** Continues the draft at this path. A new one begins as a copy of `seed`. Throws `disk-full` if it will not fit. */
  draft(path: string, wanted: { readonly bytes: number; readonly seed: string | undefined }): Promise<Draft>;
  makeDirectory(path: string): void;
  /** Throws `exists` instead of replacing anything. It can change the case of a name. */
  rename(from: string, to: string): void;
  setExecutable(path: string, like: Pick<LocalNode, 'isExecutable'>): void;
  /** Throws `not-empty`. */
  removeDirectory(path: string): void;
  /** Only for the folder's own directory: a file or a tree. A missing one is no error. */
  erase(path: string): void;
  /** Makes the entries of a directory durable. A missing one is no error. */
  flush(path: string): Promise<void>;
}
