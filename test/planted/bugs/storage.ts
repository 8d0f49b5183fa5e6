// Planted bugs in what reaches the disk: the log, its guards, the queue in front of LevelDB.

import type { PlantedBug } from '../planted-bug.ts';

export const storageBugs: readonly PlantedBug[] = [
  {
    id: 'failed-sync-tried-again', pitfall: 'P8', what: 'A batch is retried after a failed sync, and the success of the retry is trusted.',
    file: 'src/storage/kv/write-queue.ts',
    find: 'await this.#writeGroup(joinGroups(joined));',
    replace: 'await this.#writeGroup(joinGroups(joined)).catch(() => this.#writeGroup(joinGroups(joined)));',
    detectors: ['simulator', 'src/storage/kv/write-queue.test.ts'],
  },
  {
    id: 'full-disk-waited-out', pitfall: 'P9', what: 'A batch that failed on a full disk is retried when space is available.',
    file: 'src/storage/kv/write-queue.ts',
    find: 'await this.#writeGroup(joinGroups(joined));',
    replace: `for (let full = true; full;) {
          full = false;
          await this.#writeGroup(joinGroups(joined)).catch((error: unknown) => {
            if ((error as { readonly code?: string }).code !== 'ENOSPC') throw error;
            full = true;
          });
        }`,
    detectors: ['simulator'],
  },
  {
    id: 'poisoned-store-goes-on', what: 'A store accepts the next batch after a failed write.',
    file: 'src/storage/kv/write-queue.ts',
    find: "this.#state = { kind: 'poisoned', cause };",
    replace: '',
    detectors: ['simulator', 'src/storage/kv/kv-guarded.test.ts'],
  },
  {
    id: 'short-log-accepted', pitfall: 'P10', what: 'A log that is shorter than its recorded length is accepted.',
    file: 'src/raft/driver/log/log-load.ts',
    find: 'if (blocks.last.index !== head.last.index || blocks.last.term !== head.last.term) throw',
    replace: 'if (blocks.last.index > head.last.index) throw',
    detectors: ['test/contract/log-store.test.ts'],
  },
  {
    id: 'log-batch-in-two-parts', what: 'The entries of a batch are written first, and its head, term and vote in a second write.',
    file: 'src/raft/driver/log/log-store-level.ts',
    find: "await this.#kv.write(batch.writes, 'synced');",
    replace: "await this.#kv.write(batch.writes.slice(0, 1), 'synced');\n      await this.#kv.write(batch.writes.slice(1), 'synced');",
    detectors: ['simulator', 'test/contract/log-store.test.ts'],
  },
  {
    id: 'overwrites-share-a-batch', what: 'Entries are merged into one write with the entries that overwrite them.',
    file: 'src/raft/driver/log/append-thread.ts',
    find: 'const overwrites = first !== undefined && last !== undefined && first <= last;',
    replace: 'const overwrites = false;',
    detectors: ['simulator', 'src/raft/driver/log/append-thread.test.ts'],
  },
  {
    id: 'compacted-past-applied', what: 'The log is compacted up to its last index instead of the applied index.',
    file: 'src/raft/driver/housekeeping.ts',
    find: 'this.#deps.append.compact(point);',
    replace: 'this.#deps.append.compact(this.#deps.store.last().index);',
    detectors: ['simulator', 'test/raft-driver/snapshot.test.ts'],
  },
  {
    id: 'boundary-with-the-last-term', pitfall: 'P12', what: 'A compacted log records the term of its last entry as the term at the compaction point.',
    file: 'src/raft/driver/log/log-blocks.ts',
    find: "term: mustExist(this.term(change.compactTo), 'the term at a compaction is known')",
    replace: 'term: this.last.term',
    detectors: ['simulator', 'test/contract/log-store.test.ts'],
  },
  {
    id: 'committed-counts-as-applied', pitfall: 'P28', what: 'After a restart, all committed entries count as applied.',
    file: 'src/raft/driver/raft-loop.ts',
    find: 'const applied = this.side.applied.index;\n    const storage',
    replace: 'const applied = Math.max(this.side.applied.index, store.hardState().commit) as LogIndex;\n    const storage',
    detectors: ['simulator'],
  },
];
