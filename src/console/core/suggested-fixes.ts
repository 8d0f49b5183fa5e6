// The suggested fix for each event that needs an operator (docs/operations.md, "Alarms").

const stoppedNodeFix = 'The node has stopped. Check its log, then restart it.';
const corruptionFix = 'The damaged copy is repaired automatically. If this happens often, replace the disk.';
const fixes = new Map([
  ['role.failed', stoppedNodeFix],
  ['raft.failed', stoppedNodeFix],
  ['bug', stoppedNodeFix],
  ['state.differs', 'Replace this tracker, and keep its data folder for diagnosis.'],
  ['raft.rolled-back', 'Do not restore snapshots or images of a machine. It has fetched what it had lost.'],
  ['raft.log-repaired', corruptionFix],
  ['raft.disk-slow', 'Check this tracker’s disk.'],
  ['raft.disk-floor', 'Free up disk space on this tracker.'],
  ['store.closed', 'If the kernel reports I/O errors, replace the disk. Otherwise, restart the node.'],
  ['store.full', 'Add a disk, or delete files.'],
  ['chunk.corrupt', corruptionFix],
  ['store.records-damaged', corruptionFix],
  ['seeder.refused', 'Give the seeder a different name, or run “offshore seeder replace”.'],
  ['seeders.silent-together', 'Check the network.'],
]);

export function suggestedFixFor(event: string): string | undefined {
  return fixes.get(event);
}
