import { readdirSync, readFileSync } from 'node:fs';
import { test } from 'uvu';
import * as assert from 'uvu/assert';

// The type checker does not report a name that overrides one from a spread.
test('every limit is defined once', () => {
  const files = ['limits.ts', ...readdirSync('src/base/limits').map((name) => `limits/${name}`)];
  const names = files.flatMap((file) => readFileSync(`src/base/${file}`, 'utf8').match(/(?<=^ {2})\w+(?=:)/gm) ?? []);
  assert.ok(names.includes('journalBytesMax'));
  const repeated = names.filter((name, at) => names.indexOf(name) < at);
  assert.equal(repeated, []);
});

test.run();
