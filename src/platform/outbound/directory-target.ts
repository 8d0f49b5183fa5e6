// A backup target in a local directory, such as on a USB disk. It never takes an unmounted disk for an empty backup, and
// never writes into the bare mount point.

import { randomUUID } from 'node:crypto';
import { type FileHandle, mkdir, open, readdir, rename, rm, stat, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { mustNotBeAborted } from '../../async/abort.ts';
import { forEachLimit } from '../../async/for-each-limit.ts';
import type { BackupTarget, TargetRange } from '../../backup/target.ts';
import { isOffshoreError, messageOf, OffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import { errnoCodeOf } from '../errno-code.ts';

export function directoryTarget(root: string, mode?: 'create'): BackupTarget {
  const mustBeMounted = async (): Promise<void> => {
    if (mode === 'create') return makeDirectory(root);
    await stat(`${root}/README`).catch(() => stat(`${root}/keys`));
  };
  const unless =
    (...codes: readonly string[]) =>
    async (error: unknown): Promise<undefined> => {
      if (!codes.includes(errnoCodeOf(error) ?? '')) throw error;
      await mustBeMounted();
    };
  const run = async <Result>(signal: AbortSignal, work: () => Promise<Result>): Promise<Result> => {
    mustNotBeAborted(signal);
    return work().catch((error: unknown) => Promise.reject(directoryError(root, mode, error)));
  };
  return {
    url: root,
    put: (name, parts, signal) => run(signal, () => mustBeMounted().then(() => writeDurably(`${root}/${name}`, parts))),
    // An unreadable sector is damage, which another copy or the next round can make up for.
    get: (name, range, signal) => run(signal, () => readRange(`${root}/${name}`, range).catch(unless('ENOENT', 'EIO'))),
    delete: (name, signal) => run(signal, () => rm(`${root}/${name}`, { force: true })),
    list: (area, signal) =>
      run(signal, async () => {
        const sizes = new Map<string, number>();
        const names = (await readdir(`${root}/${area}`).catch(unless('ENOENT'))) ?? [];
        const measure = async (name: string): Promise<void> => {
          const found = await stat(`${root}/${name}`).catch(unless('ENOENT'));
          if (found === undefined) return;
          const isAbandoned = name.endsWith(partialSuffix) && Date.now() - found.mtimeMs > limits.backupRetiredMs;
          if (isAbandoned) await rm(`${root}/${name}`).catch(() => undefined);
          else sizes.set(name, found.size);
        };
        await forEachLimit(names, limits.backupRequestsInFlight, (name) => measure(`${area}/${name}`), signal);
        return sizes;
      }),
  };
}

const partialSuffix = '.offshore-partial';

async function writeDurably(path: string, parts: readonly Uint8Array[]): Promise<void> {
  await makeDirectory(dirname(path));
  const partial = `${path}.${randomUUID()}${partialSuffix}`;
  try {
    await withFile(partial, 'wx', (file) => writeFile(file, parts).then(() => file.sync()));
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
