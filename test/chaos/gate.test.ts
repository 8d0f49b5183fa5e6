// The network of a chaos run does what it says: otherwise its faults would prove nothing.

import { connect, createServer, type Server, type Socket } from 'node:net';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { callersOf } from './callers.ts';
import { freePorts } from '../support/free-ports.ts';
import { Gates } from './gates.ts';
import type { Direction } from './link.ts';

interface World {
  readonly gates: Gates;
  readonly port: number;
  readonly echo: Server;
  /** Nobody else is cut, and nobody when absent. */
  cut(way?: Direction): void;
}

/** An echo behind the gate of `b`; every connection comes from `a`. */
async function withGate(use: (world: World) => Promise<void>): Promise<void> {
  const port = await freePorts(2);
  const echo = createServer((socket) => socket.pipe(socket).on('error', () => undefined));
  await new Promise<void>((settle) => echo.listen(port + 1, '127.0.0.1', settle));
  const gates = new Gates({ callersOf: (connections) => connections.map(() => 'a') });
  gates.carryOut({ kind: 'gate', name: 'b', port, trackerPort: port + 1 });
  gates.carryOut({ kind: 'open', name: 'b', pid: process.pid });
  while (await open(port).then((socket) => socket.destroy() && false, () => true)) await new Promise((settle) => setTimeout(settle, 5));
  try {
    await use({ gates, port, echo, cut: (way) => gates.carryOut({ kind: 'shape', links: way === undefined ? [] : [{ ...way, link: { kind: 'cut' } }] }) });
  } finally {
    gates.carryOut({ kind: 'shut', name: 'b' });
    gates.carryOut({ kind: 'break', to: 'b', from: ['a'] });
    echo.close();
  }
}

function open(port: number): Promise<Socket> {
  return new Promise((settle, fail) => {
    const socket = connect({ port, host: '127.0.0.1' });
    socket.once('connect', () => settle(socket));
    socket.once('error', fail);
  });
}

/** What comes back within a moment; undefined for silence. */
function hear(socket: Socket, ms = 200): Promise<string | undefined> {
  return new Promise((settle) => {
    const timer = setTimeout(() => settle(undefined), ms);
    socket.once('data', (bytes) => {
      clearTimeout(timer);
      settle(bytes.toString());
    });
  });
}

test('bytes pass both ways while links are open', async () => {
  await withGate(async ({ port }) => {
    const socket = await open(port);
    socket.write('hello');
    assert.is(await hear(socket, 5000), 'hello');
    socket.destroy();
  });
});

for (const [name, way] of [['to', { from: 'a', to: 'b' }], ['from', { from: 'b', to: 'a' }]] as const) {
  test(`a cut on the way ${name} a tracker holds bytes back until it is healed`, async () => {
    await withGate(async ({ cut, port }) => {
      const socket = await open(port);
      socket.write('before');
      assert.is(await hear(socket, 5000), 'before');
      cut(way);
      socket.write('during');
      assert.is(await hear(socket), undefined);
      cut();
      assert.is(await hear(socket, 5000), 'during');
      socket.destroy();
    });
  });
}

test('a connection made during a cut works once it is healed, and one that was given up leaves no trace', async () => {
  await withGate(async ({ cut, port, echo }) => {
    const connections = (): Promise<number> => new Promise((settle) => echo.getConnections((_, count) => settle(count)));
    // The cut would hide the end of an earlier connection, such as the one that probed the gate.
    const earlier = await open(port);
    earlier.write('hello');
    await hear(earlier, 5000);
    earlier.destroy();
    while (await connections() > 0) await new Promise((settle) => setTimeout(settle, 5));
    cut({ from: 'a', to: 'b' });
    const [kept, givenUp] = [await open(port), await open(port)];
    for (const socket of [kept, givenUp]) socket.write('hello');
    assert.is(await hear(kept), undefined);
    givenUp.destroy();
    for (let turn = 0; turn < 10; turn += 1) await new Promise((settle) => setTimeout(settle, 5));
    cut();
    assert.is(await hear(kept, 5000), 'hello');
    assert.is(await connections(), 1);
    kept.destroy();
  });
});

test('a gate that is shut refuses, as the port of a dead process does', async () => {
  await withGate(async ({ gates, port }) => {
    gates.carryOut({ kind: 'shut', name: 'b' });
    assert.is(await open(port).then(() => 'open', (error: NodeJS.ErrnoException) => error.code), 'ECONNREFUSED');
  });
});

test('the kernel tells which process made a connection', async () => {
  const port = await freePorts(1);
  const server = createServer();
  await new Promise<void>((settle) => server.listen(port, '127.0.0.1', settle));
  const socket = await open(port);
  const connection = { port: socket.localPort ?? 0, gatePort: port };
  assert.equal(callersOf([connection], new Map([['other', process.ppid], ['self', process.pid]])), ['self']);
  assert.equal(callersOf([connection], new Map([['other', process.ppid]])), [undefined]);
  socket.destroy();
  server.close();
});

test.run();
