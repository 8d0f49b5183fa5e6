// Creates several small files in one local directory. Calls that do not wait for the disk run synchronously, and the
// files share one journal commit and one sync of the directory. As with a single file, none gets its name before it is
// durable.

import { closeSync, fsync, openSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { isOffshoreError } from '../../base/errors.ts';
import { joinPath } from '../../base/fs-path.ts';
import type { Rng } from '../../base/rng.ts';
import { toDiskName } from '../core/disk-names.ts';
import { checked, errnoOf, findLocalNow } from '../files/local-files.ts';
import { localRules } from '../files/local-paths.ts';
import { applyAttributes, type PosixAttributes } from './local-attributes.ts';
import { partialPath } from './partial-file.ts';
import { syncLocal } from './place-local.ts';
import { attributeCallsOf, isOnLocalDisk } from './quick-calls.ts';

export interface BatchedFile {
  readonly name: string;
  readonly bytes: Uint8Array;
  readonly attributes: PosixAttributes;
}

/** Returns how many of the files it has created. The caller handles the others one by one, which reports any error. */
export async function placeBatch(directory: string, files: readonly BatchedFile[], rng: Rng): Promise<number> {
  if (!isOnLocalDisk(directory)) return 0;
  const opened: { readonly fd: number; readonly partial: string; readonly path: string }[] = [];
  let placed = 0;
  try {
    for (const { name, bytes, attributes } of files) {
      const path = checked(joinPath(directory, toDiskName(name, localRules)));
      const partial = partialPath(path, rng);
      const fd = openSync(partial, 'wx', 0o600);
      opened.push({ fd, partial, path });
      writeFileSync(fd, bytes);
      await applyAttributes(attributeCallsOf(fd), attributes);
    }
    const errors = await Promise.all(opened.map(({ fd }) => new Promise((resolve) => fsync(fd, resolve))));
    for (const { partial, path } of opened) {
      if (errors[placed] !== null || findLocalNow(path) !== undefined) break;
      renameSync(partial, path);
      placed += 1;
    }
  } catch (error) {
    if (errnoOf(error) === undefined && !isOffshoreError(error)) throw error;
  } finally {
    for (const { fd } of opened) closeSync(fd);
    for (const { partial } of opened.slice(placed)) rmSync(partial, { force: true });
  }
  await syncLocal(directory);
  return placed;
}
