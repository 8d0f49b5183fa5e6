// Opens a second descriptor for an open file, with other flags.

import { type FileHandle, open } from 'node:fs/promises';

/** By descriptor, because the file's name may be another file's by now. Undefined without /proc, or when the flags are refused. */
export function reopen(file: FileHandle, flags: number): Promise<FileHandle | undefined> {
  return open(`/proc/self/fd/${file.fd}`, flags).catch(() => undefined);
}
