import * as fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { bytes, number, text, u32 } from '../../test/support/arbitraries.ts';
import { codecLaws, resealRecord } from '../../test/support/codec-laws.ts';
import { runs } from '../../test/support/properties.ts';
import { AssertionError } from './assert.ts';
import { toHex } from './bytes.ts';
import { ByteReader, ByteWriter, DecodeError } from './codec.ts';
import { openRecord, sealRecord } from './sealed-record.ts';
import { decodeUtf8, encodeUtf8 } from './utf8.ts';

type Field =
  | { readonly kind: 'u8' | 'u16' | 'u32' | 'u64' | 'varint'; readonly value: number }
  | { readonly kind: 'bytes'; readonly value: Uint8Array }
  | { readonly kind: 'text'; readonly value: string };

const field: fc.Arbitrary<Field> = fc.oneof(
  fc.nat(0xff).map((value): Field => ({ kind: 'u8', value })),
  fc.nat(0xffff).map((value): Field => ({ kind: 'u16', value })),
  u32.map((value): Field => ({ kind: 'u32', value })),
  number.map((value): Field => ({ kind: 'u64', value })),
  number.map((value): Field => ({ kind: 'varint', value })),
  bytes.map((value): Field => ({ kind: 'bytes', value })),
  text.map((value): Field => ({ kind: 'text', value })),
);

function write(writer: ByteWriter, { kind, value }: Field): void {
  if (kind === 'bytes') writer.bytes(value);
  else if (kind === 'text') writer.text(value);
  else writer[kind](value);
}

/** What the reader throws, or nothing. */
function refusalOf(read: () => unknown): unknown {
  try {
    read();
    return undefined;
  } catch (error) {
    return error;
  }
}

test('fields come back in the order in which they were written', () => {
  fc.assert(fc.property(fc.array(field, { maxLength: 12 }), fc.nat(300), (fields, expectedBytes) => {
    const writer = new ByteWriter(expectedBytes);
    for (const each of fields) write(writer, each);
    const reader = new ByteReader(writer.finish());
    for (const { kind, value } of fields) assert.equal(reader[kind](), value);
    reader.end();
  }), runs(300));
});

test('a number has one form: what reads as it is what is written for it', () => {
  fc.assert(fc.property(fc.uint8Array({ minLength: 1, maxLength: 9 }), fc.constantFrom('varint' as const, 'u64' as const), (input, kind) => {
    const reader = new ByteReader(input);
    let value: number;
    try {
      value = reader[kind]();
    } catch (error) {
      assert.instance(error, DecodeError);
      return;
    }
    assert.is(toHex(new ByteWriter()[kind](value).finish()), toHex(input.subarray(0, reader.position)));
  }), runs(2000));
});

test('a number that is longer than it needs to be is refused', () => {
  for (const input of [[0x80, 0], [0x81, 0x80, 0]]) assert.instance(refusalOf(() => new ByteReader(Uint8Array.from(input)).varint()), DecodeError);
  assert.is(new ByteReader(Uint8Array.of(0)).varint(), 0);
});

test('a value without a form gives no bytes at all: a bug for those who vouch for it, an answer for those who ask', () => {
  const writers = [-1, 0.5, Number.NaN, 2 ** 53].flatMap((value) => [new ByteWriter().varint(value), new ByteWriter().u64(value).u8(1)]);
  for (const writer of [...writers, new ByteWriter().text('a\ud83d'), new ByteWriter().text('\udc00').varint(1)]) {
    assert.is(writer.finishIfSound(), undefined);
    assert.instance(refusalOf(() => writer.finish()), AssertionError);
  }
  assert.equal(new ByteWriter().text('\ud83d\ude00').finishIfSound()?.length, 5);
});

test('a flag is 0 or 1', () => {
  assert.equal([0, 1].map((byte) => new ByteReader(Uint8Array.of(byte)).flag()), [false, true]);
  assert.instance(refusalOf(() => new ByteReader(Uint8Array.of(2)).flag()), DecodeError);
});

test('text is read when it is UTF-8, and has one form there too', () => {
  fc.assert(fc.property(fc.oneof(fc.uint8Array({ maxLength: 8 }), fc.array(fc.constantFrom(0x61, 0x80, 0xbf, 0xc0, 0xc2, 0xe0, 0xed, 0xa0, 0xf0, 0x90, 0xf4, 0x8f)).map((all) => Uint8Array.from(all))), (input) => {
    const found = decodeUtf8(input);
    assert.is(found, wellFormed(input));
    if (found !== undefined) assert.equal(encodeUtf8(found), input);
  }), runs(2000));
});

/** What the platform makes of it. */
function wellFormed(input: Uint8Array): string | undefined {
  try {
    return new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(input);
  } catch {
    return undefined;
  }
}

const key = Uint8Array.of(7, 8);
codecLaws<number>(test, {
  name: 'sealed record', values: number,
  encode: (value) => sealRecord(key, 3, (writer) => writer.varint(value)),
  decode: (input) => openRecord(key, 3, input, (reader) => reader.varint()),
  reseal: resealRecord(key),
});

test('a record is not read under the key of another', () => {
  fc.assert(fc.property(bytes, bytes, number, (own, other, value) => {
    const record = sealRecord(own, 1, (writer) => writer.varint(value));
    const refusal = refusalOf(() => openRecord(other, 1, record, (reader) => reader.varint()));
    if (toHex(own) === toHex(other)) assert.is(refusal, undefined);
    else assert.instance(refusal, DecodeError);
  }), runs(200));
});

test('a field is written whole where it makes the writer grow', () => {
  const fields = [(w: ByteWriter) => w.u32(0x01020304), (w: ByteWriter) => w.u16(0x0102).u16(0x0304), (w: ByteWriter) => w.hex('01020304')];
  for (const write of fields) {
    for (let before = 1020; before <= 1024; before += 1) {
      assert.equal([...write(new ByteWriter().raw(new Uint8Array(before))).finish().subarray(before)], [1, 2, 3, 4]);
    }
  }
});

test.run();
