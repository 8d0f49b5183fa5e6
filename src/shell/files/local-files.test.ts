import { readdir, readFile, readlink, stat, symlink, writeFile } from 'node:fs/promises';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withTempFolder } from '../../../test/support/temp-folder.ts';
import { LocalFileSink, replacePrivateText } from './local-files.ts';

test('lines that go to a file are written in blocks, and all of them are there when it closes', () => withTempFolder(async (folder) => {
  const path = `${folder}/out`;
  const sink = await LocalFileSink.open(path, 'write');
  for (let line = 0; line < 100; line += 1) await sink.write(`${line}\n`);
  assert.is((await stat(path)).size, 0);
  await sink.flush();
  assert.is((await stat(path)).size, 290);
  await sink.write('end');
  await sink.close();
  assert.match(await readFile(path, 'utf8'), /^0\n1\n[^]*\n99\nend$/);
}));

test('a small file that several write at once is one of theirs, whole, and a link to it stays', () => withTempFolder(async (folder) => {
  await writeFile(`${folder}/kept`, 'old');
  await symlink('kept', `${folder}/config`);
  const texts = Array.from({ length: 8 }, (_, at) => String(at).repeat(50_000 * (at + 1)));
  await Promise.all(texts.map((text) => replacePrivateText(`${folder}/config`, text)));
  assert.ok(texts.includes(await readFile(`${folder}/kept`, 'utf8')));
  assert.is(await readlink(`${folder}/config`), 'kept');
  assert.equal((await readdir(folder)).sort(), ['config', 'kept']);
}));

test.run();
