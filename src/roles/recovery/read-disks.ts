// `offshore --disks`: a read-only client for the disks of machines that are not running.

import { existsSync } from 'node:fs';
import { cachingBundles } from '../../backup/restore/read-point.ts';
import { mustExist } from '../../base/assert.ts';
import { OffshoreError } from '../../base/errors.ts';
import { createOffshoreClient } from '../../client/offshore-client.ts';
import type { RemoteFiles } from '../../client/remote-files.ts';
import type { ChunkHasher } from '../../erasure/chunk-hasher.ts';
import { classCode, parseStorageClass } from '../../model/storage-class.ts';
import { nodeClock } from '../../platform/node-clock.ts';
import { sha256Of } from '../../platform/node-crypto.ts';
import { nodeRng } from '../../platform/node-rng.ts';
import type { DisksRequest } from '../../shell/cluster/backup-tools.ts';
import { pointTracker } from '../backup/point-tracker.ts';
import { DiskChunks } from './disk-chunks.ts';
import { findDiskContents } from './disk-contents.ts';
import { openNewestState } from './newest-state.ts';
import { Scratch } from './scratch.ts';
import { onceParsed, describeState } from './state-text.ts';

export async function readDisks({ paths, askSecret, warn }: DisksRequest, hasher: ChunkHasher): Promise<RemoteFiles> {
  const missing = paths.find((path) => !existsSync(path));
  if (missing !== undefined) throw new OffshoreError('not-found', {}, { message: `${missing} does not exist` });
  const [contents, scratch, secret] = [findDiskContents(paths), new Scratch(), onceParsed(askSecret)];
  try {
    const state = await openNewestState(contents, secret, scratch);
    const { machine } = state;
    for (const line of await describeState(state)) warn(line);
    // A store may have to rebuild its index, which a listing should not wait for.
    let chunks: Promise<DiskChunks> | undefined;
    const chunkSource = cachingBundles(async ({ path, chunk, bytes, storageClass }) => {
      chunks ??= DiskChunks.open(contents.seeders, { rows: machine.rows, secret, warn }, scratch);
      const code = classCode(mustExist(parseStorageClass(storageClass), 'a file has a class'));
      const found = await (await chunks).read({ chunk, classCode: code, bytes });
      if (found !== undefined) return found;
      const hint = 'Name the directories of the other disks too. Other files are not affected.';
      throw new OffshoreError('backup-damaged', { path, hint }, { message: 'The content is missing from these disks' });
    });
    const files = createOffshoreClient(
      { trackers: ['http://localhost'], hasKey: true },
      {
        clock: nodeClock,
        rng: nodeRng(),
        sha256: sha256Of,
        hasher,
        send: pointTracker(machine, nodeClock),
        chunkSource,
      },
    );
    const closeClient = files.close.bind(files);
    return Object.assign(files, { close: () => closeClient().finally(() => scratch.close()) });
  } catch (error) {
    await scratch.close();
    throw error;
  }
}
