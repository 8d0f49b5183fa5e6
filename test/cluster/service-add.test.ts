// Tests the checks that `service add` makes before it installs a unit. Root, systemd and the system tools are mocked,
// so nothing changes outside a temporary directory.

import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { invitationString } from '../../src/model/access-strings.ts';
import { withTempFolder } from '../support/temp-folder.ts';
import { type Ran, startOffshore } from './live-cluster.ts';

const invitation = invitationString.format({
  role: 'gateway',
  name: 'front',
  trackers: [{ name: 'tracker-1', url: 'http://127.0.0.1:7001' }],
  authority: { number: 1, key: '02'.repeat(33) },
  token: '01'.repeat(32),
});

const asRootWithSystemd = `
const fs = require('node:fs');
const { existsSync } = fs;
fs.existsSync = (path) => path === '/run/systemd/system' || existsSync(path);
process.getuid = () => 0;
`;

/** The only programs on PATH. `chown` is the last step before the unit is written to /etc, so it must fail. */
const tools = {
  id: 'exit 0',
  runuser: '[ "$*" != "-u offshore -- test -r $UNREADABLE" ]',
  chown: 'echo all checks passed >&2; exit 1',
};

function addService(directory: string, unreadable: string): Promise<Ran> {
  mkdirSync(`${directory}/bin`);
  for (const [name, line] of Object.entries(tools))
    writeFileSync(`${directory}/bin/${name}`, `#!/bin/sh\n${line}\n`, { mode: 0o755 });
  writeFileSync(`${directory}/preload.cjs`, asRootWithSystemd);
  const options = ['--listen=127.0.0.1:8443', '--data=data', '--certificate=cert.pem', '--certificate-key=key.pem'];
  const env = {
    PATH: `${directory}/bin`,
    NODE_OPTIONS: '--require ./preload.cjs',
    UNREADABLE: `${directory}/${unreadable}`,
  };
  return startOffshore(['service', 'add', ...options], { cwd: directory, stdin: invitation, env }).done;
}

for (const file of ['cert.pem', 'key.pem']) {
  test(`service add fails without writing anything when the service user cannot read ${file}`, () =>
    withTempFolder(async (directory) => {
      const { code, stderr } = await addService(directory, file);
      assert.match(stderr, `The user offshore cannot read ${directory}/${file}\n  Give the user offshore read access`);
      assert.equal([code, existsSync(`${directory}/data`)], [6, false]);
    }));
}

test('service add continues when the service user can read the certificate and its key', () =>
  withTempFolder(async (directory) => {
    assert.match((await addService(directory, 'other.pem')).stderr, 'chown failed: all checks passed');
    assert.ok(existsSync(`${directory}/data/invitation`));
  }));

test.run();
