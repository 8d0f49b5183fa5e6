// Finds out whether a backup directory would be lost together with a server's own data.

import { realpath, stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import { ignoreOffshoreError } from '../../base/errors.ts';
import { diskCallsOf } from './disk-calls.ts';

/** Whether `root` is on the file system of one of `directories`. Undefined while it holds no backup, or does not respond. */
export function sharesFileSystem(
  root: string,
  directories: readonly string[],
  signal: AbortSignal,
): Promise<boolean | undefined> {
  const compare = async (): Promise<boolean | undefined> => {
    const device = await deviceOf(`${root}/README`);
    return device === undefined ? undefined : (await Promise.all(directories.map(deviceOf))).includes(device);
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
