// Tests scripts/build/quick-spreads.mjs, which optimizes object spreads for V8 and must not change behaviour.

import { resolve } from 'node:path';
import { runInThisContext } from 'node:vm';
import { test } from 'uvu';
import * as assert from 'uvu/assert';

const { withQuickSpreads } = await import(resolve('scripts/build/quick-spreads.mjs'));

test('an object literal that starts with a spread keeps its fields and their order', async () => {
  const code = `(a)=>({...a,c:{...a.b,e:3},a:4})`;
  const rewritten = await withQuickSpreads(code);
  assert.is(rewritten, `(a)=>({...void 0,...a,c:{...void 0,...a.b,e:3},a:4})`);
  const input = JSON.parse('{"a":1,"b":{"d":2},"__proto__":{"f":5}}');
  assert.is(
    JSON.stringify(runInThisContext(rewritten)(input)),
    '{"a":4,"b":{"d":2},"__proto__":{"f":5},"c":{"d":2,"e":3}}',
  );
});

for (const [what, code] of [
  ['a string', 'say("{...}")'],
  ['a regular expression', 'match(/{...}/)'],
  ['a destructuring pattern', 'const{...rest}=all;say(rest)'],
]) {
  test(`the build fails on ${what} that looks like a spread`, async () => {
    assert.match(await withQuickSpreads(code).catch((error: Error) => error.message), 'outside an object spread');
  });
}

test.run();
