import { lstat, mkdir, readdir, readFile, rename, symlink, writeFile } from 'node:fs/promises';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withTempFolder } from '../../../test/support/temp-folder.ts';
import { isOffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import { LocalTree } from './local-tree.ts';

const store = (text: string) => (path: string) => writeFile(path, text);

test('replacing a directory with a symbolic link during a transfer cannot redirect writes', () =>
  withTempFolder(async (directory) => {
    await mkdir(`${directory}/top/a/b`, { recursive: true });
    await mkdir(`${directory}/outside/b`, { recursive: true });
    const tree = new LocalTree({ root: `${directory}/top`, rootLink: 'refuse' });
    await tree.withPath('a/b/first', async (path) => {
      await rename(`${directory}/top/a`, `${directory}/moved`);
      await symlink('../outside', `${directory}/top/a`);
      await store('1')(path);
    });
    await tree.withPath('a/b/second', store('2'));
    await tree.close();
    const later = new LocalTree({ root: `${directory}/top`, rootLink: 'refuse' });
    for (const relativePath of ['a/third', 'a/b/third']) {
      const refused = await later.withPath(relativePath, store('3')).catch((error: unknown) => error);
      assert.ok(isOffshoreError(refused, 'not-a-directory'), String(refused));
    }
    await later.close();
    assert.equal(await readdir(`${directory}/moved/b`), ['first', 'second']);
    assert.equal(await readdir(`${directory}/outside/b`), []);
  }));

test('a symbolic link as the top directory is followed only if the caller allows it', () =>
  withTempFolder(async (directory) => {
    await mkdir(`${directory}/real`);
    await symlink('real', `${directory}/link`);
    const followed = new LocalTree({ root: `${directory}/link`, rootLink: 'follow' });
    await followed.withPath('x', store('x'));
    assert.is(await readFile(`${directory}/real/x`, 'utf8'), 'x');
    await followed.close();
    const refusing = new LocalTree({ root: `${directory}/link`, rootLink: 'refuse' });
    const refused = await refusing.withPath('x', store('y')).catch((error: unknown) => error);
    assert.ok(isOffshoreError(refused, 'not-a-directory'));
    await refusing.close();
  }));

test('directories beyond the open limit are reopened, even under concurrent use, and no descriptor leaks', () =>
  withTempFolder(async (directory) => {
    const count = 3 * limits.localFoldersOpen;
    const names = Array.from({ length: count }, (_, i) => `d${i}`);
    for (const name of names) await mkdir(`${directory}/${name}`);
    const before = (await readdir('/proc/self/fd').catch(() => [])).length;
    const tree = new LocalTree({ root: directory, rootLink: 'refuse' });
    await Promise.all(names.map((name) => tree.withPath(`${name}/x`, store(name))));
    for (const name of names) assert.ok((await tree.withPath(`${name}/x`, lstat)).isFile());
    await tree.close();
    assert.is((await readdir('/proc/self/fd').catch(() => [])).length, before);
  }));

test.run();
