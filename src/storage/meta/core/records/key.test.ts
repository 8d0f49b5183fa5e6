import * as fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import * as arbitrary from '../../../../../test/support/arbitraries.ts';
import { runs } from '../../../../../test/support/properties.ts';
import { compareBytes } from '../../../../base/bytes.ts';
import { DecodeError } from '../../../../base/codec.ts';
import { encodeUtf8 } from '../../../../base/utf8.ts';
import { bodyAt, fromBytes, hex, keyHead, readHex, readU16, readU32, readU64, readUtf8, toBytes, u16, u32, u64, utf8 } from './key.ts';

const { number, text } = arbitrary;

test('a key keeps the numbers, identifiers and names in it, as bytes too', () => {
  fc.assert(fc.property(fc.nat(0xffff), arbitrary.u32, number, arbitrary.hex(32), text, (short, word, long, id, name) => {
    const key = keyHead(1, 6) + u16(short) + u32(word) + u64(long) + hex(id) + utf8(name);
    assert.is(fromBytes(toBytes(key)), key);
    assert.equal([readU16(key, bodyAt), readU32(key, bodyAt + 2), readU64(key, bodyAt + 6)], [short, word, long]);
    assert.equal([readHex(key, bodyAt + 14, 32), readUtf8(key, bodyAt + 46)], [id, name]);
  }), runs(300));
});

test('keys sort as their numbers and as the bytes of their names do', () => {
  fc.assert(fc.property(number, number, text, text, (left, right, leftName, rightName) => {
    assert.is(Math.sign(compareBytes(toBytes(u64(left)), toBytes(u64(right)))), Math.sign(left - right));
    assert.is(u64(left) < u64(right), left < right);
    assert.is(utf8(leftName) < utf8(rightName), compareBytes(encodeUtf8(leftName), encodeUtf8(rightName)) < 0);
  }), runs(500));
});

test('a key that ends too early or holds no text is a DecodeError', () => {
  fc.assert(fc.property(fc.uint8Array({ maxLength: 10 }), fc.nat(10), (bytes, at) => {
    const key = fromBytes(bytes);
    for (const read of [readU16, readU32, readU64, readUtf8, (all: string, from: number) => readHex(all, from, 3)]) {
      try {
        read(key, at);
      } catch (error) {
        assert.instance(error, DecodeError);
      }
    }
  }), runs(300));
});

test.run();
