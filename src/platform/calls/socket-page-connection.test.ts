import type { Socket } from 'node:net';
import { PassThrough } from 'node:stream';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ManualClock } from '../../../test/support/manual-clock.ts';
import { limits } from '../../base/limits.ts';
import { encodePages, type PagesRequest } from '../../protocol/page-frame.ts';
import { SocketPageConnection } from './socket-page-connection.ts';

const request = { classCode: 3, chunk: 'ab'.repeat(32), start: 10, end: 13 } as PagesRequest;
const pages = Uint8Array.of(1, 2, 3);

function newConnection() {
  const clock = new ManualClock();
  const connection = new SocketPageConnection(new PassThrough() as unknown as Socket, clock);
  const receive = (bytes: Uint8Array) => {
    connection.room.set(bytes);
    connection.take(bytes.length);
  };
  return { clock, line: connection, receive, read: () => connection.read(request).catch((error) => error.code) };
}

test('a response may arrive byte by byte, and an empty response means that the seeder has no pages', async () => {
  const { read, receive } = newConnection();
  const first = read();
  for (const byte of encodePages(pages)) receive(Uint8Array.of(byte));
  assert.equal(await first, pages);
  const second = read();
  receive(encodePages(new Uint8Array(0)));
  assert.is(await second, undefined);
});

test('a response with a wrong checksum or length is rejected and closes the connection', async () => {
  for (const response of [encodePages(pages).fill(9, 10), encodePages(pages.subarray(1))]) {
    const { line: connection, read, receive } = newConnection();
    const reading = read();
    receive(response);
    assert.is(await reading, 'bad-answer');
    assert.not(connection.isOpen);
  }
});

test('each request has its own deadline', async () => {
  const { clock, line: connection, read, receive } = newConnection();
  void read();
  receive(encodePages(pages));
  await clock.advance(limits.pageReadTimeoutMs - 1);
  const late = read();
  await clock.advance(limits.pageReadTimeoutMs - 1);
  assert.ok(connection.isOpen);
  await clock.advance(1);
  assert.is(await late, 'timeout');
});

test.run();
