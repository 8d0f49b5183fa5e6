// Planted bugs in states on the move: what is sent, when a received state takes the place of the old one, what it replaces.

import type { PlantedBug } from '../planted-bug.ts';

export const snapshotBugs: readonly PlantedBug[] = [
  {
    id: 'old-log-under-a-new-state', pitfall: 'P11', what: 'The log from before a received state stays on the disk.',
    file: 'src/raft/driver/log/log-blocks.ts',
    find: 'const removed = [...this.#blocks.slice(0, from), ',
    replace: 'const removed = [...(cleared === undefined ? this.#blocks.slice(0, from) : []), ',
    detectors: ['simulator', 'test/contract/log-store.test.ts'],
  },
  {
    id: 'log-forgotten-during-a-fetch', pitfall: 'P14', what: 'The leader forgets the log after a state that a follower is still fetching.',
    file: 'src/raft/driver/log/compaction.ts',
    find: 'Math.max(byCount, byBytes), applied, held);',
    replace: 'Math.max(byCount, byBytes), applied);',
    detectors: ['simulator', 'src/raft/driver/log/compaction.test.ts'],
  },
  {
    id: 'dead-fetch-waited-for', pitfall: 'P15', what: 'A leader waits for ever for a follower that stopped fetching its state.',
    file: 'src/raft/core/append-responses.ts',
    find: "  if (progress.state !== 'snapshot') return;\n",
    replace: "  if (progress.state !== 'snapshot' || message.reject) return;\n",
    detectors: ['simulator', 'src/raft/core/replication.test.ts'],
  },
  {
    id: 'second-state-during-an-install', pitfall: 'P16', what: 'Another state is fetched while one is put in place, and its folder removed for that.',
    file: 'src/raft/driver/snapshots/state-offers.ts',
    find: "return this.#received === undefined && this.#shown.kind === 'none';",
    replace: 'return true;',
    detectors: ['simulator', 'test/raft-driver/snapshot.test.ts'],
  },
  {
    id: 'switched-before-durable', what: 'A received state takes the place of the old one before it is durable.',
    file: 'src/storage/meta/snapshot-stream.ts',
    find: '    await kv.flush();\n',
    replace: '',
    detectors: ['simulator', 'test/meta/staging.test.ts'],
  },
  {
    id: 'state-seen-before-the-switch', what: 'A received state is put to use, and the old one removed, before the log names it.',
    file: 'src/raft/driver/state/state-side.ts',
    find: '      await write();\n      const machine = await this.#deps.states.open(next.folder);\n      const retired = this.state.replace(machine, next.folder);\n',
    replace: '      const machine = await this.#deps.states.open(next.folder);\n      const retired = this.state.replace(machine, next.folder);\n      await retired.then(() => this.#deps.states.removeOthers((folder) => folder === next.folder));\n      await write();\n',
    detectors: ['simulator', 'test/raft-driver/snapshot.test.ts'],
  },
  {
    id: 'entries-applied-again', what: 'After a received state was put in place, entries that it covers are applied once more.',
    file: 'src/raft/driver/state/applier.ts',
    find: '        if (entry.index <= covered) continue;\n',
    replace: '',
    detectors: ['simulator', 'src/raft/driver/state/applier.test.ts'],
  },
];
