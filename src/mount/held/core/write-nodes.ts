// Validates changes to content and attributes as the trackers would, and applies them to the known tree.

import type { ContentId, Ino, LogIndex, WallMillis } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import { encodeUtf8 } from '../../../base/utf8.ts';
import type { ExtendedAttribute } from '../../../model/extended-attribute.ts';
import type { NodeInfo } from '../../../model/node-info.ts';
import type { ExtendedChange, FileContent, GroupedOperation } from '../../../model/operation.ts';
import {
  elsewhere,
  isSpot,
  type Of,
  type Performed,
  placeOf,
  thereAt,
  type Turn,
  unexpected,
  written,
} from './judge.ts';
import { type HeldBody, isShared, type KnownTree, type Refused, refused } from './known-tree.ts';
import { makeNode, ownerIn } from './make-nodes.ts';

/** Bytes that a program wrote. */
export interface HeldContent {
  readonly body: HeldBody;
  readonly contentId: ContentId;
  /** The path must resolve to this inode. */
  readonly ino?: Ino | undefined;
  /** The content that the write is based on. The file must still have it. */
  readonly over?: ContentId | undefined;
  /** When the program wrote the bytes. Defaults to the current time. */
  readonly doneMs?: WallMillis | undefined;
}

const newMode = 0o644;

export function publish(tree: KnownTree, operation: Of<'publish'>, turn: Turn, content: HeldContent): Performed {
  const { path, expect, parents, attributes, extended = [] } = operation;
  const { contentId, ino, over } = content;
  const spot = placeOf(tree, path);
  if (!isSpot(spot)) return spot;
  const { node } = spot;
  if (ino !== undefined && node?.ino !== ino) return refused('changed', path);
  if (node?.info.kind === 'directory') return refused('is-a-directory', path);
  const isOurs = node === undefined || (node.info.kind === 'file' && !isShared(node));
  if (!isOurs || parents === 'make' || (over !== undefined && node?.info.contentId !== over)) return elsewhere;
  const refusal = unexpected(expect, node, path);
  if (refusal !== undefined) return refusal;
  const after = extendedAfter(node?.info.extended, extended, path);
  if ('ok' in after) return after;
  const body = withOlderStamp(content.body, node?.body);
  // Set the time explicitly: this change may be merged with a later change of the group, which has a different time.
  const facts = { mtimeMs: turn.wallMs, ...attributes };
  const told: GroupedOperation = {
    kind: 'publish',
    path,
    content: contentOf(body),
    attributes: facts,
    parents,
    ...(extended.length === 0 ? {} : { extended }),
    ...(node === undefined ? { expect: { kind: 'absent' } as const } : {}),
  };
  const before = node?.info ?? { mode: newMode, ...ownerIn(tree, spot.directory) };
  const { mode = before.mode, uid = before.uid, gid = before.gid, mtimeMs } = facts;
  const bytes = body instanceof Uint8Array ? body.length : body.content.bytes;
  // The fields are listed, in the order that `createNode` gives them, because spreading large objects is slow.
  const info = { mtimeMs, kind: 'file', mode, uid, gid, bytes, contentId, ...after } as const;
  const done = node === undefined ? makeNode(tree, spot, { operation: told, info }, turn) : written(node, told, turn);
  if (!('outcome' in done)) return done;
  if (node !== undefined) {
    const { links, retention } = node.info;
    node.info = {
      ino: node.ino,
      version: turn.version,
      links,
      ctimeMs: turn.wallMs,
      ...info,
      ...(retention && { retention }),
    };
  }
  if (done.change !== undefined) done.change.node.body = body;
  return { ...done, outcome: { contentId, ...done.outcome } };
}

export function contentOf(body: HeldBody): FileContent {
  return body instanceof Uint8Array ? { kind: 'inline', bytes: body } : body.content;
}

/** A version may share chunks with an uncommitted version, and only the older stamp covers those chunks. */
function withOlderStamp(body: HeldBody, before: HeldBody | undefined): HeldBody {
  if (body instanceof Uint8Array || before === undefined || before instanceof Uint8Array) return body;
  const stamp = Math.min(body.content.stamp, before.content.stamp) as LogIndex;
  return { ...body, content: { ...body.content, stamp } };
}

export function setAttributes(tree: KnownTree, { path, change, expect }: Of<'set-attributes'>, turn: Turn): Performed {
  const spot = thereAt(tree, path);
  if (!isSpot(spot)) return spot;
  const { node } = spot;
  if (isShared(node)) return elsewhere;
  const refusal = unexpected(expect, node, path);
  if (refusal !== undefined) return refusal;
  node.info = { ...node.info, ...change, ctimeMs: turn.wallMs, version: turn.version };
  if (change.mtimeMs !== undefined) node.timed = turn.number;
  return written(node, { kind: 'set-attributes', path, change, follow: 'never' }, turn);
}

export function setExtended(tree: KnownTree, { path, name, value, expect }: Of<'set-extended'>, turn: Turn): Performed {
  const spot = thereAt(tree, path);
  if (!isSpot(spot)) return spot;
  const { node } = spot;
  if (isShared(node)) return elsewhere;
  const refusal = unexpected(expect, node, path);
  if (refusal !== undefined) return refusal;
  const { extended: before, ...info } = node.info;
  if (value === undefined && before?.some((each) => each.name === name) !== true) return refused('no-attribute', path);
  const change = value === undefined ? { name } : { name, value };
  const after = extendedAfter(before, [change], path);
  if ('ok' in after) return after;
  node.info = { ...info, ...after, ctimeMs: turn.wallMs, version: turn.version };
  return written(node, { kind: 'set-extended', path, ...change, follow: 'never' }, turn);
}

function extendedAfter(
  before: readonly ExtendedAttribute[] = [],
  changes: readonly ExtendedChange[],
  path: string,
): Pick<NodeInfo, 'extended'> | Refused {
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
