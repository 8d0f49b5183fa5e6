// `npm run prove -- outside`: logs in through two real OpenID providers, and sends alarms through a real Postfix.
// Requires root and the Debian packages ca-certificates, glewlwyd, postfix and sqlite3.

import { execFileSync, spawnSync } from 'node:child_process';
import { copyFileSync } from 'node:fs';
import * as assert from 'uvu/assert';
import { until } from '../../cluster/cluster-status.ts';
import { withCluster } from '../../cluster/live-cluster.ts';
import { DavUser } from '../../dav/dav-user.ts';
import { ConsoleClient } from '../../interfaces/clients/console.ts';
import { IdentityProvider } from '../../serve/identity-provider.ts';
import { toldOptions } from '../../support/told-options.ts';
import { closeServers, makeCertificate } from '../servers.ts';
import { client, startGlewlwyd } from './glewlwyd.ts';
import { startPostfix } from './postfix.ts';

toldOptions({ name: 'outside', about: 'Uses real OpenID providers and a real mail server.' }, {});

const say = (line: string) => process.stdout.write(`${line}\n`);
// In a mount namespace, so that the system's real store of certificates stays as it is.
if (process.env['OFFSHORE_OWN_MOUNTS'] === undefined) {
  const script = 'for d in /etc/ssl/certs /usr/local/share/ca-certificates; do mount -t tmpfs none $d; done; exec "$@"';
  const command = [
    '--mount',
    'sh',
    '-ec',
    script,
    'sh',
    process.execPath,
    ...process.execArgv,
    ...process.argv.slice(1),
  ];
  const env = { ...process.env, OFFSHORE_OWN_MOUNTS: '1', NODE_EXTRA_CA_CERTS: '', SSL_CERT_FILE: '' };
  process.exit(spawnSync('unshare', command, { env, stdio: 'inherit' }).status ?? 1);
}
const certificate = await makeCertificate();

await withCluster({ trackers: 1, gateways: 1 }, async (cluster) => {
  const gateway = new DavUser(cluster.url('gateway-1'));
  const root = await ConsoleClient.logIn((await cluster.must(['console'])).stdout.trim());
  const post = async (name: string, body: object, cookie = '') => {
    const headers = { origin: gateway.url, cookie };
    const response = await gateway.request('POST', `/api/${name}`, headers, JSON.stringify(body));
    const { item } = JSON.parse(response.text.split('\n')[0] ?? '');
    assert.is(response.status, 200, response.text);
    return { item, cookie: String(response.headers['set-cookie']) };
  };
  const logIn = async (
    settings: typeof client & { label: string; issuer: string },
    authorize: (url: string) => Promise<string>,
  ) => {
    await root.call('setOpenId', { settings: { ...settings, createsUsers: true } });
    const { url, flow } = (await post('login/openid-begin', {})).item;
    const { cookie } = await post('login/openid-finish', { flow, query: await authorize(url) });
    const { name } = (await post('me', {}, cookie)).item;
    say(`${settings.label}: logged in as ${name}`);
    return name;
  };

  const provider = new IdentityProvider();
  using _closing = { [Symbol.dispose]: () => provider.close() };
  provider.account = { sub: '1', preferred_username: 'olga' };
  const issuer = await provider.listen(`${gateway.url}/openid`);
  const first = { label: 'oidc-provider', issuer, clientId: 'offshore', clientSecret: 'client secret' };
  assert.is(await logIn(first, (url) => provider.authorize(url)), 'olga');
  using glewlwyd = await startGlewlwyd(cluster.dir, `${gateway.url}/openid`);
  for (const _ of ['new', 'returning'])
    assert.is(await logIn({ label: 'Glewlwyd', issuer: glewlwyd.issuer, ...client }, glewlwyd.authorize), 'gina-berg');

  using postfix = await startPostfix(certificate);
  const recipients = ['anna@example.test', 'typo@example.test'];
  const mail = {
    host: '127.0.0.1',
    port: postfix.port,
    encryption: 'starttls',
    sender: 'nas@example.test',
    recipients,
  } as const;
  await root.call('setAlarms', { name: 'Büro', delayMs: 1000, mail });
  assert.match(JSON.stringify(await root.call('testAlarms', {})), /not trusted.*the system's store/);
  copyFileSync(certificate.path, '/usr/local/share/ca-certificates/home.crt');
  execFileSync('/usr/sbin/update-ca-certificates', ['--hooksdir', '/nonexistent']);
  const result = JSON.stringify(await root.call('testAlarms', {}));
  say(`Postfix, with one wrong recipient: ${result}`);
  assert.match(result, /typo@example\.test \(550 .*User unknown/);
  await cluster.cluster('kill', 'seeder-2');
  await until(
    'the alarm is delivered',
    180,
    async () => /seeder-2 is not responding/.test(postfix.mailbox()) || 'not yet',
  );
  say(
    `Postfix delivered:\n${postfix
      .mailbox()
      .match(/^Subject: .*/gm)
      ?.join('\n')}`,
  );
}).finally(closeServers);
say('3 passed, 0 failed');
