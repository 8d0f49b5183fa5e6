// The suggested fix for each event that needs an operator (docs/operations.md, "Alarms").

const ended = 'The node has stopped. Read its log, then start it again.';
const dying = 'The copy is fetched again. If it happens often, change this disk.';
const cures = new Map([
  ['role.failed', ended],
  ['raft.failed', ended],
  ['bug', ended],
  ['state.differs', 'Replace this tracker, and keep its folder.'],
  ['raft.disk-slow', 'Check this tracker’s disk.'],
  ['raft.disk-floor', 'Give this tracker more space.'],
  ['store.closed', 'If the kernel reports errors of the disk, change it. If not, restart the node.'],
  ['store.full', 'Add a disk, or delete files.'],
  ['chunk.corrupt', dying],
  ['store.records-damaged', dying],
  ['seeder.refused', 'Give it another name, or run “offshore seeder replace”.'],
  ['seeders.silent-together', 'Check the network.'],
]);

export function cureOf(event: string): string | undefined {
  return cures.get(event);
}
