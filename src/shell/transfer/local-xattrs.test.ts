import { execFileSync } from 'node:child_process';
import { symlink, writeFile } from 'node:fs/promises';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { diskAttributes } from '../../../test/support/disk-attributes.ts';
import { ManualClock } from '../../../test/support/manual-clock.ts';
import { requireProgram, skip } from '../../../test/support/skip.ts';
import { withTempFolder } from '../../../test/support/temp-folder.ts';
import { toBase64 } from '../../base/base64.ts';
import { encodeUtf8 } from '../../base/utf8.ts';
import { LocalXattrs } from './local-xattrs.ts';

test('extended attributes round-trip, including empty values, binary values and unusual names', () =>
  withTempFolder(async (directory) => {
    const path = `${directory}/a b\nü'"$`;
    await writeFile(path, 'x');
    await writeFile(`${directory}/plain`, 'x');
    await symlink('plain', `${directory}/link`);
    const xattrs = new LocalXattrs({ clock: new ManualClock(), diskAttributes });
    const set = [
      { name: 'user.bytes', value: toBase64(Uint8Array.of(0, 255, 10, 32)) },
      { name: 'user.none', value: '' },
      { name: 'user.ü x', value: toBase64(encodeUtf8('1')) },
    ];
    for (const each of set) {
      const reason = await xattrs.write(path, each);
      if (reason === 'The local file system does not support extended attributes') skip('kernel feature', reason);
      assert.is(reason, undefined);
    }
    const read = await xattrs.read([path, `${directory}/plain`, `${directory}/none`, `${directory}/link`]);
    assert.equal(
      [...(read[0] ?? [])].sort((left, right) => (left.name < right.name ? -1 : 1)),
      set,
    );
    assert.equal(read.slice(1), [[], [], []]);
    assert.match((await xattrs.write(`${directory}/link`, { name: 'user.x', value: '' })) ?? '', 'not permitted');
    requireProgram('getfattr');
    assert.match(execFileSync('getfattr', ['-d', path], { cwd: directory, encoding: 'utf8' }), 'user.bytes=0sAP8KIA==');
  }));

test('the attributes of a file are skipped with a warning if one of their names is not UTF-8', async () => {
  const warnings: string[] = [];
  const listAttributesSync = (path: string) => {
    throw new Error(path === '/odd' ? 'Invalid attribute: "user.\\xFF"' : 'No such file (os error 2)');
  };
  const addon = { ...(await diskAttributes()), listAttributesSync };
  const xattrs = new LocalXattrs({ clock: new ManualClock(), diskAttributes: async () => addon }, (path, reason) =>
    warnings.push(`${path}: ${reason}`),
  );
  assert.equal(await xattrs.read(['/odd', '/gone']), [[], []]);
  assert.equal(warnings, ['/odd: an attribute name is not valid UTF-8']);
});

test('without the native addon, no attributes are read, and writing them fails with the reason', async () => {
  const xattrs = new LocalXattrs({ clock: new ManualClock(), diskAttributes: async () => undefined });
  assert.equal(await xattrs.read(['/', '/tmp']), [[], []]);
  assert.match((await xattrs.write('/tmp', { name: 'user.x', value: '' })) ?? '', 'this build does not support');
});

test.run();
