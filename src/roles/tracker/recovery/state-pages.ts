// A whole state as a sequence of pages: from a pin, and to and from the file of a tracker backup.

import { concatBytes } from '../../../base/bytes.ts';
import { limits } from '../../../base/limits.ts';
import { decodeShape } from '../../../base/shape.ts';
import { blockRowsShape } from '../../../model/backup.ts';
import { sha256Of } from '../../../platform/node-crypto.ts';
import { BackupWriter } from '../../../protocol/backup-file.ts';
import { encodeSnapshotPage } from '../../../raft/driver/snapshots/snapshot-page.ts';
import type { ClusterSecret } from '../../../security/cluster-secret.ts';
import type { KvEntry } from '../../../storage/kv/kv.ts';
import type { MetaFolders } from '../../../storage/meta/folders.ts';
import type { StatePin, StateProgress } from '../../../storage/state-machine.ts';
import { encryptBackupPage } from '../encryption/backup-pages.ts';

export type StatePages = AsyncIterable<readonly KvEntry[]>;

export async function* pagesOf(pin: StatePin): StatePages {
  for (let page = await pin.page(undefined, limits.snapshotChunkBytes); page.length > 0; ) {
    yield page;
    page = await pin.page(page.at(-1)?.key, limits.snapshotChunkBytes);
  }
}

/** With `secret`, the pages are encrypted. */
export async function* toBackupFile(
  header: Uint8Array,
  pages: StatePages,
  secret: ClusterSecret | undefined,
): AsyncGenerator<Uint8Array, void, undefined> {
  const writer = new BackupWriter({ sha256: sha256Of });
  yield concatBytes([writer.begin(), ...writer.frame(header)]);
  for await (const entries of pages) {
    const page = encodeSnapshotPage({ entries, place: 'more' });
    yield concatBytes(writer.frame(secret === undefined ? page : encryptBackupPage(page, secret)));
  }
  yield concatBytes(writer.end());
}

/** Joins the small blocks of an off-site point. */
export async function* pagesOfBlocks(blocks: AsyncIterable<Uint8Array> | Iterable<Uint8Array>): StatePages {
  let [entries, bytes] = [[] as KvEntry[], 0];
  for await (const rows of blocks) {
    entries.push(...decodeShape(blockRowsShape, rows));
    bytes += rows.length;
    if (bytes < limits.snapshotChunkBytes) continue;
    yield entries;
    [entries, bytes] = [[], 0];
  }
  if (entries.length > 0) yield entries;
}

/** Verifies the pages against the state's own hash. The folder can be opened afterwards. */
export async function stagePages(
  {
    folder,
    pages,
    progress,
  }: { readonly folder: string; readonly pages: StatePages; readonly progress: StateProgress },
  states: Pick<MetaFolders, 'stage'>,
): Promise<void> {
  const staging = await states.stage(folder, 'recovery');
  try {
    for await (const page of pages) await staging.put(page);
    await staging.seal(progress);
  } catch (error) {
    await staging.discard();
    throw error;
  }
}
