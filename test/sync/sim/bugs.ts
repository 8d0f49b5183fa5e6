// A deliberate bug for each rule of src/sync/DESIGN.md, and for the order of saving. The simulation must notice each.

import type { PlantedBug } from '../../planted/planted-bug.ts';

const bug = (id: string, what: string, file: string, find: string, replace: string): PlantedBug => ({
  id,
  what,
  file: `src/sync/${file}.ts`,
  find,
  replace,
  detectors: [],
});

export const bugs: readonly PlantedBug[] = [
  bug(
    '1-unchecked',
    'a file is not checked before it is replaced',
    'trash',
    'if (!isUntouched(node, disk.stat(path)))',
    'if (false)',
  ),
  bug(
    '1-trash',
    'a file is not checked in the trash',
    'trash',
    '    const kept = this.#take(path);',
    '    const kept = this.#take(path); return;',
  ),
  bug(
    '1-expect',
    'an upload expects nothing',
    'remote-steps',
    'export function expectOf(node: RemoteNode | undefined): Expect {',
    'export function expectOf(node) { return undefined;',
  ),
  bug(
    '2-ignored',
    'ignored files block the removal of their directory',
    'core/plan',
    "return release('leftover');",
    "return release('gone');",
  ),
  bug(
    '3-absence',
    'an unreadable directory counts as empty',
    'folder-sync',
    "disk.list(pathOf(directory, 'local'), names)",
    "disk.list(pathOf(directory, 'local'), names).catch(() => [])",
  ),
  bug('4-marker', 'the marker is not checked', 'folder-sync', '?.trim() === id) return;', '?.trim() !== 0) return;'),
  bug('5-restore', 'the base outlasts a restore', 'remote-observer', 'trees.forget(trees.root);', ''),
  bug(
    '6-deletions',
    'many deletions need no confirmation',
    'core/deletion-guard',
    'total > limits.unconfirmedDeletionsMax',
    'false',
  ),
  bug(
    '6-undo',
    'each batch has an operation id of its own',
    'remote-steps',
    'const { operationId } = this;',
    'const operationId = this.operationId + this.#store.progress.seen;',
  ),
  bug(
    '7-quiet',
    'a file is uploaded while it is being written',
    'folder-sync',
    'if (ageMs < limits.quietMs)',
    'if (false)',
  ),
  bug('8-names', 'names are compared as they are spelled', 'core/trees', 'node.name.normalize()', 'node.name'),
  bug('unflushed', 'the base is saved before the directory is flushed', 'context', 'this.unflushed.add(path);', ''),
];
