import * as fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../base/limits.ts';
import type { ByteSpan } from './chunk-plan.ts';
import { spansBefore, withSpan } from './written-spans.ts';
import '../../../test/support/properties.ts';

test('spans cover exactly what was written, in order and apart', () => {
  const span = fc.tuple(fc.nat(60), fc.integer({ min: 1, max: 12 })).map(([start, length]): ByteSpan => ({ start, end: start + length }));
  fc.assert(fc.property(fc.array(span), fc.nat(80), (added, cut) => {
    const written = new Set(added.flatMap(({ start, end }) => Array.from({ length: end - start }, (_, i) => start + i)).filter((at) => at < cut));
    const spans = spansBefore(added.reduce<readonly ByteSpan[]>(withSpan, []), cut);
    assert.equal(spans.flatMap(({ start, end }) => Array.from({ length: end - start }, (_, i) => start + i)), [...written].sort((left, right) => left - right));
    spans.forEach(({ start }, i) => assert.ok(i === 0 || start > (spans[i - 1]?.end ?? start)));
  }));
});

test('of too many spans the two that lie closest together become one', () => {
  let spans: readonly ByteSpan[] = [];
  for (let i = 0; i < limits.draftSpansMax; i += 1) spans = withSpan(spans, { start: 10 * i, end: 10 * i + 1 });
  assert.is(spans.length, limits.draftSpansMax);
  spans = withSpan(spans, { start: 55, end: 56 });
  assert.is(spans.length, limits.draftSpansMax);
  assert.equal(spans.slice(4, 7), [{ start: 40, end: 41 }, { start: 50, end: 56 }, { start: 60, end: 61 }]);
});

test.run();
