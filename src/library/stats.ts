// A node's attributes under the names of `node:fs`, and the version strings that conditions compare.

import type { Ino, LogIndex } from '../base/ids.ts';
import type { NodeInfo, NodeKind } from '../model/node-info.ts';
import type { Expect } from '../model/operation.ts';
import type { Conditional, Stats } from './api.ts';

const typeBits = { file: 0o100000, directory: 0o040000, symlink: 0o120000 } as const;

export class NodeStats implements Stats {
  readonly size: number;
  readonly mode: number;
  readonly ino: number;
  readonly nlink: number;
  readonly uid: number;
  readonly gid: number;
  readonly mtimeMs: number;
  readonly ctimeMs: number;
  readonly version: string;
  readonly #kind: NodeKind;

  constructor(node: NodeInfo) {
    this.size = node.bytes;
    this.mode = typeBits[node.kind] | node.mode;
    this.ino = node.ino;
    this.nlink = node.links;
    this.uid = node.uid;
    this.gid = node.gid;
    this.mtimeMs = node.mtimeMs;
    this.ctimeMs = node.movedMs ?? node.ctimeMs;
    this.version = versionOf(node);
    this.#kind = node.kind;
  }

  get mtime(): Date {
    return new Date(this.mtimeMs);
  }

  get ctime(): Date {
    return new Date(this.ctimeMs);
  }

  isFile(): boolean {
    return this.#kind === 'file';
  }

  isDirectory(): boolean {
    return this.#kind === 'directory';
  }

  isSymbolicLink(): boolean {
    return this.#kind === 'symlink';
  }
}

export function versionOf({ ino, version }: NodeInfo): string {
  return `${ino}-${version}`;
}

export function preconditionOf({ ifVersion }: Conditional): { readonly expect?: Expect } {
  if (ifVersion === undefined) return {};
  const [ino, version] = ifVersion.split('-').map(Number);
  return { expect: { kind: 'version', ino: ino as Ino, version: version as LogIndex } };
}
