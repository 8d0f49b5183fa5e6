// The resource pools of the shared HTTP layer and of a node's server. One caller exhausts each pool, and another caller
// must still be served.

import { once, setMaxListeners } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { connect, type Socket } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { ByteRange } from '../../src/base/byte-range.ts';
import { KiB, limits, MiB, second } from '../../src/base/limits.ts';
import type { RemoteFile, RemoteFiles } from '../../src/client/remote-files.ts';
import { FairCache } from '../../src/base/fair-cache.ts';
import { accountsOf, FairPool } from '../../src/async/fair-pool.ts';
import { HttpPipeline } from '../../src/http/pipeline.ts';
import type { HttpRequest } from '../../src/http/request.ts';
import { type LogRecord, openLog } from '../../src/observe/log.ts';
import { noMetrics } from '../../src/observe/metrics.ts';
import { OffshoreError } from '../../src/base/errors.ts';
import { type HttpServerOptions, startHttpServer } from '../../src/platform/http-server.ts';
import { connectionOf } from '../../src/platform/tls/shared-port.ts';
import { ClientPool } from '../../src/roles/access/client-pool.ts';
import { UserAuthenticator } from '../../src/roles/gateway/user-authenticator.ts';
import { BodyBudget, BodyPool } from '../../src/roles/http/body-budget.ts';
import { pipelineListener } from '../../src/roles/http/pipeline-listener.ts';
import { RefusalLog } from '../../src/roles/http/refusal-log.ts';
import { generateAccessKey, toBearer } from '../../src/security/key-pair.ts';
import { ManualClock } from '../support/manual-clock.ts';
import { MemoryRemoteFiles } from '../support/memory-remote-files.ts';

const settle = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

/** Creates an `HttpPipeline` whose requests stay open until the test calls `end`. */
function createPipeline(): {
  readonly clock: ManualClock;
  open(user: string): { readonly request: HttpRequest; end(): void };
} {
  const clock = new ManualClock();
  const pipeline = new HttpPipeline({ clock, metrics: noMetrics, refusals: { note: () => undefined } });
  const requests = new FairPool({ resource: 'requests', size: 10_000 });
  const piece = new Uint8Array(limits.httpStepBytes);
  async function* body(): AsyncGenerator<Uint8Array> {
    for (;;) yield piece;
  }
  const open = (user: string): { request: HttpRequest; end(): void } => {
    let opened: { request: HttpRequest; end(): void } | undefined;
    const peer = {
      address: '192.0.2.1',
      protocol: 'http',
      httpVersion: '1.1',
      localPort: 1,
      prove: () => undefined,
    } as const;
    const { signal } = new AbortController();
    void pipeline.serve(
      {
        method: 'PUT',
        target: '/',
        headers: new Map(),
        body: body(),
        signal,
        peer,
        status: 200,
        bytesIn: 0,
        bytesOut: 0,
        send: async () => undefined,
      },
      {
        methods: [],
        bodyBufferBytes: limits.chunkBytesMax,
        handle: (exchange) =>
          new Promise((resolve) => {
            exchange.admit(requests, user, 'key');
            opened = { request: exchange.request, end: () => resolve({ status: 200 }) };
          }),
        errorResponse: () => ({ status: 500 }),
      },
    );
    assert.ok(opened);
    return opened;
  };
  return { clock, open };
}

test('an address is limited to half of a pool, a credential to two thirds, and a user to three quarters', () => {
  const pool = new FairPool({ resource: 'slots', size: 1200 });
  const takeAll = (...names: Parameters<typeof accountsOf>): number => {
    let taken = 0;
    while (pool.tryTake(accountsOf(...names)) !== undefined) taken += 1;
    return taken;
  };
  assert.equal([takeAll('anna', 'k1', 'a1'), takeAll('anna', 'k1', 'a2'), takeAll('anna', 'k1', 'a3')], [600, 200, 0]);
  assert.equal([takeAll('anna', 'k2', 'a1'), takeAll('anna', 'k3', 'a1')], [100, 0]);
  assert.is(takeAll('bob', 'k4', 'a1'), 150);
});

test("memory: large bodies beyond a user's share wait for that user's uploads, and do not delay small bodies or other users", async () => {
  const { open } = createPipeline();
  const share = limits.httpMemoryBytesMax / limits.chunkBytesMax / 2;
  const upload = (user: string): { pieces: number; end(): void } => {
    const { request, end } = open(user);
    const state = { pieces: 0, end };
    void (async () => {
      for await (const _ of request.body) if (++state.pieces === 3) return;
    })();
    return state;
  };
  const annasTransfers = Array.from({ length: share + 1 }, () => upload('anna'));
  const other = upload('bob');
  await settle();
  assert.equal([annasTransfers[share - 1]?.pieces, annasTransfers[share]?.pieces, other.pieces], [3, 1, 3]);
  assert.throws(
    () => open('anna').request.reserve(MiB),
    (error: OffshoreError) => error.code === 'overloaded',
  );
  open('bob').request.reserve(MiB);
  annasTransfers[0]?.end();
  annasTransfers[1]?.end();
  await settle();
  assert.is(annasTransfers[share]?.pieces, 3);
});

test('read-ahead: one user is limited to half, and a slow client loses read-ahead until it speeds up', async () => {
  const { open, clock } = createPipeline();
  const chunk = new Uint8Array(limits.chunkBytesMax);
  const download = (
    user: string,
    range: ByteRange = { start: 0, end: 100 * MiB },
  ): (() => Promise<number | undefined>) => {
    const file: Pick<RemoteFile, 'read'> = {
      async *read({ start, end }, { fetch }) {
        assert.is(fetch, 'blocks');
        for (let at = start; at < end; at += chunk.length) yield chunk.subarray(0, end - at);
      },
    };
    const parts = open(user).request.read(file, range)[Symbol.asyncIterator]();
    return async () => (await parts.next()).value?.length;
  };
  const share = limits.httpFastReadsMax / 2;
  const annasTransfers = Array.from({ length: share + 1 }, () => download('anna'));
  assert.equal(await Promise.all(annasTransfers.map((next) => next())), [
    ...Array(share).fill(chunk.length),
    limits.httpStepBytes,
  ]);
  assert.is(await download('bob')(), chunk.length);
  assert.is(await download('anna', { start: 5, end: 15 })(), 10);
  clock.advanceNow(10 * second);
  for (const next of annasTransfers) assert.is(await next(), limits.httpStepBytes);
  const [first] = annasTransfers;
  for (let bytes = limits.httpStepBytes; bytes < 2 * chunk.length; bytes += limits.httpStepBytes) await first?.();
  assert.is(await first?.(), chunk.length);
});

test('key and ticket caches: a user who fills the cache evicts only their own entries', () => {
  const cache = new FairCache<number>({ entriesMax: 10 });
  cache.set('b', 0, 'bob');
  for (let at = 0; at < 100; at += 1) cache.set(`a${at}`, at, 'anna');
  assert.equal(
    ['b', 'a90', 'a91', 'a99'].map((key) => cache.get(key)),
    [0, undefined, 91, 99],
  );
});

test("client pool: one user's many links evict neither another user's idle client nor a busy client", () => {
  const closed: string[] = [];
  const pool = new ClientPool({ create: (name) => ({ close: async () => void closed.push(name) }) });
  pool.acquire('idle', 'bob').release();
  pool.acquire('busy', 'anna');
  for (let at = 0; at <= limits.idleClientsMax; at += 1) pool.acquire(`link ${at}`, 'anna').release();
  assert.equal(closed, ['link 0', 'link 1']);
});

const from = (address: string) => ({ use: 'request', address }) as const;

test('tracker connections: in an open cluster, console pages do not use up the connections for ordinary requests', async () => {
  const clients = new ClientPool({
    create: () => ({ files: new MemoryRemoteFiles() as RemoteFiles, close: async (): Promise<void> => undefined }),
  });
  const deps = {
    clients,
    clock: new ManualClock(),
    files: new MemoryRemoteFiles(),
    identity: undefined,
    cluster: { cluster: undefined },
    trackers: undefined as never,
  };
  const authenticator = new UserAuthenticator({ hasCertificate: false }, deps);
  const { signal } = new AbortController();
  const pages = new Map<unknown, number>();
  for (let count = 0; count < limits.consoleFollowersMax; count += 1) {
    const { files } = await authenticator.authenticate(undefined, { use: 'follow', address: 'one' }, signal);
    pages.set(files, (pages.get(files) ?? 0) + 1);
  }
  assert.ok(Math.max(...pages.values()) < limits.sendSocketsPerNodeMax);
  assert.not.ok(pages.has((await authenticator.authenticate(undefined, from('one'), signal)).files));
});

test('unknown keys are verified with limited concurrency, and neither another address nor a cached key waits for them', async () => {
  const me = { name: 'anna', uid: 1000, gid: 1000, groups: [], scopes: [] };
  const cachedKey = generateAccessKey();
  let verifying = 0;
  const hang = () => {
    verifying += 1;
    return new Promise(() => undefined);
  };
  const clients = new ClientPool({
    create: (bearer) => ({
      files: { access: { me: async () => (bearer === toBearer(cachedKey) ? me : hang()) } } as never,
      close: async (): Promise<void> => undefined,
    }),
  });
  const deps = { clients, clock: new ManualClock(), identity: { isClosed: true } };
  const authenticator = new UserAuthenticator({ hasCertificate: false }, deps as never);
  const { signal } = new AbortController();
  setMaxListeners(0, signal);
  const flood = (addressOf: (count: number) => string): void => {
    for (let count = 0; count < 3 * limits.gatewayLoginsMax; count += 1)
      void authenticator.authenticate(generateAccessKey(), from(addressOf(count)), signal);
  };
  flood(() => 'one');
  await settle();
  assert.is(verifying, limits.gatewayLoginsPerAddressMax);
  await authenticator.authenticate(cachedKey, from('two'), signal);
  flood(String);
  assert.is((await authenticator.authenticate(cachedKey, from('one'), signal)).me.name, 'anna');
  await settle();
  assert.is(verifying, limits.gatewayLoginsMax);
});

test("request bodies on a tracker or seeder: one user's stalled bodies do not block another user's request", () => {
  const pool = new BodyPool({ clock: new ManualClock() });
  const take = (user: string): void => {
    const budget = new BodyBudget(pool);
    budget.countFor(user);
    budget.take(limits.chunkBytesMax);
  };
  assert.throws(() => {
    for (let bytes = 0; bytes < limits.requestBodyBytesInFlightMax; bytes += limits.chunkBytesMax) take('anna');
  }, /Overloaded/);
  take('bob');
});

test('refusal log: a flood from one address does not suppress the entries for another address', () => {
  const [clock, lines] = [new ManualClock(), [] as LogRecord[]];
  const log = openLog({ node: 'gateway-1', level: 'debug' }, { sink: (line) => void lines.push(line), clock });
  const refusals = new RefusalLog({ log, clock });
  for (const address of [...Array(100).fill('192.0.2.1'), '192.0.2.2'])
    refusals.note(new OffshoreError('key-refused'), { route: 'dav', address });
  assert.is(lines.length, limits.refusalsLoggedMax / 2 + 1);
  assert.match(JSON.stringify(lines.at(-1)), '192.0.2.2');
});

/** Runs a server as in a closed cluster. A request for any path other than `/` authenticates its connection. */
async function withServer(
  options: Partial<HttpServerOptions>,
  run: (open: () => Promise<Socket>) => Promise<void>,
): Promise<void> {
  const server = await startHttpServer(
    {
      host: '127.0.0.1',
      port: 0,
      app: { fetch: () => new Response() },
      first: ({ url, socket }, outgoing) => {
        if (url !== '/') connectionOf(socket).prove();
        if (url === '/download') outgoing.write('x'.repeat(KiB));
        else outgoing.end();
        return true;
      },
      tls: { isClosed: () => true, options: () => ({}) },
      ...options,
    },
    // The clock never advances, so that no connection times out on a slow machine.
    { clock: new ManualClock() },
  );
  const sockets: Socket[] = [];
  try {
    await run(async () => {
      const socket = connect(server.port, '127.0.0.1').on('error', () => undefined);
      sockets.push(socket);
      await once(socket, 'connect');
      return socket.resume();
    });
  } finally {
    for (const socket of sockets) socket.destroy();
    await server.close();
  }
}

function isServed(socket: Socket, path = '/login'): Promise<boolean> {
  if (socket.destroyed) return Promise.resolve(false);
  return new Promise((resolve) => {
    socket.once('data', () => resolve(true)).once('close', () => resolve(false));
    socket.write(`GET ${path} HTTP/1.1\r\nhost: x\r\n\r\n`);
  });
}

test('400 connections that are opened first and used later are all served', () =>
  withServer({}, async (open) => {
    const sockets = await Promise.all(Array.from({ length: 400 }, open));
    assert.ok(await isServed(await open()));
    assert.equal(new Set(await Promise.all(sockets.map((socket) => isServed(socket)))), new Set([true]));
  }));

test('at the limit of unauthenticated connections the oldest is evicted, and authenticated connections are kept', () =>
  withServer({}, async (open) => {
    const user = await open();
    assert.ok(await isServed(user));
    const oldest = await open();
    for (let count = 0; count < limits.unauthenticatedConnectionsMax; count += 1) await open();
    assert.equal([await isServed(await open()), await isServed(user), await isServed(oldest)], [true, true, false]);
  }));

test('idle connections are evicted to admit new connections, and an active download is not interrupted', () =>
  withServer({ connectionsMax: limits.connectionsHeadroom + 20 }, async (open) => {
    const download = await open();
    assert.ok(await isServed(download, '/download'));
    for (let count = 0; count < 3 * limits.connectionsHeadroom; count += 1)
      assert.ok(await isServed(await open()), `connection ${count}`);
    assert.not.ok(download.destroyed);
  }));

/**
 * Returns server options that handle every request with `handler`. Requests for `/idle` get a socket timeout of 20 ms.
 */
function withHandler(handler: (request: HttpRequest) => Promise<unknown>): Partial<HttpServerOptions> {
  const clock = new ManualClock();
  const log = openLog({ node: 'gateway-1', level: 'error' }, { sink: () => undefined, clock });
  const service = {
    methods: [],
    bodyBufferBytes: KiB,
    handle: ({ request }: { request: HttpRequest }) => handler(request).then(() => ({ status: 200 })),
    errorResponse: () => ({ status: 500 }),
  };
  const route = ({ url, socket }: IncomingMessage) => {
    if (url === '/idle') socket.setTimeout(20);
    return service;
  };
  return { first: pipelineListener(route, { clock, log, metrics: noMetrics, onBug: () => undefined }) };
}

const closed = (socket: Socket) => new Promise((resolve) => socket.once('close', resolve));

test('the idle timeout disconnects a client that stops sending, but not a client that is waiting for the server', () =>
  withServer(
    withHandler(({ method, body }) => (method === 'PUT' ? buffer(body) : sleep(200))),
    async (open) => {
      assert.ok(await isServed(await open(), '/idle'));
      const silent = await open();
      silent.write('PUT /idle HTTP/1.1\r\nhost: x\r\ncontent-length: 9\r\n\r\nhalf');
      await closed(silent);
    },
  ));

test('pipelined requests are served up to the limit, and exceeding it closes the connection', () =>
  withServer(
    withHandler(() => sleep(1)),
    async (open) => {
      const responses = async (pipelined: number): Promise<number> => {
        const socket = await open();
        let text = '';
        socket.on('data', (part) => (text += part));
        const request = 'GET / HTTP/1.1\r\nhost: x\r\n';
        socket.write(`${`${request}\r\n`.repeat(pipelined)}${request}connection: close\r\n\r\n`);
        await closed(socket);
        return text.split('HTTP/1.1 200').length - 1;
      };
      const limit = limits.httpPipelinedMax;
      assert.equal([await responses(limit), await responses(limit + 1)], [limit + 1, 0]);
    },
  ));

test.run();
