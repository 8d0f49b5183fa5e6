// Receipts from a real server to a real client, by HTTP and in frames. The server's clock is manual.

import { once } from 'node:events';
import { connect } from 'node:net';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ManualClock, settle } from '../../../test/support/manual-clock.ts';
import { Shaper } from '../../../test/support/shaper.ts';
import { Canceller } from '../../async/canceller.ts';
import { Progress } from '../../async/progress.ts';
import { KiB, limits } from '../../base/limits.ts';
import { silentLog } from '../../observe/log.ts';
import { noMetrics } from '../../observe/metrics.ts';
import { FrameResponseReader } from '../../platform/calls/frame-response.ts';
import { httpSend } from '../../platform/http-send.ts';
import { startHttpServer } from '../../platform/http-server.ts';
import { nodeClock } from '../../platform/node-clock.ts';
import { encodeResponse } from '../../protocol/call-frame.ts';
import { pathTo } from '../../protocol/routes.ts';
import { createApi } from './api.ts';
import { answerJson, frameOf, type Handler, mount, readBody, socketOf } from './exchange.ts';

const path = pathTo('touch');

async function withServer(handler: Handler, run: (port: number, clock: ManualClock) => Promise<void>): Promise<void> {
  const clock = new ManualClock();
  const app = createApi({ log: silentLog, clock, metrics: noMetrics, cluster: () => undefined, onBug: () => {} });
  mount(app, 'touch', handler);
  mount(app, 'healthz', (c) => answerJson(c, {}));
  const server = await startHttpServer({ host: '127.0.0.1', port: 0, app, onUpgrade: () => {} }, { clock: nodeClock });
  await run(server.port, clock).finally(() => server.close());
}

for (const transport of ['HTTP', 'frames'])
  test(`by ${transport}, a sender learns that its body arrives, and then that it is relayed`, async () => {
    const progress = new Progress(0, undefined);
    const handler: Handler = async (c, signal) => {
      let bytes = 0;
      void readBody(c, Infinity, signal).then(({ length }) => (bytes = length));
      while (bytes === 0) await settle();
      frameOf(c).relayed.add(1000, 0);
      while (progress.leg !== 'relayed') await settle();
      return answerJson(c, { bytes, transport: socketOf(c).framed === undefined ? 'HTTP' : 'frames' });
    };
    await withServer(handler, async (port, clock) => {
      await using shaper = new Shaper({ bitsPerSecond: 8e6, roundTripMs: 0 });
      const to = `http://127.0.0.1:${await shaper.forward({ host: '127.0.0.1', port })}`;
      const send = httpSend({}, { clock: nodeClock });
      const { signal } = new Canceller(progress);
      for (let count = 0; transport === 'frames' && count < limits.framesAfterRequests; count += 1)
        await send({ to, method: 'GET', path: pathTo('healthz'), headers: {}, body: [] }, new Canceller().signal);
      const ticks = setInterval(() => clock.advanceNow(limits.receiptIntervalMs), 1);
      const message = { to, method: 'POST', path, headers: {}, body: [new Uint8Array(256 * KiB)] } as const;
      const { body } = await send(message, signal).finally(() => clearInterval(ticks));
      send.close();
      assert.equal(JSON.parse(Buffer.concat(body).toString()), { bytes: 256 * KiB, transport });
      assert.ok(progress.bytes > 1000 && progress.bytes < 258 * KiB, String(progress.bytes));
      assert.is(clock.pending, 0);
    });
  });

for (const [why, header, relayedBytes] of [
  ['did not ask for them', '', 1000],
  ['is not moving', 'offshore-receipt: 1\r\n', 0],
] as const)
  test(`a request that ${why} gets no receipts`, async () => {
    let advance = (): void => {};
    const handler: Handler = (c) => {
      frameOf(c).relayed.add(relayedBytes, 0);
      advance();
      return answerJson(c, {});
    };
    await withServer(handler, async (port, clock) => {
      advance = () => clock.advanceNow(10 * limits.receiptIntervalMs);
      const socket = connect(port, '127.0.0.1');
      socket.write(`POST ${path} HTTP/1.1\r\nhost: node\r\ncontent-length: 0\r\n${header}\r\n`);
      const [first] = await once(socket, 'data');
      socket.destroy();
      assert.match(String(first), /^HTTP\/1.1 200/);
    });
  });

test('receipts and their response are read however the bytes are split', () => {
  const receipt = encodeResponse({ status: 102, headers: { 'offshore-receipt': '7' }, body: [] });
  const response = encodeResponse({ status: 201, headers: {}, body: [Buffer.from('done')] });
  const bytes = Buffer.concat([...receipt, ...receipt, ...response]);
  for (let cut = 1; cut < bytes.length; cut += 1) {
    const reader = new FrameResponseReader(Buffer.alloc(KiB));
    const [, last] = [bytes.subarray(0, cut), bytes.subarray(cut)].map((part) => {
      reader.room.set(part);
      return reader.take(part.length);
    });
    assert.is(last?.kind === 'answer' && Buffer.concat(last.answer.body).toString(), 'done', `cut at ${cut}`);
  }
});

test.run();
