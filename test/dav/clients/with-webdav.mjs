// Tests the npm client `webdav`. clients.sh runs this file in the directory where it installed the package.

import assert from 'node:assert/strict';
import { createReadStream, readFileSync } from 'node:fs';
import { createClient } from 'webdav';

const { URL: url, KEY_ID: username, KEY_SECRET: password, TREE: tree } = process.env;
const client = createClient(url, { username, password });
const name = '/npm/a/ä+&%?#<.bin';
await client.createDirectory('/npm/a', { recursive: true });
await client.putFileContents(name, createReadStream(`${tree}/large`));
assert.equal(await client.putFileContents(name, 'other', { overwrite: false }), false);
const { token } = await client.lock(name);
await assert.rejects(client.deleteFile(name), { status: 423 });
await client.unlock(name, token);
await client.copyFile('/npm/a', '/npm/b');
await client.moveFile(name, '/npm/moved');
const all = await client.getDirectoryContents('/npm', { deep: true });
assert.deepEqual(all.map(({ filename }) => filename).sort(), [
  '/npm/a',
  '/npm/b',
  name.replace('/a/', '/b/'),
  '/npm/moved',
]);
assert.ok(readFileSync(`${tree}/large`).equals(await client.getFileContents('/npm/moved')));
