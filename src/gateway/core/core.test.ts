// What the pure parts of the gateway decide.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { disposition, mediaTypeOf } from '../../http/core/media-type.ts';
import { readNames, referenceTo } from '../../http/core/names-in-url.ts';
import { errorPage, listingRow } from './page.ts';

test('names are decoded once, and none leads up or down by itself', () => {
  assert.equal(readNames('/a%20b/%C3%BC'), { names: ['a b', 'ü'], means: 'anything' });
  assert.equal(readNames('/d/'), { names: ['d'], means: 'directory' });
  assert.equal([readNames(''), readNames('/')], [{ names: [], means: 'anything' }, { names: [], means: 'directory' }]);
  assert.equal(readNames('/%252e%252e%252f'), { names: ['%2e%2e%2f'], means: 'anything' }, 'a strange name, and no more');
  for (const hostile of ['/..', '/%2e%2e/x', '/a/./b', '/a//b', '//', '/a%2fb', '/%00', '/%', '/%ff', '/%ed%a0%80']) assert.is(readNames(hostile), undefined, hostile);
});

test('a browser shows only what cannot run scripts', () => {
  assert.equal(mediaTypeOf('a.PNG'), { type: 'image/png', use: 'show' });
  for (const name of ['a.html', 'a.svg', 'a.xml', 'a', 'a.constructor', '.']) assert.is(mediaTypeOf(name).use, 'keep', name);
  assert.is(mediaTypeOf('a.constructor').type, 'application/octet-stream');
});

test('a name reaches the other side whole, whatever is in it', () => {
  assert.is(disposition('a b.txt', 'show'), 'inline; filename="a b.txt"');
  assert.is(disposition('ü"\n\'.x', 'keep'), 'attachment; filename="___\'.x"; filename*=UTF-8\'\'%C3%BC%22%0A%27.x');
  assert.is(referenceTo('a:b/ c'), './a%3Ab%2F%20c');
});

test('no name can become a part of a page', () => {
  const entry = { name: '"><script>x</script>', kind: 'file', bytes: 3 } as const;
  for (const page of [listingRow(entry), errorPage({ message: '<script>', hint: '<b>' })]) assert.not.match(page, /<script|<b>/);
});

test.run();
