// What guests and users share before they are authenticated: the leader's password checks, and a gateway's requests to
// the trackers. In each test one caller floods, and another must be served.

import { setMaxListeners } from 'node:events';
import { setImmediate as settle } from 'node:timers/promises';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { OffshoreError } from '../../src/base/errors.ts';
import { limits } from '../../src/base/limits.ts';
import { ConsoleLogins } from '../../src/roles/gateway/console-logins.ts';
import { LinkService } from '../../src/roles/gateway/link-service.ts';
import { type PasswordAttempt, PasswordChecker } from '../../src/roles/tracker/accounts/password-checker.ts';

const { signal } = new AbortController();
setMaxListeners(0, signal);

const times = <Value>(length: number, make: (at: number) => Value): Value[] =>
  Array.from({ length }, (_, at) => make(at));

/** The password `right` with the lowest cost of scrypt. */
const hash = 'scrypt$16,1,1$salt$bxDzWAMi3QdaSJMNby3GhoHRrHynt4CgqCaEMJ7dp18';

function newChecker(): (attempt: Partial<PasswordAttempt>) => Promise<string> {
  const checker = new PasswordChecker({ clock: { monotonicMs: () => 0 as never } });
  return (attempt) =>
    checker.verify({ account: 'link', user: 'ann', address: 'one', password: 'right', hash, ...attempt }, signal).then(
      () => 'ok',
      ({ code }) => code,
    );
}

test('passwords: a correct password is hashed once, and is not accepted after it was changed', async () => {
  const attempt = newChecker();
  assert.equal(new Set(await Promise.all(times(300, () => attempt({})))), new Set(['ok']));
  // Without a hash, it overtakes a check of the same user that came first.
  assert.is(await Promise.race([attempt({ account: 'other', password: 'wrong' }), attempt({})]), 'ok');
  assert.is(await attempt({ hash: hash.replace('salt', 'pepper') }), 'login-refused');
});

for (const [flooder, vary] of [
  ['one user', (at: number) => ({ address: `address ${at}` })],
  ['one address', (at: number) => ({ user: `user ${at}` })],
] as const)
  test(`passwords: the checks of ${flooder} delay another user by one check`, async () => {
    const attempt = newChecker();
    let done = 0;
    const flood = times(200, (at) => attempt({ account: `link ${at}`, ...vary(at) }).finally(() => done++));
    assert.is(await attempt({ account: 'password ben', user: 'ben', address: 'two' }), 'ok');
    assert.ok(done <= 2, `${done} checks came first`);
    assert.equal(new Set(await Promise.all(flood)), new Set(['ok']));
  });

test("passwords: others' guesses do not lock out an address that knows the password, but its own guesses do", async () => {
  const attempt = newChecker();
  await attempt({});
  for (let at = 0; at < limits.guessesPerAccountMax; at += 1)
    await attempt({ address: 'two', password: `guess ${at}` });
  for (let at = 0; at < limits.guessesPerAddressMax; at += 1)
    await attempt({ account: `other ${at}`, password: 'guess' });
  assert.equal([await attempt({}), await attempt({ address: 'three' })], ['ok', 'throttled']);

  for (let at = 0; at < limits.guessesPerAccountMax; at += 1) await attempt({ password: `guess ${at}` });

  assert.is(await attempt({}), 'throttled');
});

test('passwords: a user can set several at once', async () => {
  const checker = new PasswordChecker({ clock: { monotonicMs: () => 0 as never } });
  assert.is(
    new Set(await Promise.all(times(2, () => checker.hash({ user: 'ann', password: 'right' }, signal)))).size,
    2,
  );
});

/** Sends 200 requests from one address and one from another, and counts those that reach the trackers. */
async function countPassing(
  path: string,
  start: (hang: () => Promise<never>) => (exchange: never) => unknown,
): Promise<number> {
  let passing = 0;
  const handle = start(() => new Promise(() => void passing++));
  const header = (name: string) => (name === 'authorization' ? `Basic ${btoa(':right')}` : undefined);
  for (const address of [...times(200, () => '192.0.2.1'), '192.0.2.2'])
    handle({
      request: { method: 'GET', path, header, signal, body: [] },
      peer: { address },
      record: {},
    } as never);
  await settle();
  return passing;
}

test("links: one address cannot take all of a gateway's tracker connections with tokens or passwords", async () => {
  const locked = () => Promise.reject(new OffshoreError('password-required'));
  const serve = (open: unknown, ask?: unknown) => {
    const service = new LinkService({ files: { shares: { open } }, trackers: { ask } } as never);
    return (exchange: never) => service.handle(exchange);
  };
  assert.is(await countPassing('/shared/token/', (hang) => serve(hang)), limits.linkOpensPerAddressMax + 1);
  assert.is(await countPassing('/shared/token/', (hang) => serve(locked, hang)), limits.gatewayLoginsPerAddressMax + 1);
});

test("logins: one address cannot take all of the leader's requests to the OpenID provider", async () => {
  const passing = await countPassing('/api/login/openid-begin', (beginOpenId) => {
    const logins = new ConsoleLogins({}, {
      files: { accounts: { beginOpenId } },
      identity: { isClosed: true },
    } as never);
    return (exchange) => logins.handle(exchange, { security: 'tls', base: '' });
  });
  assert.is(passing, limits.gatewayLoginsPerAddressMax + 1);
  assert.ok(passing < limits.openIdRequestsMax);
});

test.run();
