// Reads every table in use and every write-ahead log of a LevelDB folder and compares all checksums: before the folder is opened, because
// opening and compacting carry damage into new files with fresh checksums; and at leisure later, for rot. It must never write.

import { emptyBytes } from '../../base/bytes.ts';
import { DecodeError } from '../../base/codec.ts';
import { OffshoreError } from '../../base/errors.ts';
import { decodeUtf8 } from '../../base/utf8.ts';
import type { FileIo } from '../file-io.ts';
import { checkLog } from './core/level-log.ts';
import { liveTables } from './core/level-manifest.ts';
import { checkTable } from './core/level-table.ts';
import type { OpenKv } from './kv.ts';

/**
 * Throws `state-damaged` with the name of the file. A log that just ends too early passes: LevelDB drops its tail, which the owner
 * sees as an older state. While the store is open its newest log may be in the middle of an append: `tables` looks at tables only.
 */
export async function checkLevelFiles(io: FileIo, folder: string, scope: 'all' | 'tables', signal?: AbortSignal): Promise<void> {
  const names = await io.list(folder);
  if (!names.some(isDataFile)) return;
  const live = await readLiveTables(io, folder);
  for (const name of names) {
    signal?.throwIfAborted();
    const check = checkOf(name, scope);
    // What a compaction that was cut off left behind is no part of the store, and never whole.
    if (check === undefined || (check === checkTable && !live.has(Number.parseInt(name, 10)))) continue;
    const bytes = await io.readFile(`${folder}/${name}`);
    // Compaction may remove a table between the listing and the reading.
    if (bytes === undefined) continue;
    mustDecode({ folder, file: name }, () => check(bytes));
  }
}

/** Without CURRENT, or what it names, LevelDB would make a new database and remove the files of the old one. */
export async function readLiveTables(io: FileIo, folder: string): Promise<ReadonlySet<number>> {
  const current = await io.readFile(`${folder}/CURRENT`);
  const [, file] = /^(MANIFEST-\d+)\n$/.exec(decodeUtf8(current ?? emptyBytes) ?? '') ?? [];
  const manifest = file === undefined ? undefined : await io.readFile(`${folder}/${file}`);
  if (manifest === undefined) throw new OffshoreError('state-damaged', { folder, file: 'CURRENT' });
  return mustDecode({ folder, file }, () => liveTables(manifest));
}

function mustDecode<T>(where: { readonly folder: string; readonly file: string | undefined }, decode: () => T): T {
  try {
    return decode();
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error;
    throw new OffshoreError('state-damaged', { ...where, reason: error.message }, { cause: error });
  }
}

/** `open`, preceded by a check of all files. */
export function checkedOpen(open: OpenKv, io: FileIo): OpenKv {
  return async (folder) => {
    await checkLevelFiles(io, folder, 'all');
    return open(folder);
  };
}

function isDataFile(name: string): boolean {
  return /^\d+\.(ldb|sst|log)$/.test(name);
}

function checkOf(name: string, scope: 'all' | 'tables'): ((bytes: Uint8Array) => void) | undefined {
  if (/^\d+\.(ldb|sst)$/.test(name)) return checkTable;
  if (/^\d+\.log$/.test(name) && scope === 'all') return mustBeUndamaged;
  return undefined;
}

function mustBeUndamaged(log: Uint8Array): void {
  const check = checkLog(log);
  if (check.kind === 'damaged') throw new DecodeError(`log is damaged at byte ${check.at}`);
}
