// Opens a second descriptor for an open file, with other flags.

import { type FileHandle, open } from 'node:fs/promises';

/**
 * Opens by descriptor, because the name may already refer to another file. Undefined without /proc, or if the flags are
 * rejected.
 */
export function reopen(file: FileHandle, flags: number): Promise<FileHandle | undefined> {
  return open(`/proc/self/fd/${file.fd}`, flags).catch(() => undefined);
}
