// The kernel addresses inodes, and the cluster addresses paths. This finds the path that leads to an inode now, and
// repeats a call that went to an outdated one. A path is only a hint: the call itself must check the inode number.

import type { ErrorCodeName } from '../base/error-codes.ts';
import { isOffshoreError, OffshoreError } from '../base/errors.ts';
import { baseName, joinPath } from '../base/fs-path.ts';
import { limits } from '../base/limits.ts';
import { LruCache } from '../base/lru-cache.ts';
import type { NodeInfo } from '../model/node-info.ts';
import type { KernelNode, NodeTable } from './core/node-table.ts';
import { isWithin, isWrongPath, parentOf } from './leased/core/paths.ts';
import type { MountFiles } from './leased/leased-files.ts';

export interface LocatorDeps {
  readonly table: NodeTable;
  readonly remote: Pick<MountFiles, 'stat'>;
  readonly locate: (
    node: KernelNode,
    signal: AbortSignal,
  ) => Promise<{ readonly path?: string; readonly removed?: true }>;
  readonly signal: AbortSignal;
}

export class Locator {
  readonly #deps: LocatorDeps;
  /** By thread: the node for which it has just got ESTALE. */
  readonly #reopening = new LruCache<number, KernelNode>(limits.mountReopeningThreadsMax);

  constructor(deps: LocatorDeps) {
    this.#deps = deps;
  }

  /** Runs `work` with the node's path. If there is none, it throws an error that `isNameless` recognizes. */
  async at<T>(node: KernelNode, work: (path: string) => Promise<T>, signal = this.#deps.signal): Promise<T> {
    let path = this.#deps.table.pathOf(node) ?? (await this.#mustFind(node, signal));
    for (let moves = 0, hasRepeated = false; ; moves += 1) {
      try {
        return await work(path);
      } catch (error) {
        if (!isWrongPath(error) || moves >= limits.mountMovesFollowedMax) throw error;
        const tried: string = path;
        path = await this.#mustFind(node, signal);
        if (path !== tried) continue;
        // It may have been moved away and back.
        if (hasRepeated || isOffshoreError(error, 'permission-denied')) throw error;
        hasRepeated = true;
      }
    }
  }

  /**
   * For `open`, which must get the file that has the name now, even if the kernel's cache is behind. After ESTALE the
   * kernel looks the name up again. If it repeats the call with the same node, the program used /proc/self/fd.
   */
  async atName<T>(node: KernelNode, thread: number, byName: (path: string) => Promise<T>, byInode: () => Promise<T>) {
    const isRepeated = this.#reopening.peek(thread) === node;
    this.#reopening.delete(thread);
    if (isRepeated) return byInode();
    const path = node.foundAt === undefined ? this.#deps.table.pathOf(node) : undefined;
    try {
      if (path !== undefined) return await byName(path);
    } catch (error) {
      if (!isWrongPath(error)) throw error;
    }
    this.#reopening.set(thread, node);
    throw new OffshoreError('changed', { ino: node.ino });
  }

  /** Throws `changed` if the path leads to another inode. */
  async statAt(node: KernelNode, path: string, signal = this.#deps.signal): Promise<NodeInfo> {
    const info = await this.#deps.remote.stat(path, 'never', signal);
    if (info.ino !== node.ino) throw new OffshoreError('changed', { path });
    return info;
  }

  async #mustFind(node: KernelNode, signal: AbortSignal): Promise<string> {
    const { table, locate } = this.#deps;
    if (node === table.root) return table.rootPath;
    if (node.info.links === 0) throw nameless(node.info.kind === 'directory' ? 'not-found' : 'changed', 'removed');
    const lastPath = table.lastPathOf(node);
    const others = node.places.flatMap(({ parent, name }) => {
      const directory = table.pathOf(parent);
      return directory === undefined ? [] : [joinPath(directory, name)];
    });
    let code: ErrorCodeName | undefined;
    let isGone = false;
    for (const path of new Set([lastPath, ...others])) {
      const failure = await this.#adopt(node, path, signal);
      if (failure === undefined) return path;
      code ??= failure;
    }
    for (let moves = 0, last: string | undefined; moves < limits.mountMovesFollowedMax; moves += 1) {
      const { path, removed } = await locate(node, signal);
      isGone = removed === true;
      if (path === undefined || path === last) break;
      if ((await this.#adopt(node, path, signal)) === undefined) return path;
      last = path;
    }
    // A lookup may have found it meanwhile.
    const path = table.pathOf(node);
    if (path !== undefined && path !== lastPath) return path;
    table.displace(node);
    // ESTALE makes the kernel look for whatever has the name now.
    const isPassedOn = code === 'permission-denied' || (code === 'not-found' && node.info.kind === 'directory');
    throw nameless(isPassedOn && code !== undefined ? code : 'changed', isGone ? 'removed' : 'unreachable');
  }

  /** Makes this the node's path, or returns why it is not. */
  async #adopt(node: KernelNode, path: string, signal: AbortSignal): Promise<ErrorCodeName | undefined> {
    const { table } = this.#deps;
    try {
      const info = await this.statAt(node, path, signal);
      if (table.pathOf(node) === path) return undefined;
      if (info.kind === 'directory') await this.#enterDirectory(path, info, signal);
      else table.foundAt(node, path);
      return undefined;
    } catch (error) {
      if (!isWrongPath(error)) throw error;
      return error.code;
    }
  }

  /** With the directories above it, so that changes at its new path reach it. The mount does not watch other paths. */
  async #enterDirectory(path: string, info: NodeInfo, signal: AbortSignal): Promise<void> {
    const { table, remote } = this.#deps;
    if (path === table.rootPath || !isWithin(path, table.rootPath)) throw new OffshoreError('not-found', { path });
    const chain = [{ name: baseName(path), info }];
    for (let above = parentOf(path); above !== table.rootPath; above = parentOf(above))
      chain.unshift({ name: baseName(above), info: await remote.stat(above, 'never', signal) });
    const inos = new Set([table.root.ino, ...chain.map((each) => each.info.ino)]);
    // Directories may have been moved between the requests.
    if (inos.size <= chain.length || chain.some((each) => each.info.kind !== 'directory'))
      throw new OffshoreError('changed', { path });
    let parent = table.root;
    for (const { name, info } of chain) {
      if (parent.children.get(name)?.ino !== info.ino) table.evict({ parent, name });
      parent = table.enter({ parent, name }, info);
    }
  }
}

/** Whether `Locator.at` failed because the node was removed, or is where this mount cannot reach it. */
export function isNameless(error: unknown): error is OffshoreError {
  return isOffshoreError(error) && error.details['inode'] !== undefined;
}

/** Whether the node is known to have no name anywhere. */
export function isRemoved(error: unknown): boolean {
  return isNameless(error) && error.details['inode'] === 'removed';
}

/** For `catch`. As on a local disk, changing a removed file is no error. */
export function ignoreRemoved(error: unknown): undefined {
  if (!isRemoved(error)) throw error;
  return undefined;
}

/** For `catch`, where a node without a name needs nothing. */
export function ignoreNameless(error: unknown): undefined {
  if (!isNameless(error)) throw error;
  return undefined;
}

function nameless(code: ErrorCodeName, inode: 'removed' | 'unreachable'): OffshoreError {
  const message = inode === 'removed' ? 'The file was removed' : 'This mount can no longer reach the file';
  return new OffshoreError(code, { inode }, { message });
}
