// Finds out whether a backup directory would be lost together with a server's own data.

import { realpath, stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import { ignoreOffshoreError } from '../../base/errors.ts';
import { disksOf } from '../physical-disks.ts';
import { diskCallsOf } from './disk-calls.ts';

/** Whether `root` is on a disk of one of `directories`. Undefined while it holds no backup, or does not respond. */
export function sharesDisk(
  root: string,
  directories: readonly string[],
  signal: AbortSignal,
): Promise<boolean | undefined> {
  const compare = async (): Promise<boolean | undefined> => {
    const disksAt = (path: string) => realpath(path).then(disksOf, () => []);
    const disks = await disksAt(`${root}/README`);
    const own = (await Promise.all(directories.map(disksAt))).flat();
    return disks.length === 0 ? undefined : disks.some((disk) => own.includes(disk));
  };
  return diskCallsOf(root)
    .run(0, signal, compare)
    .catch((error: unknown) => void ignoreOffshoreError(error));
}

/** The first directory of `serve`, if the existing directory `path` is in it and on its file system. */
export async function dataDirectoryAround(path: string): Promise<string | undefined> {
  const { dev } = await stat(path);
  for (let directory = await realpath(path); directory !== '/'; directory = dirname(directory))
    if ((await deviceOf(`${directory}/machine.json`)) === dev && (await deviceOf(`${directory}/gateway`)) === dev)
      return directory;
  return undefined;
}

function deviceOf(path: string): Promise<number | undefined> {
  return stat(path).then(
    ({ dev }) => dev,
    () => undefined,
  );
}
