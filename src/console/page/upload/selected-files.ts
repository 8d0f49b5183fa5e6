// The files that a user has dropped or picked, with their paths relative to the folder on screen.

import { isOsMetadataFile } from '../../../model/console.ts';

/** `relativePath` is relative. An empty folder has no file. */
export interface SelectedFile {
  readonly relativePath: string;
  readonly file?: File;
}

export async function* pickedFiles(files: readonly File[]): AsyncGenerator<SelectedFile, void, undefined> {
  for (const file of files)
    if (!isOsMetadataFile(file.name)) yield { relativePath: file.webkitRelativePath || file.name, file };
}

/** The entries must be read before the event handler returns. */
export function droppedFiles(transfer: DataTransfer): AsyncIterable<SelectedFile> {
  const entries = [...transfer.items].flatMap((item) => item.webkitGetAsEntry() ?? []);
  return entries.length === 0 ? pickedFiles([...transfer.files]) : walk(entries, '');
}

async function* walk(
  entries: readonly FileSystemEntry[],
  prefix: string,
): AsyncGenerator<SelectedFile, void, undefined> {
  for (const entry of entries) {
    const relativePath = prefix + entry.name;
    if (isOsMetadataFile(entry.name)) continue;
    if (entry.isFile) {
      yield {
        relativePath,
        file: await new Promise<File>((resolve, reject) => (entry as FileSystemFileEntry).file(resolve, reject)),
      };
      continue;
    }
    const reader = (entry as FileSystemDirectoryEntry).createReader();
    const read = (): Promise<FileSystemEntry[]> =>
      new Promise((resolve, reject) => reader.readEntries(resolve, reject));
    // Chrome returns at most 100 entries per call.
    let batch = await read();
    if (batch.length === 0) yield { relativePath };
    for (; batch.length > 0; batch = await read()) yield* walk(batch, `${relativePath}/`);
  }
}
