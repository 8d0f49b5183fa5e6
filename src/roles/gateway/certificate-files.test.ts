// Reading certificates and keys in the formats that users commonly have.

import { generateKeyPairSync } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createSecureContext } from 'node:tls';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { textEncodings } from '../../../test/support/text-encodings.ts';
import { makeTempFolder, removeTempFolder } from '../../../test/support/temp-folder.ts';
import { toPem } from '../../base/certificate-file.ts';
import { curve, issueCertificate } from '../../security/certificate.ts';
import { readCertificateFiles } from './certificate-files.ts';

const [server, authority] = [
  generateKeyPairSync('ec', { namedCurve: curve }),
  generateKeyPairSync('ec', { namedCurve: curve }),
];
const issuer = { subject: { role: 'authority', name: 'authority' }, privateKey: authority.privateKey } as const;
const der = issueCertificate({ role: 'gateway', name: 'gateway-1' }, server.publicKey, issuer);
const [leaf, root] = [toPem(der), toPem(issueCertificate(issuer.subject, authority.publicKey, issuer))];
const key = server.privateKey.export({ type: 'pkcs8', format: 'pem' }).toString();
let directory = '';

function read(chain: string | Buffer, privateKey: string | Buffer): ReturnType<typeof readCertificateFiles> {
  const files = { chain: join(directory, 'chain'), key: join(directory, 'key') };
  writeFileSync(files.chain, chain);
  writeFileSync(files.key, privateKey);
  return readCertificateFiles(files);
}

test.before(async () => {
  directory = await makeTempFolder();
});
test.after(() => removeTempFolder(directory));

test('PEM files are read the same in every text encoding and with every line ending', () => {
  for (const [name, save] of Object.entries(textEncodings))
    assert.equal(read(save(leaf + root), save(key)), { cert: leaf + root, key }, name);
  createSecureContext(read(leaf + root, key));
});

test('DER files, a combined certificate and key file, and a reversed chain are accepted', () => {
  for (const type of ['pkcs8', 'sec1'] as const)
    assert.equal(read(der, server.privateKey.export({ type, format: 'der' })), { cert: leaf, key }, type);
  assert.equal(read(key + root + leaf, key + root + leaf), { cert: leaf + root, key });
});

test('unusable files are rejected with the reason', () => {
  const encryption = { cipher: 'aes-128-cbc', passphrase: 'secret' };
  assert.throws(
    () => read(leaf, server.privateKey.export({ type: 'pkcs8', format: 'pem', ...encryption })),
    /key is protected by a passphrase/,
  );
  assert.throws(
    () => read(leaf, server.privateKey.export({ type: 'sec1', format: 'pem', ...encryption })),
    /passphrase/,
  );
  assert.throws(
    () => read(leaf, server.privateKey.export({ type: 'pkcs8', format: 'der', ...encryption })),
    /passphrase/,
  );
  assert.throws(() => read(key, leaf), /swapped/);
  assert.throws(() => read(root, key), /does not match/);
  assert.throws(() => read(leaf, leaf), /no private key/);
  assert.throws(() => read(Buffer.from([0x30, 0x82, 0xff, 0, 1]), key), /chain is not a certificate in PEM or DER/);
});

test.run();
