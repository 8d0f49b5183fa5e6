// Bytes of user operations inside log entries. Frozen: tags and field order never change, new fields come with a new tag.
// The reader checks form only (hex, tags, lengths); whether an operation makes sense is for apply to say.

import { unreachable } from '../../../../base/assert.ts';
import { type ByteReader, type ByteWriter, DecodeError } from '../../../../base/codec.ts';
import { OffshoreError } from '../../../../base/errors.ts';
import type { Ino, LogIndex, WallMillis } from '../../../../base/ids.ts';
import { blob, count, listOf, maybe, oneOf, struct, text } from '../../../../base/shape.ts';
import {
  type AttributeChange, type Expect, type ExtendedChange, type Follow, type GroupedOperation, isGrouped, isResolving, type JournalOperation, type NodeVersion, type Operation, type OperationKind, type RestoredNode,
} from '../../../../model/operation.ts';
import type { WriteBackInfo } from '../../../../model/tree-lease.ts';
import { readContent, readEntries, writeContent, writeEntries } from './content-codec.ts';
import { readHexField, readQuota, readRetention, readSigned, readSince, readVariant, writeHex, writeQuota, writeRetention, writeSigned, writeSince } from '../records/record-parts.ts';
import { lockModes } from '../records/records-locks.ts';
import { editLockStepShape } from '../claims/edit-lock-shapes.ts';

/** Tags that stand for an option of an operation, or wrap operations. */
const formTags = ['exchange', 'publish-with-attributes', 'without-links', 'together', 'told', 'make-inheriting-directory', 'make-implied-directory', 'witnessed-journal', 'take-quota-lease', 'link-node', 'restore-node'] as const;
type FormTag = (typeof formTags)[number];

export function isFormTag(tag: string): tag is FormTag {
  return formTags.some((each) => each === tag);
}

/** Order is the wire number: append only. A form of an operation that older programs do not know has a tag of its own, because they stop at an unknown tag. */
export const operationTags = [
  'make-directory', 'publish', 'open-upload', 'stage', 'close-upload', 'rename', 'copy', 'symlink', 'remove', 'set-attributes', 'set-policy',
  'set-quota', 'set-extended', 'take-lock', 'drop-lock', 'link',
  'take-back', 'copy-node', 'attach', 'make-snapshot', 'drop-snapshot', 'set-retention',
  'exchange', 'together', 'publish-with-attributes', 'without-links',
  'take-lease', 'renew-lease', 'drop-lease', 'told',
  'edit-lock',
  'make-inheriting-directory', 'make-implied-directory', 'journal', 'witnessed-journal', 'take-quota-lease', 'link-node',
  'restore-node',
] as const satisfies readonly (OperationKind | FormTag)[];

const parentModes = ['must-exist', 'make'] as const;
const replaceModes = ['allowed', 'never'] as const;
const removeWhats = ['file', 'empty-directory', 'tree'] as const;
const followModes = ['final-symlink', 'never'] as const;
const conflictModes = ['refuse', 'overrule'] as const;
const timeModes = ['kept', 'now'] as const;
const journalShape = struct<Omit<JournalOperation, 'kind' | 'witnessed'>>({
  top: count(), granted: count(), file: maybe(struct({ path: text, ino: count(), version: count() })), record: blob,
});
const restoredShape = struct<RestoredNode>({
  uid: count(), gid: count(), mode: count(), marks: listOf(oneOf(['moved', 'unread', 'link'])), place: maybe(struct({ path: text, directory: count<Ino>() })),
});

export function writeOperation(writer: ByteWriter, operation: Operation): void {
  if ('follow' in operation && operation.follow === 'none') writer.u8(operationTags.indexOf('without-links'));
  writer.u8(operationTags.indexOf(tagOf(operation)));
  switch (operation.kind) {
    case 'make-directory':
      writer.text(operation.path).varint(operation.mode).u8(parentModes.indexOf(operation.parents));
      return;
    case 'publish':
      writer.text(operation.path).u8(parentModes.indexOf(operation.parents));
      writeExpect(writer, operation.expect);
      writeAttributes(writer, operation.attributes);
      writeContent(writer, operation.content);
      if (operation.extended !== undefined) writeExtended(writer, operation.extended);
      return;
    case 'together':
      writer.varint(operation.operations.length);
      operation.operations.forEach((each, at) => {
        writeOperation(writer, each);
        const done = operation.done?.[at];
        if (done !== undefined) writeSigned(writer, done.wallMs);
        if (done !== undefined) writer.varint(done.ino ?? 0);
      });
      return;
    case 'open-upload':
    case 'close-upload':
      writeHex(writer, operation.upload);
      return;
    case 'stage':
      writeHex(writer, operation.upload);
      writer.text(operation.storageClass).varint(operation.stamp);
      writeEntries(writer, operation.entries);
      return;
    case 'rename':
      writer.text(operation.from).text(operation.to);
      if (operation.replace !== 'exchange') writer.u8(replaceModes.indexOf(operation.replace));
      writeExpect(writer, operation.expect);
      return;
    case 'copy':
    case 'link':
      writer.text(operation.from).text(operation.to).u8(replaceModes.indexOf(operation.replace));
      return;
    case 'symlink':
      writer.text(operation.path).text(operation.target);
      return;
    case 'remove':
      writer.text(operation.path).u8(removeWhats.indexOf(operation.what));
      writeExpect(writer, operation.expect);
      return;
    case 'set-attributes':
      writer.text(operation.path).u8(followModes.indexOf(storedFollow(operation)));
      writeExpect(writer, operation.expect);
      writeAttributes(writer, operation.change);
      return;
    case 'set-policy':
      writer.text(operation.path).text(operation.storageClass ?? '');
      return;
    case 'set-quota':
      writer.text(operation.path);
      writeExpect(writer, operation.expect);
      writeQuota(writer, operation.quota);
      return;
    case 'set-retention':
      writer.text(operation.path);
      writeExpect(writer, operation.expect);
      writeRetention(writer, operation.retention);
      return;
    case 'set-extended':
      writer.text(operation.path).text(operation.name).u8(followModes.indexOf(storedFollow(operation)));
      writeExpect(writer, operation.expect);
      writer.u8(operation.value === undefined ? 0 : 1).text(operation.value ?? '');
      return;
    case 'take-lock':
    case 'drop-lock':
      writeHex(writer.text(operation.path), operation.owner);
      if (operation.kind === 'take-lock') writer.u8(lockModes.indexOf(operation.mode));
      return;
    case 'edit-lock':
      editLockStepShape.write(writer.text(operation.path), operation.step);
      return;
    case 'take-lease':
      writer.text(operation.path);
      return;
    case 'renew-lease':
      writer.varint(operation.top).varint(operation.granted).varint(operation.after ?? 0);
      return;
    case 'drop-lease':
      writer.varint(operation.top);
      return;
    case 'journal':
      journalShape.write(writer, operation);
      return;
    case 'take-back':
      writeSince(writer, operation.change);
      writer.u8(conflictModes.indexOf(operation.conflicts));
      return;
    case 'copy-node':
      writeVersion(writer, operation.source);
      writer.u8(timeModes.indexOf(operation.times)).u8(operation.into === undefined ? 0 : 1);
      if (operation.into !== undefined) writer.varint(operation.into.directory).text(operation.into.name);
      if (operation.restored !== undefined) restoredShape.write(writer, operation.restored);
      return;
    case 'attach':
      writer.varint(operation.ino).text(operation.path).u8(replaceModes.indexOf(operation.replace));
      return;
    case 'make-snapshot':
      writer.text(operation.name).varint(operation.at === undefined ? 0 : operation.at + 1);
      return;
    case 'drop-snapshot':
      writer.text(operation.name);
      return;
    default: return unreachable(operation);
  }
}

function tagOf(operation: Operation): (typeof operationTags)[number] {
  if (operation.kind === 'rename' && operation.replace === 'exchange') return 'exchange';
  if (operation.kind === 'publish' && operation.extended !== undefined) return 'publish-with-attributes';
  if (operation.kind === 'together' && operation.done !== undefined) return 'told';
  if (operation.kind === 'make-directory' && operation.inherit !== undefined) return 'make-inheriting-directory';
  if (operation.kind === 'make-directory' && operation.implied) return 'make-implied-directory';
  if (operation.kind === 'journal' && operation.witnessed) return 'witnessed-journal';
  if (operation.kind === 'take-lease' && operation.quota !== undefined) return 'take-quota-lease';
  if (operation.kind === 'copy-node' && operation.restored !== undefined) return 'restore-node';
  if (operation.kind === 'copy-node' && operation.link) return 'link-node';
  return operation.kind;
}

/** Behind the tag `without-links` it says nothing. */
function storedFollow({ follow }: { readonly follow: Follow }): (typeof followModes)[number] {
  return follow === 'none' ? 'never' : follow;
}

/** `depth`: an operation of `together` that refuses links is the deepest there is. */
export function readOperation(reader: ByteReader, depth: 0 | 1 | 2 = 0): Operation {
  const kind = operationTags[reader.u8()];
  if (kind === undefined) throw new OffshoreError('version-unsupported', { what: 'log operation' });
  switch (kind) {
    case 'make-directory': return { kind, path: reader.text(), mode: reader.varint(), parents: readVariant(reader, parentModes) };
    case 'make-inheriting-directory': return { kind: 'make-directory', path: reader.text(), mode: reader.varint(), parents: readVariant(reader, parentModes), inherit: 'group' };
    case 'make-implied-directory': return { kind: 'make-directory', path: reader.text(), mode: reader.varint(), parents: readVariant(reader, parentModes), implied: true };
    case 'publish':
    case 'publish-with-attributes': {
      const head = { path: reader.text(), parents: readVariant(reader, parentModes), ...readExpect(reader) };
      const file = { kind: 'publish', ...head, attributes: readAttributes(reader), content: readContent(reader) } as const;
      return kind === 'publish' ? file : { ...file, extended: readExtended(reader) };
    }
    case 'together': return { kind, operations: reader.list(2, () => readGrouped(reader, depth)) };
    case 'told': {
      const told = reader.list(5, () => ({ operation: readGrouped(reader, depth), done: readDone(reader) }));
      return { kind: 'together', operations: told.map((each) => each.operation), done: told.map((each) => each.done) };
    }
    case 'without-links': {
      const operation = readNested(reader, depth);
      if (!isResolving(operation)) throw new DecodeError('the no-follow option requires an operation with a path');
      return { ...operation, follow: 'none' };
    }
    case 'open-upload':
    case 'close-upload': return { kind, upload: readHexField(reader, 16) };
    case 'stage': return {
      kind, upload: readHexField(reader, 16), storageClass: reader.text(), stamp: reader.varint() as LogIndex, entries: readEntries(reader),
    };
    case 'rename': return { kind, from: reader.text(), to: reader.text(), replace: readVariant(reader, replaceModes), ...readExpect(reader) };
    case 'exchange': return { kind: 'rename', from: reader.text(), to: reader.text(), replace: kind, ...readExpect(reader) };
    case 'copy':
    case 'link': return { kind, from: reader.text(), to: reader.text(), replace: readVariant(reader, replaceModes) };
    case 'symlink': return { kind, path: reader.text(), target: reader.text() };
    case 'remove': return { kind, path: reader.text(), what: readVariant(reader, removeWhats), ...readExpect(reader) };
    case 'set-attributes': {
      const head = { path: reader.text(), follow: readVariant(reader, followModes), ...readExpect(reader) };
      return { kind, ...head, change: readAttributes(reader) };
    }
    case 'set-policy': {
      const path = reader.text();
      const storageClass = reader.text();
      return { kind, path, ...(storageClass === '' ? {} : { storageClass }) };
    }
    case 'set-quota': return { kind, path: reader.text(), ...readExpect(reader), ...readQuota(reader) };
    case 'set-retention': return { kind, path: reader.text(), ...readExpect(reader), ...readRetention(reader) };
    case 'set-extended': {
      const head = { path: reader.text(), name: reader.text(), follow: readVariant(reader, followModes), ...readExpect(reader) };
      const change = readVariant(reader, ['remove', 'set'] as const);
      const value = reader.text();
      return { kind, ...head, ...(change === 'remove' ? {} : { value }) };
    }
    case 'take-lock': return { kind, path: reader.text(), owner: readHexField(reader, 16), mode: readVariant(reader, lockModes) };
    case 'drop-lock': return { kind, path: reader.text(), owner: readHexField(reader, 16) };
    case 'edit-lock': return { kind, path: reader.text(), step: editLockStepShape.read(reader) };
    case 'take-lease': return { kind, path: reader.text() };
    case 'take-quota-lease': return { kind: 'take-lease', path: reader.text(), quota: 'enforced' };
    case 'renew-lease': {
      const lease = { kind, top: reader.varint() as Ino, granted: reader.varint() as LogIndex };
      const after = reader.varint();
      return after === 0 ? lease : { ...lease, after: after as Ino };
    }
    case 'drop-lease': return { kind, top: reader.varint() as Ino };
    case 'journal': return { kind, ...journalShape.read(reader) };
    case 'witnessed-journal': return { kind: 'journal', ...journalShape.read(reader), witnessed: true };
    case 'take-back': return { kind, change: readSince(reader), conflicts: readVariant(reader, conflictModes) };
    case 'copy-node':
    case 'restore-node':
    case 'link-node': {
      const head = { kind: 'copy-node', source: readVersion(reader), times: readVariant(reader, timeModes), ...(kind === 'link-node' && { link: true as const }) } as const;
      const copy = { ...head, ...(readVariant(reader, ['top', 'below'] as const) === 'top' ? {} : { into: { directory: reader.varint() as Ino, name: reader.text() } }) };
      return kind === 'restore-node' ? { ...copy, restored: restoredShape.read(reader) } : copy;
    }
    case 'make-snapshot': {
      const name = reader.text();
      const at = reader.varint();
      return { kind, name, ...(at === 0 ? {} : { at: at - 1 as LogIndex }) };
    }
    case 'drop-snapshot': return { kind, name: reader.text() };
    case 'attach': return { kind, ino: reader.varint() as Ino, path: reader.text(), replace: readVariant(reader, replaceModes) };
    default: return unreachable(kind);
  }
}

function readNested(reader: ByteReader, depth: 0 | 1 | 2): Operation {
  if (depth === 2) throw new DecodeError('operations are nested too deeply');
  return readOperation(reader, depth === 0 ? 1 : 2);
}

function readGrouped(reader: ByteReader, depth: 0 | 1 | 2): GroupedOperation {
  const operation = readNested(reader, depth);
  if (!isGrouped(operation)) throw new DecodeError('operation cannot be part of a transaction');
  return operation;
}

function readDone(reader: ByteReader): WriteBackInfo {
  const wallMs = readSigned(reader) as WallMillis;
  const ino = reader.varint();
  return ino === 0 ? { wallMs } : { wallMs, ino: ino as Ino };
}

function writeExtended(writer: ByteWriter, changes: readonly ExtendedChange[]): void {
  writer.varint(changes.length);
  for (const { name, value } of changes) writer.text(name).u8(value === undefined ? 0 : 1).text(value ?? '');
}

function readExtended(reader: ByteReader): ExtendedChange[] {
  return reader.list(3, () => {
    const name = reader.text();
    const change = readVariant(reader, ['remove', 'set'] as const);
    const value = reader.text();
    return change === 'remove' ? { name } : { name, value };
  });
}

function writeVersion(writer: ByteWriter, { ino, version, until }: NodeVersion): void {
  writer.varint(ino).varint(version).u8(until === undefined ? 0 : 1);
  if (until !== undefined) writeSince(writer, until);
}

function readVersion(reader: ByteReader): NodeVersion {
  const head = { ino: reader.varint() as Ino, version: reader.varint() as LogIndex };
  return readVariant(reader, ['present', 'replaced'] as const) === 'present' ? head : { ...head, until: readSince(reader) };
}

function writeExpect(writer: ByteWriter, expect: Expect | undefined): void {
  if (expect === undefined) writer.u8(0);
  else if (expect.kind === 'absent') writer.u8(1);
  else if (expect.ino === undefined) writer.u8(2).varint(expect.version);
  else writer.u8(3).varint(expect.version).varint(expect.ino);
}

function readExpect(reader: ByteReader): { readonly expect?: Expect } {
  const tag = reader.u8();
  switch (tag) {
    case 0: return {};
    case 1: return { expect: { kind: 'absent' } };
    case 2: return { expect: { kind: 'version', version: reader.varint() as LogIndex } };
    case 3: return { expect: { kind: 'version', version: reader.varint() as LogIndex, ino: reader.varint() as Ino } };
    default: throw new DecodeError('unknown precondition');
  }
}

const attributeNames = ['mode', 'uid', 'gid', 'mtimeMs'] as const;

function writeAttributes(writer: ByteWriter, change: AttributeChange): void {
  let flags = 0;
  attributeNames.forEach((name, bit) => {
    if (change[name] !== undefined) flags |= 1 << bit;
  });
  writer.u8(flags);
  for (const name of attributeNames) {
    const value = change[name];
    if (value !== undefined) writeSigned(writer, value);
  }
}

function readAttributes(reader: ByteReader): AttributeChange {
  const flags = reader.u8();
  if (flags >= 1 << attributeNames.length) throw new DecodeError('unknown attribute');
  return {
    ...((flags & 1) === 0 ? {} : { mode: readSigned(reader) }),
    ...((flags & 2) === 0 ? {} : { uid: readSigned(reader) }),
    ...((flags & 4) === 0 ? {} : { gid: readSigned(reader) }),
    ...((flags & 8) === 0 ? {} : { mtimeMs: readSigned(reader) as WallMillis }),
  };
}
