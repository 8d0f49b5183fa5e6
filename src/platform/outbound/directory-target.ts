// A backup target in a local directory, such as on a USB disk. It never takes an unmounted disk for an empty backup, and
// never writes into the bare mount point.

import { randomUUID } from 'node:crypto';
import { type FileHandle, mkdir, open, readdir, rename, rm, stat, unlink, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { mustNotBeAborted } from '../../async/abort.ts';
import { forEachLimit } from '../../async/for-each-limit.ts';
import type { BackupTarget, TargetRange } from '../../backup/target.ts';
import { totalBytes } from '../../base/bytes.ts';
import { isOffshoreError, messageOf, OffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import { errnoCodeOf } from '../errno-code.ts';
import { dataDirectoryAround } from './data-disk.ts';
import { diskCallsOf } from './disk-calls.ts';

export function directoryTarget(root: string, mode?: 'create'): BackupTarget {
  const mustBeMounted = async (): Promise<void> => {
    const found = stat(`${root}/README`).catch(() => stat(`${root}/keys`));
    await (mode === 'create' ? found.catch(() => makeRoot(root)) : found);
  };
  const unless =
    (...codes: readonly string[]) =>
    async (error: unknown): Promise<undefined> => {
      if (!codes.includes(errnoCodeOf(error) ?? '')) throw error;
      await mustBeMounted();
    };
  const run = <Result>(bytes: number, signal: AbortSignal, work: (left: AbortSignal) => Promise<Result>) =>
    diskCallsOf(root)
      .run(bytes, signal, work)
      .catch((error: unknown) => Promise.reject(directoryError(root, mode, error)));
  const collect = async (directory: string, sizes: Map<string, number>, signal: AbortSignal): Promise<void> => {
    const names = (await run(0, signal, () => readdir(`${root}/${directory}`).catch(unless('ENOENT')))) ?? [];
    const measure = async (name: string): Promise<void> => {
      const found = await stat(`${root}/${name}`).catch(unless('ENOENT'));
      if (found === undefined) return;
      const isAbandoned = name.endsWith(partialSuffix) && Date.now() - found.mtimeMs > limits.backupRetiredMs;
      if (isAbandoned) await rm(`${root}/${name}`).catch(() => undefined);
      else sizes.set(name, found.size);
    };
    await forEachLimit(
      names.map((name) => `${directory}/${name}`),
      limits.backupDiskCallsMax,
      (name) => (packDirectory.test(name) ? collect(name, sizes, signal) : run(0, signal, () => measure(name))),
      signal,
    );
  };
  return {
    url: root,
    put: (name, parts, signal) =>
      run(totalBytes(parts), signal, async (left) => {
        await mustBeMounted();
        for (const { index } of name.matchAll(/\//g)) await makeDirectory(`${root}/${name.slice(0, index)}`);
        await writeDurably(`${root}/${name}`, parts, left);
      }),
    // An unreadable sector is damage, which another copy or the next round can make up for.
    get: (name, range, signal) =>
      run(range === undefined ? 0 : range.end - range.start, signal, () =>
        readRange(`${root}/${name}`, range).catch(unless('ENOENT', 'EIO')),
      ),
    delete: (name, signal) => run(0, signal, () => unlink(`${root}/${name}`).catch(unless('ENOENT'))),
    async list(area, signal) {
      const sizes = new Map<string, number>();
      await collect(area, sizes, signal);
      return sizes;
    },
  };
}

const packDirectory = /^packs\/2(?:\/[0-9a-f]{2})?$/;
const partialSuffix = '.offshore-partial';

async function makeRoot(root: string): Promise<void> {
  const data = await dataDirectoryAround(root).catch(() => dataDirectoryAround(dirname(root)));
  if (data === undefined) return makeDirectory(root);
  const message = `${root} is inside the data directory ${data}, and would be lost with it`;
  throw new OffshoreError('bad-option', { hint: 'Name a directory on another disk.' }, { message });
}

async function writeDurably(path: string, parts: readonly Uint8Array[], left: AbortSignal): Promise<void> {
  const partial = `${path}.${randomUUID()}${partialSuffix}`;
  try {
    await withFile(partial, 'wx', (file) => writeFile(file, parts).then(() => file.sync()));
    // A point that appears long after its round has failed may need packs that were pruned since.
    mustNotBeAborted(left);
    await rename(partial, path);
  } catch (error) {
    await rm(partial, { force: true });
    throw error;
  }
  await syncDirectory(dirname(path));
}

function readRange(path: string, range: TargetRange | undefined): Promise<Uint8Array> {
  return withFile(path, 'r', async (file) => {
    const { start, end } = range ?? {
      start: 0,
      end: Math.min((await file.stat()).size, limits.remoteResponseBytesMax),
    };
    const buffer = range?.into ?? Buffer.allocUnsafeSlow(end - start);
    let at = 0;
    for (let bytesRead = -1; bytesRead !== 0 && at < buffer.length; at += bytesRead)
      ({ bytesRead } = await file.read(buffer, at, buffer.length - at, start + at));
    return buffer.subarray(0, at);
  });
}

function makeDirectory(path: string): Promise<void> {
  return mkdir(path).then(
    () => syncDirectory(dirname(path)),
    (error: unknown) => (errnoCodeOf(error) === 'EEXIST' ? undefined : Promise.reject(error)),
  );
}

/** Some network file systems cannot sync a directory. */
function syncDirectory(path: string): Promise<void> {
  return withFile(path, 'r', (file) => file.sync()).catch((error: unknown) =>
    errnoCodeOf(error) === 'EINVAL' ? undefined : Promise.reject(error),
  );
}

async function withFile<Result>(
  path: string,
  flags: string,
  use: (file: FileHandle) => Promise<Result>,
): Promise<Result> {
  const file = await open(path, flags);
  return use(file).finally(() => file.close());
}

function directoryError(root: string, mode: 'create' | undefined, cause: unknown): unknown {
  if (isOffshoreError(cause)) return cause;
  const code = errnoCodeOf(cause);
  if (code === 'ENOSPC' || code === 'EDQUOT')
    return new OffshoreError('target-full', {}, { cause, message: `The disk of ${root} is full` });
  if (code === 'ENOENT') {
    const message = mode === 'create' ? `${dirname(root)} does not exist` : `There is no backup in ${root}`;
    return new OffshoreError(
      'remote-unavailable',
      { hint: 'Check the path, and that the disk is mounted.' },
      { cause, message },
    );
  }
  const reason = /^E\w+: ([^,]+)/.exec(messageOf(cause))?.[1] ?? messageOf(cause);
  return new OffshoreError('remote-refused', {}, { cause, message: `${root} cannot be used: ${reason}` });
}
