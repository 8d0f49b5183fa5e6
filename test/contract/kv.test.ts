import { nodeFileIo } from '../../src/platform/node-file-io.ts';
import { EncryptedStores } from '../../src/storage/encryption/encrypted-stores.ts';
import { openGuardedKv } from '../../src/storage/kv/kv-guarded.ts';
import { openLevelKv } from '../../src/storage/kv/kv-level.ts';
import { MemoryKvDisk } from '../doubles/storage/kv-memory.ts';
import { withTempFolder } from '../support/temp-folder.ts';
import { kvContract } from './kv.ts';
import { testDiskKey } from './store-formats.ts';

kvContract({
  name: 'memory',
  withDisk: (use) => use(new MemoryKvDisk().open, 'state'),
});
kvContract({
  name: 'level',
  withDisk: (use) => withTempFolder((folder) => use(openLevelKv, `${folder}/state`)),
});
kvContract({
  name: 'guarded memory',
  withDisk: (use) => {
    const disk = new MemoryKvDisk();
    return use((folder) => openGuardedKv(disk.open, folder), 'state');
  },
});
kvContract({
  name: 'guarded level',
  withDisk: (use) => withTempFolder((folder) => use((path) => openGuardedKv(openLevelKv, path), `${folder}/state`)),
});

kvContract({
  name: 'guarded encrypted level',
  withDisk: (use) => withTempFolder((folder) => {
    const { open } = new EncryptedStores({ open: openLevelKv, io: nodeFileIo(), keys: () => [testDiskKey], isPublic: (key) => key[0] === 0 });
    return use((path) => openGuardedKv(open, path), `${folder}/state`);
  }),
});
