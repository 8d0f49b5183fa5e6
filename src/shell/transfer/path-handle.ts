// Opens a name without reading it (Linux O_PATH). The handle refers to the node itself, whether it is a directory, an
// unreadable file or a link. Its path in /proc keeps referring to that node, even if the name is replaced.

import { constants } from 'node:fs';
import * as fs from 'node:fs/promises';
import { errnoOf } from '../files/local-files.ts';

/** O_PATH of open(2), which Node.js does not export. The value is the same on all architectures that it supports. */
const pathOnly = 0o10000000;

export interface PathHandle {
  readonly handle: fs.FileHandle;
  /** Also valid in other processes, as long as the handle is open. */
  readonly path: string;
}

let cachedDescriptors: Promise<string | undefined> | undefined;

/** Returns undefined if the system has no O_PATH handles. */
export async function openPathHandle(
  path: string,
  flags: number = constants.O_NOFOLLOW,
): Promise<PathHandle | undefined> {
  cachedDescriptors ??= findDescriptors();
  const descriptors = await cachedDescriptors;
  if (descriptors === undefined) return undefined;
  const handle = await fs.open(path, pathOnly | flags);
  return { handle, path: `${descriptors}/${handle.fd}` };
}

/**
 * Reads the process id from /proc, because it differs in a container that mounts the /proc of another PID namespace.
 */
async function findDescriptors(): Promise<string | undefined> {
  if (process.platform !== 'linux') return undefined;
  try {
    const descriptors = `/proc/${await fs.readlink('/proc/self')}/fd`;
    await fs.access(descriptors);
    return descriptors;
  } catch (error) {
    if (errnoOf(error) === undefined) throw error;
    return undefined;
  }
}
