// The relying party of OpenID Connect: the authorization code flow with PKCE. It verifies the ID token's signature even
// over TLS, and knows nothing about the cluster's users.

import * as oauth from 'oauth4webapi';
import { mustExist } from '../../base/assert.ts';
import { limits } from '../../base/limits.ts';
import { second } from '../../base/limits/measures.ts';
import { isLocalUrl } from '../../model/access.ts';
import type { OpenIdSettings } from '../../protocol/account-api.ts';
import { boundedFetch, refusalOf } from './bounded-fetch.ts';
import { describeFailure, signingAdvice } from './openid-errors.ts';

/** The secrets of one login. */
export interface OpenIdFlow {
  readonly redirectUri: string;
  readonly state: string;
  readonly nonce: string;
  readonly verifier: string;
}

export type OpenIdClaims = Readonly<Record<string, unknown>> & { readonly iss: string; readonly sub: string };

export async function authorizationUrl(
  settings: OpenIdSettings,
  flow: OpenIdFlow,
  signal: AbortSignal,
): Promise<string> {
  const provider = await discover(settings, signal);
  const url = new URL(provider.authorization_endpoint ?? '');
  if (!/^https?:$/.test(url.protocol)) throw new Error('the authorization endpoint must be an HTTPS URL');
  const wantsGroups = settings.groupsClaim !== undefined && provider.scopes_supported?.includes('groups') === true;
  const parameters = {
    response_type: 'code',
    client_id: settings.clientId,
    redirect_uri: flow.redirectUri,
    scope: wantsGroups ? 'openid profile groups' : 'openid profile',
    state: flow.state,
    nonce: flow.nonce,
    code_challenge: await oauth.calculatePKCECodeChallenge(flow.verifier),
    code_challenge_method: 'S256',
  };
  for (const [name, value] of Object.entries(parameters)) url.searchParams.set(name, value);
  return url.href;
}

/**
 * Returns the claims of the ID token, and those that the provider reveals only at its UserInfo endpoint.
 * `isComplete`: whether the claims suffice if that endpoint is unavailable.
 */
export async function redeemCode(
  settings: OpenIdSettings,
  flow: OpenIdFlow & { readonly query: string; readonly isComplete: (claims: OpenIdClaims) => boolean },
  signal: AbortSignal,
): Promise<OpenIdClaims> {
  const [provider, options] = [await discover(settings, signal), requestOptions(settings, signal)];
  const client = { client_id: settings.clientId, [oauth.clockTolerance]: limits.openIdClockMsMax / second };
  const parameters = oauth.validateAuthResponse(provider, client, new URLSearchParams(flow.query), flow.state);
  const response = await requestTokens(settings, provider, (authentication) =>
    oauth.authorizationCodeGrantRequest(
      provider,
      client,
      authentication,
      parameters,
      flow.redirectUri,
      flow.verifier,
      options,
    ),
  );
  const signer = await asNamedInToken(provider, response);
  const tokens = await oauth.processAuthorizationCodeResponse(signer, client, response, {
    expectedNonce: flow.nonce,
    requireIdToken: true,
  });
  await oauth.validateApplicationLevelSignature(provider, response, options);
  const validated = mustExist(oauth.getValidatedIdTokenClaims(tokens), 'an ID token was required');
  const claims = { ...validated, iss: provider.issuer };
  if (provider.userinfo_endpoint === undefined) return claims;
  try {
    const userInfo = await oauth.userInfoRequest(provider, client, tokens.access_token, options);
    // AD FS, for one, refuses its own access tokens here.
    if (userInfo.status === 401 || userInfo.status === 403) return claims;
    return { ...(await oauth.processUserInfoResponse(provider, client, claims.sub, userInfo)), ...claims };
  } catch (cause) {
    if (flow.isComplete(claims)) return claims;
    throw new Error(`the provider's UserInfo endpoint failed: ${describeFailure(cause)}`, { cause });
  }
}

/** Accepts the issuer with or without a final slash, and the URL of its discovery document. */
export async function discover(settings: OpenIdSettings, signal: AbortSignal): Promise<oauth.AuthorizationServer> {
  const withoutSlash = (url: string): string => new URL(url).href.replace(/\/$/, '');
  const issuer = withoutSlash(settings.issuer.replace(/\/\.well-known\/openid-configuration\/?$/, ''));
  if (!issuer.startsWith('https:') && !isLocalUrl(issuer))
    throw new Error('the issuer URL must begin with https://, unless the provider is on this machine');
  const response = await oauth.discoveryRequest(new URL(issuer), requestOptions(settings, signal));
  const named = (
    (await response
      .clone()
      .json()
      .catch(() => undefined)) as { issuer?: unknown } | undefined
  )?.issuer;
  if (!response.ok) throw new Error(`${await refusalOf(issuer, response)}. Check the issuer URL`);
  if (typeof named !== 'string' || !URL.canParse(named))
    throw new Error(`${issuer} has no OpenID configuration. Check the issuer URL`);
  if (named.includes('{tenantid}')) throw new Error('the issuer URL must contain the ID of your Entra tenant');
  if (withoutSlash(named) !== issuer)
    throw new Error(
      `the provider calls itself ${named.slice(0, 300)}. Enter that as the issuer URL, or correct it at the provider`,
    );
  const provider = await oauth.processDiscoveryResponse(new URL(named), response);
  if (provider.id_token_signing_alg_values_supported?.every((name) => /^HS|^none$/.test(name)))
    throw new Error(`the provider signs only with the client secret (HS256). ${signingAdvice}`);
  return provider;
}

/**
 * A provider lists all methods of authentication that it has, but may allow a client only one, and some do not decode
 * basic credentials (RFC 6749, 2.3.1). A refused client does not use up the code, so each is tried.
 */
async function requestTokens(
  { clientId, clientSecret }: OpenIdSettings,
  provider: oauth.AuthorizationServer,
  request: (authentication: oauth.ClientAuth) => Promise<Response>,
): Promise<Response> {
  if (clientSecret === undefined) return request(oauth.None());
  const spellings = new Set(
    [encodeURIComponent, String].map((encode) => `${encode(clientId)}:${encode(clientSecret)}`),
  );
  const [encoded, ...verbatim] = [...spellings].map(
    (text): oauth.ClientAuth =>
      (_provider, _client, _body, headers) =>
        headers.set('authorization', `Basic ${Buffer.from(text).toString('base64')}`),
  );
  const hasBasic = provider.token_endpoint_auth_methods_supported?.includes('client_secret_basic') ?? true;
  const post = oauth.ClientSecretPost(clientSecret);
  let first: Response | undefined;
  for (const authentication of hasBasic && encoded ? [encoded, post, ...verbatim] : [post]) {
    const response = await request(authentication);
    if (![400, 401, 403].includes(response.status) || (await response.clone().text()).includes('invalid_grant'))
      return response;
    first ??= response;
  }
  return mustExist(first, 'a method was tried');
}

/** Google's ID tokens may name the issuer without its scheme. They are still verified with the keys of `provider`. */
async function asNamedInToken(
  provider: oauth.AuthorizationServer,
  response: Response,
): Promise<oauth.AuthorizationServer> {
  const [, payload = ''] = /"id_token"\s*:\s*"[\w-]+\.([\w-]+)/.exec(await response.clone().text()) ?? [];
  const issuer = provider.issuer.replace(/^https?:\/\//, '');
  try {
    const claims = JSON.parse(Buffer.from(payload, 'base64url').toString()) as { readonly iss?: unknown };
    return claims.iss === issuer ? { ...provider, issuer } : provider;
  } catch {
    // The library reports what is wrong with the token.
    return provider;
  }
}

function requestOptions({ issuer }: OpenIdSettings, signal: AbortSignal) {
  return {
    [oauth.allowInsecureRequests]: isLocalUrl(issuer),
    [oauth.customFetch]: (url: string, init: object) => boundedFetch(url, init, signal),
  };
}
