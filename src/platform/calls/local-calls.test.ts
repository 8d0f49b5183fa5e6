// Calls between the roles of one process, on a real server.

import { connect } from 'node:net';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { OffshoreError } from '../../base/errors.ts';
import type { Answer, Message } from '../../protocol/send.ts';
import type { Secured } from '../http-connection.ts';
import { httpSend } from '../http-send.ts';
import { type FrameBindings, type HttpServer, type SocketBindings, startHttpServer } from '../http-server.ts';
import { nodeClock } from '../node-clock.ts';
import type { FramedRequest } from './framed-connection.ts';
import { localUrls } from './local-calls.ts';

interface Setup {
  readonly server: HttpServer;
  /** Resolves with the request as the server has it, and the client's result. */
  call(message?: Partial<Message>, signal?: AbortSignal): Promise<[FramedRequest, Promise<Answer | string>]>;
  send(): Promise<Answer>;
}

async function withServer(
  use: (setup: Setup) => Promise<void>,
  { takesFrames = true, secured = undefined as Secured | undefined } = {},
) {
  let onRequest = (_: FramedRequest) => {};
  const fetch = async (_: Request, { framed, outgoing }: Partial<SocketBindings & FrameBindings>) => {
    outgoing?.writeHead(200, { way: 'http' }).end();
    if (framed !== undefined) onRequest(framed);
    while (framed !== undefined && framed.status === undefined && !framed.signal.aborted)
      await new Promise(setImmediate);
    if (framed?.signal.aborted) await framed.respond({ status: 499, headers: {}, body: [] });
    return new Response(null, { headers: { 'x-hono-already-sent': 'true' } });
  };
  const options = { host: '127.0.0.1', port: 0, app: { fetch }, ...(takesFrames && { onUpgrade: () => {} }) };
  const server = await startHttpServer(options, { clock: nodeClock });
  const port = httpSend({}, { clock: nodeClock, secured });
  const send = (message = {}, signal = new AbortController().signal) =>
    port({ to: server.url, method: 'POST', path: '/x', headers: {}, body: [], ...message }, signal);
  const call: Setup['call'] = (message, signal) =>
    new Promise((resolve) => {
      const result = Promise.resolve()
        .then(() => send(message, signal))
        .catch(({ code }: OffshoreError) => code);
      onRequest = (request) => resolve([request, result]);
    });
  localUrls.add(server.url);
  try {
    await use({ server, call, send });
  } finally {
    localUrls.delete(server.url);
    port.close();
    await server.close();
  }
}

const ok = { status: 200, headers: {}, body: [] };
const bodyOf = async (result: Promise<Answer | string>) => ((await result) as Answer).body[0];

test('concurrent calls share one connection, and send no bytes over it', () =>
  withServer(async ({ call }) => {
    const [first, firstResult] = await call({ body: [new Uint8Array(100_000)], isHashed: true });
    const [second, secondResult] = await call({ headers: { 'is-hashed': 'true' } });
    assert.is(first.socket, second.socket);
    assert.equal([first.local, second.local], [{ isHashed: true }, { isHashed: false }]);
    await Promise.all([second.respond(ok), first.respond(ok), firstResult, secondResult]);
    assert.ok(first.socket.bytesRead < 1000);
  }));

test('each side may overwrite its buffers once the call has ended', () =>
  withServer(async ({ call }) => {
    const [sent, returned] = [Uint8Array.of(1, 2, 3), Uint8Array.of(4, 5)];
    const [request, result] = await call({ body: [sent] });
    const held = await request.readBody();
    await request.respond({ ...ok, body: [returned] });
    for (const buffer of [sent, returned]) buffer.fill(0);
    assert.equal(
      [[...held], [...((await bodyOf(result)) ?? [])]],
      [
        [1, 2, 3],
        [4, 5],
      ],
    );
  }));

test('a verified chunk is given away without a copy', () =>
  withServer(async ({ call }) => {
    const [request, result] = await call();
    const chunk = Uint8Array.of(1);
    await request.respond({ ...ok, body: [chunk], isVerified: true });
    assert.is(await bodyOf(result), chunk);
  }));

test('the body of a cancelled call cannot be read, and other calls go on', () =>
  withServer(async ({ call }) => {
    const caller = new AbortController();
    const [cancelled, result] = await call({ body: [Uint8Array.of(1)] }, caller.signal);
    const [other, otherResult] = await call();
    caller.abort();
    assert.equal([await result, await cancelled.readBody().catch(({ code }) => code)], ['aborted', 'aborted']);
    await other.respond(ok);
    assert.equal(await otherResult, ok);
  }));

test('a closed connection fails its calls, and the next call opens another', () =>
  withServer(async ({ call }) => {
    const [lost, lostResult] = await call();
    lost.socket.destroy();
    assert.equal([await lostResult, lost.signal.aborted], ['unreachable', true]);
    const [next] = await call();
    assert.ok(next.local !== undefined && next.socket !== lost.socket);
    await next.respond(ok);
  }));

test('a server that stops finishes its calls', () =>
  withServer(async ({ server, call }) => {
    const [request, result] = await call();
    const closed = server.close();
    await new Promise(setImmediate);
    await request.respond(ok);
    assert.equal([await result, await closed], [ok, undefined]);
  }));

test('an address at which something else responds gets ordinary requests', () =>
  withServer(async ({ send }) => assert.is((await send()).headers['way'], 'http'), { takesFrames: false }));

test('a server that could not be authenticated gets a new handshake', async () => {
  let handshakes = 0;
  const secured: Secured = {
    dial: (node) => ({
      socket: connect(node),
      peer: Promise.resolve({ point: Uint8Array.of(++handshakes), chain: [] }),
    }),
    admit: (peer) => (peer?.point[0] === 1 ? Promise.reject(new OffshoreError('unreachable', {})) : {}),
  };
  await withServer(
    async ({ send, call }) => {
      assert.is(await send().catch(({ code }) => code), 'unreachable');
      const [request, result] = await call();
      await request.respond(ok);
      assert.equal([await result, handshakes], [ok, 2]);
    },
    { secured },
  );
});

test.run();
