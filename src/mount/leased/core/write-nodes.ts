// Validates changes to content and attributes as the trackers would, and applies them to the tree cache.

import type { ContentId, Ino, LogIndex, WallMillis } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import { encodeUtf8 } from '../../../base/utf8.ts';
import type { ExtendedAttribute } from '../../../model/extended-attribute.ts';
import { holesOf } from '../../../model/manifest.ts';
import type { NodeInfo } from '../../../model/node-info.ts';
import type { ExtendedChange, FileContent, GroupedOperation } from '../../../model/operation.ts';
import {
  needsTrackers,
  isDentry,
  type OperationOfKind,
  type LocalResult,
  resolveDentry,
  resolveExisting,
  type ChangeContext,
  checkPrecondition,
  recordWrite,
} from './validation.ts';
import { type PendingBody, hasExternalLinks, type TreeCache, type FailedOutcome, refused } from './tree-cache.ts';
import { createNode, ownerIn } from './create-nodes.ts';

/** Bytes that a program wrote. */
export interface PendingContent {
  readonly body: PendingBody;
  readonly contentId: ContentId;
  /** The path must resolve to this inode. */
  readonly ino?: Ino | undefined;
  /** The content that the write is based on. The file must still have it. */
  readonly baseContentId?: ContentId | undefined;
  /** When the program wrote the bytes. Defaults to the current time. */
  readonly doneMs?: WallMillis | undefined;
}

const defaultMode = 0o644;

export function publish(
  tree: TreeCache,
  operation: OperationOfKind<'publish'>,
  context: ChangeContext,
  content: PendingContent,
): LocalResult {
  const { path, expect, parents, attributes, extended = [] } = operation;
  const { contentId, ino, baseContentId } = content;
  const dentry = resolveDentry(tree, path);
  if (!isDentry(dentry)) return dentry;
  const { node } = dentry;
  if (ino !== undefined && node?.ino !== ino) return refused('changed', path);
  if (node?.info.kind === 'directory') return refused('is-a-directory', path);
  const isLocal = node === undefined || (node.info.kind === 'file' && !hasExternalLinks(node));
  if (!isLocal || parents === 'make' || (baseContentId !== undefined && node?.info.contentId !== baseContentId))
    return needsTrackers;
  const refusal = checkPrecondition(expect, node, path);
  if (refusal !== undefined) return refusal;
  const after = extendedAfter(node?.info.extended, extended, path);
  if ('ok' in after) return after;
  const body = withOlderStamp(content.body, node?.body);
  // Set the time explicitly: this change may be merged with a later change of the group, which has a different time.
  const newAttributes = { mtimeMs: context.wallMs, ...attributes };
  const queued: GroupedOperation = {
    kind: 'publish',
    path,
    content: contentOf(body),
    attributes: newAttributes,
    parents,
    ...(extended.length === 0 ? {} : { extended }),
    ...(node === undefined ? { expect: { kind: 'absent' } as const } : {}),
  };
  const before = node?.info ?? { mode: defaultMode, ...ownerIn(tree, dentry.directory) };
  const { mode = before.mode, uid = before.uid, gid = before.gid, mtimeMs } = newAttributes;
  const bytes = body instanceof Uint8Array ? body.length : body.content.bytes;
  if (node !== undefined && tree.budget?.reserveGrowth(node.info, bytes) === false) return needsTrackers;
  const holes = body instanceof Uint8Array ? undefined : holesOf(body.manifest.entries);
  // The fields are listed, in the order that `createNode` gives them, because spreading large objects is slow.
  const info = { mtimeMs, kind: 'file', mode, uid, gid, bytes, contentId, ...after, ...holes } as const;
  const applied =
    node === undefined
      ? createNode(tree, dentry, { operation: queued, info }, context)
      : recordWrite(node, queued, context);
  if (!('outcome' in applied)) return applied;
  if (node !== undefined) {
    const { links, retention } = node.info;
    node.info = {
      ino: node.ino,
      version: context.version,
      links,
      ctimeMs: context.wallMs,
      ...info,
      ...(retention && { retention }),
    };
  }
  if (applied.change !== undefined) applied.change.node.body = body;
  return { ...applied, outcome: { contentId, ...applied.outcome } };
}

export function contentOf(body: PendingBody): FileContent {
  return body instanceof Uint8Array ? { kind: 'inline', bytes: body } : body.content;
}

/** A version may share chunks with an uncommitted version, and only the older stamp covers those chunks. */
function withOlderStamp(body: PendingBody, before: PendingBody | undefined): PendingBody {
  if (body instanceof Uint8Array || before === undefined || before instanceof Uint8Array) return body;
  const stamp = Math.min(body.content.stamp, before.content.stamp) as LogIndex;
  return { ...body, content: { ...body.content, stamp } };
}

export function setAttributes(
  tree: TreeCache,
  { path, change, expect }: OperationOfKind<'set-attributes'>,
  context: ChangeContext,
): LocalResult {
  const dentry = resolveExisting(tree, path);
  if (!isDentry(dentry)) return dentry;
  const { node } = dentry;
  if (hasExternalLinks(node)) return needsTrackers;
  const refusal = checkPrecondition(expect, node, path);
  if (refusal !== undefined) return refusal;
  const { movedMs: _, ...info } = node.info;
  node.info = { ...info, ...change, ctimeMs: context.wallMs, version: context.version };
  if (change.mtimeMs !== undefined) node.mtimeChanged = context.number;
  return recordWrite(node, { kind: 'set-attributes', path, change, follow: 'never' }, context);
}

export function setExtended(
  tree: TreeCache,
  { path, name, value, expect }: OperationOfKind<'set-extended'>,
  context: ChangeContext,
): LocalResult {
  const dentry = resolveExisting(tree, path);
  if (!isDentry(dentry)) return dentry;
  const { node } = dentry;
  if (hasExternalLinks(node)) return needsTrackers;
  const refusal = checkPrecondition(expect, node, path);
  if (refusal !== undefined) return refusal;
  const { extended: before, movedMs: _, ...info } = node.info;
  if (value === undefined && before?.some((each) => each.name === name) !== true) return refused('no-attribute', path);
  const change = value === undefined ? { name } : { name, value };
  const after = extendedAfter(before, [change], path);
  if ('ok' in after) return after;
  node.info = { ...info, ...after, ctimeMs: context.wallMs, version: context.version };
  return recordWrite(node, { kind: 'set-extended', path, ...change, follow: 'never' }, context);
}

function extendedAfter(
  before: readonly ExtendedAttribute[] = [],
  changes: readonly ExtendedChange[],
  path: string,
): Pick<NodeInfo, 'extended'> | FailedOutcome {
  if (before.length + changes.length === 0) return {};
  const next = new Map(before.map((each) => [each.name, each]));
  for (const { name, value } of changes) {
    if (value === undefined) next.delete(name);
    else next.set(name, { name, value });
  }
  const extended = [...next.values()].sort((left, right) => (left.name < right.name ? -1 : 1));
  const bytes = extended.reduce((sum, { name, value }) => sum + encodeUtf8(name).length + (value.length / 4) * 3, 0);
  const isFull =
    bytes > limits.extendedBytesMax || (extended.length > limits.extendedCountMax && extended.length > before.length);
  if (changes.length > 0 && isFull) return refused('attributes-full', path);
  return extended.length === 0 ? {} : { extended };
}
