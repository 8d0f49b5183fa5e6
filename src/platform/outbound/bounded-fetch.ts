// Small HTTP requests to servers outside the cluster, whose addresses root has configured. Time and size are limited,
// and redirects are not followed, so that such a server can neither stall a node nor direct it elsewhere.

import { retry } from '../../async/retry.ts';
import { isOffshoreError, OffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import { retryAfterMsOf, transientStatuses } from '../../protocol/outbound.ts';
import { nodeClock } from '../node-clock.ts';
import { nodeRng } from '../node-rng.ts';
import { outboundHttp } from './http-client.ts';
import { basicAuthorization } from './proxy.ts';

export interface SmallRequest {
  readonly method?: string;
  /** Names are in lower case. */
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string | URLSearchParams | undefined;
}

/** Repeats the request if the server is busy or closes the connection, but not if it is silent or absent. */
export function boundedFetch(address: string, request: SmallRequest, signal: AbortSignal): Promise<Response> {
  const options = {
    attemptsMax: limits.outboundAttemptsMax,
    deadlineMs: limits.outboundMsMax,
    backoff: { baseMs: 200, capMs: 2000 },
  };
  return retry(
    async ({ number, signal: limited }) => {
      const response = await fetchOnce(address, request, limited).catch((cause: unknown) => {
        if (!isOffshoreError(cause, 'remote-unavailable') || cause.details['failure'] === 'reset') throw cause;
        throw new OffshoreError('remote-refused', cause.details, { cause, message: cause.message });
      });
      const retryAfterMs = retryAfterMsOf(new Map(response.headers));
      const isLast = number === options.attemptsMax || retryAfterMs > limits.outboundIdleMs;
      if (isLast || !transientStatuses.includes(response.status)) return response;
      throw new OffshoreError('remote-unavailable', { retryAfterMs }, { message: await refusalOf(address, response) });
    },
    options,
    { clock: nodeClock, rng: nodeRng() },
    signal,
  );
}

async function fetchOnce(address: string, request: SmallRequest, signal: AbortSignal): Promise<Response> {
  const [url, parts] = [new URL(address), [] as Uint8Array[]];
  const authorization = basicAuthorization(url);
  const { status, headers, body } = await outboundHttp(
    {
      origin: url.origin,
      method: request.method ?? 'GET',
      path: url.pathname + url.search,
      headers: { ...(authorization && { authorization }), ...request.headers },
      body: request.body === undefined ? undefined : [Buffer.from(String(request.body))],
      idleMs: limits.outboundIdleMs,
    },
    signal,
  );
  let bytes = 0;
  for await (const part of body) {
    bytes += part.length;
    if (bytes > limits.outboundResponseBytesMax)
      throw new OffshoreError('remote-refused', {}, { message: `The response of ${url.origin} is too large` });
    parts.push(part);
  }
  return new Response(bytes === 0 ? null : Buffer.concat(parts), { status, headers: [...headers] });
}

/** Quotes the server's reason, without the parts of the URL, which may be credentials. */
export async function refusalOf(address: string, response: Response): Promise<string> {
  const [{ origin, pathname, search }, { status, headers }] = [new URL(address), response];
  const start = `${origin} responded with HTTP status ${status}`;
  const location = headers.get('location');
  if (location !== null && URL.canParse(location, origin))
    return `${start}, a redirect to ${new URL(location, origin).origin}. Enter the final URL`;
  const text = (await response.text()).trim();
  const reason = (pathname + search)
    .split(/[/?&=]/)
    .filter((part) => part.length >= 8)
    .reduce((rest, part) => rest.replaceAll(part, '…'), text.startsWith('<') ? '' : text);
  return reason === '' ? start : `${start}: ${reason.replace(/[\p{C}\s]+/gu, ' ').slice(0, 200)}`;
}
