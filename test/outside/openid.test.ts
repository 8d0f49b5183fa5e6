// The OpenID client against one provider, which each test makes behave as a deployed one is documented or reported to.

import { createHmac, generateKeyPairSync, sign } from 'node:crypto';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { userNamePattern } from '../../src/model/access.ts';
import { redeemCode } from '../../src/platform/outbound/openid-client.ts';
import { describeFailure } from '../../src/platform/outbound/openid-errors.ts';
import { claimAt, groupNamesOf } from '../../src/roles/tracker/accounts/claimed-groups.ts';
import { hasNeededClaims } from '../../src/roles/tracker/accounts/provision-user.ts';
import { closeServers, serveHttp, signal } from './servers.ts';

const { publicKey, privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
const [clientId, clientSecret] = ['123-abc.apps.example.org', 'AB-cd_e+f/='];
const usual = {
  /** The only way in which it accepts the client's secret. */
  authentication: 'basic',
  refusalStatus: 401,
  algorithm: 'RS256',
  aheadSeconds: 0,
  userInfoStatus: 200,
  claims: { name: 'Anna', groups: ['staff'] } as object,
  metadata: {},
  inToken: (issuer: string) => issuer,
  /** What root has typed. */
  typed: (issuer: string) => issuer,
};

/** Returns the groups of the account, or the reason for the failure. */
async function logIn(change: Partial<typeof usual>): Promise<string> {
  const { authentication, refusalStatus, algorithm, aheadSeconds, userInfoStatus, claims, metadata, typed } = {
    ...usual,
    ...change,
  };
  const idToken = (): string => {
    const now = Math.floor(Date.now() / 1000) + aheadSeconds;
    const iss = (change.inToken ?? usual.inToken)(issuer);
    const payload = { iss, aud: clientId, sub: '1', nonce: 'n', iat: now, nbf: now, exp: now + 60, ...claims };
    const text = [{ alg: algorithm }, payload]
      .map((part) => Buffer.from(JSON.stringify(part, undefined, 1)).toString('base64url'))
      .join('.');
    const signature =
      algorithm === 'HS256'
        ? createHmac('sha256', clientSecret).update(text).digest()
        : sign('sha256', Buffer.from(text), privateKey);
    return algorithm === 'encrypted' ? 'a.b.c.d.e' : `${text}.${signature.toString('base64url')}`;
  };
  const origin = await serveHttp(({ url, headers }, response, body) => {
    const json = (value: object, status = 200) =>
      response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(value));
    const endpoints = {
      token_endpoint: `${origin}/token`,
      jwks_uri: `${origin}/keys`,
      userinfo_endpoint: `${origin}/me`,
    };
    if (url?.includes('/o/.well-known'))
      return json({ issuer, ...endpoints, id_token_signing_alg_values_supported: ['RS256', 'HS256'], ...metadata });
    if (url === '/keys') return json({ keys: [publicKey.export({ format: 'jwk' })] });
    if (url === '/me') return json({ sub: '1', groups: ['from-userinfo'] }, userInfoStatus);
    if (url !== '/token') return response.end('<html>Welcome</html>');
    const basic = atob(headers.authorization?.slice(6) ?? '');
    const sent = new Map([
      ['basic', new URLSearchParams(`a=${basic}`).get('a')],
      ['verbatim basic', basic],
      ['post', `${clientId}:${new URLSearchParams(body).get('client_secret')}`],
    ]);
    if (sent.get(authentication) !== `${clientId}:${clientSecret}`)
      return json({ error: 'invalid_client' }, refusalStatus);
    return json({ access_token: 'a', token_type: 'Bearer', id_token: idToken() });
  });
  const issuer: string = `${origin}/o/`;
  const settings = {
    label: 'Work',
    issuer: typed(issuer),
    clientId,
    clientSecret,
    groupsClaim: 'groups',
    createsUsers: true,
  };
  const flow = {
    redirectUri: 'https://files.test/openid',
    state: 's',
    nonce: 'n',
    verifier: 'v',
    query: 'code=c&state=s',
  };
  return redeemCode(settings, { ...flow, isComplete: (some) => hasNeededClaims(some, settings) }, signal).then(
    (all) => (all.iss === issuer ? `groups: ${all['groups']}` : `issuer: ${all.iss}`),
    describeFailure,
  );
}

test.after.each(closeServers);

const cases: readonly (readonly [string, Partial<typeof usual>, string | RegExp])[] = [
  ['a provider that decodes basic credentials', {}, 'groups: staff'],
  ['a provider that does not decode them', { authentication: 'verbatim basic' }, 'groups: staff'],
  ['Glewlwyd, which also refuses with 403', { authentication: 'verbatim basic', refusalStatus: 403 }, 'groups: staff'],
  ['a client that may only post its secret', { authentication: 'post' }, 'groups: staff'],
  ['a wrong secret', { authentication: 'none' }, 'invalid_client. Check the client ID and secret'],
  ['an issuer without its slash', { typed: (url) => url.slice(0, -1) }, 'groups: staff'],
  ['the URL of the discovery document', { typed: (url) => `${url}.well-known/openid-configuration` }, 'groups: staff'],
  ["the URL of the provider's start page", { typed: (url) => new URL(url).origin }, 'has no OpenID configuration'],
  ['an issuer without HTTPS', { typed: () => 'http://login.test' }, 'must begin with https://'],
  ['an issuer under another name', { metadata: { issuer: 'https://login.test' } }, 'calls itself https://login.test.'],
  ['Google, whose tokens may lack the scheme', { inToken: (url) => url.replace('http://', '') }, 'groups: staff'],
  ['a token of another issuer', { inToken: (url) => `${url.replace('http://', '')}other` }, /"iss"/],
  ["Entra's issuer for all tenants", { metadata: { issuer: 'https://login.test/{tenantid}/v2.0' } }, 'Entra tenant'],
  [
    'a provider without a signing key',
    { metadata: { id_token_signing_alg_values_supported: ['HS256'] } },
    'signing key',
  ],
  ['a token that is signed with the secret', { algorithm: 'HS256' }, 'signing key'],
  ['an encrypted token', { algorithm: 'encrypted' }, 'Remove the encryption key'],
  ['a clock that is two minutes ahead', { aheadSeconds: 120 }, 'groups: staff'],
  ['a clock that is an hour ahead', { aheadSeconds: 3600 }, 'Check the clocks'],
  ['a clock that is an hour behind', { aheadSeconds: -3600 }, 'Check the clocks'],
  ['groups that only UserInfo has', { claims: {} }, 'groups: from-userinfo'],
  ['a UserInfo endpoint that refuses every token', { userInfoStatus: 401 }, 'groups: staff'],
  ['a broken UserInfo endpoint that is not needed', { userInfoStatus: 500 }, 'groups: staff'],
  ['a broken UserInfo endpoint that is needed', { userInfoStatus: 500, claims: { name: 'Anna' } }, /UserInfo.* 500/],
];
for (const [name, change, outcome] of cases)
  test(`a login works, or names its cause, with ${name}`, async () => assert.match(await logIn(change), outcome));

test('every group gets a valid name of its own, and plain names keep theirs', () => {
  const groups = [
    'Family Members',
    'family.members',
    '/company/sales',
    '6f9619ff-8b86-d011-b42d-00c04fc964ff',
    '家族',
    '家',
    7,
  ];

  const names = groupNamesOf([...groups, 'family-members', '/Staff', null, {}, '']);

  assert.equal(names.slice(0, 2), ['family-members', 'staff']);
  assert.equal(
    names.slice(2).map((name) => userNamePattern.test(name) && name.slice(0, -9)),
    ['family-members', 'family-members', 'company-sales', 'g-6f9619ff-8b86-d011-b4', 'group', 'group', 'g-7'],
  );
});

test('the groups claim may be nested, be a URL, hold one name, or hold an object of roles', () => {
  const claims = { realm_access: { roles: ['a'] }, 'https://x.test/groups': ['b'], role: 'c', zitadel: { d: {} } };

  assert.equal(
    ['realm_access.roles', 'https://x.test/groups', 'role', 'zitadel', 'constructor', 'role.length'].map((path) =>
      groupNamesOf(claimAt(claims, path)),
    ),
    [['a'], ['b'], ['c'], ['d'], [], []],
  );
});

test.run();
