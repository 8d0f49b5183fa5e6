// HTTP requests to servers outside the cluster, whose addresses root has configured. Time and size are limited, and
// redirects are not followed, so that such a server can neither stall a node nor direct it elsewhere.

import { messageOf } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import { errnoCodeOf } from '../errno-code.ts';

export async function boundedFetch(address: string, init: RequestInit, signal: AbortSignal): Promise<Response> {
  const [url, headers] = [new URL(address), new Headers(init.headers)];
  if (url.username + url.password !== '') {
    const credentials = Buffer.from(decodeURIComponent(`${url.username}:${url.password}`));
    headers.set('authorization', `Basic ${credentials.toString('base64')}`);
    url.username = url.password = '';
  }
  const timeout = new AbortController();
  const timer = setTimeout(() => timeout.abort(new Error('the server did not respond in time')), limits.outboundMs);
  const abort = (): void => timeout.abort(signal.reason);
  signal.addEventListener('abort', abort);
  try {
    const response = await fetch(url, { ...init, headers, redirect: 'manual', signal: timeout.signal });
    const parts: Uint8Array[] = [];
    let bytes = 0;
    for await (const part of response.body ?? []) {
      bytes += part.length;
      if (bytes > limits.outboundResponseBytesMax) throw new Error('the response is too large');
      parts.push(part);
    }
    return new Response(bytes === 0 ? null : Buffer.concat(parts), response);
  } finally {
    clearTimeout(timer);
    signal.removeEventListener('abort', abort);
  }
}

/** `fetch` reports every failure as "fetch failed", with the reason as its cause. */
export function reasonOf(error: unknown): string {
  const cause = error instanceof TypeError && error.cause instanceof Error ? error.cause : error;
  return (messageOf(cause) || (errnoCodeOf(cause) ?? 'unknown error')).slice(0, 300);
}
