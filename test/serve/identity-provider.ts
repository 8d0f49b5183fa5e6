// A real OpenID provider (`oidc-provider`) on the loopback address. Its login page admits `account` at once, and a test
// can have it issue faulty ID tokens.

import { generateKeyPairSync, sign } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import Provider from 'oidc-provider';
import { mustExist } from '../../src/base/assert.ts';

export class IdentityProvider {
  account: { readonly sub: string; readonly [claim: string]: unknown } = { sub: 'nobody' };
  /** Replaces claims of the ID token, which is then signed again unless `signature` is `stale`. */
  forgery: { readonly claims: object; readonly signature?: 'stale' } | undefined;
  readonly #server = createServer();

  /** Returns the issuer. */
  async listen(redirectUri: string): Promise<string> {
    await once(this.#server.listen(0, '127.0.0.2'), 'listening');
    const issuer = `http://127.0.0.2:${(this.#server.address() as AddressInfo).port}`;
    const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
    const provider = new Provider(issuer, {
      clients: [{ client_id: 'offshore', client_secret: 'client secret', redirect_uris: [redirectUri] }],
      jwks: { keys: [privateKey.export({ format: 'jwk' })] },
      cookies: { keys: ['test'] },
      claims: { openid: ['sub'], profile: ['name', 'preferred_username', 'email'], groups: ['groups'] },
      features: { devInteractions: { enabled: false } },
      pkce: { required: () => true },
      findAccount: (_, accountId) => ({ accountId, claims: () => this.account }),
    });
    provider.use(async (context, next) => {
      await next();
      if (context.path !== '/token' || this.forgery === undefined) return;
      const [header, payload, signature] = context.body.id_token.split('.');
      const claims = { ...JSON.parse(Buffer.from(payload, 'base64url').toString()), ...this.forgery.claims };
      const signed = `${header}.${Buffer.from(JSON.stringify(claims)).toString('base64url')}`;
      context.body.id_token = `${signed}.${this.forgery.signature === 'stale' ? signature : sign('sha256', Buffer.from(signed), privateKey).toString('base64url')}`;
    });
    const handle = provider.callback();
    this.#server.on('request', async (request, response) => {
      if (!request.url?.startsWith('/interaction/')) return handle(request, response);
      const grant = new provider.Grant({ accountId: this.account.sub, clientId: 'offshore' });
      grant.addOIDCScope('openid profile groups');
      await provider.interactionFinished(request, response, {
        login: { accountId: this.account.sub },
        consent: { grantId: await grant.save() },
      });
    });
    return issuer;
  }

  /** Follows the provider's redirects as a new browser would, and returns the query of the last one. */
  async authorize(address: string): Promise<string> {
    const cookies: string[] = [];
    let url = new URL(address);
    while (url.hostname === '127.0.0.2') {
      const { headers } = await fetch(url, { redirect: 'manual', headers: { cookie: cookies.join('; ') } });
      cookies.push(...headers.getSetCookie().map((cookie) => cookie.replace(/;.*/, '')));
      url = new URL(mustExist(headers.get('location') ?? undefined, 'the provider redirects'), url);
    }
    return url.search;
  }

  close(): void {
    this.#server.closeAllConnections();
    this.#server.close();
  }
}
