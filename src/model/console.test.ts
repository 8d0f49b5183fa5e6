import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { findLoginCode } from './console.ts';

test('a login link is found when it is wrapped, quoted or inside a sentence', () => {
  const code = `anna.${'ab'.repeat(32)}`;
  const link = `https://example.org/files/#${code}`;
  for (const pasted of [
    code,
    ` ${link}\r\n`,
    `Open <${link}>, and be quick.`,
    `> ${link.slice(0, 60)}\n> ${link.slice(60)}`,
  ])
    assert.is(findLoginCode(pasted), code, pasted);
  assert.is(findLoginCode(link.slice(0, -1)), undefined);
});

test.run();
