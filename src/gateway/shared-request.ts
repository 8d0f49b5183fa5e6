// A request by a link, free of HTTP servers, and its answer; what reads and uploads both ask of it.

import { OffshoreError } from '../base/errors.ts';
import { baseName } from '../base/fs-path.ts';
import type { NodeInfo } from '../model/node-info.ts';
import type { Header, Representation } from '../http/conditions.ts';
import type { NamesInUrl } from '../http/core/names-in-url.ts';
import { BodyRefusal } from '../http/sent-body.ts';

export interface SharedRequest {
  readonly method: 'GET' | 'HEAD' | 'PUT' | 'POST';
  readonly token: string;
  /** What the URL says behind the token. */
  readonly place: NamesInUrl;
  /** `?zip`: a directory with everything in it. */
  readonly wantsZip?: boolean;
  readonly header: Header;
  /** When it came, in milliseconds since 1970. */
  readonly atMs: number;
  /** Can be read once; throws when it breaks off. */
  readonly body: AsyncIterable<Uint8Array>;
}

export interface Reply {
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  readonly body?: AsyncIterable<Uint8Array> | Iterable<Uint8Array>;
}

/** Somebody in a browser, who wants to read and to click. */
export function prefersPages({ header }: Pick<SharedRequest, 'header'>): boolean {
  return header('accept')?.includes('text/html') ?? false;
}

/** The name behind the token of a single file is for people, and may be missing; another one was made up. */
export function mustMean(path: string, names: readonly string[]): void {
  if (names.length > 1 || (names[0] !== undefined && names[0] !== baseName(path))) throw new OffshoreError('not-found');
}

/** The version of a file as conditions of requests name it. */
export function representationOf({ contentId, version, mtimeMs, ctimeMs }: NodeInfo): Required<Representation> {
  return { tag: `"${contentId ?? version}"`, modifiedMs: mtimeMs, changedMs: ctimeMs };
}

/** What a stranger may hear of an error: what it is, and nothing of paths, nodes and addresses. */
export function toldToStranger(error: OffshoreError): OffshoreError {
  return new OffshoreError(error.code, {}, isAboutLink(error) || error instanceof BodyRefusal ? { message: error.message } : {});
}

export function isAboutLink({ code }: OffshoreError): boolean {
  return code === 'link-refused' || code === 'link-over';
}
