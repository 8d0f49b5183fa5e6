// Puts this process on another network, as far as some addresses are concerned, and provides proxies in front of a
// gateway. Real namespaces, nginx and Caddy are in the proof `laptops`.

import { once } from 'node:events';
import { createServer, request } from 'node:http';
import { type AddressInfo, type Server, Socket } from 'node:net';
import { WebSocket, WebSocketServer } from 'ws';

/** While `use` runs, this process's connections to the ports of `urls` lead to `port` on 127.0.0.1. */
export async function whileRedirected<T>(urls: readonly string[], port: number, use: () => Promise<T>): Promise<T> {
  const ports = urls.map((url) => Number(new URL(url).port));
  const { connect } = Socket.prototype;
  Socket.prototype.connect = function (this: Socket, ...args: unknown[]) {
    const [options] = args.flat() as [{ port?: unknown }];
    if (ports.includes(Number(options.port))) options.port = port;
    return Reflect.apply(connect, this, args);
  };
  return use().finally(() => Object.assign(Socket.prototype, { connect }));
}

export interface TestProxy extends Disposable {
  readonly url: string;
  /** The payloads that it has passed on. */
  readonly seen: Buffer[];
}

/**
 * Serves the gateway below `/files`. It reassembles WebSocket messages with `ws`, and sends them on in masked fragments
 * between pings. With `drop`, it removes the Upgrade header instead, as nginx does by default.
 */
export async function startProxy(gateway: string, upgrades: 'reframe' | 'drop'): Promise<TestProxy> {
  const seen: Buffer[] = [];
  const target = (url = ''): string => gateway + url.replace(/^\/files/, '');
  const server = createServer(({ url }, response) =>
    request(target(url), (reply) => reply.pipe(response.writeHead(reply.statusCode ?? 502, reply.headers))).end(),
  );
  const join = (from: WebSocket, to: WebSocket): void => {
    from.on('close', () => to.terminate());
    from.on('message', (bytes: Buffer) => {
      seen.push(bytes);
      to.send(bytes.subarray(0, 3), { fin: false });
      to.ping('between');
      to.send(bytes.subarray(3), { fin: true });
    });
  };
  if (upgrades === 'reframe')
    server.on('upgrade', (incoming, socket, head) => {
      const far = new WebSocket(target(incoming.url)).on('error', () => socket.destroy());
      socket.on('error', () => undefined).on('close', () => far.terminate());
      far.on('open', () =>
        new WebSocketServer({ noServer: true }).handleUpgrade(incoming, socket, head, (near) => {
          join(near, far);
          join(far, near);
        }),
      );
    });
  return { url: `http://127.0.0.1:${await listen(server)}/files`, seen, [Symbol.dispose]: () => void server.close() };
}

export async function listen(server: Server): Promise<number> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return (server.address() as AddressInfo).port;
}
