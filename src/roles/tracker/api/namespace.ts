// Routes that read the namespace. Every answer is linearizable: the barrier comes before the state is looked at.

import type { Context, Hono } from 'hono';
import { mustExist } from '../../../base/assert.ts';
import { isOffshoreError, OffshoreError } from '../../../base/errors.ts';
import type { Ino, LogIndex } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import {
  type ContentsAnswer, contentsQuery, type InoPathAnswer, inoPathQuery, type ListAnswer, listQuery, type LocksAnswer, type ManifestAnswer, manifestQuery, type ManifestsAnswer, manifestsQuery, maybePathQuery, type NodeAnswer, nodeQuery, type QuotasAnswer, type RetentionsAnswer, retentionsQuery, type UsageAnswer, usageQuery,
} from '../../../protocol/namespace-api.ts';
import { isUnrestrictedRoot } from '../../../model/permission.ts';
import { lossByRule } from '../../../storage/meta/history/loss.ts';
import { lookUp, type PathLookup } from '../../../storage/meta/core/leases/tree-footprint.ts';
import { mustNotBeLost } from '../../../storage/meta/lost-history.ts';
import type { MetaQueries } from '../../../storage/meta/queries.ts';
import type { FileManifest } from '../../../storage/meta/query-types.ts';
import { answerJson, frameOf, mount, readQuery } from '../../http/exchange.ts';
import type { BundledFileReader } from '../bundled-file-reader.ts';
import { readState, type StateReader } from '../tracker-raft.ts';
import type { TreeRecalls } from '../tree-recalls.ts';
import { holderOf } from './holder.ts';
import type { AuthorizedManifest, UserQueries } from '../../../storage/meta/access/user-queries.ts';
import { queriesForCaller } from '../access/route-helpers.ts';
import { editLocksQuery } from '../../../protocol/console-api.ts';
import { encodeJsonBytes } from '../../../protocol/json-body.ts';

export interface NamespaceApiDeps {
  readonly raft: StateReader;
  readonly recalls: Pick<TreeRecalls, 'read'>;
  readonly bundled: Pick<BundledFileReader, 'read' | 'readMany'>;
}

export function mountNamespaceApi(app: Hono, deps: NamespaceApiDeps): void {
  mount(app, 'node', (c, signal) => node(c, deps, signal));
  mount(app, 'path', (c, signal) => pathOfIno(c, deps, signal));
  mount(app, 'list', (c, signal) => list(c, deps, signal));
  mount(app, 'manifest', (c, signal) => manifest(c, deps, signal));
  mount(app, 'manifests', (c, signal) => manifests(c, deps, signal));
  mount(app, 'contents', (c, signal) => contents(c, deps, signal));
  mount(app, 'retentions', (c, signal) => retentions(c, deps.raft, signal));
  mount(app, 'quotas', (c, signal) => quotas(c, deps.raft, signal));
  mount(app, 'locks', (c, signal) => locks(c, deps.raft, signal));
  mount(app, 'editLocks', async (c, signal) => {
    const { path } = readQuery(c, editLocksQuery);
    return answerJson(c, { locks: (await readState(deps.raft, signal, (queries) => queriesForCaller(c, queries).editLocks(path))).value });
  });
  mount(app, 'usage', (c, signal) => usage(c, deps, signal));
}

/** Of the present, or of the past, which no lease is about. */
function readAt<T>(c: Context, { raft, recalls }: NamespaceApiDeps, look: PathLookup & { readonly then: LogIndex | undefined }, signal: AbortSignal, ask: (seen: UserQueries, all: MetaQueries) => Promise<T>): Promise<{ readonly index: LogIndex; readonly value: T }> {
  const query = (queries: MetaQueries): Promise<T> => ask(queriesForCaller(c, queries), queries);
  if (look.then !== undefined) return readState(raft, signal, query);
  return recalls.read({ holder: holderOf(c), reach: { looks: [look] } }, signal, query);
}

async function node(c: Context, deps: NamespaceApiDeps, signal: AbortSignal): Promise<Response> {
  const { path, follow, directory, at: then } = readQuery(c, nodeQuery);
  const { index, value } = await readAt(c, deps, { path, follow, extent: 'itself', then }, signal, async (queries, all) => {
    const mustBeInDirectory = async (): Promise<void> => {
      const end = directory === undefined ? undefined : await all.pinned(async (view) => lookUp(view, { path, follow }));
      if (end !== undefined && end.kind !== 'root' && end.parent !== directory) throw new OffshoreError('changed', { path });
    };
    // Only for a caller who may look the path up.
    const found = await queries.stat(path, follow, then).catch(async (error: unknown) => {
      if (isOffshoreError(error, 'not-found')) await mustBeInDirectory();
      throw error;
    });
    if (directory !== undefined) await mustBeInDirectory();
    return found.kind === 'directory' && then === undefined ? { node: found, newFileClass: await all.policy(path) } : { node: found };
  });
  return answerJson(c, { index, ...value } satisfies NodeAnswer);
}

async function pathOfIno(c: Context, { recalls }: NamespaceApiDeps, signal: AbortSignal): Promise<Response> {
  const query = readQuery(c, inoPathQuery);
  const ino = query.ino as Ino;
  const { index, value } = await recalls.read({ holder: holderOf(c), reach: { inos: [ino] } }, signal, async (queries) => {
    await queries.pinned(async (view) => mustNotBeLost(view, query.version ?? view.index));
    const path = await queriesForCaller(c, queries).pathOf(ino, query.near);
    return path !== undefined ? { path } : await queries.pathOf(ino) === undefined ? { removed: true as const } : {};
  });
  return answerJson(c, { index, ...value } satisfies InoPathAnswer);
}

async function list(c: Context, deps: NamespaceApiDeps, signal: AbortSignal): Promise<Response> {
  const { path, after, limit, prefix, at: then, ...followed } = readQuery(c, listQuery);
  const page = { limit: Math.min(Math.max(limit ?? limits.listPageDefault, 1), limits.listPageMax), ...followed, ...(after === undefined ? {} : { after }), ...(prefix === undefined ? {} : { prefix }) };
  const { index, value } = await readAt(c, deps, { path, follow: followed.follow ?? 'final-symlink', extent: 'itself', then }, signal, (queries) => queries.list(path, page, then));
  return answerJson(c, { index, ...value } satisfies ListAnswer);
}

async function manifest(c: Context, deps: NamespaceApiDeps, signal: AbortSignal): Promise<Response> {
  const { path, ino, version, page, pages, at: then, bundled: wants, ...followed } = readQuery(c, manifestQuery);
  const range = {
    fromPage: page ?? 0, pages: Math.min(pages ?? 1, limits.manifestPagesMax),
    ...(version === undefined ? {} : { version }),
  };
  const { index, value } = ino === undefined || then !== undefined
    ? await readAt(c, deps, { path, follow: followed.follow ?? 'final-symlink', extent: 'itself', then }, signal, (queries) => queries.manifest({ kind: 'path', path, ...followed }, range, then))
    : await deps.recalls.read({ holder: holderOf(c), reach: { inos: [ino as Ino] } }, signal, (queries) => queriesForCaller(c, queries).manifest({ kind: 'ino', ino: ino as Ino }, range));
  const { node: info, body } = value;
  const content = body.kind === 'bundled' && (wants === undefined || value.bundles === 'hidden')
    ? { kind: 'inline', base64: encodeJsonBytes(await deps.bundled.read(value, body, signal)) } as const
    : toWireContent(value, range.fromPage);
  return answerJson(c, { index, node: info, content } satisfies ManifestAnswer);
}

export function toWireContent({ node: info, body }: FileManifest, firstPage: number): ManifestAnswer['content'] {
  if (body.kind === 'inline') return { kind: 'inline', base64: encodeJsonBytes(body.bytes) };
  const { storageClass = '' } = info;
  if (body.kind === 'bundled') return { ...body, storageClass };
  const { chunkBytes, pageCount, pages } = body;
  return { kind: 'chunked', chunkBytes, storageClass, pageCount, firstPage, pages };
}

/** Ends when the answer is long enough: whoever looks through a tree asks again for the rest. */
async function manifests(c: Context, { recalls, bundled }: NamespaceApiDeps, signal: AbortSignal): Promise<Response> {
  const { inos, inline } = readQuery(c, manifestsQuery);
  const nodes = inos.map((ino) => ino as Ino);
  const { index, value } = await recalls.read({ holder: holderOf(c), reach: { inos: nodes } }, signal, async (queries) => {
    const seen = queriesForCaller(c, queries);
    const found: AuthorizedManifest[] = [];
    let done = 0;
    for (let entries = 0, bytes = 0; done < nodes.length && entries < limits.manifestsEntriesMax && bytes < limits.packBytesMax; done += 1) {
      const file = await maybeManifest(seen, nodes[done] as Ino);
      if (file === undefined || (hasBytesInline(file) && inline === undefined)) continue;
      found.push(file);
      entries += Math.max(1, file.body.kind === 'chunked' ? file.body.pages[0]?.length ?? 0 : 0);
      bytes += hasBytesInline(file) ? file.node.bytes : 0;
    }
    return { found, done };
  });
  const read = await bundled.readMany(value.found.filter(({ bundles }) => bundles === 'hidden'), signal);
  const files = value.found.flatMap((file): readonly ListedManifest[] => {
    if (file.body.kind !== 'bundled' || file.bundles === 'named') return [toListed(file)];
    // The client asks for such a file by itself, and hears then what is wrong.
    const bytes = read.get(file.node.ino);
    return bytes === undefined ? [] : [toListed({ ...file, body: { kind: 'inline', bytes } })];
  });
  return answerJson(c, { index, files, done: value.done } satisfies ManifestsAnswer);
}

type ListedManifest = ManifestsAnswer['files'][number];

function hasBytesInline({ body, bundles }: AuthorizedManifest): boolean {
  return body.kind === 'inline' || (body.kind === 'bundled' && bundles === 'hidden');
}

function toListed({ node: { ino, version, storageClass = '', contentId }, body }: FileManifest): ListedManifest {
  if (body.kind === 'inline') return { ino, version, storageClass, pageCount: 0, entries: [], inline: encodeJsonBytes(body.bytes) };
  if (body.kind === 'bundled') {
    const { bundle, offset, chunkBytes } = body;
    const place = { offset, chunkBytes, contentId: mustExist(contentId, 'a file has a content id') };
    return { ino, version, storageClass, pageCount: 1, entries: [{ kind: 'chunk', ...bundle }], bundled: place };
  }
  return { ino, version, storageClass, pageCount: body.pageCount, entries: body.pages[0] ?? [] };
}

async function maybeManifest(queries: UserQueries, ino: Ino): Promise<AuthorizedManifest | undefined> {
  try {
    return await queries.manifest({ kind: 'ino', ino }, { fromPage: 0, pages: 1 });
  } catch (error) {
    // It went, or another kind of node took its name, since the directory was read; or the user may not read it.
    if ((['not-found', 'is-a-directory', 'not-a-file', 'permission-denied'] as const).some((code) => isOffshoreError(error, code))) return undefined;
    throw error;
  }
}

async function contents(c: Context, { recalls }: NamespaceApiDeps, signal: AbortSignal): Promise<Response> {
  const { prefix } = readQuery(c, contentsQuery);
  if (prefix.length < limits.contentPrefixDigitsMin) {
    throw new OffshoreError('bad-request', { field: 'prefix', problem: `must have at least ${limits.contentPrefixDigitsMin} hex digits` });
  }
  const { index, value } = await recalls.read({ holder: holderOf(c), reach: 'everywhere' }, signal, (queries) => queriesForCaller(c, queries).findContent(prefix, limits.contentMatchesMax));
  return answerJson(c, { index, matches: value } satisfies ContentsAnswer);
}

async function quotas(c: Context, raft: StateReader, signal: AbortSignal): Promise<Response> {
  const { path } = readQuery(c, maybePathQuery);
  const { index, value } = await readState(raft, signal, (queries) => queriesForCaller(c, queries).quotas(path));
  return answerJson(c, { index, quotas: value } satisfies QuotasAnswer);
}

async function retentions(c: Context, raft: StateReader, signal: AbortSignal): Promise<Response> {
  const { path, plan, ageMs, versions } = readQuery(c, retentionsQuery);
  const { actor } = frameOf(c).caller;
  const isPlanned = plan !== undefined && path !== undefined && (actor === undefined || isUnrestrictedRoot(actor));
  const rule = ageMs === undefined && versions === undefined ? undefined : { ...(ageMs === undefined ? {} : { ageMs }), ...(versions === undefined ? {} : { versions }) };
  const { index, value } = await readState(raft, signal, async (queries) => {
    const found = await queriesForCaller(c, queries).retentions(path);
    const expires = isPlanned ? await queries.pinned((view) => lossByRule(view, path, rule)) : undefined;
    return { retentions: found, ...(expires === undefined ? {} : { expires }) };
  });
  return answerJson(c, { index, ...value } satisfies RetentionsAnswer);
}

async function locks(c: Context, raft: StateReader, signal: AbortSignal): Promise<Response> {
  const { path } = readQuery(c, maybePathQuery);
  const { index, value } = await readState(raft, signal, (queries) => queriesForCaller(c, queries).locks(path));
  return answerJson(c, { index, locks: value } satisfies LocksAnswer);
}

async function usage(c: Context, deps: NamespaceApiDeps, signal: AbortSignal): Promise<Response> {
  const { path } = readQuery(c, usageQuery);
  const { index, value } = await readAt(c, deps, { path, follow: 'never', extent: 'tree', then: undefined }, signal, (queries) => queries.usage(path));
  return answerJson(c, { index, ...value } satisfies UsageAnswer);
}
