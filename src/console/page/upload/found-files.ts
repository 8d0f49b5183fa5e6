// The files that a user has dropped or picked, with their paths relative to the folder on screen.

import { isExtraFile } from '../../../model/console.ts';

/** `below` is relative. An empty folder has no file. */
export interface Found {
  readonly below: string;
  readonly file?: File;
}

export async function* picked(files: readonly File[]): AsyncGenerator<Found, void, undefined> {
  for (const file of files) if (!isExtraFile(file.name)) yield { below: file.webkitRelativePath || file.name, file };
}

/** The entries must be read before the event handler returns. */
export function dropped(transfer: DataTransfer): AsyncIterable<Found> {
  const entries = [...transfer.items].flatMap((item) => item.webkitGetAsEntry() ?? []);
  return entries.length === 0 ? picked([...transfer.files]) : walk(entries, '');
}

async function* walk(entries: readonly FileSystemEntry[], above: string): AsyncGenerator<Found, void, undefined> {
  for (const entry of entries) {
    const below = above + entry.name;
    if (isExtraFile(entry.name)) continue;
    if (entry.isFile) {
      yield {
        below,
        file: await new Promise<File>((resolve, reject) => (entry as FileSystemFileEntry).file(resolve, reject)),
      };
      continue;
    }
    const reader = (entry as FileSystemDirectoryEntry).createReader();
    const read = (): Promise<FileSystemEntry[]> =>
      new Promise((resolve, reject) => reader.readEntries(resolve, reject));
    // Chrome returns at most 100 entries per call.
    let some = await read();
    if (some.length === 0) yield { below };
    for (; some.length > 0; some = await read()) yield* walk(some, `${below}/`);
  }
}
