import { chmod, chown, lstat, symlink, writeFile } from 'node:fs/promises';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { missingForOtherUser, nobody, OtherUser } from '../../../test/support/other-user.ts';
import { skipIf } from '../../../test/support/skip.ts';
import { withTempFolder } from '../../../test/support/temp-folder.ts';
import { applyAttributesAt } from './local-attributes.ts';

const isRoot = process.geteuid?.() === 0;

test('without root, the owner is unchanged, and the set-uid bit is dropped if it was meant for another user', () =>
  withTempFolder(async (directory) => {
    if (isRoot) skipIf(missingForOtherUser());
    using other = isRoot ? await OtherUser.start(nobody, 'src/shell/transfer/local-attributes.ts') : undefined;
    const path = `${directory}/file`;
    await chmod(directory, 0o755);
    await writeFile(path, '');
    if (isRoot) await chown(path, nobody.uid, nobody.uid);
    const { uid: mine, gid } = await lstat(path);
    for (const [uid, mode] of [
      [mine, 0o4755],
      [mine + 1, 0o755],
    ] as const) {
      const args = [path, { mode: 0o4755, uid, gid, mtimeMs: 0 }, 'other'] as const;
      await (other?.call('applyAttributesAt', ...args) ?? applyAttributesAt(...args));
      const existing = await lstat(path);
      assert.equal([existing.uid, existing.mode & 0o7777], [mine, mode]);
    }
  }));

test('setting the owner and mtime of a symbolic link does not affect its target', () =>
  withTempFolder(async (directory) => {
    await writeFile(`${directory}/file`, '', { mode: 0o600 });
    await symlink('file', `${directory}/link`);
    const before = await lstat(`${directory}/file`);
    const owner = isRoot ? { uid: 33, gid: 100 } : { uid: before.uid, gid: before.gid };
    await applyAttributesAt(`${directory}/link`, { mode: 0o777, ...owner, mtimeMs: -147_000_000_123 }, 'symlink');
    const link = await lstat(`${directory}/link`);
    assert.equal([link.uid, link.gid, Math.round(link.mtimeMs)], [owner.uid, owner.gid, -147_000_000_123]);
    const after = await lstat(`${directory}/file`);
    assert.equal([after.uid, after.mode, after.mtimeMs], [before.uid, before.mode, before.mtimeMs]);
  }));

test.run();
