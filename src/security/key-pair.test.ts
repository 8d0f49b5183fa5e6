import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { generateAccessKey } from './key-pair.ts';

test('a generated secret can be passed to a program as an operand', () => {
  // One in 64 random base64url strings starts with a hyphen.
  for (let count = 0; count < 5000; count += 1) assert.match(generateAccessKey().secret, /^\w[\w-]{39}$/);
});

test.run();
