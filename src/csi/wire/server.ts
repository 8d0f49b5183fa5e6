// Serves gRPC on a Unix socket. Calls are not authenticated, so only the socket's owner may connect.

import { lstat, rm } from 'node:fs/promises';
import { type handleUnaryCall, Server, ServerCredentials, status } from '@grpc/grpc-js';
import { OffshoreError } from '../../base/errors.ts';
import { toCsiError } from '../csi-error.ts';
import { decode, encode, type Schema } from './schema.ts';
import { type Service, type ServiceName, services } from './services.ts';

export type Services = { readonly [Name in ServiceName]?: Service<Name> };
type Log = (text: string) => void;

export async function serveGrpc(socket: string, served: Services, log: Log): Promise<Disposable> {
  const server = new Server({ 'grpc.enable_channelz': 0 });
  for (const [service, handlers] of Object.entries(served)) {
    const calls = Object.entries<readonly [Schema<unknown>, Schema<unknown>]>(services[service as ServiceName]);
    for (const [name, [request, response]] of calls) {
      const handler = toUnary(Reflect.get(handlers, name), (text) => log(`${name}: ${text}`));
      server.register(
        `/${service}/${name}`,
        handler,
        (value: object) => encode(response, value),
        (bytes) => decode(request, bytes),
        'unary',
      );
    }
  }
  // A killed process leaves its socket behind.
  if ((await lstat(socket).catch(() => undefined))?.isSocket()) await rm(socket);
  const umask = process.umask(0o077);
  const failure = await new Promise<Error | null>((resolve) =>
    server.bindAsync(`unix:${socket}`, ServerCredentials.createInsecure(), resolve),
  );
  process.umask(umask);
  if (failure !== null)
    throw new OffshoreError('local-io', {}, { message: `Cannot listen on ${socket}: ${failure.message}` });
  return { [Symbol.dispose]: () => server.forceShutdown() };
}

function toUnary(handle: (request: object) => Promise<object>, log: Log): handleUnaryCall<object, object> {
  return ({ request }, respond) =>
    void handle(request).then(
      (response) => respond(null, response),
      (error: unknown) => {
        const failure = toCsiError(error);
        log(failure.message);
        respond({ code: status[failure.status], details: failure.message });
      },
    );
}
