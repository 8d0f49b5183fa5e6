// The tree that clients see is one (G2): names of a directory differ and are in order, every entry is what its path says, and counters of
// directories are the sums of what is below them. In the state of a tracker every count is that of the rows it is about.

import { assert } from '../../../src/base/assert.ts';
import type { RemoteFiles } from '../../../src/client/remote-files.ts';
import type { DirectoryEntry } from '../../../src/model/node-info.ts';
import type { TrackerRaft } from '../../../src/roles/tracker/tracker-raft.ts';
import { MetaMachine } from '../../../src/storage/meta/machine.ts';
import { audit } from '../../meta/state-audit.ts';
import { StateRows } from '../../meta/state-rows.ts';

/** References, counters, history and digests, counted again from the rows that they sum up. */
export async function checkState(raft: TrackerRaft): Promise<void> {
  const rows = await raft.useMachine((machine) => {
    assert(machine instanceof MetaMachine, 'a tracker carries the metadata machine');
    return StateRows.of(machine);
  });
  const [first] = audit(rows);
  assert(first === undefined, `namespace shape: ${first}`);
}

interface Sums {
  readonly bytes: number;
  readonly inodes: number;
}

/** Answers every file by its path. */
export async function checkShape(files: RemoteFiles): Promise<ReadonlyMap<string, DirectoryEntry['node']>> {
  const found = new Map<string, DirectoryEntry['node']>();
  const { signal } = new AbortController();
  const walk = async (directory: string): Promise<Sums> => {
    let sums: Sums = { bytes: 0, inodes: 0 };
    let before = '';
    for await (const { name, node } of files.list(directory, signal)) {
      const path = `${directory === '/' ? '' : directory}/${name}`;
      assert(name > before, `namespace shape: ${path} comes after ${before}`);
      before = name;
      assert((await files.stat(path, 'never', signal)).ino === node.ino, `namespace shape: ${path} is another node than its directory says`);
      const below = node.kind === 'directory' ? await walk(path) : { bytes: node.kind === 'file' ? node.bytes : 0, inodes: 0 };
      if (node.kind === 'file') found.set(path, node);
      sums = { bytes: sums.bytes + below.bytes, inodes: sums.inodes + below.inodes + 1 };
    }
    const usage = await files.usage(directory, signal);
    assert(usage.bytes === sums.bytes && usage.inodes === sums.inodes + 1, `namespace shape: ${directory} counts ${JSON.stringify(usage)}, and has ${JSON.stringify(sums)} below it`);
    return sums;
  };
  await walk('/');
  return found;
}
