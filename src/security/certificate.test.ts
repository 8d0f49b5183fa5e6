import { generateKeyPairSync, X509Certificate } from 'node:crypto';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { initialTrust } from '../roles/access/peer-list.ts';
import { toPem } from '../base/certificate-file.ts';
import { curve, hasKeyIds, pointOf } from './certificate.ts';
import { ClusterSecret } from './cluster-secret.ts';
import { Peers } from './peers.ts';

const secret = new ClusterSecret(1, '01'.repeat(32));
const { publicKey } = generateKeyPairSync('ec', { namedCurve: curve });
const root = secret.endorse(secret);
const leaf = secret.issue({ role: 'tracker', name: 'new' }, publicKey);
/** Issued from the same secret by a release without key identifiers. */
const legacyRoot = Buffer.from(
  'MIIBUjCB+aADAgECAhABCw+PkHbyohVlJntdKz4UMAoGCCqGSM49BAMCMCAxEjAQBgNVBAsMCWF1dGhvcml0eTEKMAgGA1UEAwwBMTAgFw03MDAxMDEwMDAwMDBaGA85OTk5MTIzMTIzNTk1OVowIDESMBAGA1UECwwJYXV0aG9yaXR5MQowCAYDVQQDDAExMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEKu5d4MYSR8JfZj+GBKpQ7WaY3QpY2AmlmaJo8TL4FS815hclkMQ89Khduz0N69IwVwqRx/9s7S8D4aUQS1WdSqMTMBEwDwYDVR0TAQH/BAUwAwEB/zAKBggqhkjOPQQDAgNIADBFAiEAiR5SPV4RKGnAEcRauylK3aAIT2+GbVLiqA/Fcz4RchECIC/5rCtcmgNKxf3Egaq2OWh+n0YltruE05ppz+S727eb',
  'base64',
);
const legacyLeaf = Buffer.from(
  'MIIBVzCB/aADAgECAhAB2tDm2sCius36/44i54lBMAoGCCqGSM49BAMCMCAxEjAQBgNVBAsMCWF1dGhvcml0eTEKMAgGA1UEAwwBMTAgFw03MDAxMDEwMDAwMDBaGA85OTk5MTIzMTIzNTk1OVowIDEQMA4GA1UECwwHdHJhY2tlcjEMMAoGA1UEAwwDb2xkMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEHej+dwmio6qbCwitkL09DUowLzn7RMQbBvXRbjG4ExXvswQvDr9u8aFRS4i/TBrY3wJRaRG+wke0o9iCAhkfMqMXMBUwEwYDVR0RBAwwCoIIb2Zmc2hvcmUwCgYIKoZIzj0EAwIDSQAwRgIhAIj0ggsRM9pMnn43LP2Mwum7neJUgm5xUgseDW+vplgaAiEAiFMRLiA8RfFXt3AMFA/BfWBfF7y3urIAJC3NQbytmhc=',
  'base64',
);

test('certificates have the extensions that strict verifiers require (RFC 5280, 4.2.1.1 to 4.2.1.3)', () => {
  const subjectKeyId = /0603551d0e04160414(\w{40})/;
  const authorityKeyId = /0603551d23041830168014(\w{40})/;
  const [, rootId] = subjectKeyId.exec(root.toString('hex')) ?? [];

  assert.type(rootId, 'string');
  assert.is(authorityKeyId.exec(leaf.toString('hex'))?.[1], rootId);
  assert.match(leaf.toString('hex'), subjectKeyId);
  assert.match(root.toString('hex'), '0603551d0f0101ff040403020106', 'critical key usage: keyCertSign, cRLSign');
  assert.ok(new X509Certificate(root).ca);
});

test('legacy certificates are recognised', () => {
  assert.equal([root, leaf, legacyRoot, legacyLeaf].map(toPem).map(hasKeyIds), [true, true, false, false]);
});

test('legacy and new certificates verify each other, and trackers with either are trusted', () => {
  const peers = new Peers(initialTrust(secret.authority, 'closed'));
  for (const issued of [leaf, legacyLeaf]) {
    const certificate = new X509Certificate(issued);
    for (const issuer of [root, legacyRoot].map((each) => new X509Certificate(each))) {
      assert.ok(certificate.checkIssued(issuer) && certificate.verify(issuer.publicKey));
    }
    assert.is(peers.authenticate({ point: pointOf(certificate.publicKey), chain: [issued] }).standing, 'vouched');
  }
});

test.run();
