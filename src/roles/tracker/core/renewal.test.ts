import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { day, hour, minute } from '../../../base/limits/measures.ts';
import { isAboutToExpire, msUntilOrder, type OrderHistory } from './renewal.ts';

const issuedMs = Date.UTC(2027, 0, 1);
const ninetyDays = { fromMs: issuedMs, expiresMs: issuedMs + 90 * day, issuedAge: 5 * day };
const noOrders = { ages: [], failures: 0 };
const after = (ms: number) => ({ age: 5 * day + ms, wallMs: issuedMs + ms });

/** The minutes at which orders are placed, if each one fails at once. */
function minutesOfOrders(count: number, failuresAfter: (failures: number) => number): readonly number[] {
  let [history, age]: [OrderHistory, number] = [noOrders, 0];
  while (history.ages.length < count) {
    age += msUntilOrder(undefined, history, { age, wallMs: issuedMs });
    history = { ages: [...history.ages, age], failures: failuresAfter(history.failures) };
  }
  return history.ages.map((each) => each / minute);
}

test('a certificate is renewed when a third of its lifetime is left', () => {
  assert.is(msUntilOrder(ninetyDays, noOrders, after(0)), 60 * day);
  assert.is(msUntilOrder(ninetyDays, noOrders, after(60 * day)), 0);
});

test('neither a clock that stands still nor a cluster that was off delays the renewal', () => {
  assert.is(msUntilOrder(ninetyDays, noOrders, { ...after(60 * day), wallMs: 0 }), 0);
  assert.is(msUntilOrder(ninetyDays, noOrders, { ...after(60 * day), age: 5 * day }), 0);
});

test('the wait after a failed order doubles, up to four hours', () => {
  const minutes = minutesOfOrders(12, (failures) => failures + 1);
  assert.equal(minutes, [0, 1, 3, 7, 15, 60, 92, 156, 284, 524, 764, 1004]);
});

test('at most five orders are placed in an hour, even if the backoff is reset each time', () => {
  assert.equal(
    minutesOfOrders(11, () => 0),
    [0, 0, 0, 0, 0, 60, 60, 60, 60, 60, 120],
  );
});

test('the alarm comes ten days before the expiry, and for a short certificate after its renewal was due', () => {
  assert.equal(
    [isAboutToExpire(ninetyDays, after(80 * day)), isAboutToExpire(ninetyDays, after(80 * day + 1))],
    [false, true],
  );
  const sixDays = { ...ninetyDays, expiresMs: issuedMs + 6 * day };
  assert.equal(
    [isAboutToExpire(sixDays, after(4 * day + hour)), isAboutToExpire(sixDays, after(5 * day))],
    [false, true],
  );
});

test.run();
