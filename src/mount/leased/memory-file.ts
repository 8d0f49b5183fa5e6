// An open file version whose content is in memory.

import type { RemoteFile } from '../../client/remote-files.ts';
import type { NodeInfo } from '../../model/node-info.ts';

export function memoryFile(node: NodeInfo, bytes: Uint8Array): RemoteFile {
  return {
    node,
    read: async function* read({ start, end }) {
      if (end > start && start < bytes.length) yield bytes.subarray(start, end);
    },
    entries: async function* none() {},
    complete: async (_local, write) => {
      if (bytes.length > 0) await write(0, bytes);
      return 0;
    },
  };
}

/** The same file version with uncommitted attributes. */
export function withInfo(file: RemoteFile, node: NodeInfo): RemoteFile {
  return {
    node,
    ...(file.chunkBytes === undefined ? {} : { chunkBytes: file.chunkBytes }),
    read: (range, options) => file.read(range, options),
    readPages: async (range, signal) => file.readPages?.(range, signal),
    entries: (signal) => file.entries(signal),
    complete: (local, write, options) => file.complete(local, write, options),
  };
}
