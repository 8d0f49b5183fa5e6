import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { patternBytes } from '../../test/support/fake-client.ts';
import { fromBase64, toBase64 } from '../base/base64.ts';
import { decodeJsonBytes, encodeJsonBytes } from './json-body.ts';

test('bytes round-trip through JSON as base64, even from the middle of a buffer', () => {
  for (const length of [0, 1, 2, 3, 100, 20_000]) {
    const bytes = patternBytes(length + 2).subarray(1, length + 1);
    assert.is(encodeJsonBytes(bytes), toBase64(bytes));
    assert.equal([...(decodeJsonBytes(toBase64(bytes)) ?? [-1])], [...bytes]);
  }
});

test('non-canonical base64 is rejected', () => {
  for (const text of ['QQ', 'QQ=', 'QR==', 'QQ==QQ==', 'Q Q==', 'QUJD\n', '-_-_', '====', 'QUJä', 'QUJ\u0144']) {
    assert.equal([fromBase64(text), decodeJsonBytes(text)], [undefined, undefined], text);
  }
});

test.run();
