// One request to WebDAV with its user: the resources that its URLs mean, its conditions, and the one `together` that it may run.

import { isOffshoreError, OffshoreError } from '../base/errors.ts';
import { joinPath } from '../base/fs-path.ts';
import { limits } from '../base/limits.ts';
import type { RemoteFiles } from '../client/remote-files.ts';
import { judge, type Representation } from '../http/conditions.ts';
import { readNames } from '../http/core/names-in-url.ts';
import { pathOfNames, type HttpRequest } from '../http/request.ts';
import { type EditLock, isBelow } from '../model/edit-lock.ts';
import type { NodeInfo } from '../model/node-info.ts';
import type { GroupedOperation, Outcome } from '../model/operation.ts';
import { parseIf, tokensIn, tokenUri } from './core/if-header.ts';
import { forExplorer, formsOf, fromExplorer, isExplorer } from './core/names.ts';
import { DavError } from './dav-error.ts';
import type { RunKind } from './runs.ts';

export interface Resource {
  readonly path: string;
  /** With symbolic links followed; absent where there is nothing. */
  readonly node: NodeInfo | undefined;
}

export interface DavDeps {
  readonly files: RemoteFiles;
  readonly user: string;
  /** What the URLs of this tree begin with: `/dav`, or `/past/MOMENT`. */
  readonly base: string;
  readonly operationId: (kind: RunKind, path: string) => string;
  /** 32 hex digits that nobody can guess. */
  readonly drawToken: () => string;
}

export class DavCall {
  readonly request: HttpRequest;
  readonly deps: DavDeps;
  /** Office puts them into `Lock-Token` instead of `If`. */
  readonly tokens: readonly string[];

  constructor(request: HttpRequest, deps: DavDeps) {
    this.request = request;
    this.deps = deps;
    this.tokens = [...new Set([...tokensIn(request.header('if')), ...tokensIn(request.header('lock-token'))])].slice(
      0,
      limits.lockHoldersMax,
    );
  }

  /** Of a URL only the path counts: proxies change the rest. New names are stored composed. */
  async find(url: string = this.request.path): Promise<Resource> {
    const [path = ''] = url.replace(/^https?:\/\/[^/]*/i, '').split('?');
    const { base } = this.deps;
    if (path !== base && !path.startsWith(`${base}/`))
      throw new DavError(url === this.request.path ? 404 : 502, `This is not below ${base}/`);
    const given = path.includes('#') ? undefined : readNames(path.slice(base.length).replace(/\/+/g, '/'))?.names;
    if (given === undefined) throw new DavError(400, 'No file can have this name');
    const names = given.map(fromExplorer);
    const node = await this.#stat(pathOfNames(names));
    if (node !== undefined || names.every((name) => formsOf(name).length === 1))
      return { path: pathOfNames(names), node };
    let found: Resource = { path: '/', node };
    for (const name of names) {
      const parent = found.path;
      found = { path: joinPath(parent, name.normalize('NFC')), node: undefined };
      for (const form of formsOf(name)) {
        const there = found.node === undefined ? await this.#stat(joinPath(parent, form)) : undefined;
        if (there !== undefined) found = { path: joinPath(parent, form), node: there };
      }
    }
    return found;
  }

  async mustFind(): Promise<Resource & { readonly node: NodeInfo }> {
    const { path, node } = await this.find();
    if (node === undefined) throw new OffshoreError('not-found');
    return { path, node };
  }

  hrefOf(path: string, kind?: NodeInfo['kind']): string {
    const names = path
      .split('/')
      .slice(1)
      .map(isExplorer(this.request.header('user-agent')) ? forExplorer : (name) => name);
    return `${this.deps.base}/${names.map(encodeURIComponent).join('/')}${kind === 'directory' && path !== '/' ? '/' : ''}`;
  }

  locksAround(path: string): Promise<readonly EditLock[]> {
    return this.deps.base === '/dav' ? this.deps.files.locks.editLocks(path, this.request.signal) : Promise.resolve([]);
  }

  /** Throws 412 unless `If`, `If-Match` and the like hold. */
  async mustHold(resource: Resource): Promise<void> {
    const { header, atMs } = this.request;
    const present = resource.node && representationOf(resource.node);
    const failed = new DavError(412, 'The file is not as the request expects it', { headers: { etag: present?.tag } });
    if (judge(header, 'write', present, atMs) !== 'go-on') throw failed;
    const text = header('if');
    const lists = text === undefined ? [] : parseIf(text);
    if (lists === undefined || lists.length > limits.lockHoldersMax)
      throw new DavError(400, 'The header If is malformed');
    for (const list of lists) {
      const { path, node } = list.resource === undefined ? resource : await this.find(list.resource);
      const locks = list.conditions.some(({ kind }) => kind === 'token') ? await this.locksAround(path) : [];
      const holds = (kind: string, value: string): boolean =>
        kind === 'tag'
          ? node !== undefined && value.replace(/^W\//, '') === representationOf(node).tag
          : locks.some(({ token }) => tokenUri(token) === value);
      if (list.conditions.every(({ isNot, kind, value }) => isNot !== holds(kind, value))) return;
    }
    if (lists.length > 0) throw failed;
  }

  heed(path: string, change: 'node' | 'name'): GroupedOperation {
    return { kind: 'edit-lock', path, step: { kind: 'heed', change, tokens: this.tokens } };
  }

  /** Before a tree goes from its name: the locks in it must be the caller's, and they go with it. */
  async leaving(path: string): Promise<readonly GroupedOperation[]> {
    const inside = (await this.locksAround(path)).filter((lock) => lock.path === path || isBelow(lock.path, path));
    const own = inside.filter((lock) => this.owns(lock));
    const other = inside.find((lock) => lock.leftMs > 0 && !own.some((each) => each.path === lock.path));
    if (other !== undefined) throw new OffshoreError('locked', { path: other.path });
    return [
      this.heed(path, 'name'),
      ...own.map(
        (lock) => ({ kind: 'edit-lock', path: lock.path, step: { kind: 'drop', token: lock.token } }) as const,
      ),
    ];
  }

  owns({ user, token }: EditLock): boolean {
    return user === this.deps.user && this.tokens.includes(token);
  }

  async run(operations: readonly GroupedOperation[], operationId?: string): Promise<Outcome> {
    const [outcome] = await this.deps.files.run([{ kind: 'together', operations }], {
      signal: this.request.signal,
      ...(operationId === undefined ? {} : { operationId }),
    });
    return outcome as Outcome;
  }

  async #stat(path: string): Promise<NodeInfo | undefined> {
    return this.deps.files.stat(path, 'final-symlink', this.request.signal).catch((error: unknown) => {
      if (isOffshoreError(error, 'not-found') || isOffshoreError(error, 'not-a-directory')) return undefined;
      throw error;
    });
  }
}

/** A refusal as WebDAV says it: a missing directory is a conflict. `exists`: the status for a name that is taken. */
export function mustSucceed(outcome: Outcome, exists = 412): void {
  if (outcome.ok) return;
  if (outcome.code === 'not-found' || outcome.code === 'not-a-directory')
    throw new DavError(409, 'The folder does not exist');
  throw outcome.code === 'exists'
    ? new DavError(exists, 'This name is taken')
    : new OffshoreError(outcome.code, outcome.details);
}

/** Tags are half a content id: some clients have little room for them. Directories have none. */
export function representationOf({ contentId, mtimeMs, ctimeMs }: NodeInfo): Representation {
  return {
    ...(contentId === undefined ? {} : { tag: `"${contentId.slice(0, 32)}"` }),
    modifiedMs: mtimeMs,
    changedMs: ctimeMs,
  };
}
