// Opens a name without reading it (O_PATH of Linux): a handle on the very thing that is there, be it a directory, a file that may not be read, or a link.
// Its path among this process's descriptors leads to that thing, wherever the name leads meanwhile.

import { constants } from 'node:fs';
import * as fs from 'node:fs/promises';
import { errnoOf } from '../files/local-files.ts';

/** Of open(2) on every processor that Node.js runs on; Node.js has no name for it. */
const pathOnly = 0o10000000;

export interface Place {
  readonly handle: fs.FileHandle;
  /** Of other programs too, for as long as the handle is open. */
  readonly path: string;
}

let looked: Promise<string | undefined> | undefined;

/** Undefined where the system has no such handles. */
export async function openPlace(path: string, flags: number = constants.O_NOFOLLOW): Promise<Place | undefined> {
  looked ??= findDescriptors();
  const descriptors = await looked;
  if (descriptors === undefined) return undefined;
  const handle = await fs.open(path, pathOnly | flags);
  return { handle, path: `${descriptors}/${handle.fd}` };
}

/** /proc knows best which process this is there: in a container that shows the processes of another one, numbers differ. */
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
