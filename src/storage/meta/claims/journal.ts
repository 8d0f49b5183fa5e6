// Queries for the replay of a journal: its records, and the files that they change.

import { assert, mustExist } from '../../../base/assert.ts';
import { isOffshoreError } from '../../../base/errors.ts';
import type { Ino } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import type { StatePin } from '../../state-machine.ts';
import { keyHead, tableAt, toBytes } from '../core/records/key.ts';
import { journalRecordTable, journalTable } from '../core/journal/records.ts';
import { settingsFact } from '../core/records/records-facts.ts';
import type { PinnedView } from '../pinned-view.ts';
import { manifest, pathOf, policy } from '../query-names.ts';
import type { FileManifest } from '../query-types.ts';

export interface StoredJournal {
  /** The path of the leased directory. */
  readonly path: string;
  readonly streams: readonly { readonly file: Ino; readonly records: readonly Uint8Array[] }[];
  /** The largest file that the trackers store themselves. */
  readonly inlineBytes: number;
}

export async function journalOf(view: PinnedView, top: Ino): Promise<StoredJournal> {
  const streams = (view.get(journalTable, top)?.streams ?? []).map(async ({ file, records }) => {
    const names = Array.from({ length: records }, (_, number) => ({ top, file, number }));
    const rows = await view.getMany(journalRecordTable, names);
    return { file, records: rows.map((row) => mustExist(row, 'every record of a stream is stored')) };
  });
  const inlineBytes = Math.min(limits.inlineBytesMax, view.get(settingsFact, 'only')?.inlineBytes ?? 0);
  return { path: pathOf(view, top) ?? '', streams: await Promise.all(streams), inlineBytes };
}

/** Whether the state of group 1 lacks records that only witnesses have. */
export async function hasWitnessedStreams(pin: StatePin): Promise<boolean> {
  for (let after = toBytes(keyHead(1, journalTable.number)); ; ) {
    const rows = await pin.page(after, limits.journalRecordBytesMax);
    for (const { key, value } of rows) {
      if (key[tableAt] !== journalTable.number) return false;
      if (journalTable.decode(value).witnessed !== undefined) return true;
      after = key;
    }
    if (rows.length === 0) return false;
  }
}

/** Returns the file with its pages. Undefined if the file has been removed, or its stream has been replayed. */
export async function journaledFile(
  view: PinnedView,
  { top, file: ino }: { readonly top: Ino; readonly file: Ino },
): Promise<(FileManifest & { readonly path: string; readonly storageClass: string }) | undefined> {
  const path = pathOf(view, ino);
  if (path === undefined || view.get(journalTable, top)?.streams.some(({ file }) => file === ino) !== true)
    return undefined;
  const read = (fromPage: number): Promise<FileManifest> =>
    manifest(view, { kind: 'ino', ino }, { fromPage, pages: limits.manifestPagesMax });
  const { node, body } = await read(0);
  const file = { path, node, storageClass: node.storageClass ?? (await newFileClass(view, path)) };
  if (body.kind !== 'chunked') return { ...file, body };
  const pages = [...body.pages];
  // A patch that keeps more pages than this is rejected.
  while (pages.length < Math.min(body.pageCount, limits.journalFilePagesMax)) {
    const next = (await read(pages.length)).body;
    assert(next.kind === 'chunked', 'a pinned file does not change');
    pages.push(...next.pages);
  }
  return { ...file, body: { ...body, pages } };
}

/**
 * The path may not be valid until the rest of its group has run. In that case the nearest valid ancestor determines the
 * class.
 */
export async function newFileClass(view: PinnedView, path: string): Promise<string> {
  const directory = path.slice(0, Math.max(0, path.lastIndexOf('/'))) || '/';
  try {
    return await policy(view, directory);
  } catch (error) {
    if (!isOffshoreError(error) || directory === '/') throw error;
    return newFileClass(view, directory);
  }
}
