import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { compileFind } from '../../model/find-test.ts';
import { nameTests } from './search-words.ts';

test('a search ignores case and accents, however the name is stored', () => {
  for (const [words, name, expected] of [
    ['muller', 'Müller.pdf', true],
    ['muller', 'Müller.pdf'.normalize('NFD'), true],
    ['MÜLLER', 'muller.pdf', true],
    ['strasse lodz', 'Łódź Straße', true],
    ['m?ller*', 'Müller.pdf'.normalize('NFD'), true],
    ['miller', 'Müller.pdf', false],
    ['かき', 'かぎ', false],
  ] as const) {
    const matches = compileFind({ kind: 'and', tests: nameTests(words, []) });
    assert.is(matches({ name, path: `/${name}`, kind: 'file' }), expected, `${words} in ${name}`);
  }
});

test.run();
