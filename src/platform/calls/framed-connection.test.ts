// Framed RPC over real sockets. The tests use the real client and server, and a raw socket for input that the client
// never sends.

import { once } from 'node:events';
import { connect } from 'node:net';
import { setTimeout } from 'node:timers/promises';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { patternBytes } from '../../../test/support/fake-client.ts';
import { limits } from '../../base/limits.ts';
import { callsProtocol, encodeRequest } from '../../protocol/call-frame.ts';
import { headerNames } from '../../protocol/headers.ts';
import type { Answer, Message } from '../../protocol/send.ts';
import { httpSend } from '../http-send.ts';
import { type FrameBindings, type HttpServer, type SocketBindings, startHttpServer } from '../http-server.ts';
import { nodeClock } from '../node-clock.ts';
import type { FramedRequest } from './framed-connection.ts';

const never = new AbortController().signal;

interface Setup {
  server: HttpServer;
  request(message?: Partial<Message>, signal?: AbortSignal): Promise<Answer>;
  warmUp(): Promise<void>;
}

/** Runs a server that advertises frames in its HTTP responses. `handle` receives the framed requests. */
async function withServer(
  handle: (framed: FramedRequest) => unknown,
  use: (setup: Setup) => Promise<void>,
  { offers = true } = {},
) {
  const fetch = async (_: Request, { framed, outgoing }: Partial<SocketBindings & FrameBindings>) => {
    if (framed !== undefined) await handle(framed);
    else outgoing?.writeHead(200, { way: 'http', [headerNames.frames]: callsProtocol }).end();
    return new Response(null, { headers: { 'x-hono-already-sent': 'true' } });
  };
  const options = { host: '127.0.0.1', port: 0, app: { fetch }, ...(offers && { onUpgrade: () => {} }) };
  const server = await startHttpServer(options, { clock: nodeClock });
  const send = httpSend({}, { clock: nodeClock });
  const request = (message = {}, signal = never) =>
    send({ to: server.url, method: 'POST', path: '/x', headers: {}, body: [], ...message }, signal);
  const warmUp = async () => {
    for (let count = 0; count < limits.framesAfterRequests; count += 1)
      assert.is((await request()).headers['way'], 'http');
  };
  try {
    await use({ server, request, warmUp });
  } finally {
    send.close();
    await server.close();
  }
}

const echo = async (framed: FramedRequest) => {
  const headers = { way: 'frame', saw: `${framed.method} ${framed.path} ${framed.headers['note']}` };
  await framed.respond({ status: 200, headers, body: [await framed.readBody()] });
};

async function upgraded({ port }: HttpServer) {
  const socket = connect(port, '127.0.0.1').on('error', () => {});
  socket.write(`GET /v1/calls HTTP/1.1\r\nhost: x\r\nconnection: Upgrade\r\nupgrade: ${callsProtocol}\r\n\r\n`);
  assert.match(String(await once(socket, 'data')), /^HTTP\/1.1 101/);
  return socket;
}

test('a busy connection switches to frames, which carry bodies of any size', () =>
  withServer(echo, async ({ request, warmUp }) => {
    await warmUp();
    for (const length of [0, 1, 8192, 8193, 70_000, 1_500_000, 3]) {
      const sent = patternBytes(length, length);
      const { headers, body } = await request({ path: '/a?b=c', headers: { note: 'n' }, body: [sent] });
      assert.equal([headers['way'], headers['saw']], ['frame', 'POST /a?b=c n']);
      assert.ok(Buffer.concat(body).equals(sent), `${length} bytes`);
    }
  }));

test('the client stays on HTTP after a node rejects the upgrade', () =>
  withServer(
    echo,
    async ({ request }) => {
      for (let count = 0; count < 3 * limits.framesAfterRequests; count += 1)
        assert.is((await request()).headers['way'], 'http');
    },
    { offers: false },
  ));

test('a request that is rejected before its body is read gets its response, and the next request succeeds', () =>
  withServer(
    (framed) => (framed.path === '/no' ? framed.respond({ status: 413, headers: {}, body: [] }) : echo(framed)),
    async ({ request, warmUp }) => {
      await warmUp();
      assert.is((await request({ path: '/no', body: [new Uint8Array(4_000_000)] })).status, 413);
      assert.is((await request()).status, 200);
    },
  ));

test('the connection stays open when the body of a rejected request arrives after the response', () =>
  withServer(
    (framed) => (framed.path === '/no' ? framed.respond({ status: 413, headers: {}, body: [] }) : echo(framed)),
    async ({ server }) => {
      const socket = await upgraded(server);
      const frameOf = (path: string) =>
        Buffer.concat(encodeRequest({ method: 'PUT', path, headers: {}, body: [Buffer.from('body')] }));
      const response = () => Promise.race([once(socket, 'data'), once(socket, 'close').then(() => 'closed')]);
      socket.write(frameOf('/no').subarray(0, -3));
      assert.match(String(await response()), /\[413,/);
      socket.write(Buffer.concat([frameOf('/no').subarray(-3), frameOf('/next')]));
      assert.match(String(await response()), /PUT \/next.*body$/);
      socket.destroy();
    },
  ));

test('a cancelled request aborts its handler', async () => {
  const controller = new AbortController();
  let aborted: Promise<unknown> | undefined;
  const handle = ({ signal }: FramedRequest) => {
    aborted = new Promise((resolve) => signal.addEventListener('abort', resolve));
    controller.abort();
    return aborted;
  };
  await withServer(handle, async ({ request, warmUp }) => {
    await warmUp();
    assert.is(await request({}, controller.signal).catch(({ code }) => code), 'aborted');
    await aborted;
  });
});

test('a frame may arrive byte by byte', () =>
  withServer(echo, async ({ server }) => {
    const socket = (await upgraded(server)).setNoDelay();
    const frame = Buffer.concat(encodeRequest({ method: 'PUT', path: '/p', headers: {}, body: [Buffer.from('body')] }));
    const response = once(socket, 'data');
    for (const byte of frame) await new Promise((sent) => socket.write(Uint8Array.of(byte), () => setImmediate(sent)));
    assert.match(String(await response), /PUT \/p.*body$/);
    socket.destroy();
  }));

test('back-to-back frames with large bodies are split at the correct boundaries', () => {
  const bodies = [3_000_001, 40_000, 70_000, 500_000].map((length) => Buffer.from(patternBytes(length, length)));
  const received: Uint8Array[] = [];
  const handle = async (framed: FramedRequest) => {
    // Let the socket buffer fill up.
    await setTimeout(20);
    received.push(await framed.readBody());
    await framed.respond({ status: 200, headers: {}, body: [] });
  };
  return withServer(handle, async ({ server }) => {
    const socket = await upgraded(server);
    const frames = bodies.flatMap((body) => encodeRequest({ method: 'PUT', path: '/p', headers: {}, body: [body] }));
    socket.write(Buffer.concat(frames));
    for await (const _ of socket) if (received.length === bodies.length) break;
    assert.equal(
      received.map((body, at) => bodies[at]?.equals(body)),
      [true, true, true, true],
    );
  });
});

test('a connection reset in the middle of a large body aborts the handler', async () => {
  let read: Promise<unknown> | undefined;
  await withServer(
    (framed) => (read = framed.readBody().catch(({ code }) => code)),
    async ({ server }) => {
      const socket = await upgraded(server);
      const frame = encodeRequest({ method: 'PUT', path: '/p', headers: {}, body: [new Uint8Array(1_000_000)] });
      await new Promise((sent) => socket.write(Buffer.concat(frame).subarray(0, -1), sent));
      while (read === undefined) await setTimeout(5);
      socket.resetAndDestroy();
      assert.is(await read, 'aborted');
    },
  );
});

test('a malformed frame closes its connection, and reaches no handler', async () => {
  const heads = ['', '{}', '["GET"]', '["BREW","/",{}]', '["GET","x",{}]', '["GET","/a b",{}]', '["GET","/",{"a":1}]'];
  const frames = heads.map((head) => Buffer.concat([Buffer.of(0, 0, 0, head.length, 0, 0, 0, 0), Buffer.from(head)]));
  const handled: string[] = [];
  await withServer(
    (framed) => handled.push(framed.path),
    async ({ server }) => {
      for (const frame of [...frames, Buffer.alloc(8, 0xff)]) {
        const socket = await upgraded(server);
        socket.write(frame);
        await new Promise((closed) => socket.on('close', closed));
      }
    },
  );
  assert.equal(handled, []);
});

test.run();
