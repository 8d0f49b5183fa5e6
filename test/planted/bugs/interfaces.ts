// Planted bugs in access control, S3, WebDAV and links. Their only detector is the model test in `test/interfaces`.

import type { PlantedBug } from '../planted-bug.ts';

const bugs: readonly Omit<PlantedBug, 'detectors'>[] = [
  {
    id: 'past-ignores-chmod',
    what: 'The history of a file stays readable after chmod has removed read permission.',
    file: 'src/storage/meta/access/read-filter.ts',
    find: "if (!permissions.has(version, 'r') || !permissions.has(await this.#latestInode(node.ino), 'r')) return false;",
    replace: "if (!permissions.has(version, 'r')) return false;",
  },
  {
    id: 'planted-symlink-followed',
    what: "Another user's symbolic link in a public sticky directory is followed.",
    file: 'src/model/permission.ts',
    find: 'return !isPublic || link.uid === uid || link.uid === directory.uid;',
    replace: 'return true;',
  },
  {
    id: 'key-rights-ignored',
    what: 'A key that is scoped to a directory has every right in it.',
    file: 'src/storage/meta/core/access/permission-checker.ts',
    find: 'scope.rights.includes(right) && this.#covers(scope, location)',
    replace: 'this.#covers(scope, location)',
  },
  {
    id: 'restore-ends-keys',
    what: 'A scoped key loses access when its directory is restored.',
    file: 'src/storage/meta/core/access/restored-keys.ts',
    find: 'for (const id of draft.get(userTable, name)?.keys ?? []) rebindKey(context, id);',
    replace: '',
  },
  {
    id: 'deny-binds-only-s3',
    what: 'A Deny statement in a bucket policy is enforced only for S3.',
    file: 'src/storage/meta/core/access/permission-checker.ts',
    find: 'return isDeniedByPolicy(this.#rows, this, location, right);',
    replace: 'return false;',
  },
  {
    id: 's3-ignores-key-folders',
    what: 'S3 lets a key that is scoped to a directory access the whole bucket.',
    file: 'src/s3/core/key-rights.ts',
    find: 'existing.filter((scope) => path.startsWith(prefixOf(scope)))',
    replace: 'existing',
  },
  {
    id: 'locked-version-renamed',
    what: 'Any interface may rename a locked version inside its bucket.',
    file: 'src/storage/meta/core/s3/object-lock.ts',
    find: "(context.level < 5 || (isS3(context.actor) && inode?.kind === 'file'))",
    replace: 'true',
  },
  {
    id: 'private-bucket-stays-open',
    what: 'A file that another interface writes to a private bucket stays readable by all users.',
    file: 'src/storage/meta/core/s3/rules.ts',
    find: 'restrictIncomingNode(context, running, incoming);',
    replace: '',
  },
  {
    id: 'old-times-expire-objects',
    what: 'Lifecycle rules age an object by its modification time.',
    file: 'src/roles/tracker/s3/expiration.ts',
    find: 'expires(current, currentSinceMs(current))',
    replace: 'expires(current, current.mtimeMs)',
  },
  {
    id: 'dav-save-opens-file',
    what: 'A WebDAV MOVE over a file drops the mode of that file.',
    file: 'src/dav/changes.ts',
    find: '(await renameWithPermissions(call, transfer))',
    replace: 'undefined',
  },
  {
    id: 'dav-put-ignores-team',
    what: 'WebDAV creates files that are not group-writable in a team directory.',
    file: 'src/dav/put.ts',
    find: 'attributes: mtimeMs === undefined ? {} : { mtimeMs },',
    replace:
      'attributes: { ...(node === undefined ? { mode: 0o644 } : {}), ...(mtimeMs === undefined ? {} : { mtimeMs }) },',
  },
  {
    id: 'link-follows-swap',
    what: 'A link serves whatever its path currently resolves to.',
    file: 'src/storage/meta/core/access/link-target.ts',
    find: 'return target?.folder === link.target.folder && target.path === link.target.path ? scope : undefined;',
    replace: 'return scope;',
  },
  {
    id: 'link-lost-by-restore',
    what: 'A link does not recognize its directory after a restore.',
    file: 'src/storage/meta/core/access/link-target.ts',
    find: 'folder: identityOf(rows, ino)',
    replace: 'folder: ino',
  },
];

export const interfaceBugs: readonly PlantedBug[] = bugs.map((bug) => ({ ...bug, detectors: ['interfaces'] }));
