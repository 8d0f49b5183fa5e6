// Extended attributes of a node: a short list in its inode, in order of names, versioned with it and bounded together.

import { fromBase64 } from '../../../../base/base64.ts';
import { limits } from '../../../../base/limits.ts';
import type { ExtendedAttribute } from '../../../../model/extended-attribute.ts';
import type { ExtendedChange, Operation, Outcome } from '../../../../model/operation.ts';
import { checkExpect } from './attributes.ts';
import { type Context, refusal } from '../context.ts';
import { mustInode, putInode } from '../history/history.ts';
import { utf8 } from '../records/key.ts';
import { isWellFormed } from '../../../../base/utf8.ts';
import { inoOf, mustResolve } from './resolve.ts';
import { afterSetAttribute } from '../s3/system-attributes.ts';
import { checkAttributeChange } from '../s3/object-lock.ts';

type Attributes = readonly ExtendedAttribute[];

export function setExtended(context: Context, operation: Extract<Operation, { kind: 'set-extended' }>): Outcome {
  const { path, name, value } = operation;
  const ino = inoOf(mustResolve(context.draft, path, operation.follow));
  checkExpect(context, operation.expect, { ino, path });
  const inode = mustInode(context, ino);
  const { extended = [], ...rest } = inode;
  if (value === undefined && !extended.some((each) => each.name === name)) throw refusal('no-attribute', { path, name });
  const next = changed(context, extended, { path, changes: [operation] });
  checkAttributeChange(context, ino, { before: inode, after: { extended: next } });
  putInode(context, ino, { ...rest, ...(next.length === 0 ? {} : { extended: next }), ctimeMs: context.wallMs }, 'shared');
  afterSetAttribute(context, ino, name);
  return { ok: true, index: context.index, ino, version: context.index };
}

/** Of a file that is published: those of the version that it replaces, changed as the operation says. Undefined when there are none. */
export function extendedAfter(context: Context, before: Attributes | undefined, { path, extended }: Extract<Operation, { kind: 'publish' }>): Attributes | undefined {
  if (extended === undefined) return before;
  const next = changed(context, before ?? [], { path, changes: extended });
  return next.length === 0 ? undefined : next;
}

/** Of two changes of one attribute the later one counts. */
function changed(context: Context, before: Attributes, { path, changes }: { readonly path: string; readonly changes: readonly ExtendedChange[] }): Attributes {
  const next = new Map(before.map((each) => [each.name, each]));
  for (const { name, value } of changes) {
    if (value === undefined) next.delete(name);
    else next.set(name, checked({ name, value }, path));
  }
  const attributes = [...next.values()].sort((left, right) => (left.name < right.name ? -1 : 1));
  const [bytesMax, countMax] = context.level >= 2 ? [limits.extendedBytesMax, limits.extendedCountMax] : [limits.extendedBytesMaxBefore2, Infinity];
  const isCrowded = attributes.length > countMax && attributes.length > before.length;
  if (isCrowded || attributes.reduce((sum, each) => sum + sizeOf(each), 0) > bytesMax) throw refusal('attributes-full', { path, name: changes.at(-1)?.name });
  return attributes;
}

function checked(attribute: ExtendedAttribute, path: string): ExtendedAttribute {
  const { name, value } = attribute;
  if (name === '' || name.includes('\0') || !isWellFormed(name) || utf8(name).length > limits.nameBytesMax) throw refusal('invalid-name', { path, name: 'of an extended attribute' });
  if (fromBase64(value) === undefined) throw refusal('bad-request', { reason: 'value of an extended attribute is not base64' });
  return attribute;
}

function sizeOf({ name, value }: ExtendedAttribute): number {
  return utf8(name).length + (value.length / 4) * 3;
}
