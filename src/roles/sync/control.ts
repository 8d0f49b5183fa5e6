// How commands reach the process that syncs: HTTP on 127.0.0.1, which works alike on every system. Its port and a
// random token are in a file that only the user can read, and a request without the token is refused.

import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type IncomingMessage, request as httpRequest } from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import { mustNotBeAborted } from '../../async/abort.ts';
import { messageOf, OffshoreError } from '../../base/errors.ts';
import { readPrivate, removePrivate, writePrivate } from '../../platform/private-files.ts';
import { isSameSecret } from '../../security/s3-signature.ts';
import type { FolderRequest, FolderStatuses } from '../../shell/cluster/synced-folders.ts';

/** Returns a function that stops listening. */
export async function serveControl(
  file: string,
  handle: (request: FolderRequest) => Promise<FolderStatuses>,
): Promise<() => void> {
  const token = randomBytes(16).toString('hex');
  const server = createServer({ requestTimeout: 0 }, (request, response) => {
    if (!isSameSecret(request.headers.authorization ?? '', token)) return void response.writeHead(403).end();
    json(request)
      .then((body) => handle(body as FolderRequest))
      .then(
        (statuses) => response.end(JSON.stringify({ statuses })),
        (error: unknown) => response.end(JSON.stringify({ error: messageOf(error) })),
      );
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const text = `${(server.address() as AddressInfo).port} ${token} ${process.pid}\n`;
  const close = (): void => {
    server.close();
    server.closeAllConnections();
    if (readPrivate(file) === text) removePrivate(file);
  };
  try {
    writePrivate(file, text);
  } catch (error) {
    close();
    throw error;
  }
  return close;
}

/** Undefined if no such process is running. */
export async function askControl(
  file: string,
  request: FolderRequest,
  signal: AbortSignal,
): Promise<FolderStatuses | undefined> {
  const [port, authorization, pid] = readPrivate(file)?.trim().split(' ') ?? [];
  // After a crash, another program may have the port.
  if (authorization === undefined || !isOwnProcess(Number(pid))) return undefined;
  const options = { host: '127.0.0.1', port, method: 'POST', headers: { authorization }, agent: false, signal };
  const body = await once(httpRequest(options).end(JSON.stringify(request)), 'response')
    .then(([response]) => json(response as IncomingMessage) as Promise<{ statuses?: FolderStatuses; error?: string }>)
    .catch(() => undefined);
  mustNotBeAborted(signal);
  if (body?.error !== undefined) throw new OffshoreError('local-io', {}, { message: body.error });
  return body?.statuses;
}

/** Another user's process has only reused the id, so EPERM counts as absent. */
function isOwnProcess(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
}
