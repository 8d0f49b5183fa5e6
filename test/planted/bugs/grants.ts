// Planted bugs in the grants on directories. Their only detector is the model test in `test/interfaces`.

import type { PlantedBug } from '../planted-bug.ts';

const permission = 'src/model/permission.ts';
const sharing = 'src/storage/meta/core/sharing';

const bugs: readonly Omit<PlantedBug, 'detectors'>[] = [
  {
    id: 'grant-opens-private',
    what: 'A grant covers files and directories of mode 600 and 700.',
    file: permission,
    find: "const inherited = isPrivate ? 'none' : directory.granted;",
    replace: 'const inherited = directory.granted;',
  },
  {
    id: 'grant-view-edits',
    what: 'A view grant allows changes.',
    file: permission,
    find: '(best, { level }) => stronger(best, level)',
    replace: "() => 'edit'",
  },
  {
    id: 'grant-to-any-group',
    what: 'A grant to a group applies to users outside it.',
    file: permission,
    find: "to === 'user' ? id === user.uid : user.groups.includes(id)",
    replace: "to === 'user' ? id === user.uid : true",
  },
  {
    id: 'grant-survives-revoke',
    what: 'Revoking a grant leaves it in effect.',
    file: `${sharing}/grants.ts`,
    find: 'const added = level === undefined ? [] :',
    replace: 'const added = level === undefined ? [old] :',
  },
  {
    id: 'grant-by-non-owner',
    what: 'Any user who reaches a directory can share it.',
    file: `${sharing}/grants.ts`,
    find: 'permissions.isOwn(each) && permissions.isReachedByModes(each)',
    replace: 'true',
  },
  {
    id: 'grant-lost-in-restore',
    what: 'A restored directory loses its grants.',
    file: `${sharing}/grants.ts`,
    find: 'if (shared === undefined) continue;',
    replace: 'continue;',
  },
  {
    id: 'grant-opens-older-history',
    what: 'A grant covers versions that were gone before it was made.',
    file: `${sharing}/grant-resolver.ts`,
    find: '({ since }) => since < until',
    replace: '() => true',
  },
  {
    id: 'grant-opens-siblings',
    what: 'A path through a closed directory need not lead to a shared one.',
    file: `${sharing}/passage.ts`,
    find: 'this.#grants.isGranted(entry.ino) ? undefined : entry.ino',
    replace: 'undefined',
  },
  {
    id: 'grant-ignored-by-s3',
    what: 'S3 authorizes objects by their modes alone.',
    file: 'src/roles/tracker/s3/key-resolver.ts',
    find: 'return this.#permissions?.withGrant(node.ino, node) ?? node;',
    replace: 'return node;',
  },
];

export const grantBugs: readonly PlantedBug[] = bugs.map((bug) => ({ ...bug, detectors: ['interfaces'] }));
