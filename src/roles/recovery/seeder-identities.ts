// A seeder and its store each record who they are. If one of the two files is damaged, this writes it again from the
// other, provided that the store's segments confirm the result.

import { readFileSync } from 'node:fs';
import { ignoreOffshoreError } from '../../base/errors.ts';
import type { NodeName } from '../../base/ids.ts';
import { nodeFileIo } from '../../platform/node-file-io.ts';
import { decodeHeader, headerBytes } from '../../storage/chunks/core/record-format.ts';
import { segmentsFolder, slotOfName, segmentPath } from '../../storage/chunks/segment-pool.ts';
import { type StoreIdentity, claimFolder, tagOf, writeStoreIdentity } from '../../storage/chunks/store-identity.ts';
import { orUndefined } from '../access/node-files.ts';
import { decodeSeederIdentity, SeederIdentity } from '../seeder/identity.ts';
import { readSeederDisk } from './disk-contents.ts';

export async function repairSeederIdentities(data: string, name: NodeName): Promise<void> {
  const [disk, files] = [readSeederDisk(data), nodeFileIo()];
  if (disk === undefined) return;
  await repairStoreIdentity({ ...disk, folder: `${data}/store` });
  if (orUndefined(() => decodeSeederIdentity(readFileSync(`${data}/identity`), data)) !== undefined) return;
  await files.removeFile(`${data}/identity`);
  await SeederIdentity.open({ folder: data, name }, { files, drawIncarnation: () => disk.incarnation });
}

export async function repairStoreIdentity(store: StoreIdentity & { readonly folder: string }): Promise<void> {
  const [files, { folder }] = [nodeFileIo(), store];
  const segments = await files.list(segmentsFolder(folder));
  const isClaimed = segments.length === 0 || (await claimFolder(folder, store, files).catch(ignoreOffshoreError));
  for (const slot of isClaimed ? [] : segments.flatMap((name) => slotOfName(name) ?? [])) {
    const file = await files.open(segmentPath(folder, slot), 'read');
    const header = await file.read(0, headerBytes).finally(() => file.close());
    // The key that it named is lost, so an encrypted store rewrites its segments.
    if (decodeHeader(header, { slot, offset: 0, tag: tagOf(store) }))
      return writeStoreIdentity(store, { number: 2 }, files);
  }
}
