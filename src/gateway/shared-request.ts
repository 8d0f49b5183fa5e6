// A request by a link, free of HTTP servers, and its answer; what reads and uploads both ask of it.

import { OffshoreError } from '../base/errors.ts';
import { baseName } from '../base/fs-path.ts';
import type { NamesInUrl } from '../http/core/names-in-url.ts';
import type { HttpRequest } from '../http/request.ts';
import { InvalidBodyError } from '../http/upload-headers.ts';

export interface SharedRequest extends HttpRequest {
  readonly token: string;
  /** What the URL says behind the token. */
  readonly place: NamesInUrl;
}

/** Somebody in a browser, who wants to read and to click. */
export function prefersPages({ header }: Pick<SharedRequest, 'header'>): boolean {
  return header('accept')?.includes('text/html') ?? false;
}

/** The name behind the token of a single file is for people, and may be missing; another one was made up. */
export function mustMean(path: string, names: readonly string[]): void {
  if (names.length > 1 || (names[0] !== undefined && names[0] !== baseName(path))) throw new OffshoreError('not-found');
}

/** What a stranger may hear of an error: what it is, and nothing of paths, nodes and addresses. */
export function toldToStranger(error: OffshoreError): OffshoreError {
  if (error.code === 'outcome-unknown') return new OffshoreError(error.code, {}, { message: 'The upload could not be confirmed. Try again in a few minutes.' });
  if (error.row.status > 501 && error.row.status < 505) return new OffshoreError(error.code, {}, { message: 'These files are not available right now. Try again in a few minutes.' });
  return new OffshoreError(error.code, {}, isAboutLink(error) || error instanceof InvalidBodyError ? { message: error.message } : {});
}

export function isAboutLink({ code }: OffshoreError): boolean {
  return code === 'link-refused' || code === 'link-over';
}
