import { lstat, mkdir, readdir, readFile, rename, symlink, writeFile } from 'node:fs/promises';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withTempFolder } from '../../../test/support/temp-folder.ts';
import { isOffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import { LocalTree } from './local-tree.ts';

const store = (text: string) => (path: string) => writeFile(path, text);

test('replacing a directory with a symbolic link during a transfer cannot redirect writes', () =>
  withTempFolder(async (folder) => {
    await mkdir(`${folder}/top/a/b`, { recursive: true });
    await mkdir(`${folder}/outside/b`, { recursive: true });
    const tree = new LocalTree({ top: `${folder}/top`, topLink: 'refuse' });
    await tree.at('a/b/first', async (path) => {
      await rename(`${folder}/top/a`, `${folder}/moved`);
      await symlink('../outside', `${folder}/top/a`);
      await store('1')(path);
    });
    await tree.at('a/b/second', store('2'));
    await tree.close();
    const later = new LocalTree({ top: `${folder}/top`, topLink: 'refuse' });
    for (const below of ['a/third', 'a/b/third']) {
      const refused = await later.at(below, store('3')).catch((error: unknown) => error);
      assert.ok(isOffshoreError(refused, 'not-a-directory'), String(refused));
    }
    await later.close();
    assert.equal(await readdir(`${folder}/moved/b`), ['first', 'second']);
    assert.equal(await readdir(`${folder}/outside/b`), []);
  }));

test('a symbolic link as the top directory is followed only if the caller allows it', () =>
  withTempFolder(async (folder) => {
    await mkdir(`${folder}/real`);
    await symlink('real', `${folder}/link`);
    const followed = new LocalTree({ top: `${folder}/link`, topLink: 'follow' });
    await followed.at('x', store('x'));
    assert.is(await readFile(`${folder}/real/x`, 'utf8'), 'x');
    await followed.close();
    const refusing = new LocalTree({ top: `${folder}/link`, topLink: 'refuse' });
    const refused = await refusing.at('x', store('y')).catch((error: unknown) => error);
    assert.ok(isOffshoreError(refused, 'not-a-directory'));
    await refusing.close();
  }));

test('directories beyond the open limit are reopened, even under concurrent use, and no descriptor leaks', () =>
  withTempFolder(async (folder) => {
    const count = 3 * limits.localFoldersOpen;
    const names = Array.from({ length: count }, (_, i) => `d${i}`);
    for (const name of names) await mkdir(`${folder}/${name}`);
    const before = (await readdir('/proc/self/fd').catch(() => [])).length;
    const tree = new LocalTree({ top: folder, topLink: 'refuse' });
    await Promise.all(names.map((name) => tree.at(`${name}/x`, store(name))));
    for (const name of names) assert.ok((await tree.at(`${name}/x`, lstat)).isFile());
    await tree.close();
    assert.is((await readdir('/proc/self/fd').catch(() => [])).length, before);
  }));

test.run();
