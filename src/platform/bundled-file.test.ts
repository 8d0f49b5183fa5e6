// What a single executable does with the addon inside of it.

import { execFileSync } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join, resolve } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withTempFolder } from '../../test/support/temp-folder.ts';
import { withTmpfs } from '../../test/support/tmpfs.ts';
import { loadAddonFromBytes } from './bundled-file.ts';

const require = createRequire(resolve('package.json'));
const { resolve: prebuilt } = require('node-gyp-build') as { resolve: (folder: string) => string };
const addon = readFileSync(prebuilt(dirname(require.resolve('classic-level/package.json'))));

test('an unpacked addon works, and leaves no file behind', async () => {
  await withTempFolder(async (folder) => {
    const loaded = loadAddonFromBytes(addon, [folder]) as Record<string, unknown>;

    assert.type(loaded['db_open'], 'function');
    assert.equal(readdirSync(folder), []);
  });
});

test('a folder that does not serve is passed over: missing, or mounted "noexec"', async () => {
  await withTmpfs(4 << 20, async (noexec) => {
    execFileSync('mount', ['-o', 'remount,noexec', noexec]);
    await withTempFolder(async (folder) => {
      assert.type((loadAddonFromBytes(addon, [join(folder, 'missing'), noexec, folder]) as Record<string, unknown>)['db_open'], 'function');
      assert.equal([...readdirSync(noexec), ...readdirSync(folder)], []);
    });
  });
});

test('when no folder serves, the message names each with its reason, and the cure', async () => {
  await withTempFolder(async (folder) => {
    mkdirSync(join(folder, 'there'));

    assert.throws(() => loadAddonFromBytes(Buffer.from('no addon'), [join(folder, 'missing'), join(folder, 'there')]),
      (error: Error) => error.message.includes('missing: ENOENT') && error.message.includes('there: ') && error.message.includes('Set TMPDIR'));
    assert.equal(readdirSync(join(folder, 'there')), []);
  });
});

test.run();
