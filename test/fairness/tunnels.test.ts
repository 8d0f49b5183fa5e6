// A gateway's tunnels over real sockets, to a node that echoes.

import { once } from 'node:events';
import { createServer } from 'node:net';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { WebSocket } from 'ws';
import { tunnelLimits as limits } from '../../src/base/limits/tunnels.ts';
import type { Trust } from '../../src/model/access.ts';
import { startHttpServer } from '../../src/platform/http-server.ts';
import { Tunnels } from '../../src/roles/gateway/tunnels.ts';
import { listen } from '../access/away.ts';
import { ManualClock } from '../support/manual-clock.ts';

async function startGateway(serve?: 'links') {
  const [clock, echo] = [new ManualClock(), createServer((socket) => socket.on('error', () => undefined).pipe(socket))];
  const node = { role: 'tracker', state: 'joined', url: `http://127.0.0.1:${await listen(echo)}` };
  const cluster = { setting: 'on', access: 'closed', nodes: [node] };
  const trust = () => cluster as unknown as Trust;
  const tunnels = new Tunnels(
    { serve },
    { clock, trust, setting: async () => cluster.setting, onBug: (error) => assert.unreachable(error.message) },
  );
  const app = { fetch: () => new Response() };
  const server = await startHttpServer({ host: '127.0.0.1', port: 0, app, onTunnel: tunnels.accept }, { clock });
  /** Rejects with the gateway's refusal. */
  const open = (address = '10.0.0.1'): Promise<WebSocket> =>
    new Promise((resolve, reject) => {
      const socket = new WebSocket(`${server.url}/tunnel?to=tracker`, { headers: { 'x-forwarded-for': address } });
      socket.on('open', () => resolve(socket)).on('error', reject);
      socket.on('unexpected-response', (_, response) => reject(response.resume().headers['offshore-tunnel']));
    });
  const close = async (): Promise<void> => {
    await server.close();
    echo.close();
  };
  return { clock, cluster, node, open, [Symbol.asyncDispose]: close };
}

/** Whether the bytes come back. */
function echoes(socket: WebSocket, length: number): Promise<boolean> {
  return new Promise((resolve) => {
    if (socket.readyState !== WebSocket.OPEN) resolve(false);
    socket.once('message', () => resolve(true)).once('close', () => resolve(false));
    socket.send(Buffer.alloc(length, 22));
  });
}

/** The limits are made small, because each tunnel takes four sockets here. */
async function withFewTunnels(use: () => Promise<void>): Promise<void> {
  const usual = { ...limits };
  Object.assign(limits, { tunnelsMax: 16, tunnelsPerAddressShare: 4 });
  await use().finally(() => Object.assign(limits, usual));
}

test("tunnels: a stranger's many tunnels evict each other, and not another address's idle one", () =>
  withFewTunnels(async () => {
    await using gateway = await startGateway();
    const user = await gateway.open();
    await gateway.clock.advance(1000);
    const first = await gateway.open('10.6.6.6');
    for (let count = 0; count < 40; count += 1) await gateway.open('10.6.6.6');
    assert.equal([await echoes(user, 1), await echoes(first, 1)], [true, false]);
  }));

test("tunnels: strangers at many addresses who trickle bytes evict neither a user's busy tunnels nor a new one", () =>
  withFewTunnels(async () => {
    await using gateway = await startGateway();
    const users = [await gateway.open(), await gateway.open()];
    const strangers: WebSocket[] = [];
    for (let count = 0; count < 40; count += 1) {
      await gateway.clock.advance(100);
      for (const user of users) assert.ok(await echoes(user, 2000));
      await gateway.clock.advance(1);
      await Promise.all(strangers.map((each) => echoes(each, 1)));
      strangers.push(await gateway.open(`10.6.6.${count}`));
    }
    assert.ok(await echoes(await gateway.open(), 1));
    const open = await Promise.all([...users, ...strangers].map((each) => echoes(each, 1)));
    assert.is(open.filter(Boolean).length, limits.tunnelsMax - 1);
  }));

test('tunnels: turning them off closes those that are open', async () => {
  await using gateway = await startGateway();
  const closed = once(await gateway.open(), 'close');
  gateway.cluster.setting = 'off';
  await gateway.clock.advance(limits.tunnelReviewMs);
  await closed;
  assert.is(await gateway.open().catch(String), 'off');
});

test('tunnels: a gateway for links, an open cluster and a removed node are refused', async () => {
  await using links = await startGateway('links');
  assert.is(await links.open().catch(String), 'links');
  await using gateway = await startGateway();
  gateway.node.state = 'removed';
  assert.is(await gateway.open().catch(String), 'unlisted');
  gateway.cluster.access = 'open';
  assert.is(await gateway.open().catch(String), 'open');
});

test.run();
