// The command's side of `login URL`: it listens on 127.0.0.1 for the browser, which the console sends there with an
// invitation. Any program or page can reach that port, so only a request with the random state counts.

import { spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Clock } from '../../base/clock.ts';
import { OffshoreError } from '../../base/errors.ts';
import { Tunnel, TunnelError } from '../../platform/tunnel/tunnel-dial.ts';
import { anyTracker } from '../../protocol/tunnel.ts';
import { isSameSecret } from '../../security/s3-signature.ts';
import type { BrowserLogin } from '../../shell/cluster/logins.ts';

type Env = Readonly<Record<string, string | undefined>>;

export async function beginBrowserLogin(
  { gateway, name }: { readonly gateway: string; readonly name: string },
  { env, clock }: { readonly env: Env; readonly clock: Clock },
  signal: AbortSignal,
): Promise<BrowserLogin> {
  const problem = await testTunnel(gateway, clock, signal);
  const state = randomBytes(16).toString('base64url');
  const server = createServer();
  let browser: ServerResponse | undefined;
  const invitation = new Promise<string>((resolve) =>
    server.on('request', ({ url = '' }, response) => {
      const query = new URLSearchParams(url.slice(url.indexOf('?')));
      if (browser !== undefined || !isSameSecret(query.get('state') ?? '', state))
        return void respond(
          response,
          403,
          'This is not the login that the command is waiting for. Use the link that it printed.',
        );
      browser = response;
      resolve(query.get('invitation') ?? '');
    }),
  );
  // Over SSH the browser runs on another machine, whose 127.0.0.1 is not ours.
  const isRemote = (env['SSH_CONNECTION'] ?? '') !== '' && (env['DISPLAY'] ?? '') === '';
  if (!isRemote) await once(server.listen(0, '127.0.0.1'), 'listening');
  const port = isRemote ? {} : { port: String((server.address() as AddressInfo).port) };
  const url = `${gateway}/connect#${new URLSearchParams({ ...port, state, name })}`;
  if (!isRemote) openBrowser(url, env);
  const end = async (text: string): Promise<void> => {
    server.close();
    if (browser?.closed === false) await once(respond(browser, 200, text), 'close');
    server.closeAllConnections();
  };
  return { url, problem, invitation: isRemote ? undefined : invitation, end };
}

/** The program and its arguments. No shell sees the URL, which has `&`. */
export function browserCommand(url: string, env: Env, platform: NodeJS.Platform): readonly [string, ...string[]] {
  if (env['BROWSER']) return [env['BROWSER'], url];
  if (platform === 'win32') return ['rundll32', 'url.dll,FileProtocolHandler', url];
  return [platform === 'darwin' ? 'open' : 'xdg-open', url];
}

/** The link is printed too, so a failure needs no message. */
function openBrowser(url: string, env: Env): void {
  const [program, ...args] = browserCommand(url, env, process.platform);
  spawn(program, args, { env, stdio: 'ignore', detached: true })
    .on('error', () => undefined)
    .unref();
}

/** Returns why the gateway refuses tunnels, because a login at home would not reveal it. Throws if it does not respond. */
async function testTunnel(gateway: string, clock: Clock, signal: AbortSignal): Promise<string | undefined> {
  const tunnel = new Tunnel({ gateway, to: [anyTracker] }, clock);
  try {
    await once(tunnel, 'open', { signal });
    return undefined;
  } catch (cause) {
    if (!(cause instanceof TunnelError)) throw new OffshoreError('aborted', {}, { cause });
    const message = `The gateway ${gateway} ${cause.message}`;
    if (cause.status === undefined) throw new OffshoreError('unreachable', {}, { cause, message });
    return message;
  } finally {
    tunnel.destroy();
  }
}

function respond(response: ServerResponse, status: number, text: string): ServerResponse {
  const headers = { 'content-type': 'text/html; charset=utf-8', 'cache-control': 'no-store', connection: 'close' };
  const head = '<!doctype html><html lang="en"><meta name="color-scheme" content="light dark"><title>OFFSHORE</title>';
  const style = 'font:1.1rem system-ui;max-width:28rem;margin:20vh auto;text-align:center';
  return response.writeHead(status, headers).end(`${head}<main style="${style}"><h1>OFFSHORE</h1><p>${text}</main>`);
}
