// WebDAV error responses, and the mapping from our error codes to HTTP statuses.

import type { ErrorCodeName } from '../base/error-codes.ts';
import { hintOf, type OffshoreError } from '../base/errors.ts';
import type { HttpReply } from '../http/reply.ts';
import { escapeXml, xmlDeclaration } from './core/xml.ts';

export const xmlType = { 'content-type': 'application/xml; charset=utf-8' };

export class DavError extends Error {
  readonly status: number;
  /** `condition`: the name of a precondition of RFC 4918, section 16. `href`: the resource that it names. */
  readonly details: { readonly condition?: string; readonly href?: string; readonly headers?: HttpReply['headers'] };

  constructor(status: number, message: string, details: DavError['details'] = {}) {
    super(message);
    this.status = status;
    this.details = details;
  }
}

const statuses: Partial<Record<ErrorCodeName, number>> = {
  'into-itself': 403,
  'same-file': 403,
  busy: 403,
  'path-too-long': 414,
  pruned: 404,
  'version-unsupported': 501,
};

export function davErrorResponse(error: DavError | OffshoreError): HttpReply {
  const { status, message, details } =
    error instanceof DavError ? error : new DavError(statuses[error.code] ?? error.row.status, withHint(error));
  const href = details.href === undefined ? '' : `<D:href>${escapeXml(details.href)}</D:href>`;
  const condition =
    details.condition === undefined
      ? ''
      : href === ''
        ? `<D:${details.condition}/>`
        : `<D:${details.condition}>${href}</D:${details.condition}>`;
  return {
    status,
    headers: { ...xmlType, ...details.headers },
    body: `${xmlDeclaration}<D:error xmlns:D="DAV:">${condition}<message xmlns="urn:offshore">${escapeXml(message)}</message></D:error>\n`,
  };
}

function withHint(error: OffshoreError): string {
  const hint = hintOf(error);
  return hint === undefined ? error.message : `${error.message.replace(/\.$/, '')}. ${hint}`;
}
