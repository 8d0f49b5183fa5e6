// Continues the download of an object where its connection broke. It never joins the bytes of two different objects.

import { isOffshoreError } from '../../base/errors.ts';
import type { OutboundResponse } from '../../protocol/outbound.ts';

/** `send` repeats the request with further headers. Without progress, or without ranges, the first error is thrown. */
export async function* resumedBody(
  first: OutboundResponse,
  send: (headers: Readonly<Record<string, string>>) => Promise<OutboundResponse>,
): AsyncGenerator<Uint8Array, void, undefined> {
  const etag = first.headers.get('etag');
  for (let [response, received] = [first, 0]; ; ) {
    const start = received;
    try {
      for await (const part of response.body) {
        received += part.length;
        yield part;
      }
      return;
    } catch (error) {
      if (!isOffshoreError(error, 'remote-unavailable') || received === start || !etag?.startsWith('"')) throw error;
      response = await send({ range: `bytes=${received}-`, 'if-match': etag }).catch(() => Promise.reject(error));
      const [, from, to, size] = /^bytes (\d+)-(\d+)\/(\d+)$/.exec(response.headers.get('content-range') ?? '') ?? [];
      const isRest = response.status === 206 && Number(from) === received && Number(to) + 1 === Number(size);
      if (!isRest || response.headers.get('etag') !== etag) throw error;
    }
  }
}
