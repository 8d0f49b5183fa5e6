import { createHash } from 'node:crypto';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { hashSignedText, signerV4, signingKeyOf, signV4 } from './s3-signature.ts';

const texts = ['', 'one', 'two', 'x'.repeat(9000), 'caf\xe9 \x80\xff', 'one'];

test('a signer that is reused agrees with HMAC for texts of any length', () => {
  const key = signingKeyOf('secret', { date: '20261226', region: 'us-east-1' });
  const sign = signerV4(key);
  for (const text of texts) assert.is(sign(text), signV4(key, text));
});

test('a signed text is hashed as one byte per character', () => {
  for (const text of texts) assert.is(hashSignedText(text), createHash('sha256').update(text, 'latin1').digest('hex'));
});

test.run();
