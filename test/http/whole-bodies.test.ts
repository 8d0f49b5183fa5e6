// No interface may receive a part of a request's body as if it were the whole.

import { createServer } from 'node:http';
import { once } from 'node:events';
import { type AddressInfo, connect } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { isOffshoreError } from '../../src/base/errors.ts';
import { HttpPipeline, type HttpTransport } from '../../src/http/pipeline.ts';
import { readWholeBody } from '../../src/http/request.ts';
import { noMetrics } from '../../src/observe/metrics.ts';
import { SocketTransport } from '../../src/roles/http/socket-transport.ts';
import { ManualClock } from '../support/manual-clock.ts';

/** What a service reads: the body as text, or the code of the error. */
async function bodyOf(transport: HttpTransport): Promise<string> {
  const pipeline = new HttpPipeline({
    clock: new ManualClock(),
    metrics: noMetrics,
    refusals: { note: () => undefined },
  });
  let read = '';
  await pipeline.serve(transport, {
    methods: [],
    bodyBufferBytes: 1000,
    handle: async ({ request }) => {
      read = Buffer.from(await readWholeBody(request, 1000)).toString();
      return { status: 200 };
    },
    errorResponse: (error) => {
      read = isOffshoreError(error) ? error.code : String(error);
      return { status: 400, body: '' };
    },
  });
  return read;
}

function transportOf(declared: number, parts: readonly string[]): HttpTransport {
  return {
    method: 'PUT',
    target: '/',
    headers: new Map([['content-length', String(declared)]]),
    body: (async function* () {
      for (const part of parts) yield Buffer.from(part);
    })(),
    signal: new AbortController().signal,
    peer: { address: '127.0.0.1', protocol: 'http', httpVersion: '1.1', localPort: 1, prove: () => undefined },
    status: 0,
    bytesIn: 0,
    bytesOut: 0,
    send: async () => undefined,
  };
}

test('a body that differs from its Content-Length fails for every service', async () => {
  assert.is(await bodyOf(transportOf(6, ['one', 'two'])), 'onetwo');
  assert.is(await bodyOf(transportOf(6, ['one'])), 'bad-request');
  assert.is(await bodyOf(transportOf(6, [])), 'bad-request');
  assert.is(await bodyOf(transportOf(5, ['one', 'two'])), 'bad-request');
});

test('a body that has arrived in several pieces before it is read is read whole', async () => {
  const server = createServer(async (incoming, outgoing) => {
    while (!incoming.complete) await nextTurn();
    // From Node.js 26 on, `read()` returns one piece instead of all that is buffered.
    const read = incoming.read.bind(incoming);
    incoming.read = (bytes) => read(bytes ?? (Math.min(3, incoming.readableLength) || undefined));
    server.emit('body', await bodyOf(new SocketTransport(incoming, outgoing)));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const socket = connect((server.address() as AddressInfo).port, '127.0.0.1');
  socket.write(
    'PUT / HTTP/1.1\r\nHost: a\r\nConnection: close\r\nTransfer-Encoding: chunked\r\n\r\n3\r\none\r\n3\r\ntwo\r\n0\r\n\r\n',
  );
  const [[body]] = await Promise.all([once(server, 'body'), buffer(socket)]);
  server.close();
  assert.is(body, 'onetwo');
});

test.run();
