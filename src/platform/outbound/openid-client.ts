// The relying party of OpenID Connect: the authorization code flow with PKCE. It verifies the ID token's signature even
// over TLS, and knows nothing about the cluster's users.

import * as oauth from 'oauth4webapi';
import { mustExist } from '../../base/assert.ts';
import { isLocalUrl } from '../../model/access.ts';
import type { OpenIdSettings } from '../../protocol/account-api.ts';
import { boundedFetch, reasonOf } from './bounded-fetch.ts';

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

/** Returns the claims of the ID token, and those that the provider reveals only at its UserInfo endpoint. */
export async function redeemCode(
  settings: OpenIdSettings,
  flow: OpenIdFlow & { readonly query: string },
  signal: AbortSignal,
): Promise<OpenIdClaims> {
  const [provider, options] = [await discover(settings, signal), requestOptions(settings, signal)];
  const client = { client_id: settings.clientId };
  const parameters = oauth.validateAuthResponse(provider, client, new URLSearchParams(flow.query), flow.state);
  const response = await oauth.authorizationCodeGrantRequest(
    provider,
    client,
    clientAuthentication(settings, provider),
    parameters,
    flow.redirectUri,
    flow.verifier,
    options,
  );
  const tokens = await oauth.processAuthorizationCodeResponse(provider, client, response, {
    expectedNonce: flow.nonce,
    requireIdToken: true,
  });
  await oauth.validateApplicationLevelSignature(provider, response, options);
  const claims = mustExist(oauth.getValidatedIdTokenClaims(tokens), 'an ID token was required');
  if (provider.userinfo_endpoint === undefined) return claims;
  const userInfo = await oauth.userInfoRequest(provider, client, tokens.access_token, options);
  return { ...(await oauth.processUserInfoResponse(provider, client, claims.sub, userInfo)), ...claims };
}

export async function discover(settings: OpenIdSettings, signal: AbortSignal): Promise<oauth.AuthorizationServer> {
  const issuer = new URL(settings.issuer);
  return oauth.processDiscoveryResponse(issuer, await oauth.discoveryRequest(issuer, requestOptions(settings, signal)));
}

export function describeFailure(error: unknown): string {
  if (error instanceof oauth.WWWAuthenticateChallengeError) return 'the provider rejected the client ID or secret';
  const isFromProvider = error instanceof oauth.ResponseBodyError || error instanceof oauth.AuthorizationResponseError;
  return isFromProvider ? `the provider reported ${error.error.slice(0, 64)}` : reasonOf(error);
}

function clientAuthentication({ clientSecret }: OpenIdSettings, provider: oauth.AuthorizationServer): oauth.ClientAuth {
  if (clientSecret === undefined) return oauth.None();
  const supportsBasic = provider.token_endpoint_auth_methods_supported?.includes('client_secret_basic') ?? true;
  return supportsBasic ? oauth.ClientSecretBasic(clientSecret) : oauth.ClientSecretPost(clientSecret);
}

function requestOptions({ issuer }: OpenIdSettings, signal: AbortSignal) {
  return {
    [oauth.allowInsecureRequests]: isLocalUrl(issuer),
    [oauth.customFetch]: (url: string, init: object) => boundedFetch(url, init, signal),
  };
}
