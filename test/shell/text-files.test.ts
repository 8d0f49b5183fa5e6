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
import { toPem } from '../../src/base/certificate-file.ts';
import { curve } from '../../src/security/certificate.ts';
import { ClusterSecret } from '../../src/security/cluster-secret.ts';
import { ByteInput } from '../../src/shell/streams/input.ts';
import { readPasted } from '../../src/shell/text/pasted-text.ts';
import { findTrackers } from '../../src/shell/cluster/trackers.ts';
import { MemoryRemoteFiles } from '../support/memory-remote-files.ts';
import { textEncodings } from '../support/text-encodings.ts';
import { withTempFolder } from '../support/temp-folder.ts';
import { run } from './shell-run.ts';

interface TextFileCase {
  readonly text: string;
  /** The file's path, relative to a temporary directory. */
  readonly path?: string;
  readonly read: (saved: { readonly directory: string; readonly path: string; readonly bytes: Buffer }) => unknown;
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

const openNode = (directory: string, nodeInvitation?: Invitation): NodeIdentity | undefined =>
  NodeIdentity.open({ directory, role: 'seeder', name: 's', invitation: nodeInvitation }, { log: silentLog });

const scriptOutput = '0 Müller 写真\nb c\n';
const checksumOutput = '0 /Müller a: OK\n/b: OK\n/b: OK\n';

const cases: Readonly<Record<string, TextFileCase>> = {
  'config.json': {
    text: '{\n  "profiles": { "default": { "cwd": "/Müller" } }\n}\n',
    path: '.config/offshore/config.json',
    read: ({ directory }) => shell(['pwd'], directory),
    expected: '0 /Müller\n',
  },
  'cluster.json': {
    text: clusterJson,
    path: '.disks/cluster.json',
    read: async ({ directory }) => [
      readClusterFile(`${directory}/.disks`)?.basePort,
      await findTrackers({ flag: undefined, profile: undefined }, { env: {}, cwd: directory }),
    ],
    expected: [9000, [url]],
  },
  'a script for -f': {
    text: script,
    read: ({ directory }) => shell(['shell', '-f', 'saved'], directory),
    expected: scriptOutput,
  },
  'a script on standard input': {
    text: script,
    read: ({ directory, bytes }) => shell(['shell'], directory, bytes),
    expected: scriptOutput,
  },
  'a script for source': {
    text: script,
    read: ({ directory }) => shell(['source', 'saved'], directory),
    expected: scriptOutput,
  },
  'a checksum list in the cluster': {
    text: sums,
    read: ({ directory }) => shell(['checksum', '-c', '/saved'], directory),
    expected: checksumOutput,
  },
  'a checksum list on standard input': {
    text: sums,
    read: ({ directory, bytes }) => shell(['checksum', '-c'], directory, bytes),
    expected: checksumOutput,
  },
  'an answer on standard input': {
    text: 'y\n',
    read: ({ directory, bytes }) =>
      shell(['rm', '-iv', '/b'], directory, bytes).then((output) => output.includes("removed '/b'")),
    expected: true,
  },
  "a tracker's secret": {
    text: `${secret.reveal()}\n`,
    path: 'secrets/1',
    read: ({ directory }) => new SecretStore(directory).newest?.reveal(),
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
    read: ({ directory }) => new SavedKeys(directory).forTrackers([url])?.credential,
    expected: key,
  },
  'an invitation file': {
    text: mail,
    path: 'invitation',
    read: ({ directory }) => openNode(directory)?.invitation(),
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
    read: ({ directory }) => openNode(directory, invitation)?.publicKey.equals(pair.publicKey),
    expected: true,
  },
  'a certificate with its key': {
    text: certificatePem + keyPem,
    read: ({ path }) => readCertificateFiles({ chain: path, key: path }),
    expected: { cert: certificatePem, key: keyPem },
  },
};

for (const [name, { text, path: relativePath = 'saved', read, expected }] of Object.entries(cases)) {
  test(`${name} is read the same in every encoding and line ending`, async () => {
    for (const [encoding, encode] of Object.entries(textEncodings)) {
      await withTempFolder(async (directory) => {
        const bytes = encode(text);
        assert.equal(
          await read({ directory, path: save(`${directory}/${relativePath}`, bytes), bytes }),
          expected,
          encoding,
        );
      });
    }
  });
}

test('trust.json is read the same in every encoding and line ending', () =>
  withTempFolder(async (directory) => {
    const expected = openNode(directory, invitation)?.key;
    const text = readFileSync(`${directory}/trust.json`, 'utf8');
    for (const [encoding, encode] of Object.entries(textEncodings)) {
      save(`${directory}/trust.json`, encode(text));
      assert.is(openNode(directory)?.key, expected, encoding);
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
  withTempFolder(async (directory) => {
    save(`${directory}/saved`, Buffer.from('# Grüße\necho Müller\n', 'latin1'));
    for (const argv of [
      ['shell', '-f', 'saved'],
      ['source', 'saved'],
    ]) {
      assert.is((await shell(argv, directory)).match(/saved has characters that are not valid UTF-8/g)?.length, 1);
    }
    const inMail = save(`${directory}/key`, Buffer.from(`Grüße: ${keyString.format(key)}`, 'latin1'));
    assert.equal(keyFromEnvironment({ OFFSHORE_KEY_FILE: inMail }), key);
    assert.match(
      await shell(['checksum', '-c'], directory, `${sums}${sum.slice(1)}  /c\n`),
      "1 line of '-' could not be parsed",
    );
    save(`${directory}/.config/offshore/config.json`, Buffer.from('{"profiles":{"default":{"cwd":"/ü"}}}', 'latin1'));
    assert.match(await shell(['pwd'], directory), /^2 .*not a UTF-8 or UTF-16 text file/);
  }));

test('a pasted string is read to its last line and no further', async () => {
  const chunks = [Buffer.from(mail)];
  const input = new ByteInput(async () => chunks.shift());
  const { signal } = new AbortController();

  await readPasted(input, '', signal);

  assert.is(await input.nextLine({ prompt: '', signal }), 'Regards');
});

test.run();
