import { chmod, chown, lstat, mkdir, symlink, writeFile } from 'node:fs/promises';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withTempFolder } from '../../../test/support/temp-folder.ts';
import { applyAttributesAt } from './local-attributes.ts';

const isRoot = process.geteuid?.() === 0;
const nobody = 65534;

test('without root, the owner is unchanged, and the set-uid bit is dropped if it was meant for another user', () =>
  withTempFolder(async (directory) => {
    await chmod(directory, 0o755);
    const mine = isRoot ? nobody : (process.geteuid?.() ?? 0);
    await mkdir(`${directory}/own`);
    if (isRoot) await chown(`${directory}/own`, nobody, nobody);
    if (isRoot) process.seteuid?.(nobody);
    try {
      const path = `${directory}/own/file`;
      await writeFile(path, '');
      const { gid } = await lstat(path);
      for (const [uid, mode] of [
        [mine, 0o4755],
        [mine + 1, 0o755],
      ] as const) {
        await applyAttributesAt(path, { mode: 0o4755, uid, gid, mtimeMs: 0 }, 'other');
        const existing = await lstat(path);
        assert.equal([existing.uid, existing.mode & 0o7777], [mine, mode]);
      }
    } finally {
      if (isRoot) process.seteuid?.(0);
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
