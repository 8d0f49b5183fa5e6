// The secrets of accounts in a fixture: a password, a link with a password, and the alarm settings.

import * as assert from 'uvu/assert';
import type { LiveCluster } from '../cluster/live-cluster.ts';
import { DavUser } from '../dav/dav-user.ts';
import { ConsoleClient } from '../interfaces/clients/console.ts';

const password = 'correct horse';
const alarms = { name: 'fixture', delayMs: 60_000 };

/** Returns the path of the link. */
export async function storeSecrets(cluster: LiveCluster): Promise<string> {
  const root = await logInAsRoot(cluster);
  await root.call('changeAccount', { change: { kind: 'password', user: 'alice', password } });
  await root.call('setAlarms', alarms);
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
  assert.equal(await (await logInAsRoot(cluster)).call('alarms', {}), [alarms]);
}

async function logInAsRoot(cluster: LiveCluster): Promise<ConsoleClient> {
  return ConsoleClient.logIn(`${cluster.url('gateway-1')}/${new URL((await cluster.must(['console'])).stdout).hash}`);
}
