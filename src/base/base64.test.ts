import * as fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { fromBase64, fromBase64Url, toBase64, toBase64Url } from './base64.ts';
import '../../test/support/properties.ts';

test('base64 is that of the platform, both ways', () => {
  fc.assert(fc.property(fc.uint8Array({ maxLength: 64 }), (bytes) => {
    const text = Buffer.from(bytes).toString('base64');
    assert.is(toBase64(bytes), text);
    assert.equal(fromBase64(text), bytes);
  }));
});

test('the form for URLs is that of the platform, and has no second spelling', () => {
  fc.assert(fc.property(fc.uint8Array({ maxLength: 64 }), (bytes) => {
    const text = Buffer.from(bytes).toString('base64url');
    assert.is(toBase64Url(bytes), text);
    assert.equal(fromBase64Url(text), bytes);
  }));
  for (const text of ['A', 'AA=', 'AA==', 'AB', 'A+', '-_ A', 'AAAA=', 'AAA\u00e9']) assert.is(fromBase64Url(text), undefined, text);
});

test('a text that is not canonical base64 has no bytes', () => {
  for (const text of ['A', 'AA', 'AAA', '=AAA', 'A===', 'AA=A', 'AB==', 'AAB=', 'AA\u00e9A', 'A-_A', ' AAA']) {
    assert.is(fromBase64(text), undefined, text);
  }
});

test.run();
