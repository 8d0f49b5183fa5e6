// Planted bugs in states on the move: what is sent, when a received state takes the place of the old one, what it replaces.

import type { PlantedBug } from '../planted-bug.ts';

export const snapshotBugs: readonly PlantedBug[] = [
  {
    id: 'old-log-under-a-new-state', pitfall: 'P11', what: 'The old log stays on disk after a snapshot is installed.',
    file: 'src/raft/driver/log/log-blocks.ts',
    find: 'const removed = [...this.#blocks.slice(0, from), ',
    replace: 'const removed = [...(cleared === undefined ? this.#blocks.slice(0, from) : []), ',
    detectors: ['simulator', 'test/contract/log-store.test.ts'],
  },
  {
    id: 'log-forgotten-during-a-fetch', pitfall: 'P14', what: 'The leader compacts the log past a snapshot that a follower is still fetching.',
    file: 'src/raft/driver/log/compaction.ts',
    find: 'Math.max(byCount, byBytes), applied, held);',
    replace: 'Math.max(byCount, byBytes), applied);',
    detectors: ['simulator', 'src/raft/driver/log/compaction.test.ts'],
  },
  {
    id: 'dead-fetch-waited-for', pitfall: 'P15', what: 'A leader waits forever for a follower that has stopped fetching its snapshot.',
    file: 'src/raft/core/append-responses.ts',
    find: "  if (progress.state !== 'snapshot') return;\n",
    replace: "  if (progress.state !== 'snapshot' || message.reject) return;\n",
    detectors: ['simulator', 'src/raft/core/replication.test.ts'],
  },
  {
    id: 'second-state-during-an-install', pitfall: 'P16', what: 'A second snapshot is fetched during an install, which removes the directory of the first.',
    file: 'src/raft/driver/snapshots/state-offers.ts',
    find: "return this.#received === undefined && this.#shown.kind === 'none';",
    replace: 'return true;',
    detectors: ['simulator', 'test/raft-driver/snapshot.test.ts'],
  },
  {
    id: 'switched-before-durable', what: 'A received snapshot replaces the old state before it is durable.',
    file: 'src/storage/meta/snapshot-stream.ts',
    find: '    await kv.flush();\n',
    replace: '',
    detectors: ['simulator', 'test/meta/staging.test.ts'],
  },
  {
    id: 'state-seen-before-the-switch', what: 'A received snapshot is activated, and the old state removed, before the log records the switch.',
    file: 'src/raft/driver/state/state-side.ts',
    find: '      await write();\n      const machine = await this.#deps.states.open(next.folder);\n      const retired = this.state.replace(machine, next.folder);\n',
    replace: '      const machine = await this.#deps.states.open(next.folder);\n      const retired = this.state.replace(machine, next.folder);\n      await retired.then(() => this.#deps.states.removeOthers((folder) => folder === next.folder));\n      await write();\n',
    detectors: ['simulator', 'test/raft-driver/snapshot.test.ts'],
  },
  {
    id: 'entries-applied-again', what: 'After a snapshot is installed, entries that it covers are applied again.',
    file: 'src/raft/driver/state/applier.ts',
    find: '        if (entry.index <= covered) continue;\n',
    replace: '',
    detectors: ['simulator', 'src/raft/driver/state/applier.test.ts'],
  },
];
