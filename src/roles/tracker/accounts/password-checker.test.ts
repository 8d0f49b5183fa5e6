import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../../base/limits.ts';
import { PasswordChecker } from './password-checker.ts';

const { signal } = new AbortController();

test('guesses are limited by account and by address, even when concurrent, and the limits recover with time', async () => {
  let nowMs = 0;
  const checker = new PasswordChecker({ clock: { monotonicMs: () => nowMs as never } });
  const hash = await checker.hash({ user: 'ann', password: 'correct horse' }, signal);
  const attempt = (account: string, address: string, password = 'wrong') =>
    checker.verify({ account, user: account, address, password, hash }, signal).then(
      () => 'ok',
      ({ code }) => code,
    );

  const codes = await Promise.all(Array.from({ length: 7 }, () => attempt('ann', 'one')));
  assert.equal(codes, [...Array(5).fill('login-refused'), 'throttled', 'throttled']);
  assert.is(await attempt('ann', 'two', 'correct horse'), 'throttled');
  for (let at = 5; at < limits.guessesPerAddressMax; at += 1)
    assert.is(await attempt(`user${at}`, 'one'), 'login-refused');
  assert.equal(
    [await attempt('ben', 'one', 'correct horse'), await attempt('ben', 'two', 'correct horse')],
    ['throttled', 'ok'],
  );
  nowMs += limits.guessIntervalPerAccountMs;
  assert.is(await attempt('ann', 'one', 'correct horse'), 'ok');
});

test.run();
