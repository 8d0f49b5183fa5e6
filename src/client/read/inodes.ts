// Requests by inode number, for a mount whose open files have changed or lost their names. Trackers of release 0.2.0
// and earlier know only paths: `open` then uses the path.

import { isOffshoreError, OffshoreError } from '../../base/errors.ts';
import type { Ino, LogIndex } from '../../base/ids.ts';
import type { NodeInfo } from '../../model/node-info.ts';
import { type InoPathAnswer, inoPathAnswer } from '../../protocol/namespace-api.ts';
import type { RemoteFile } from '../remote-files.ts';
import { type DownloadDeps, openFile } from './download.ts';

export class Inodes {
  readonly #deps: DownloadDeps;

  constructor(deps: DownloadDeps) {
    this.#deps = deps;
  }

  /** Of several hard links, one below `near` is preferred. */
  async locate(
    { ino, version }: Pick<NodeInfo, 'ino' | 'version'>,
    near: string,
    signal: AbortSignal,
  ): Promise<Omit<InoPathAnswer, 'index'> | 'unsupported'> {
    try {
      return await this.#deps.trackers.read('path', { ino, near, version: Math.floor(version) }, inoPathAnswer, signal);
    } catch (error) {
      if (isOffshoreError(error, 'no-such-route')) return 'unsupported';
      if (isOffshoreError(error, 'pruned')) return {};
      throw error;
    }
  }

  /** Also opens a removed file or a replaced version, as long as history has it. */
  async open(
    name: { readonly path: string; readonly ino: Ino; readonly version?: LogIndex | undefined },
    signal: AbortSignal,
  ): Promise<RemoteFile> {
    const file = await openFile(name, this.#deps, signal);
    if (file.node.ino !== name.ino) throw new OffshoreError('changed', { path: name.path });
    return file;
  }
}
