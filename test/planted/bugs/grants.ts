// Planted bugs in the grants on directories, and in the boundaries of folders. Unless a bug names another, their
// only detector is the model test in `test/interfaces`.

import type { PlantedBug } from '../planted-bug.ts';

const permission = 'src/model/permission.ts';
const sharing = 'src/storage/meta/core/sharing';
const accounts = 'src/storage/meta/core/accounts';

const bugs: readonly (Omit<PlantedBug, 'detectors'> & Partial<PlantedBug>)[] = [
  {
    id: 'grant-opens-private',
    what: 'A grant covers files and directories of mode 600 and 700.',
    file: permission,
    find: "const inherited = isHidden ? 'none' : isLimited",
    replace: 'const inherited = isLimited',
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
    find: 'grant.since < until && ',
    replace: '',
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
  {
    id: 'own-file-leaves-no-trace',
    what: "An editor's own file is renamed out of a shared folder, and is not in the owner's trash.",
    file: `${sharing}/crossing.ts`,
    find: "if (inode.uid !== user.uid || hasOthers(user, crossing.left)) return 'copy';",
    replace: "if (inode.uid !== user.uid) return 'copy';",
  },
  {
    id: 'hard-link-outlasts-grant',
    what: "A hard link can cross the boundary of another user's folder.",
    file: `${sharing}/crossing.ts`,
    find: ' || hasOthers(user, [...crossing.left, ...crossing.entered])',
    replace: '',
    detectors: ['test/meta/access/boundaries.test.ts', 'interfaces'],
  },
  {
    id: 'group-leaver-keeps-files',
    what: 'A user who leaves a group can still change their files in a bucket that is shared with it.',
    file: `${sharing}/former-editors.ts`,
    find: 'left.includes(gid) ? [before.uid] : []',
    replace: '[]',
  },
  {
    id: 'former-editor-pays',
    what: "A former editor's files still count against that editor's quota.",
    file: `${accounts}/heirs.ts`,
    find: '?.uid ?? 0, uids, editors });',
    replace: '?.uid ?? 0, uids: [], editors });',
  },
  {
    id: 'restore-takes-over',
    what: 'A restored folder belongs to the user who restored it.',
    file: 'src/storage/meta/access/restore-plan.ts',
    find: 'const { uid, gid, mode } = gainsRight ? current : node;',
    replace: 'const { uid, gid, mode } = { ...(gainsRight ? current : node), uid: actor.uid };',
  },
  {
    id: 'purge-in-shared-folder',
    what: "An editor can permanently delete their own file from the trash of another user's folder.",
    file: `${accounts}/purge.ts`,
    find: 'context.level < 6 ? [] : lastNamesOf(draft, ino)',
    replace: '[]',
  },
];

export const grantBugs: readonly PlantedBug[] = bugs.map((bug) => ({ detectors: ['interfaces'], ...bug }));
