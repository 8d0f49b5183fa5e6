// How the HTTP server of every role handles upgrades, `Expect: 100-continue` and malformed requests.

import type { IncomingMessage } from 'node:http';
import { connect } from 'node:net';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { askForBody, type HttpServer, type SocketBindings, startHttpServer } from './http-server.ts';
import { nodeClock } from './node-clock.ts';

type Handler = (bindings: SocketBindings, url: string) => void | Promise<void>;

async function withServer(handler: Handler, run: (server: HttpServer) => Promise<void>): Promise<void> {
  const app = {
    fetch: async (request: Request, env: SocketBindings): Promise<Response> => {
      await handler(env, new URL(request.url).pathname);
      return new Response(null, { headers: { 'x-hono-already-sent': 'true' } });
    },
  };
  const server = await startHttpServer(
    {
      host: '127.0.0.1',
      port: 0,
      app,
      onUpgrade: (_, socket) => void socket.end('HTTP/1.1 101 Switching Protocols\r\nupgrade: offshore-raft/1\r\n\r\n'),
    },
    { clock: nodeClock },
  );
  try {
    await run(server);
  } finally {
    await server.close();
  }
}

/**
 * Sends each text once the data received so far matches its pattern. Resolves with all received data when the server
 * closes the connection.
 */
function exchange(
  { port }: HttpServer,
  ...steps: readonly (readonly [after: RegExp, text: string])[]
): Promise<string> {
  return new Promise((resolve, reject) => {
    const left = [...steps];
    let received = '';
    const socket = connect(port, '127.0.0.1');
    const sendNext = (): void => {
      while (left[0]?.[0].test(received) === true) socket.write(left.shift()?.[1] ?? '', 'latin1');
    };
    socket.setTimeout(20_000, () => socket.destroy(new Error(`the server is silent after: ${received}`)));
    socket.on('connect', sendNext).on('error', reject);
    socket.on('data', (part) => {
      received += part.toString('latin1');
      sendNext();
    });
    socket.on('close', () => resolve(received));
  });
}

async function read(incoming: IncomingMessage): Promise<string> {
  let text = '';
  for await (const part of incoming) text += String(part);
  return text;
}

const echoBody: Handler = async ({ incoming, outgoing }, path) => {
  outgoing.end(`<${incoming.method} ${path} ${await read(incoming)}>`);
};

const h2cUpgrade =
  'connection: Upgrade, HTTP2-Settings\r\nupgrade: h2c\r\nhttp2-settings: AAEAAEAAAAIAAAABAAMAAABkAAQBAAAAAAUAAEAA\r\n';

test('an unsupported Upgrade is ignored, and the request is served as HTTP/1.1 with its body (RFC 9110, 7.8)', () =>
  withServer(echoBody, async (server) => {
    const received = await exchange(
      server,
      [/^/, `GET /a HTTP/1.1\r\nhost: x\r\n${h2cUpgrade}\r\n`],
      [/a >$/, `POST /b HTTP/1.1\r\nhost: x\r\n${h2cUpgrade}content-length: 4\r\n\r\nbody`],
      [
        /body>$/,
        `POST /c HTTP/1.1\r\nhost: x\r\n${h2cUpgrade}transfer-encoding: chunked\r\n\r\n3\r\nin \r\n6\r\npieces\r\n0\r\n\r\n`,
      ],
      [/pieces>$/, 'GET /raft/v1/stream HTTP/1.1\r\nhost: x\r\nconnection: upgrade\r\nupgrade: websocket\r\n\r\n'],
      [/stream >$/, 'GET /d HTTP/1.1\r\nhost: x\r\nconnection: close, upgrade\r\nupgrade: offshore-raft/1\r\n\r\n'],
    );
    assert.equal(received.match(/<.*?>/g), [
      '<GET /a >',
      '<POST /b body>',
      '<POST /c in pieces>',
      '<GET /raft/v1/stream >',
      '<GET /d >',
    ]);
    assert.is(received.match(/HTTP\/1\.1 200 OK/g)?.length, 5);
  }));

test('an upgrade to a Raft stream takes over the socket', () =>
  withServer(echoBody, async (server) => {
    const received = await exchange(server, [
      /^/,
      'GET /raft/v1/stream HTTP/1.1\r\nhost: x\r\nconnection: Upgrade\r\nupgrade: offshore-raft/1\r\n\r\n',
    ]);
    assert.match(received, /^HTTP\/1\.1 101 /);
  }));

test('a parse error during a response closes the connection instead of corrupting the response', () =>
  withServer(
    ({ outgoing }) => {
      outgoing.writeHead(200, { 'content-length': '1000' });
      outgoing.write('the beginning of a file');
    },
    async (server) => {
      const received = await exchange(
        server,
        [/^/, 'GET /file HTTP/1.1\r\nhost: x\r\n\r\n'],
        [/of a file$/, '\0 nonsense\r\n\r\n'],
      );
      assert.match(received, /the beginning of a file$/);
    },
  ));

test('a parse error gets no response while an earlier request is pending', () =>
  withServer(
    () => new Promise(() => undefined),
    async (server) => {
      assert.is(await exchange(server, [/^/, 'GET /slow HTTP/1.1\r\nhost: x\r\n\r\n\0 nonsense\r\n\r\n']), '');
    },
  ));

test('a malformed body, and garbage after a completed request, get a 400 response', () =>
  withServer(echoBody, async (server) => {
    const broken = 'POST / HTTP/1.1\r\nhost: x\r\ntransfer-encoding: chunked\r\n\r\nno length\r\n';
    assert.match(await exchange(server, [/^/, broken]), /^HTTP\/1\.1 400 .*"code":"bad-request"/s);
    assert.match(
      await exchange(server, [/^/, 'GET / HTTP/1.1\r\nhost: x\r\n\r\n'], [/>/, '\0 nonsense\r\n\r\n']),
      /<GET \/ >.*HTTP\/1\.1 400 /s,
    );
  }));

test('100 Continue is sent only when the handler requests the body', () =>
  withServer(
    async ({ incoming, outgoing }, path) => {
      if (path === '/wanted') askForBody(outgoing);
      outgoing.writeHead(path === '/wanted' ? 200 : 403, { connection: 'close' });
      outgoing.end(path === '/wanted' ? await read(incoming) : 'no');
    },
    async (server) => {
      const head = (path: string): string =>
        `PUT ${path} HTTP/1.1\r\nhost: x\r\nexpect: 100-continue\r\ncontent-length: 4\r\n\r\n`;
      assert.match(
        await exchange(server, [/^/, head('/wanted')], [/100 Continue/, 'body']),
        /^HTTP\/1\.1 100 Continue\r\n\r\nHTTP\/1\.1 200 .*body/s,
      );
      assert.match(await exchange(server, [/^/, head('/refused')]), /^HTTP\/1\.1 403 /);
    },
  ));

test.run();
