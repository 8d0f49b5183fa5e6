// The context of one WebDAV request: its user, the resources that its URLs refer to, its preconditions, and the one
// transaction that it may run.

import { isOffshoreError, OffshoreError } from '../base/errors.ts';
import { joinPath } from '../base/fs-path.ts';
import { limits } from '../base/limits.ts';
import { toWindowsName } from '../base/windows-names.ts';
import type { RemoteFile, RemoteFiles } from '../client/remote-files.ts';
import { evaluatePreconditions, type Representation } from '../http/conditions.ts';
import { readNames } from '../http/core/names-in-url.ts';
import { pathOfNames, type HttpRequest } from '../http/request.ts';
import { type EditLock, isBelow } from '../model/edit-lock.ts';
import type { NodeInfo } from '../model/node-info.ts';
import type { Follow, GroupedOperation, Outcome } from '../model/operation.ts';
import type { User } from '../model/permission.ts';
import { parseIf, parseLockTokens, tokenUri } from './core/if-header.ts';
import { nameVariants, isExplorer, normalizeNewName } from './core/names.ts';
import { DavError } from './dav-error.ts';
import type { ClientChanges } from './recent-changes.ts';

export interface DavResource {
  readonly path: string;
  /** With symbolic links followed; undefined if nothing exists at the path. */
  readonly node: NodeInfo | undefined;
}

export interface DavDeps {
  readonly files: RemoteFiles;
  readonly me: User & { readonly name: string };
  /** The URL prefix of this tree: `/dav`, or `/past/MOMENT`. */
  readonly root: string;
  readonly recent: ClientChanges;
  /** Generates 32 unguessable hex digits. */
  readonly generateToken: () => string;
}

const conditionHeaders = ['if', 'if-match', 'if-none-match', 'if-unmodified-since'];

export class DavCall {
  readonly request: HttpRequest;
  readonly deps: DavDeps;
  /** The submitted lock tokens. Office puts them in `Lock-Token` instead of `If`. */
  readonly tokens: readonly string[];

  constructor(request: HttpRequest, deps: DavDeps) {
    this.request = request;
    this.deps = deps;
    this.tokens = [
      ...new Set([...parseLockTokens(request.header('if')), ...parseLockTokens(request.header('lock-token'))]),
    ].slice(0, limits.lockHoldersMax);
  }

  /**
   * The resource of the request, or of a URL in one of its headers. Only the URL's path is used: proxies rewrite the
   * rest.
   */
  async find(url?: string): Promise<DavResource> {
    const names = this.#parseNames(url);
    const userAgent = this.request.header('user-agent');
    const forms = names.map((name) => nameVariants(name, userAgent));
    const first = pathOfNames(forms.map(([form = '']) => form));
    const node = await this.#stat(first);
    if (node !== undefined || forms.every(({ length }) => length === 1)) return { path: first, node };
    let found: DavResource = { path: '/', node };
    for (const [at, name] of names.entries()) {
      const parent = found.path;
      found = { path: joinPath(parent, normalizeNewName(name, userAgent)), node: undefined };
      for (const form of forms[at] ?? []) {
        const existing = found.node === undefined ? await this.#stat(joinPath(parent, form)) : undefined;
        if (existing !== undefined) found = { path: joinPath(parent, form), node: existing };
      }
    }
    return found;
  }

  /**
   * Opens the request's file under the usual form of its name, in one read. Undefined if the caller must fall back to
   * `find`.
   */
  async tryOpen(): Promise<{ readonly path: string; readonly node: NodeInfo; readonly file: RemoteFile } | undefined> {
    const { header, signal } = this.request;
    const path = pathOfNames(
      this.#parseNames(undefined).map((name) => nameVariants(name, header('user-agent'))[0] ?? ''),
    );
    try {
      const file = await this.deps.files.open(path, signal);
      return { path, node: file.node, file };
    } catch (error) {
      if (isOffshoreError(error) && [400, 403, 404, 409].includes(error.row.status)) return undefined;
      throw error;
    }
  }

  async mustFind(): Promise<DavResource & { readonly node: NodeInfo }> {
    const { path, node } = await this.find();
    if (node === undefined) throw new OffshoreError('not-found');
    return { path, node };
  }

  hrefOf(path: string, kind?: NodeInfo['kind']): string {
    const names = path
      .split('/')
      .slice(1)
      .map(isExplorer(this.request.header('user-agent')) ? toWindowsName : (name) => name);
    return `${this.request.base}${this.deps.root}/${names.map(encodeURIComponent).join('/')}${kind === 'directory' && path !== '/' ? '/' : ''}`;
  }

  relatedLocks(path: string): Promise<readonly EditLock[]> {
    return this.deps.root === '/dav' ? this.deps.files.locks.editLocks(path, this.request.signal) : Promise.resolve([]);
  }

  get isConditional(): boolean {
    return conditionHeaders.some((name) => this.request.header(name) !== undefined);
  }

  /** Throws 412 unless `If`, `If-Match` and the like hold. Returns the other resources whose entity tags decided that. */
  async checkPreconditions(resource: DavResource): Promise<readonly DavResource[]> {
    const { header, atMs } = this.request;
    if (evaluatePreconditions(header, 'write', resource.node && representationOf(resource.node), atMs) !== 'proceed')
      throw preconditionFailed(resource);
    return this.checkIfHeader(resource);
  }

  /** The same for `If` alone, which applies to every method (RFC 4918, 10.4). */
  async checkIfHeader(resource: DavResource): Promise<readonly DavResource[]> {
    const text = this.request.header('if');
    if (text === undefined) return [];
    const lists = parseIf(text);
    if (lists === undefined || lists.length > limits.lockHoldersMax)
      throw new DavError(400, 'The If header is malformed');
    for (const list of lists) {
      const { path, node } = list.resource === undefined ? resource : await this.find(list.resource);
      const locks = list.conditions.some(({ kind }) => kind === 'token') ? await this.relatedLocks(path) : [];
      const holds = (kind: string, value: string): boolean =>
        kind === 'tag'
          ? node !== undefined && value.replace(/^W\//, '') === representationOf(node).tag
          : locks.some(({ token }) => tokenUri(token) === value);
      if (list.conditions.every(({ isNegated, kind, value }) => isNegated !== holds(kind, value)))
        return path !== resource.path && list.conditions.some(({ kind }) => kind === 'tag') ? [{ path, node }] : [];
    }
    throw preconditionFailed(resource);
  }

  /** Like `checkPreconditions`, for a change. Returns the first steps of its transaction, which fail if a file that the conditions read has changed since. */
  async guards(resource: DavResource): Promise<readonly GroupedOperation[]> {
    if (!this.isConditional) return [];
    return this.versionGuards([resource, ...(await this.checkPreconditions(resource))]);
  }

  /** Renaming a file to its own name changes nothing and needs no permission, but checks its version. */
  async versionGuards(resources: readonly DavResource[]): Promise<readonly GroupedOperation[]> {
    const guards: GroupedOperation[] = [];
    for (const { path, node } of resources) {
      if (node?.kind !== 'file') continue;
      const unresolved = await this.#stat(path, 'never');
      const { version, ino } = unresolved?.kind === 'symlink' ? unresolved : node;
      guards.push({
        kind: 'rename',
        from: path,
        to: path,
        replace: 'never',
        expect: { kind: 'version', version, ino },
      });
    }
    return guards;
  }

  checkLocks(path: string, change: 'node' | 'name'): GroupedOperation {
    return { kind: 'edit-lock', path, step: { kind: 'heed', change, tokens: this.tokens } };
  }

  /** The steps before a tree is removed or moved: the locks in it must be the caller's, and are released. */
  async lockReleaseSteps(path: string): Promise<readonly GroupedOperation[]> {
    const inside = (await this.relatedLocks(path)).filter((lock) => lock.path === path || isBelow(lock.path, path));
    const ownLocks = inside.filter((lock) => this.owns(lock));
    const conflicting = inside.find((lock) => lock.leftMs > 0 && !ownLocks.some((each) => each.path === lock.path));
    if (conflicting !== undefined) throw new OffshoreError('locked', { path: conflicting.path });
    return [
      this.checkLocks(path, 'name'),
      ...ownLocks.map(
        (lock) => ({ kind: 'edit-lock', path: lock.path, step: { kind: 'drop', token: lock.token } }) as const,
      ),
    ];
  }

  owns({ user, token }: EditLock): boolean {
    return user === this.deps.me.name && this.tokens.includes(token);
  }

  async run(operations: readonly GroupedOperation[], operationId?: string): Promise<Outcome> {
    const [outcome] = await this.deps.files.run([{ kind: 'together', operations }], {
      signal: this.request.signal,
      ...(operationId === undefined ? {} : { operationId }),
    });
    return outcome as Outcome;
  }

  #parseNames(url: string | undefined): readonly string[] {
    const { root } = this.deps;
    const { base } = this.request;
    const [urlPath = ''] = url?.replace(/^https?:\/\/[^/]*/i, '').split('?') ?? [base + this.request.path];
    // Some proxies remove the base path from `Destination` too.
    const prefix = [base + root, root].find((each) => `${urlPath}/`.startsWith(`${each}/`));
    if (prefix === undefined)
      throw new DavError(url === undefined ? 404 : 502, `The URL must be under ${base}${root}/`);
    const names = urlPath.includes('#')
      ? undefined
      : readNames(urlPath.slice(prefix.length).replace(/\/+/g, '/'))?.names;
    if (names === undefined) throw new DavError(400, 'The URL contains an invalid file name');
    return names;
  }

  async #stat(path: string, follow: Follow = 'final-symlink'): Promise<NodeInfo | undefined> {
    return this.deps.files.stat(path, follow, this.request.signal).catch((error: unknown) => {
      if (isOffshoreError(error, 'not-found') || isOffshoreError(error, 'not-a-directory')) return undefined;
      throw error;
    });
  }
}

function preconditionFailed({ node }: DavResource): DavError {
  return new DavError(412, 'The file does not match the preconditions of the request', {
    headers: { etag: node && representationOf(node).tag },
  });
}

/** Whether another client changed a resource after the request read it, so that the request must read it and check its conditions again. */
export function mustRetry(outcome: Outcome, tries: number): boolean {
  return !outcome.ok && ['exists', 'precondition-failed'].includes(outcome.code) && tries < limits.retriesDefault;
}

/**
 * Throws the WebDAV error for a failed outcome: a missing directory is a conflict. `existsStatus` is used if the
 * name is already taken.
 */
export function mustSucceed(outcome: Outcome, existsStatus = 412): void {
  if (outcome.ok) return;
  if (outcome.code === 'not-found' || outcome.code === 'not-a-directory')
    throw new DavError(409, 'The parent directory does not exist');
  throw outcome.code === 'exists'
    ? new DavError(existsStatus, 'A file or directory with this name already exists')
    : new OffshoreError(outcome.code, outcome.details);
}

/** An entity tag is half a content id, because some clients limit its length. Directories have none. */
export function representationOf({ contentId, mtimeMs, ctimeMs }: NodeInfo): Representation {
  return {
    ...(contentId === undefined ? {} : { tag: `"${contentId.slice(0, 32)}"` }),
    modifiedMs: mtimeMs,
    changedMs: ctimeMs,
  };
}
