// Debian's Glewlwyd as an OpenID provider on the loopback address, with the client `offshore` and one user.

import { execFileSync, spawn } from 'node:child_process';
import { generateKeyPairSync } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { until } from '../../cluster/cluster-status.ts';
import { freePorts } from '../../support/free-ports.ts';

export const client = { clientId: 'offshore', clientSecret: 'se-cret_1+2/=' };

export async function startGlewlwyd(folder: string, redirectUri: string) {
  const port = await freePorts(1);
  const origin = `http://127.0.0.1:${port}`;
  const schema = '/usr/share/dbconfig-common/data/glewlwyd/install/sqlite3';
  execFileSync('sqlite3', [`${folder}/glewlwyd.db`, `.read ${schema}`]);
  const modules = { user: 'user', client: 'client', user_auth_scheme: 'scheme', plugin: 'plugin' };
  const lines = [
    `port=${port}; bind_address="127.0.0.1"; external_url="${origin}"; api_prefix="api"; login_url="login.html"`,
    'log_mode="console"; log_level="ERROR"; cookie_secure=0; admin_scope="g_admin"; profile_scope="g_profile"',
    `hash_algorithm="SHA512"; database={ type="sqlite3"; path="${folder}/glewlwyd.db" }`,
    ...Object.entries(modules).map(([name, path]) => `${name}_module_path="/usr/lib/glewlwyd/${path}"`),
  ];
  writeFileSync(`${folder}/glewlwyd.conf`, `${lines.join('\n')}\n`);
  const server = spawn('glewlwyd', [`--config-file=${folder}/glewlwyd.conf`], { stdio: 'inherit' });

  let cookie = '';
  const call = async (path: string, body: object, method = 'POST') => {
    const headers = { cookie, 'content-type': 'application/json' };
    const response = await fetch(`${origin}/api/${path}`, { method, headers, body: JSON.stringify(body) });
    if (!response.ok) throw new Error(`${path}: ${response.status} ${await response.text()}`);
    cookie = response.headers.getSetCookie()[0]?.replace(/;.*/, '') ?? cookie;
    return true as const;
  };
  const issuer = `${origin}/api/oidc`;
  const { publicKey, privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
  const parameters = {
    iss: issuer,
    'jwt-type': 'rsa',
    'jwt-key-size': '256',
    key: privateKey.export({ type: 'pkcs8', format: 'pem' }),
    cert: publicKey.export({ type: 'spki', format: 'pem' }),
    'access-token-duration': 600,
    'refresh-token-duration': 600,
    'code-duration': 600,
    'refresh-token-rolling': false,
    'auth-type-code-enabled': true,
    'pkce-allowed': true,
    'name-claim': 'mandatory',
    'email-claim': 'mandatory',
  };
  const user = { username: 'gina', password: 'her password' };
  try {
    await until('Glewlwyd responds', 30, () =>
      call('auth/', { username: 'admin', password: 'password' }).catch(String),
    );
    await call('mod/plugin/', { module: 'oidc', name: 'oidc', display_name: 'OpenID', parameters });
    await call('user/', { ...user, name: 'Gina Berg', email: 'gina@example.test', scope: ['openid', 'g_profile'] });
    await call('client/', {
      client_id: client.clientId,
      password: client.clientSecret,
      confidential: true,
      redirect_uri: [redirectUri],
      authorization_type: ['code'],
      token_endpoint_auth_method: ['client_secret_basic'],
    });
  } catch (error) {
    server.kill();
    throw error;
  }

  /** Sends the requests of Glewlwyd's login page, and returns the query with which the browser comes back. */
  const authorize = async (address: string): Promise<string> => {
    cookie = '';
    await call('auth/', user);
    await call(`auth/grant/${client.clientId}/`, { scope: 'openid' }, 'PUT');
    const { headers } = await fetch(`${address}&g_continue`, { redirect: 'manual', headers: { cookie } });
    return new URL(headers.get('location') ?? '').search;
  };
  return { issuer, authorize, [Symbol.dispose]: () => server.kill() };
}
