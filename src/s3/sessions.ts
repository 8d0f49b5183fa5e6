// Temporary keys. Nothing is stored: the session token names the parent key, the expiry and the policy, and the secret
// key is derived from the parent's secret and the token (docs/decisions/0321). A changed token has another secret.

import { createHash } from 'node:crypto';
import type { S3Ticket, SessionTerms } from '../protocol/s3-api.ts';
import type { S3Call } from './call.ts';
import { S3Error } from './core/errors.ts';
import { contextOf } from './core/policy.ts';
import { parseSessionPolicy, type SessionAction, type SessionPolicy, sessionAllows } from './core/session-policy.ts';
import type { Action } from '../model/bucket-policy/actions.ts';

export interface Session {
  readonly expiresMs: number;
  /** Without one, the key can do all that its parent can. */
  readonly policy: SessionPolicy | undefined;
}

/** An authenticated key. For a temporary key, the ticket is its parent's. */
export type S3Caller = S3Ticket & { readonly session?: Session };

export interface SessionToken extends SessionTerms {
  readonly text: string;
  readonly accessKey: string;
  readonly parent: string;
}

const tokenPrefix = 'OFST1.';
const tokenPattern = /^OFST1\.([A-Z2-7]{20})\.(\d{1,15})\.\w+\.[\w-]*$/;

/** `policy`: JSON, or empty. */
export function formatToken(parent: string, expiresMs: number, nonce: string, policy: string): string {
  return `${tokenPrefix}${parent}.${expiresMs}.${nonce}.${Buffer.from(policy).toString('base64url')}`;
}

/** Tokens of other services are ignored: they often remain in the environment beside a permanent key. */
export function isOwnToken(text: string | undefined): text is string {
  return text?.startsWith(tokenPrefix) === true;
}

/** The result proves nothing until a signature has been verified with it. */
export function parseToken(text: string): SessionToken {
  const [, parent, expires] = tokenPattern.exec(text) ?? [];
  if (parent === undefined) throw new S3Error('InvalidToken');
  const digest = createHash('sha256').update(text).digest('hex');
  return { text, parent, digest, expiresMs: Number(expires), accessKey: `ASIA${digest.slice(0, 16).toUpperCase()}` };
}

export function sessionOf({ text, expiresMs }: SessionToken): Session {
  const json = Buffer.from(text.slice(text.lastIndexOf('.') + 1), 'base64url').toString();
  try {
    return { expiresMs, policy: json === '' ? undefined : parseSessionPolicy(JSON.parse(json)) };
  } catch {
    // The parent's holder can make a token without AssumeRole.
    throw new S3Error('InvalidToken');
  }
}

export interface SessionAccess {
  /** Undefined for a request that covers several keys, which a policy cannot judge. */
  readonly actions: readonly (SessionAction | undefined)[];
  readonly resource: string;
  readonly version?: string | undefined;
}

/** The expiry is checked again, because a response that listens for events never ends. */
export function mustAllowSession({ ticket, request, http, clock }: S3Call, access: SessionAccess): void {
  const { policy, expiresMs = Number.POSITIVE_INFINITY } = ticket?.session ?? {};
  if (clock.wallMs() >= expiresMs) throw new S3Error('ExpiredToken');
  if (policy === undefined) return;
  const { actions, resource, version } = access;
  const requester = { user: ticket?.user.name, origin: http.origin, address: http.address };
  const context = { ...contextOf(request, requester, actions[0] as Action | undefined), 's3:VersionId': version };
  for (const action of actions)
    if (action === undefined || !sessionAllows(policy, { action, resource, context }))
      throw new S3Error('AccessDenied', `The session policy does not allow s3:${action ?? '*'} on ${resource}`);
}
