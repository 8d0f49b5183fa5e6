// The Send port over sockets: connections that are kept, bodies as whole buffers, never web streams. It maps what sockets do to codes of the
// table. It must never send a message twice: whether that is safe is for async/retry to judge.

import { Progress, progressOf } from '../async/progress.ts';
import { OffshoreError } from '../base/errors.ts';
import { limits } from '../base/limits.ts';
import type { Answer, Message, Send } from '../protocol/send.ts';
import type { ConnectionDeps, HttpNode } from './http-connection.ts';
import { type Exchange, HttpConnections } from './http-connections.ts';
import { localUrls } from './calls/local-calls.ts';
import { LocalConnections } from './calls/local-connections.ts';

const portMax = 65_535;

export interface HttpSendOptions {
  /** The longest time in which no byte of a message or of its answer moves. */
  readonly timeoutMs?: number;
}

export interface HttpSend extends Send {
  /** Ends all connections; messages under way fail as `unreachable`. */
  close(): void;
}

export function httpSend({ timeoutMs = limits.requestTimeoutMs }: HttpSendOptions, deps: ConnectionDeps): HttpSend {
  const nodes = new Map<string, HttpConnections | LocalConnections>();
  const connectionsTo = (url: string): HttpConnections | LocalConnections => {
    const known = nodes.get(url);
    if (known !== undefined) return known;
    const made = new (localUrls.has(url) ? LocalConnections : HttpConnections)(mustParseUrl(url), deps);
    nodes.set(url, made);
    return made;
  };
  const send = (message: Message, signal: AbortSignal): Promise<Answer> => new Promise((resolve, reject) => {
    const node = message.to;
    if (signal.aborted) throw new OffshoreError('aborted', { node, reason: 'aborted before it was sent' });
    const connections = connectionsTo(node);
    const exchange: Exchange = {
      message,
      progress: new Progress(deps.clock.monotonicMs(), progressOf(signal)),
      connection: undefined,
      settle: (answer, error) => {
        signal.removeEventListener('abort', onAbort);
        cancel();
        if (answer === undefined) reject(error);
        else resolve(answer);
      },
    };
    const end = (code: 'aborted' | 'timeout', reason: string): void => {
      exchange.settle(undefined, new OffshoreError(code, { node, reason }));
      connections.giveUp(exchange);
    };
    const onAbort = (): void => end('aborted', 'aborted');
    signal.addEventListener('abort', onAbort);
    const cancel = exchange.progress.whenStalled(timeoutMs, deps.clock, () => end('timeout', `no response within ${timeoutMs} ms`));
    connections.start(exchange);
  });
  return Object.assign(send, { close: () => { for (const each of nodes.values()) each.close(); } });
}

function mustParseUrl(url: string): HttpNode {
  const node = parseNodeUrl(url);
  if (node === undefined) throw new OffshoreError('bad-request', { node: url, reason: 'base URL must have the form http://host:port' });
  return node;
}

/** Undefined for anything but `http://host:port`. */
export function parseNodeUrl(url: string): HttpNode | undefined {
  const match = /^http:\/\/(\[[0-9a-fA-F:.]+\]|[^:/?#[\]@]+)(?::(\d{1,5}))?\/?$/.exec(url);
  const host = match?.[1];
  const port = Number(match?.[2] ?? 80);
  return host === undefined || port > portMax ? undefined : { url, host: host.startsWith('[') ? host.slice(1, -1) : host, port };
}
