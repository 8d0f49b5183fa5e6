// Says why a login at an OpenID provider failed, and which setting to check. The library's own messages name protocol
// fields, so they appear only for faults that no setting causes.

import * as oauth from 'oauth4webapi';
import { reasonOf } from './connection-error.ts';

export const signingAdvice = 'Give the client a signing key for RS256 or ES256 at the provider';

const wrongClient = 'Check the client ID and secret';
const adviceByError = new Map([
  ['invalid_client', wrongClient],
  ['unauthorized_client', `${wrongClient}, and that the client may use the authorization code flow`],
  ['invalid_grant', 'Start again. If it recurs, check the redirect URI at the provider'],
  ['invalid_scope', 'Allow the scopes openid, profile and groups for this client'],
  ['access_denied', 'The login was cancelled, or this account may not use this client'],
]);

export function describeFailure(error: unknown): string {
  if (error instanceof oauth.WWWAuthenticateChallengeError) return `the provider rejected the client. ${wrongClient}`;
  if (error instanceof oauth.ResponseBodyError || error instanceof oauth.AuthorizationResponseError) {
    const advice = adviceByError.get(error.error);
    // Anyone can put a description into the URL with which a browser returns.
    const detail = error instanceof oauth.ResponseBodyError && error.error_description;
    const reported = `${error.error.slice(0, 64)}${detail ? ` (${String(detail).slice(0, 200)})` : ''}`;
    return `the provider reported ${reported}${advice ? `. ${advice}` : ''}`;
  }
  if (error instanceof oauth.UnsupportedOperationError && /JWE/.test(error.message))
    return 'the ID token is encrypted. Remove the encryption key from the client at the provider';
  if (!(error instanceof oauth.OperationProcessingError || error instanceof oauth.UnsupportedOperationError))
    return reasonOf(error);
  if (/algorithm|"alg"/.test(error.message)) return `the ID token's signature cannot be verified. ${signingAdvice}`;
  if (error.code === oauth.JWT_TIMESTAMP_CHECK)
    return 'the ID token is past its expiration, or not yet valid. Check the clocks of the provider and of the trackers';
  if (error.code === oauth.HTTP_REQUEST_FORBIDDEN)
    return 'the provider announces an address without HTTPS. Check its public URL, and that its proxy sends X-Forwarded-Proto';
  if (error.cause instanceof Response)
    return `the provider sent a page or an error instead of JSON (HTTP status ${error.cause.status}). Check that no proxy in front of it requires a login`;
  return reasonOf(error);
}
