// The token of a link that is a row of the state: format 2, the id of the row, and a secret whose hash the row has.

import { randomBytes } from 'node:crypto';

const format = 2;
const idBytes = 8;
const secretBytes = 24;

export interface LinkToken {
  /** 16 hex digits. */
  readonly id: string;
  readonly secret: string;
}

export function drawLinkToken(): string {
  return Buffer.concat([Buffer.of(format), randomBytes(idBytes + secretBytes)]).toString('base64url');
}

/** Undefined for a signed token, and for any other text. */
export function parseLinkToken(token: string): LinkToken | undefined {
  const bytes = /^[\w-]{44}$/.test(token) ? Buffer.from(token, 'base64url') : undefined;
  if (bytes?.[0] !== format) return undefined;
  return { id: bytes.toString('hex', 1, 1 + idBytes), secret: bytes.toString('hex', 1 + idBytes) };
}
