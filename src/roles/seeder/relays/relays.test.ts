// Framed relays over real sockets, between a coordinator and a seeder that connects to it through a proxy. The proxy
// can cut, corrupt or stall the coordinator's stream. Freed buffers are overwritten, so that a use after free fails a
// checksum.

import { connect, createServer, type Server, type Socket } from 'node:net';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import {
  type Body,
  codeOf,
  index,
  keyOf,
  layoutOf,
  nameBytes,
  never,
  plainHasher,
  SeederWorld,
  toStore,
  watch,
  type WorldSeeder,
} from '../../../../test/support/seeder-world.ts';
import { StoreDisk } from '../../../../test/contract/chunk-store-disk.ts';
import { limits, MiB } from '../../../base/limits.ts';
import { classCode } from '../../../model/storage-class.ts';
import { silentLog } from '../../../observe/log.ts';
import { noMetrics } from '../../../observe/metrics.ts';
import { startHttpServer } from '../../../platform/http-server.ts';
import { nodeClock } from '../../../platform/node-clock.ts';
import { RelaySenders } from '../../../platform/relays/relay-senders.ts';
import { relayHeadBytes } from '../../../protocol/relay-frame.ts';
import type { ChunkStore } from '../../../storage/chunks/chunk-store.ts';
import { RelayIntake, type RelayIntakeDeps } from './relay-intake.ts';

const greetingBytes = 'HTTP/1.1 101 Switching Protocols\r\nconnection: Upgrade\r\nupgrade: offshore-relay/1\r\n\r\n'
  .length;

/** A fault in the coordinator's stream. `after` is its offset from the start of the first frame. */
interface Fault {
  readonly kind: 'cut' | 'flip' | 'hold';
  readonly after: number;
}

/** A fault-injecting TCP proxy between the connecting seeder and the coordinator. */
class FaultProxy {
  fault: Fault | undefined;
  connections = 0;
  /** Strips the midstates header, so that the connecting seeder looks like an earlier release. */
  hidesMidstates = false;
  #server: Server | undefined;
  readonly #sockets = new Set<Socket>();

  async open(port: number): Promise<string> {
    const server = createServer((near) => {
      const far = connect(port, '127.0.0.1');
      this.connections += 1;
      let passed = -greetingBytes;
      for (const socket of [near, far]) {
        this.#sockets.add(socket);
        socket.on('error', () => undefined);
        socket.on('close', () => [near, far].forEach((each) => void each.destroy()));
      }
      near.on('data', (bytes: Buffer) => {
        const hidden = bytes.toString('latin1').replace('offshore-midstates: accepted\r\n', '');
        far.write(this.hidesMidstates ? Buffer.from(hidden, 'latin1') : bytes);
      });
      far.on('data', (bytes: Buffer) => {
        const { fault } = this;
        const at = fault === undefined ? Infinity : fault.after - passed;
        passed += bytes.length;
        if (fault === undefined || at < 0 || at >= bytes.length) near.write(bytes);
        else if (fault.kind === 'flip') {
          bytes[at] = (bytes[at] as number) ^ 1;
          near.write(bytes);
        } else {
          near.write(bytes.subarray(0, at));
          if (fault.kind === 'cut') near.end(() => near.destroy());
          else far.pause();
        }
      });
    });
    this.#server = server;
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    return `http://127.0.0.1:${(server.address() as { readonly port: number }).port}`;
  }

  async close(): Promise<void> {
    for (const socket of this.#sockets) socket.destroy();
    await new Promise((resolve) => this.#server?.close(resolve));
  }
}

interface Fixture {
  readonly world: SeederWorld;
  readonly proxy: FaultProxy;
  readonly senders: RelaySenders;
  readonly one: WorldSeeder;
  readonly two: WorldSeeder<ChunkStore>;
  /** Stores a chunk through the coordinator and returns the seeders that hold it. */
  readonly store: (body: Body) => Promise<readonly string[]>;
  /** The number of relays sent over HTTP so far. */
  readonly byHttp: () => number;
  readonly freed: () => number;
  /** Clears the fault and relays a chunk, which invites the seeder to reconnect. */
  readonly reconnect: () => Promise<void>;
}

async function until(what: string, condition: () => boolean): Promise<void> {
  for (let waited = 0; !condition(); waited += 5) {
    assert.ok(waited < 10_000, `waited in vain: ${what}`);
    await new Promise((resolve) => setTimeout(resolve, 5));
  }
}

/** Runs a test with seeder 1 as the coordinator and seeder 2 already connected to it. */
async function withFixture(
  use: (fixture: Fixture) => Promise<void>,
  code = keyOf(nameBytes(Uint8Array.of(1))).classCode,
  now = [1, 2],
  dialer?: RelayIntakeDeps['dialer'],
): Promise<void> {
  const world = new SeederWorld(layoutOf({ version: 10, now, classCode: code }));
  const { clock } = world;
  const senders = new RelaySenders({ clock });
  const proxy = new FaultProxy();
  const app = { fetch: () => new Response(null, { status: 404 }) };
  const server = await startHttpServer(
    { host: '127.0.0.1', port: 0, app, onUpgrade: (request, socket, head) => senders.accept(request, socket, head) },
    { clock: nodeClock },
  );
  const url = await proxy.open(server.port);
  world.layout = {
    ...world.layout,
    seeders: world.layout.seeders.map((each) => (each.id === 1 ? { ...each, url } : each)),
  };
  let freed = 0;
  const intake = new RelayIntake(
    {
      onFree: (bytes) => {
        freed += 1;
        bytes.fill(0xdb, 0, MiB / 2);
      },
    },
    {
      clock,
      dialer,
      hasher: plainHasher,
      log: silentLog,
      metrics: noMetrics,
      station: () =>
        ({ ...two, isOpen: () => true, pace: { serve: (work: () => Promise<unknown>) => work() } }) as never,
    },
  );
  const one = world.seeder(1, { relays: senders });
  const two = world.seeder(2, {
    store: await new StoreDisk().open({ segmentBytes: 2 * MiB }),
    invited: (text) => intake.acceptInvitation(text),
  });
  for (const id of now.slice(2)) world.seeder(id);
  const request = { classCode: code, known: index(10), stamp: index(12) };
  const store = async (body: Body): Promise<readonly string[]> => {
    const stored = await one.coordinator.storeAndRelay(
      [{ ...toStore(body, 12), key: keyOf(body, code) }],
      request,
      never,
    );
    return stored[0]?.seeders ?? [];
  };
  const byHttp = (): number => world.seen.filter(({ to }) => to === 'http://s2').length;
  let dialled = 0;
  const reconnect = async (): Promise<void> => {
    proxy.fault = undefined;
    await clock.advance(limits.relayInvitationMs);
    dialled += 1;
    await store(bodyOf(dialled, 10));
    await until('seeder 2 dials', () => senders.to('http://s2') !== undefined);
  };
  try {
    await reconnect();
    await use({ world, proxy, senders, one, two, store, byHttp, freed: () => freed, reconnect });
  } finally {
    await intake.close();
    await proxy.close();
    await server.close();
  }
}

function bodyOf(seed: number, bytes = 200_000): Body {
  return nameBytes(new Uint8Array(bytes).map((_, i) => (i * seed + (i >> 8)) & 255));
}

test('after the first relay over HTTP, chunks are sent in frames and stored intact', () =>
  withFixture(async ({ two, store, byHttp, freed }) => {
    const bodies = [2, 3, 4, 5, 6].map((seed) => bodyOf(seed, seed === 6 ? 1 : 100_000 * seed));
    const before = byHttp();
    for (const holders of await Promise.all(bodies.map(store))) assert.equal([...holders].sort(), ['s1', 's2']);
    for (const body of bodies) assert.equal(new Uint8Array(await two.store.read(keyOf(body))), body.bytes);
    assert.is(byHttp(), before);
    assert.is(freed(), bodies.length);
  }));

test('midstates are sent over HTTP and in frames, but omitted from frames if the seeder does not accept them', async () => {
  const midstates = Uint8Array.from({ length: limits.midstatesBytes }, (_, i) => i);
  const received: (Uint8Array | undefined)[] = [];
  const { hash } = plainHasher;
  plainHasher.midstatesOf = () => midstates;
  plainHasher.hash = (bytes, sent) => {
    received.push(sent && Uint8Array.from(sent));
    return hash(bytes);
  };
  await withFixture(async ({ two, proxy, senders, store, byHttp, reconnect }) => {
    await store(bodyOf(2));
    proxy.hidesMidstates = true;
    senders.to('http://s2')?.close();
    await until('the connection has ended', () => senders.to('http://s2') === undefined);
    await reconnect();
    await store(bodyOf(3));

    assert.equal([received, byHttp()], [[midstates, midstates, midstates, undefined], 2]);
    for (const body of [bodyOf(2), bodyOf(3)])
      assert.equal(new Uint8Array(await two.store.read(keyOf(body))), body.bytes);
  }).finally(() => Object.assign(plainHasher, { hash, midstatesOf: undefined }));
});

test('a frame is acknowledged only once its chunk is durable', () =>
  withFixture(async ({ two, store }) => {
    const put = two.store.put.bind(two.store);
    let sync: (() => void) | undefined;
    two.store.put = async (chunks) => {
      await new Promise<void>((resolve) => {
        sync = resolve;
      });
      return put(chunks);
    };
    const storing = watch(store(bodyOf(2)));
    await until('the frame is there', () => sync !== undefined);
    await new Promise((resolve) => setTimeout(resolve, 50));
    assert.is(storing.state(), 'pending');
    sync?.();
    await until('it is answered', () => storing.state() === 'done');
  }));

test('a relay falls back to HTTP if the connection is cut anywhere in a frame', async () => {
  const end = relayHeadBytes + 70_000;
  const places = [
    0,
    1,
    4,
    12,
    80,
    relayHeadBytes - 1,
    relayHeadBytes,
    relayHeadBytes + 1,
    relayHeadBytes + 4096,
    relayHeadBytes + 65_536,
    end - 1,
  ];
  await withFixture(async ({ proxy, two, store, byHttp, reconnect }) => {
    for (const after of places) {
      const body = bodyOf(after + 2, 70_000);
      proxy.fault = { kind: 'cut', after };
      const before = byHttp();
      assert.equal([...(await store(body))].sort(), ['s1', 's2'], `cut after ${after}`);
      assert.equal(new Uint8Array(await two.store.read(keyOf(body))), body.bytes);
      assert.is(byHttp(), before + 1);
      await reconnect();
    }
  });
});

test('a corrupt header closes the connection, and the relay falls back to HTTP', async () => {
  await withFixture(async ({ proxy, senders, store, reconnect }) => {
    for (const after of [0, 4, 6, 9, 17, 40, 200, relayHeadBytes - 1]) {
      proxy.fault = { kind: 'flip', after };
      assert.equal([...(await store(bodyOf(after + 2)))].sort(), ['s1', 's2'], `a bit of byte ${after}`);
      assert.is(senders.to('http://s2'), undefined);
      await reconnect();
    }
  });
});

test('a corrupt body is rejected, and the connection stays open', () =>
  withFixture(async ({ proxy, two, store, byHttp }) => {
    proxy.fault = { kind: 'flip', after: relayHeadBytes + 5000 };
    const before = byHttp();
    assert.is(await codeOf(store(bodyOf(2))), 'too-few-copies');
    assert.is(two.store.lookup(keyOf(bodyOf(2))), undefined);
    assert.equal([...(await store(bodyOf(3)))].sort(), ['s1', 's2']);
    assert.is(byHttp(), before);
  }));

test('a stalled frame releases its buffer, and the relay falls back to HTTP', () =>
  withFixture(async ({ world, proxy, store, freed }) => {
    proxy.fault = { kind: 'hold', after: relayHeadBytes + 5000 };
    const storing = watch(store(bodyOf(2)));
    // Wait in several steps, so that the frame crosses both sockets even if the process stalls.
    for (let turn = 0; turn < 10; turn += 1) await new Promise((resolve) => setTimeout(resolve, 5));
    assert.is(freed(), 0);
    await world.clock.advance(2 * limits.relayStillMsMax);
    await until('the chunk is stored', () => storing.state() === 'done');
    assert.is(freed(), 1);
  }));

test('a hung seeder does not delay the others, and its connection times out', () =>
  withFixture(
    async ({ world, senders, two, store }) => {
      let resume: (() => void) | undefined;
      two.store.put = () => new Promise((resolve) => (resume = resolve));
      assert.equal([...(await store(bodyOf(2)))].sort(), ['s1', 's3']);
      await until('the seeder hangs', () => resume !== undefined);
      assert.ok(senders.to('http://s2') !== undefined);
      await world.clock.advance(limits.requestTimeoutMs);
      await until('the connection is closed', () => senders.to('http://s2') === undefined);
      resume?.();
    },
    undefined,
    [1, 2, 3],
  ));

async function exceedBufferShare({ two, store, byHttp }: Fixture): Promise<void> {
  const put = two.store.put.bind(two.store);
  const waiting: (() => void)[] = [];
  two.store.put = async (chunks) => {
    await new Promise<void>((resolve) => waiting.push(resolve));
    return put(chunks);
  };
  const bodies = Array.from({ length: limits.relayBuffersPerSeederMax + 4 }, (_, i) => bodyOf(i + 2));
  const storing = bodies.map((body) => watch(store(body)));
  await until('the buffers are taken', () => waiting.length === limits.relayBuffersPerSeederMax);
  await new Promise((resolve) => setTimeout(resolve, 100));
  assert.is(waiting.length, limits.relayBuffersPerSeederMax);
  await until('all are stored', () => {
    for (const go of waiting.splice(0)) go();
    return storing.every((each) => each.state() === 'done');
  });
  for (const body of bodies) assert.equal(new Uint8Array(await two.store.read(keyOf(body))), body.bytes);
  assert.is(byHttp(), 1);
}

test('a coordinator is limited to its share of buffers, and waiting frames arrive intact', () =>
  withFixture(exceedBufferShare));

test('waiting frames also arrive intact over a socket that delivers its own buffers, as with TLS', () =>
  withFixture(exceedBufferShare, undefined, undefined, {
    isPlainTo: () => false,
    ticketTo: async () => undefined,
    connectToSeeder: async ({ host, port }) => connect(port, host),
  }));

test('shards are also sent in frames', () => {
  const code = classCode({ kind: 'ec', data: 2, parity: 1 });
  return withFixture(
    async ({ two, store, byHttp }) => {
      const before = byHttp();
      const body = bodyOf(2, 300_000);
      assert.is((await store(body)).length, 3);
      assert.ok(two.store.lookup({ ...keyOf(body, code), shard: 1 }) !== undefined);
      assert.is(byHttp(), before);
    },
    code,
    [1, 2, 3],
  );
});

test('a connection is not reused after its seeder id has passed to another seeder', () =>
  withFixture(async ({ world, one, two, byHttp }) => {
    // This happens when the trackers are restored from a backup, and the connected seeder gets a different id.
    const next = world.seeder(2);
    world.network.connect('http://s9', next.app);
    const { seeders } = world.layout;
    world.layout = {
      ...layoutOf({ version: 20, now: [1, 2] }),
      seeders: seeders.map((each) => (each.id === 2 ? { ...each, url: 'http://s9' } : each)),
    };
    const body = bodyOf(2);
    const before = byHttp();
    const request = { classCode: keyOf(body).classCode, known: index(20), stamp: index(22) };
    await one.coordinator.storeAndRelay([toStore(body, 22)], request, never);
    assert.ok(next.store.lookup(keyOf(body)) !== undefined);
    assert.is(two.store.lookup(keyOf(body)), undefined);
    assert.is(byHttp(), before);
  }));

test('a relay connection without a valid invitation is rejected', () =>
  withFixture(async ({ world, senders }) => {
    const [{ url } = { url: '' }] = world.layout.seeders;
    const socket = connect(Number(new URL(url).port), '127.0.0.1');
    const token = '0'.repeat(32);
    socket.write(
      `GET /v1/relays HTTP/1.1\r\nhost: x\r\nconnection: Upgrade\r\nupgrade: offshore-relay/1\r\noffshore-relays: ${token}\r\n\r\n`,
    );
    const response = await new Promise<string>((resolve) => socket.once('data', (bytes) => resolve(bytes.toString())));
    assert.match(response, /^HTTP\/1\.1 403 /);
    socket.destroy();
    assert.ok(senders.to('http://s2') !== undefined, 'the seeder that was invited keeps its own');
  }));

test.run();
