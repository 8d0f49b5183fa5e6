// With TLS, all connections read into one buffer, and long messages are written in slices.

import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { connect, createServer, type TLSSocket } from 'node:tls';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { closeServers, listen, makeCertificate } from '../../../test/outside/servers.ts';
import { limits } from '../../base/limits.ts';
import { encodeRequest, encodeResponse } from '../../protocol/call-frame.ts';
import { FramedConnection, type FramedRequest } from './framed-connection.ts';
import { writeSliced } from './write-parts.ts';

test.after.each(closeServers);

async function serve(onSocket: (socket: TLSSocket) => void): Promise<() => TLSSocket> {
  const { cert, key } = await makeCertificate();
  const port = await listen(createServer({ cert, key }, onSocket));
  return () => connect({ host: '127.0.0.1', port, ca: cert }).on('error', () => {});
}

async function receive(socket: TLSSocket, bytes: number): Promise<Buffer> {
  let received = Buffer.alloc(0);
  for await (const part of socket) {
    received = Buffer.concat([received, part]);
    if (received.length >= bytes) break;
  }
  return received;
}

test('bodies that wait for their handlers stay intact while other connections are read', async () => {
  const slice = limits.tlsSliceBytes;
  const bodies = [1, 100, 16_000, 20_000, slice - 1, slice, 5 * slice + 7].map((bytes) => randomBytes(bytes));
  const waiting: FramedRequest[] = [];
  let dataEvents = 0;
  const handle = (request: FramedRequest) => {
    if (waiting.push(request) < bodies.length) return;
    for (const each of waiting)
      void each.readBody().then((body) => each.respond({ status: 200, headers: {}, body: [body] }));
  };
  const dial = await serve((socket) => {
    new FramedConnection(socket, { handle, onIdle: () => {} });
    socket.on('data', () => (dataEvents += 1));
  });
  await Promise.all(
    bodies.map(async (body) => {
      const socket = dial();
      const parts = [body.subarray(0, 50), new Uint8Array(0), body.subarray(50)];
      writeSliced(socket, encodeRequest({ method: 'PUT', path: '/x', headers: {}, body: parts }), () => {});
      const expected = Buffer.concat(encodeResponse({ status: 200, headers: {}, body: [body] }));
      assert.ok(expected.equals(await receive(socket, expected.length)), `${body.length} bytes`);
    }),
  );
  assert.is(dataEvents, 0, 'this version of Node.js has changed the internals that read-borrowed.ts uses');
});

test('a sliced write ends when the peer disconnects', async () => {
  const dial = await serve((socket) => socket.once('data', () => socket.destroy()));
  const socket = dial();
  await once(socket, 'secureConnect');
  const body = new Uint8Array(400 * limits.tlsSliceBytes);
  await new Promise<void>((resolve) => writeSliced(socket, [body], resolve));
  assert.not.ok(socket.writable);
});

test.run();
