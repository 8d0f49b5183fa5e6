// Tests the one-time passwords against the SHA-1 vectors of RFC 6238, appendix B, cut to six digits.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { stepOfCode } from './totp.ts';

/** "12345678901234567890" in base32. */
const secret = 'GEZDGNBVGY3TQOJQGEZDGNBVGY3TQOJQ';

test('the codes are those of RFC 6238', () => {
  const vectors = { 59: '287082', 1111111109: '081804', 1234567890: '005924', 20000000000: '353130' };
  for (const [seconds, code] of Object.entries(vectors))
    assert.is(stepOfCode({ secret, code }, Number(seconds) * 1000), Math.floor(Number(seconds) / 30));
});

test('a code is valid for one step before and after its own', () => {
  const steps = [-2, -1, 0, 1, 2].map((offset) =>
    stepOfCode({ secret, code: '005924' }, (1234567890 + 30 * offset) * 1000),
  );
  assert.equal(steps, [undefined, 41152263, 41152263, 41152263, undefined]);
});

test.run();
