import fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { splitText } from './split-text.ts';

test('splitText matches String.prototype.split, including empty parts', () => {
  const text = fc.array(fc.constantFrom('/', 'a', '😀')).map((characters) => characters.join(''));
  fc.assert(fc.property(text, (each) => assert.equal(splitText(each, '/'), each.split('/'))));
});

test.run();
