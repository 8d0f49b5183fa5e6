// Every text file that the product reads must give the same result in all common encodings and line endings. Bucket
// policies need a cluster, and are covered in test/s3/backup.test.ts.

import { createHash, generateKeyPairSync } from 'node:crypto';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { readRoleOptions } from '../../src/config/core/role-options.ts';
import { type Invitation, invitationString, keyString } from '../../src/model/access-strings.ts';
import { silentLog } from '../../src/observe/log.ts';
import { SavedKeys } from '../../src/roles/access/saved-keys.ts';
import { NodeIdentity } from '../../src/roles/access/node-identity.ts';
import { SecretStore } from '../../src/roles/access/secret-store.ts';
import { readCertificateFiles } from '../../src/roles/gateway/certificate-files.ts';
import { readClusterFile } from '../../src/roles/local-cluster/cluster-file.ts';
import { keyFromEnvironment } from '../../src/roles/shell/find-key.ts';
import { curve, toPem } from '../../src/security/certificate.ts';
import { ClusterSecret } from '../../src/security/cluster-secret.ts';
import { ByteInput } from '../../src/shell/streams/input.ts';
import { readPasted } from '../../src/shell/text/pasted-text.ts';
import { findTrackers } from '../../src/shell/cluster/trackers.ts';
import { MemoryRemoteFiles } from '../support/memory-remote-files.ts';
import { savedForms } from '../support/saved-forms.ts';
import { withTempFolder } from '../support/temp-folder.ts';
import { run } from './shell-run.ts';

interface Kind {
  readonly text: string;
  /** The file's path, relative to a temporary directory. */
  readonly path?: string;
  readonly read: (saved: { readonly folder: string; readonly path: string; readonly bytes: Buffer }) => unknown;
  readonly expected: unknown;
}

const secret = new ClusterSecret(1, '01'.repeat(32));
const url = 'http://127.0.0.1:7001';
const key = { ...secret.firstKey(), trackers: [url], authority: secret.authority };
const invitation: Invitation = {
  role: 'seeder',
  name: 's',
  trackers: [{ name: 't', url }],
  authority: secret.authority,
  token: '02'.repeat(32),
};
const mail = `Hello,\n\n> ${invitationString.format(invitation).replace(/.{60}/g, '$&\n> ')}\nRegards\n`;
const pair = generateKeyPairSync('ec', { namedCurve: curve });
const keyPem = String(pair.privateKey.export({ type: 'pkcs8', format: 'pem' }));
const certificatePem = toPem(secret.issue({ role: 'gateway', name: 'g' }, pair.publicKey));
const script = '# Grüße\nX=Müller\necho $X \\\n  写真\n\necho "b c"\n';
const sum = createHash('sha256').update('x').digest('hex');
const sums = `${sum}  /Müller a\n${sum} */b\nSHA256 (/b) = ${sum}\n`;
const clusterJson = `${JSON.stringify({ version: 1, nodes: [], basePort: 9000, trackers: 1, seeders: 1, trackerUrls: [url] }, undefined, 2)}\n`;

async function shell(argv: readonly string[], cwd: string, stdin: Buffer | string = ''): Promise<string> {
  const remote = new MemoryRemoteFiles();
  for (const path of ['/Müller a', '/b']) await run(['put', '-', path], { remote, cwd, stdin: 'x' });
  await run(['put', 'saved', '/saved'], { remote, cwd });
  const { status, stdout, stderr } = await run(argv, { remote, cwd, stdin });
  return `${status} ${stdout}${stderr}`;
}

/** Supplies one byte at a time, as a slow pipe might. */
function pasted(bytes: Buffer): Promise<string> {
  const rest = [...bytes];
  const input = new ByteInput(async () => (rest.length === 0 ? undefined : Uint8Array.from(rest.splice(0, 1))));
  return readPasted(input, '', new AbortController().signal);
}

function save(path: string, content: Buffer | string): string {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, content, { mode: 0o600 });
  return path;
}

const openNode = (folder: string, given?: Invitation): NodeIdentity | undefined =>
  NodeIdentity.open({ directory: folder, role: 'seeder', name: 's', invitation: given }, { log: silentLog });

const ran = '0 Müller 写真\nb c\n';
const checked = '0 /Müller a: OK\n/b: OK\n/b: OK\n';

const kinds: Readonly<Record<string, Kind>> = {
  'config.json': {
    text: '{\n  "profiles": { "default": { "cwd": "/Müller" } }\n}\n',
    path: '.config/offshore/config.json',
    read: ({ folder }) => shell(['pwd'], folder),
    expected: '0 /Müller\n',
  },
  'cluster.json': {
    text: clusterJson,
    path: '.disks/cluster.json',
    read: async ({ folder }) => [
      readClusterFile(`${folder}/.disks`)?.basePort,
      await findTrackers({ flag: undefined, profile: undefined }, { env: {}, cwd: folder }),
    ],
    expected: [9000, [url]],
  },
  'a script for -f': { text: script, read: ({ folder }) => shell(['shell', '-f', 'saved'], folder), expected: ran },
  'a script on standard input': {
    text: script,
    read: ({ folder, bytes }) => shell(['shell'], folder, bytes),
    expected: ran,
  },
  'a script for source': { text: script, read: ({ folder }) => shell(['source', 'saved'], folder), expected: ran },
  'a checksum list in the cluster': {
    text: sums,
    read: ({ folder }) => shell(['checksum', '-c', '/saved'], folder),
    expected: checked,
  },
  'a checksum list on standard input': {
    text: sums,
    read: ({ folder, bytes }) => shell(['checksum', '-c'], folder, bytes),
    expected: checked,
  },
  'an answer on standard input': {
    text: 'y\n',
    read: ({ folder, bytes }) =>
      shell(['rm', '-iv', '/b'], folder, bytes).then((said) => said.includes("removed '/b'")),
    expected: true,
  },
  "a tracker's secret": {
    text: `${secret.reveal()}\n`,
    path: 'secrets/1',
    read: ({ folder }) => new SecretStore(folder).newest?.reveal(),
    expected: secret.reveal(),
  },
  'a secret on standard input': {
    text: `${secret.reveal()}\n`,
    read: ({ bytes }) => pasted(bytes),
    expected: secret.reveal(),
  },
  OFFSHORE_KEY_FILE: {
    text: `${keyString.format(key)}\n`,
    read: ({ path }) => keyFromEnvironment({ OFFSHORE_KEY_FILE: path }),
    expected: key,
  },
  'a stored key': {
    text: `${keyString.format(key)}\n`,
    path: '0123456789abcdef',
    read: ({ folder }) => new SavedKeys(folder).forTrackers([url])?.credential,
    expected: key,
  },
  'an invitation file': {
    text: mail,
    path: 'invitation',
    read: ({ folder }) => openNode(folder)?.invitation(),
    expected: invitation,
  },
  'an invitation on standard input': {
    text: mail,
    read: async ({ bytes }) => invitationString.parse(await pasted(bytes)),
    expected: invitation,
  },
  'node.key': {
    text: keyPem,
    path: 'node.key',
    read: ({ folder }) => openNode(folder, invitation)?.publicKey.equals(pair.publicKey),
    expected: true,
  },
  'a certificate with its key': {
    text: certificatePem + keyPem,
    read: ({ path }) => readCertificateFiles({ chain: path, key: path }),
    expected: { cert: certificatePem, key: keyPem },
  },
};

for (const [name, { text, path: below = 'saved', read, expected }] of Object.entries(kinds)) {
  test(`${name} is read the same in every encoding and line ending`, async () => {
    for (const [form, encode] of Object.entries(savedForms)) {
      await withTempFolder(async (folder) => {
        const bytes = encode(text);
        assert.equal(await read({ folder, path: save(`${folder}/${below}`, bytes), bytes }), expected, form);
      });
    }
  });
}

test('trust.json is read the same in every encoding and line ending', () =>
  withTempFolder(async (folder) => {
    const expected = openNode(folder, invitation)?.key;
    const text = readFileSync(`${folder}/trust.json`, 'utf8');
    for (const [form, encode] of Object.entries(savedForms)) {
      save(`${folder}/trust.json`, encode(text));
      assert.is(openNode(folder)?.key, expected, form);
    }
  }));

test('a node accepts variables with CRLF and trailing spaces, and an invitation quoted in an email', () => {
  const clean = {
    OFFSHORE_LISTEN: '127.0.0.1:7101',
    OFFSHORE_ZONE: 'a',
    OFFSHORE_CAPACITY: '1G',
    OFFSHORE_LOG_LEVEL: 'warn',
  };
  const saved = Object.fromEntries(Object.entries(clean).map(([name, value]) => [name, `${value} \r`]));
  const expected = readRoleOptions(['--role=seeder'], {
    ...clean,
    OFFSHORE_DATA: '/d',
    OFFSHORE_INVITE: invitationString.format(invitation),
  });

  assert.ok(expected.ok);
  assert.equal(
    readRoleOptions(['--role=seeder'], { ...saved, OFFSHORE_DATA: '/d\r', OFFSHORE_INVITE: mail }),
    expected,
  );
});

test('a legacy encoding is reported if it affects the result, as is a malformed checksum line', () =>
  withTempFolder(async (folder) => {
    save(`${folder}/saved`, Buffer.from('# Grüße\necho Müller\n', 'latin1'));
    for (const argv of [
      ['shell', '-f', 'saved'],
      ['source', 'saved'],
    ]) {
      assert.is((await shell(argv, folder)).match(/saved has characters that are not valid UTF-8/g)?.length, 1);
    }
    const inMail = save(`${folder}/key`, Buffer.from(`Grüße: ${keyString.format(key)}`, 'latin1'));
    assert.equal(keyFromEnvironment({ OFFSHORE_KEY_FILE: inMail }), key);
    assert.match(
      await shell(['checksum', '-c'], folder, `${sums}${sum.slice(1)}  /c\n`),
      "1 line of '-' could not be parsed",
    );
    save(`${folder}/.config/offshore/config.json`, Buffer.from('{"profiles":{"default":{"cwd":"/ü"}}}', 'latin1'));
    assert.match(await shell(['pwd'], folder), /^2 .*not a UTF-8 or UTF-16 text file/);
  }));

test('a pasted string is read to its last line and no further', async () => {
  const pieces = [Buffer.from(mail)];
  const input = new ByteInput(async () => pieces.shift());
  const { signal } = new AbortController();

  await readPasted(input, '', signal);

  assert.is(await input.nextLine({ prompt: '', signal }), 'Regards');
});

test.run();
