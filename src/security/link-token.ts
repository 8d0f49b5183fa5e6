// The token of a link that is stored as a row in the state. It consists of the format (2), the row's id, and a secret
// whose hash is stored in the row.

import { randomBytes } from 'node:crypto';

const format = 2;
const idBytes = 8;
const secretBytes = 24;

export interface LinkToken {
  /** 16 hex digits. */
  readonly id: string;
  readonly secret: string;
}

/** With `id`, another token for the same row. */
export function generateLinkToken(id = randomBytes(idBytes).toString('hex')): string {
  return Buffer.concat([Buffer.of(format), Buffer.from(id, 'hex'), randomBytes(secretBytes)]).toString('base64url');
}

/** Returns undefined for a signed token and for any other text. */
export function parseLinkToken(token: string): LinkToken | undefined {
  const bytes = /^[\w-]{44}$/.test(token) ? Buffer.from(token, 'base64url') : undefined;
  if (bytes?.[0] !== format) return undefined;
  return { id: bytes.toString('hex', 1, 1 + idBytes), secret: bytes.toString('hex', 1 + idBytes) };
}
