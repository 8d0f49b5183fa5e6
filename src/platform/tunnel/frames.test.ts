import { PassThrough } from 'node:stream';
import fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { acceptOf, frameHead, FrameReader, type Side } from './frames.ts';

function read(side: Side, bytes: Buffer, step = bytes.length) {
  const [socket, payloads] = [new PassThrough(), [] as Buffer[]];
  const reader = new FrameReader(side, socket, (payload) => payloads.push(payload));
  let state = 'more';
  for (let at = 0; at < bytes.length && state === 'more'; at += step)
    state = reader.take(bytes.subarray(at, at + step));
  return { state, payload: Buffer.concat(payloads), written: socket.read()?.toString('hex') };
}

const hex = (digits: string): Buffer => Buffer.from(digits.replaceAll(' ', ''), 'hex');

test('the examples of RFC 6455 (1.3, 5.7) are understood, byte by byte', () => {
  assert.is(acceptOf('dGhlIHNhbXBsZSBub25jZQ=='), 's3pPLMBiTxaQ9kYGzzhZRbK+xOo=');
  assert.is(read('server', hex('8285 37fa213d 7f9f4d5158'), 1).payload.toString(), 'Hello');
  assert.is(read('server', hex('8985 37fa213d 7f9f4d5158'), 1).written, '8a0548656c6c6f');
  assert.is(read('client', hex('0203 48656c 8a00 8002 6c6f'), 1).payload.toString(), 'Hello');
});

test('payloads of any length come back, however the bytes are split', () => {
  const lengths = fc.array(fc.constantFrom(0, 1, 125, 126, 65_535, 65_536));
  fc.assert(
    fc.property(lengths, fc.integer({ min: 3, max: 70_000 }), fc.boolean(), (all, step, isUp) => {
      const payloads = all.map((length, at) => Buffer.alloc(length, at + 1));
      const frames = payloads.flatMap((payload) => [frameHead(isUp ? 'client' : 'server', payload.length), payload]);
      return read(isUp ? 'server' : 'client', Buffer.concat(frames), step).payload.equals(Buffer.concat(payloads));
    }),
    { numRuns: 30 },
  );
});

test('a close, a text, an extension, a long ping, an absurd length or a missing mask ends the stream', () => {
  for (const frame of ['8800', '8101 41', 'c201 41', '897e 0100', '827f 0001000000000000', '8281 00000000 41'])
    assert.is(read('client', hex(frame)).state, 'over', frame);
  assert.is(read('server', hex('8201 41')).state, 'over');
});

test.run();
