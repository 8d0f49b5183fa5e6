// Memory that lies free is given to the page cache before every turn, as it is on any machine that has worked for a while. On a virtual
// one it matters who comes first: the host takes free memory back and gives it anew page by page, for up to a second of processor time a GiB.

import { open, readFile } from 'node:fs/promises';

const mib = 1024 * 1024;
/** What the file for it is called. */
export const fillerName = 'hole';
/** The kernel keeps some free at all times. */
const leftBytes = 512 * mib;
const stepBytes = 4 * mib;

/** `path`: a file that is one hole, made when it is absent and longer each time. What is read from it takes memory, and no disk. */
export async function fillFreeMemory(path: string, signal: AbortSignal): Promise<void> {
  const file = await open(path, 'a+');
  try {
    const buffer = Buffer.allocUnsafe(stepBytes);
    const { size } = await file.stat();
    const endBytes = size + Math.max(0, await freeBytes() - leftBytes);
    await file.truncate(endBytes);
    for (let at = size; at < endBytes; at += stepBytes) {
      signal.throwIfAborted();
      await file.read(buffer, 0, stepBytes, at);
    }
  } finally {
    await file.close();
  }
}

async function freeBytes(): Promise<number> {
  const kib = /^MemFree: +(\d+) kB$/m.exec(await readFile('/proc/meminfo', 'utf8'))?.[1];
  if (kib === undefined) throw new Error('/proc/meminfo has no MemFree line');
  return Number(kib) * 1024;
}
