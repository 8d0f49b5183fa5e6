// The dialling end: a machine that answers at a node's address with the certificate of another node gets no key, no ticket and no byte of a file.

import { randomBytes } from 'node:crypto';
import { createServer } from 'node:tls';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { OwnCertificate } from '../../src/platform/tls/settings.ts';
import { pathTo } from '../../src/protocol/routes.ts';
import { LiveCluster } from '../cluster/live-cluster.ts';
import { processSend } from '../support/process-client.ts';
import { certificateOf, homeMade } from './raw-requests.ts';

let cluster: LiveCluster;

test.before(async () => {
  cluster = await LiveCluster.up({ gateways: 1, capacity: '256M' });
  await cluster.must(['config', 'set', 'chunks', 'tls']);
  await cluster.cluster('kill', 'tracker-3', 'seeder-3');
});

test.after(() => cluster?.down());

/** What a server with this certificate hears at the address of `node`, from root's client and from the other nodes. */
async function heardAt(node: string, certificate: OwnCertificate): Promise<{ handshakes: number; text: string }> {
  const heard = { handshakes: 0, text: '' };
  const sockets = new Set<{ destroy(): void }>();
  const server = createServer(certificate, (socket) => {
    socket
      .on('error', () => undefined)
      .on('data', (part) => {
        heard.text += part.toString('latin1');
        socket.destroy();
      });
  });
  server.on('connection', (socket) => {
    heard.handshakes += 1;
    sockets.add(socket);
  });
  const to = cluster.url(node);
  await new Promise<void>((resolve) => server.listen(Number(new URL(to).port), '127.0.0.1', resolve));
  const send = processSend(cluster.trackerUrls);
  const path = node.startsWith('tracker')
    ? pathTo('me')
    : pathTo('getChunk', { class: 'copies=3', chunk: '0'.repeat(64) });
  await send({ to, method: 'GET', path, headers: {}, body: [] }, AbortSignal.timeout(60_000)).catch(() => undefined);
  send.close();
  await cluster.must(['put', '-', '/file'], { stdin: randomBytes(50_000).toString('hex') });
  for (const socket of sockets) socket.destroy();
  await new Promise((resolve) => server.close(resolve));
  return heard;
}

const impostors = { 'tracker-3': ['seeder-1', 'gateway-1'], 'seeder-3': ['tracker-1', 'seeder-1', 'gateway-1'] };

for (const [node, others] of Object.entries(impostors)) {
  const role = node === 'tracker-3' ? 'tracker' : 'seeder';
  const certificates = [
    ...others.map((other) => [`the certificate of ${other}`, () => certificateOf(cluster, other)] as const),
    ['a certificate that it made itself', () => homeMade(role, node)] as const,
    [
      'a certificate that a seeder signed',
      () => homeMade(role, node, { signer: certificateOf(cluster, 'seeder-1') }),
    ] as const,
  ];
  for (const [what, certificate] of certificates) {
    test(`at the address of ${node}, a machine with ${what} hears nothing`, async () => {
      const { handshakes, text } = await heardAt(node, certificate());
      assert.ok(handshakes > 0);
      assert.is(text, '');
    });
  }

  test(`with its own certificate, ${node} hears the client`, async () => {
    assert.match(
      (await heardAt(node, certificateOf(cluster, node))).text,
      role === 'tracker' ? 'Bearer' : 'offshore-ticket',
    );
  });
}

test.run();
