// Stores the chunks that a cluster lacks from a backup: after a restore without seeders, or after `DATA LOST`. It can be
// interrupted and repeated. The seeders verify each chunk against its id.

import { forEachLimit } from '../../async/for-each-limit.ts';
import { OffshoreError } from '../../base/errors.ts';
import { countText } from '../../base/human-format.ts';
import { limits } from '../../base/limits.ts';
import type { RemoteFiles } from '../../client/remote-files.ts';
import { type ListedChunk, seedersNeededFor } from '../../model/backup.ts';
import { fromClassCode } from '../../model/storage-class.ts';
import type { Repository } from '../store/repository.ts';

export interface RefillResult {
  readonly storedBytes: number;
  /** Neither the cluster nor the backup has these. */
  readonly missingBytes: number;
}

export interface RefillOptions {
  readonly files: RemoteFiles;
  readonly repository: Repository;
  readonly onProgress: (bytesDone: number) => void;
  /** `skip`: a chunk with too few copies is left to healing if it can be read, which saves its download. */
  readonly readable?: 'skip';
}

export async function refillCluster(options: RefillOptions, signal: AbortSignal): Promise<RefillResult> {
  const { files } = options;
  const result = await storeLackingChunks(options, signal);
  if ((await files.status(signal)).restoring) await files.backups.change({ kind: 'finish-restore' }, signal);
  return result;
}

export async function storeLackingChunks(
  { files, repository, onProgress, readable }: RefillOptions,
  signal: AbortSignal,
): Promise<RefillResult> {
  const { backups } = files;
  const { seeders } = await files.status(signal);
  const seedersUp = seeders.filter(({ state }) => state === 'up').length;
  await repository.index.refresh(signal);
  let [storedBytes, missingBytes, seedersNeeded] = [0, 0, 0];
  const isStorable = ({ classCode }: ListedChunk): boolean => {
    const needed = seedersNeededFor(fromClassCode(classCode));
    seedersNeeded = Math.max(seedersNeeded, needed);
    return needed <= seedersUp;
  };
  const store = async (listed: ListedChunk, inner: AbortSignal): Promise<void> => {
    if (readable === 'skip' && (await backups.canReadChunk(listed, inner))) return;
    const bytes = await repository.read({ id: listed.chunk, bytes: listed.bytes }, inner);
    if (bytes === undefined) {
      // A chunk that is newer than the backup may only have too few copies, which healing corrects.
      if (!(await backups.canReadChunk(listed, inner))) missingBytes += listed.bytes;
      return;
    }
    await backups.storeChunk(listed, bytes, inner);
    storedBytes += listed.bytes;
    onProgress(storedBytes);
  };
  await backups.withState(undefined, signal, async (state) => {
    for await (const page of state.chunks({ list: 'all', recheck: [] }))
      await forEachLimit(
        await backups.lackingChunks(page.filter(isStorable), signal),
        2 * limits.backupChunksInFlight,
        store,
        signal,
      );
  });
  if (seedersNeeded > seedersUp) {
    const message = `Some files require ${countText(seedersNeeded, 'seeder')}, but ${countText(seedersUp, 'is', 'are')} up`;
    throw new OffshoreError('too-few-copies', { hint: 'Add disks, and run this command again.' }, { message });
  }
  return { storedBytes, missingBytes };
}
