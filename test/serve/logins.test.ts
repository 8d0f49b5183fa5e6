// Logging in by password and through a real OpenID provider, and the passwords of links.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { FormerIssuerChoice } from '../../src/protocol/account-api.ts';
import { rootOf, ShellUser } from '../access/shell-user.ts';
import { BrowserTab, launch, missingBrowser } from '../console/browser.ts';
import { DavUser } from '../dav/dav-user.ts';
import { ConsoleClient } from '../interfaces/clients/console.ts';
import { newFactorChange } from '../support/authenticator-app.ts';
import { skipIf } from '../support/skip.ts';
import { logOut } from './console-steps.ts';
import { IdentityProvider } from './identity-provider.ts';
import { ServedCluster } from './served-cluster.ts';

let cluster: ServedCluster;
let gateway: DavUser;
let anna: ShellUser;
let root: ConsoleClient;
let issuer: string;
let provider = new IdentityProvider();

const post = (name: string, body: object, cookie = '') =>
  gateway.request('POST', `/api/${name}`, { origin: gateway.url, cookie }, JSON.stringify(body));
const firstLineOf = ({ text }: { readonly text: string }) => JSON.parse(text.split('\n')[0] ?? '');
const setPassword = (user: string, password: string) =>
  root.call('changeAccount', { change: { kind: 'password', user, password } });
const configure = (createsUsers: boolean, settle?: FormerIssuerChoice) =>
  root.call('setOpenId', {
    ...(settle && { settle }),
    settings: {
      label: 'Example',
      issuer,
      clientId: 'offshore',
      clientSecret: 'client secret',
      groupsClaim: 'groups',
      createsUsers,
    },
  });
const groupsOf = async (name: string) =>
  new RegExp(`^${name} .* (\\S*)$`, 'm').exec((await cluster.must(['user', 'ls'])).stdout)?.[1];

/** Returns the name of the user who is then logged in, or the refusal. */
async function logIn(way: 'password' | 'openid-finish', body: object): Promise<string> {
  const response = await post(`login/${way}`, body);
  const cookie = response.headers['set-cookie'];
  return cookie === undefined
    ? `${response.status} ${response.text}`
    : firstLineOf(await post('me', {}, String(cookie))).item.name;
}

async function visitProvider(): Promise<{ readonly flow: string; readonly query: string }> {
  const { url, flow } = firstLineOf(await post('login/openid-begin', {})).item;
  return { flow, query: await provider.authorize(url) };
}

async function logInAs(sub: string): Promise<string> {
  provider.account = { sub, preferred_username: sub };
  return logIn('openid-finish', await visitProvider());
}

/** Returns the former issuer. */
async function moveProvider(): Promise<string> {
  const [former, old] = [issuer, provider];
  provider = new IdentityProvider();
  issuer = await provider.listen(`${gateway.url}/openid`);
  old.close();
  assert.match(JSON.stringify(await configure(true)), `connected to ${former} cannot log in`);
  return former;
}

test.before(async () => {
  cluster = await ServedCluster.up();
  gateway = new DavUser(cluster.gatewayUrl());
  anna = await ShellUser.add(cluster, 'anna');
  root = await ConsoleClient.logIn((await cluster.must(['console'])).stdout);
  issuer = await provider.listen(`${gateway.url}/openid`);
});

test.after(async () => {
  provider.close();
  await cluster?.down();
});

test('a password logs in however its letters are composed, and survives a rotation of the secret', async () => {
  await setPassword('anna', 'grüne Wiese');
  await cluster.must(['secret', 'rotate']);

  assert.is(await logIn('password', { user: ' Anna', password: 'gru\u0308ne Wiese' }), 'anna');
});

test('a wrong password, an unknown user, root and a disabled user get the same response', async () => {
  const wrong = await logIn('password', { user: 'anna', password: 'wrong' });
  await cluster.must(['user', 'off', 'anna']);
  for (const user of ['nobody-here', 'root', 'anna'])
    assert.is(await logIn('password', { user, password: 'grüne Wiese' }), wrong);
  await cluster.must(['user', 'on', 'anna']);
  assert.match(wrong, 'login-refused');
});

test("root cannot have a password, and a user cannot set a short one or another user's", async () => {
  await cluster.must(['user', 'add', 'ben']);
  const own = await ConsoleClient.logIn((await anna.must(['console'])).stdout);
  const change = (fields: object) =>
    own.call('changeAccount', { change: { kind: 'password', ...fields } }).then(String, String);

  assert.match(await setPassword('root', 'long enough').then(String, String), 'permission-denied');
  assert.match(await change({ user: 'ben', password: 'long enough' }), 'permission-denied');
  assert.match(await change({ password: 'short' }), 'at least 8 characters');
});

test('after five guesses even the right password is refused for a while', async () => {
  await setPassword('ben', 'long enough');
  for (let guess = 0; guess < 5; guess += 1) await logIn('password', { user: 'ben', password: `guess ${guess}` });

  assert.match(await logIn('password', { user: 'ben', password: 'long enough' }), /^429 .*Try again in \d minute/);
});

test('a link with a password opens nothing without it, and can be copied again', async () => {
  const link = new URL(
    await anna.script('cd /home/anna; mkdir d; echo text | put - d/f; echo "open sesame" | share --password d'),
  ).pathname;
  const basic = (password: string) => ({ authorization: `Basic ${btoa(`:${password}`)}` });

  for (const rest of ['', 'f', '?zip', 'f?thumbnail']) await gateway.expectStatus(401, 'GET', link + rest);
  assert.not.match((await gateway.request('GET', `${link}f`, basic('wrong'))).text, 'text');
  assert.is((await gateway.request('GET', `${link}f`, basic('open sesame'))).text, 'text\n');
  await Promise.all(
    Array.from({ length: 100 }, () => gateway.expectStatus(200, 'GET', `${link}f`, basic('open sesame'))),
  );
  const { headers } = await gateway.expectStatus(
    303,
    'POST',
    link,
    { 'content-type': 'application/x-www-form-urlencoded' },
    'password=open+sesame',
  );
  const cookie = String(headers['set-cookie']);
  await gateway.expectStatus(200, 'GET', `${link}f`, { cookie });
  const [{ id, path } = {}] = await root.call('links', {});
  assert.is((await root.call('linkUrl', { id, path }))[0]?.['path'], link);
  await root.call('endLink', { id });
  await gateway.expectStatus(410, 'GET', `${link}f`, { cookie });
});

test("an account of the provider gets in only if root allows new users, and never by another user's name", async () => {
  provider.account = {
    sub: '1',
    preferred_username: 'anna',
    email: 'anna@example.org',
    groups: ['staff', 'operators', 'anna', 'root'],
  };
  await configure(false);
  assert.match(await logIn('openid-finish', await visitProvider()), 'not connected to a user');

  await configure(true);

  assert.is(await logIn('openid-finish', await visitProvider()), 'anna2');
  assert.is(await groupsOf('anna2'), 'staff');
});

test('the subject identifies the user, and each login updates the groups', async () => {
  provider.account = { sub: '1', preferred_username: 'renamed', groups: ['lab'] };

  assert.is(await logIn('openid-finish', await visitProvider()), 'anna2');
  assert.is(await groupsOf('anna2'), 'lab');
});

test('an account whose user was removed, reset or disconnected does not get a new user, until it is connected again', async () => {
  const before = provider.account;
  const consoleOf = async (name: string) =>
    ConsoleClient.logIn(`${gateway.url}/#${(await root.call('invite', { role: 'user', name }))[0]?.['code']}`);
  const connect = async (own: ConsoleClient, sub: string) => {
    provider.account = { sub };
    const [{ url = '', flow } = {}] = await own.call('connectOpenId', { redirectUri: `${gateway.url}/openid` });
    assert.match((await post('login/openid-finish', { flow, query: await provider.authorize(url) })).text, 'connected');
  };
  const names = ['removed', 'reset', 'leaves', 'switches'];
  for (const name of names) assert.is(await logInAs(name), name);

  await cluster.must(['user', 'remove', 'removed', '--files', 'keep', '--yes']);
  await cluster.must(['user', 'reset', 'reset']);
  await (await consoleOf('leaves')).call('changeAccount', { change: { kind: 'disconnect' } });
  await connect(await consoleOf('switches'), 'another');

  for (const name of names) assert.match(await logInAs(name), 'was disconnected, or its user was removed', name);
  await cluster.must(['user', 'add', 'removed', '--returning']);
  await connect(await consoleOf('removed'), 'removed');
  assert.is(await logInAs('removed'), 'removed');
  provider.account = before;
});

test("a replayed login, a used code, a wrong code and another browser's code are refused", async () => {
  const used = await visitProvider();
  assert.is(await logIn('openid-finish', used), 'anna2');
  const withCodeOf = async (other: string) => {
    const { flow, query } = await visitProvider();
    return logIn('openid-finish', {
      flow,
      query: query.replace(/code=[^&]*/, `code=${new URLSearchParams(other).get('code')}`),
    });
  };

  assert.match(await logIn('openid-finish', used), 'already used');
  assert.match(await logIn('openid-finish', { ...(await visitProvider()), flow: 'forged' }), 'This login is invalid');
  assert.match(
    await logIn('openid-finish', { ...(await visitProvider()), query: (await visitProvider()).query }),
    'state',
  );
  for (const query of [used.query, 'code=wrong', (await visitProvider()).query])
    assert.match(await withCodeOf(query), 'invalid_grant');
});

test('an ID token is refused if it has expired, or has a wrong nonce, audience, issuer or signature', async () => {
  for (const [forgery, outcome] of [
    [{ claims: { extra: 1 } }, /^anna2$/],
    [{ claims: { exp: Math.floor(Date.now() / 1000) - 400 } }, /expiration/],
    [{ claims: { nonce: 'of an earlier login' } }, /nonce/],
    [{ claims: { aud: 'another client' } }, /audience/],
    [{ claims: { iss: 'https://example.org' } }, /issuer/],
    [{ claims: { extra: 1 }, signature: 'stale' }, /signature/],
  ] as const) {
    provider.forgery = forgery;
    assert.match(await logIn('openid-finish', await visitProvider()), outcome);
  }
  provider.forgery = undefined;
});

test('in Chromium, root renames the provider, and a user connects her account, logs out, and logs in through it', async () => {
  skipIf(missingBrowser);
  provider.account = { sub: '2' };
  const browser = await launch();
  try {
    const tab = await (await BrowserTab.open(browser, gateway.url)).logIn(rootOf(cluster));
    await tab.navigate('/cluster/settings');
    await tab.button('Change provider').click();
    await tab.fill({ 'Issuer URL': `${issuer}/wrong`, 'Name on the button': 'Family' });
    await tab.button('Save').last().click();
    await tab.page
      .getByRole('alert')
      .getByText(/Reason/)
      .waitFor();
    await tab.fill({ 'Issuer URL': issuer });
    await tab.button('Save').last().click();
    await tab.waitForText('People can log in with Family');
    await tab.logIn(anna);
    await tab.choose('Account of anna', 'Account');
    await tab.button('Connect').click();
    await tab.waitForText('You can log in with your Family account');
    await logOut(tab);
    await tab.button('Continue with Family').click();
    await tab.button('Account of anna').waitFor();
    await tab.close();
  } finally {
    await browser.close();
  }
});

test('after the provider has moved, its users wait until root carries them over, and removed ones stay out', async () => {
  await configure(true);
  assert.equal([await logInAs('greta'), await logInAs('gone')], ['greta', 'gone']);
  await cluster.must(['user', 'remove', 'gone', '--files', 'keep', '--yes']);

  const first = await moveProvider();
  assert.match(await logInAs('greta'), 'Ask root to carry over');
  assert.match(await logInAs('gone'), 'its user was removed');
  await configure(true, { issuer: first, action: 'move' });
  assert.is(await logInAs('greta'), 'greta');

  await configure(true, { issuer: await moveProvider(), action: 'disconnect' });
  assert.is(await logInAs('greta'), 'greta2');
});

test('in Chromium, root carries users over to the new address of the provider', async () => {
  skipIf(missingBrowser);
  await moveProvider();
  const browser = await launch();
  try {
    const tab = await (await BrowserTab.open(browser, gateway.url)).logIn(rootOf(cluster));
    await tab.navigate('/cluster/settings');
    await tab.waitForText(/Still connected to .*greta2/);
    await tab.button('Carry over').click();
    await tab.page.getByRole('dialog').getByRole('button', { name: 'Carry over' }).click();
    await tab.page.getByText(/Still connected/).waitFor({ state: 'detached' });
    await tab.close();
  } finally {
    await browser.close();
  }
  assert.is(await logInAs('greta'), 'greta2');
});

test('the provider cannot be a way around a second factor', async () => {
  const connect = async (own: ConsoleClient): Promise<string> => {
    provider.account = { sub: 'guarded' };
    const [{ url = '', flow } = {}] = await own.call('connectOpenId', { redirectUri: `${gateway.url}/openid` });
    return (await post('login/openid-finish', { flow, query: await provider.authorize(url) })).text;
  };
  const own = await ConsoleClient.logIn(await (await ShellUser.add(cluster, 'guarded')).script('console'));
  const factor = newFactorChange();
  await own.call('changeAccount', { change: factor });
  assert.match(await connect(own), 'would bypass the second factor');

  await own.call('changeAccount', { change: { kind: 'second-factor-off', code: factor.recoveryCodes[0] } });
  assert.match(await connect(own), 'connected');
  const turnOn = () => own.call('changeAccount', { change: newFactorChange() }).catch((error: Error) => error.message);
  assert.is(await turnOn(), 'precondition-failed');

  await own.call('changeAccount', { change: { kind: 'disconnect' } });
  assert.equal(await turnOn(), [undefined]);
});

test('user reset removes the password, and user remove hands over the files', async () => {
  await cluster.must(['user', 'reset', 'anna']);
  assert.match(await logIn('password', { user: 'anna', password: 'grüne Wiese' }), 'login-refused');

  await cluster.must(['user', 'remove', 'anna', '--transfer-to', 'ben', '--yes']);

  assert.is((await anna.run(['ls', '/'])).code, 6);
  assert.is((await cluster.must(['stat', '-c', '%U', '/home/ben/anna/d/f'])).stdout, 'ben\n');
});

test.run();
