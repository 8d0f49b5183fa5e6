// The secrets of accounts in a fixture: a password, a link with a password, the alarm settings, and from level 6 an
// administrator with a second factor.

import * as assert from 'uvu/assert';
import { ShellUser } from '../access/shell-user.ts';
import type { LiveCluster } from '../cluster/live-cluster.ts';
import { DavUser } from '../dav/dav-user.ts';
import { codeOf } from '../support/authenticator-app.ts';
import { ConsoleClient } from '../interfaces/clients/console.ts';

const password = 'correct horse';
const alarms = { name: 'fixture', delayMs: 60_000 };
const factor = {
  secret: 'GEZDGNBVGY3TQOJQGEZDGNBVGY3TQOJQ',
  recoveryCodes: [...'abcdefghij'].map((letter) => `fixtu-re22${letter}`),
};

/** Returns the path of the link. */
export async function storeSecrets(cluster: LiveCluster): Promise<string> {
  const root = await logIn(cluster);
  await root.call('changeAccount', { change: { kind: 'password', user: 'alice', password } });
  await root.call('setAlarms', alarms);
  const erik = await logIn(cluster, await ShellUser.add(cluster, 'erik'));
  await cluster.must(['user', 'set', 'erik', '--role', 'admin']);
  await erik.call('changeAccount', { change: { kind: 'password', password } });
  await erik.call('changeAccount', { change: { kind: 'second-factor-on', ...factor, code: codeOf(factor.secret) } });
  const { stdout } = await cluster.must(['share', '--password', '--expires', '36000d', '/tree/small'], {
    stdin: password,
  });
  return new URL(stdout).pathname;
}

export async function checkSecrets(cluster: LiveCluster, link: string): Promise<void> {
  const gateway = new DavUser(cluster.url('gateway-1'));
  const { headers } = await gateway.expectStatus(
    200,
    'POST',
    '/api/login/password',
    { origin: gateway.url },
    JSON.stringify({ user: 'alice', password }),
  );
  const granted = await gateway.request('GET', '/files/home/bob/shared/note', {
    cookie: String(headers['set-cookie']),
  });
  assert.is(granted.text, 'granted\n');
  await gateway.expectStatus(401, 'GET', link);
  await gateway.expectStatus(200, 'GET', link, { authorization: `Basic ${btoa(`:${password}`)}` });
  assert.equal(await (await logIn(cluster)).call('alarms', {}), [alarms]);
  if (/^erik /m.test((await cluster.must(['user', 'ls'])).stdout)) await checkAdministrator(gateway);
}

async function checkAdministrator(gateway: DavUser): Promise<void> {
  const post = (name: string, body: object, cookie = '') =>
    gateway.request('POST', `/api/${name}`, { origin: gateway.url, cookie }, JSON.stringify(body));
  assert.match((await post('login/password', { user: 'erik', password })).text, 'code-required');
  for (const code of [codeOf(factor.secret, 1), factor.recoveryCodes[0]]) {
    const { headers } = await post('login/password', { user: 'erik', password, code });
    assert.match((await post('me', {}, String(headers['set-cookie']))).text, '"rank":"admin"');
  }
}

/** The fixture's `gateway` setting names no real gateway. */
async function logIn(cluster: LiveCluster, user: Pick<ShellUser, 'must'> = cluster): Promise<ConsoleClient> {
  return ConsoleClient.logIn(`${cluster.url('gateway-1')}/${new URL((await user.must(['console'])).stdout).hash}`);
}
