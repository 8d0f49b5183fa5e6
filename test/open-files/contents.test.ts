import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { type Client, Contents, cellBytes, type Layout, type Write } from './contents.ts';

function fileOf(kind: Layout['kind']) {
  const contents = new Contents('f', { kind, cellsPerWrite: 2 });
  return {
    contents,
    write: (client: Client, slot = 0, effect: Write['effect'] = 'write') => contents.add({ client, slot, effect }),
    verdict: (...parts: readonly (Write | string)[]) => {
      const bytes = parts.map((part) => (typeof part === 'string' ? part : contents.bytesOf(part))).join('');
      return contents.violation(bytes, contents.visibleTo('shell'))?.split(';')[0];
    },
  };
}

test('a log must hold each durable append once, in order, and nothing else', () => {
  const { contents, write, verdict } = fileOf('log');
  const [first, second] = [write('A'), write('A')];
  contents.settle([first, second], 'durable');
  assert.is(verdict(first, second), undefined);
  assert.is(verdict(first), 'f.w2 (durable, by A) is missing');
  assert.is(verdict(second, first), 'f.w1 is out of order');
  assert.is(verdict(first, second, second), 'f.w2 is duplicated');
  assert.is(verdict(first, second, { ...first, tag: 'g.w1' }), 'g.w1 was never written to this file');
  assert.is(verdict(first, '\0'.repeat(cellBytes), second), 'hole was never written to this file');
});

test('a kill may lose only the writes that were not durable', () => {
  const { contents, write, verdict } = fileOf('log');
  const [old, recent] = [write('A'), write('A')];
  contents.settle([old], 'durable');
  contents.settle(contents.madeBy('A'), 'uncertain');
  assert.equal([verdict(old), verdict(old, recent)], [undefined, undefined]);
  assert.is(verdict(recent), 'f.w1 (durable, by A) is missing');
});

test('either of two concurrent writes may fill a slot, until a later write replaces both', () => {
  const { contents, write, verdict } = fileOf('table');
  const [byA, byB] = [write('A'), write('B')];
  contents.settle([byA, byB], 'closed');
  assert.equal([verdict(byA), verdict(byB)], [undefined, undefined]);
  assert.is(verdict(byA, byB), 'f.w2 is at the wrong offset');
  contents.settle([write('B')], 'closed');
  assert.is(verdict(byA), 'f.w1 is back, although f.w3 replaced it');
});

test('a truncation erases the writes before it, and none after it', () => {
  const { contents, write, verdict } = fileOf('log');
  const [before, truncation, after] = [write('A'), write('A', 0, 'truncate'), write('A')];
  contents.settle(contents.writes, 'durable');
  assert.is(verdict(truncation, after), undefined);
  assert.is(verdict(before, truncation, after), 'f.w1 is back, although f.w2 replaced it');
  assert.is(verdict(truncation), 'f.w3 (durable, by A) is missing');
});

test.run();
