// What a leader looks at before it writes a command into the log: that it has a form the codec can write, and what it costs the entry.
// Whether it makes sense is decided in apply; nothing here may be needed for that.

import { unreachable } from '../../../base/assert.ts';
import { isHex } from '../../../base/bytes.ts';
import { limits } from '../../../base/limits.ts';
import type { Ino } from '../../../base/ids.ts';
import type { ManifestEntry } from '../../../model/manifest.ts';
import type { ChangeName } from '../../../model/node-info.ts';
import { type AttributeChange, type Expect, type FileContent, isGrouped, type Operation, singlesOf } from '../../../model/operation.ts';
import type { WriteBackInfo } from '../../../model/tree-lease.ts';
import type { BatchCommand, Command } from './command.ts';
import { refusal } from './context.ts';
import { isWellFormed } from '../../../base/utf8.ts';

/** Shares of an entry: `limits.entryCommandsMax` and `limits.entryChunkRefsMax` bound the sums, `entryBytesMax` the encoded length. */
export interface CommandCost {
  readonly operations: number;
  readonly chunkRefs: number;
}

export function costOf(command: Command): CommandCost {
  if (command.kind === 'relocate') return { operations: 1, chunkRefs: command.files.length };
  if (command.kind !== 'batch') return { operations: 1, chunkRefs: command.kind === 'condemn' ? command.chunks.length : 0 };
  const operations = singlesOf(command.operations);
  return { operations: operations.length, chunkRefs: operations.reduce((sum, operation) => sum + chunkRefsOf(operation), 0) };
}

/** A page that was staged before counts as one: it costs one row. */
function chunkRefsOf(operation: Operation): number {
  if (operation.kind === 'stage') return operation.entries.length;
  if (operation.kind !== 'publish' || operation.content.kind === 'inline') return 0;
  if (operation.content.kind === 'bundled') return 1;
  return operation.content.pages.reduce((sum, page) => sum + (page.kind === 'carried' ? page.entries.length : 1), 0);
}

/** Throws `bad-request` for a batch that has no bytes, `body-too-large` for one that no entry can hold. */
export function checkBatch(batch: BatchCommand): void {
  const { session } = batch;
  must(isHex(batch.operation, 32), 'operation id');
  must(isWellFormed(batch.user), 'user');
  must(batch.holder === undefined || isHex(batch.holder, 32), 'lease holder');
  if (session !== undefined) {
    must(isCount(session.id) && isCount(session.firstSequence + batch.operations.length) && isCount(session.firstUnacked), 'session');
    must(isCount(session.firstSequence) && session.firstUnacked >= 1 && session.firstUnacked <= session.firstSequence, 'sequence numbers');
  }
  const cost = costOf(batch);
  if (cost.operations > limits.entryCommandsMax || cost.chunkRefs > limits.entryChunkRefsMax) {
    throw refusal('body-too-large', { operations: cost.operations, chunkRefs: cost.chunkRefs });
  }
  for (const operation of batch.operations) checkOperation(operation);
}

function checkOperation(operation: Operation): void {
  switch (operation.kind) {
    case 'make-directory': return must(isWellFormed(operation.path) && isCount(operation.mode) && !(operation.implied && operation.inherit), 'directory');
    case 'publish':
      must(isWellFormed(operation.path) && isExpect(operation.expect) && isChange(operation.attributes), 'file');
      must((operation.extended ?? []).every(({ name, value = '' }) => isWellFormed(name) && isWellFormed(value)), 'extended attribute');
      return checkContent(operation.content);
    case 'open-upload':
    case 'close-upload': return must(isHex(operation.upload, 32), 'upload');
    case 'stage':
      must(isHex(operation.upload, 32) && isWellFormed(operation.storageClass) && isCount(operation.stamp), 'staged page');
      return checkEntries(operation.entries);
    case 'rename': return must(isWellFormed(operation.from) && isWellFormed(operation.to) && isExpect(operation.expect), 'rename');
    case 'copy':
    case 'link': return must(isWellFormed(operation.from) && isWellFormed(operation.to), 'copy');
    case 'symlink': return must(isWellFormed(operation.path) && isWellFormed(operation.target), 'symlink');
    case 'remove': return must(isWellFormed(operation.path) && isExpect(operation.expect), 'remove');
    case 'set-attributes': return must(isWellFormed(operation.path) && isExpect(operation.expect) && isChange(operation.change), 'attributes');
    case 'set-policy': return must(isWellFormed(operation.path) && isWellFormed(operation.storageClass ?? ''), 'policy');
    case 'set-quota': {
      const { bytes = 0, inodes = 0 } = operation.quota ?? {};
      return must(isWellFormed(operation.path) && isExpect(operation.expect) && isCount(bytes + 1) && isCount(inodes + 1) && isCount(bytes) && isCount(inodes), 'quota');
    }
    case 'set-retention': {
      const { ageMs = 0, versions = 0 } = operation.retention ?? {};
      return must(isWellFormed(operation.path) && isExpect(operation.expect) && isCount(ageMs + 1) && isCount(versions + 1) && isCount(ageMs) && isCount(versions), 'retention');
    }
    case 'set-extended': return must(isWellFormed(operation.path) && isWellFormed(operation.name) && isWellFormed(operation.value ?? '') && isExpect(operation.expect), 'extended attribute');
    case 'take-lock':
    case 'drop-lock': return must(isWellFormed(operation.path) && isHex(operation.owner, 32), 'lock');
    case 'edit-lock': {
      const { step } = operation;
      const tokens = step.kind === 'heed' ? step.tokens : step.kind === 'break' ? [] : [step.token];
      must(step.kind !== 'take' || (isWellFormed(step.note) && step.note.length <= limits.editLockNoteMax && isCount(step.lastsMs) && step.lastsMs <= limits.editLockMsMax), 'lock');
      return must(isWellFormed(operation.path) && tokens.length <= limits.lockHoldersMax && tokens.every((token) => isHex(token, 32)), 'lock');
    }
    case 'take-lease': return must(isWellFormed(operation.path), 'lease');
    case 'renew-lease': return must(isCount(operation.top) && isCount(operation.granted) && isCount(operation.after ?? 0), 'lease');
    case 'drop-lease': return must(isCount(operation.top), 'lease');
    case 'journal': {
      const { top, granted, file } = operation;
      return must([top, granted, file?.ino ?? 0, file?.version ?? 0].every(isCount) && isWellFormed(file?.path ?? ''), 'journal');
    }
    case 'take-back': return must(isChangeName(operation.change), 'change');
    case 'copy-node': {
      const { source, into } = operation;
      must(isCount(source.ino) && isCount(source.version) && (source.until === undefined || isChangeName(source.until)), 'inode version');
      return must(into === undefined || (isCount(into.directory) && isWellFormed(into.name)), 'target directory or name');
    }
    case 'make-snapshot': return must(isWellFormed(operation.name) && isCount((operation.at ?? 0) + 1), 'snapshot');
    case 'drop-snapshot': return must(isWellFormed(operation.name), 'snapshot');
    case 'together':
      must(operation.operations.length >= 1 && operation.operations.length <= limits.togetherOperationsMax, 'number of operations in a transaction');
      must(operation.operations.every(isGrouped), 'kind of operation in a transaction');
      must(operation.done === undefined || (operation.done.length === operation.operations.length && operation.done.every(isDone)), 'write-back times or inode numbers');
      return operation.operations.forEach(checkOperation);
    case 'attach': return must(isCount(operation.ino) && isWellFormed(operation.path), 'attach');
    default: return unreachable(operation);
  }
}

function checkContent(content: FileContent): void {
  if (content.kind === 'inline') return must(isWellFormed(content.storageClass ?? ''), 'content');
  must(isCount(content.bytes) && isCount(content.chunkBytes) && isCount(content.stamp) && isWellFormed(content.storageClass), 'content');
  if (content.kind === 'bundled') return must(isHex(content.contentId, 64) && isHex(content.bundle.chunk, 64) && isCount(content.bundle.bytes) && isCount(content.offset), 'bundle location');
  must(isHex(content.contentId, 64) && (content.upload === undefined || isHex(content.upload, 32)), 'content id');
  for (const page of content.pages) {
    if (page.kind === 'carried') checkEntries(page.entries);
    else must(isHex(page.page, 64), 'page id');
  }
}

function checkEntries(entries: readonly ManifestEntry[]): void {
  must(entries.length <= limits.pageEntriesMax, 'number of entries in a manifest page');
  for (const entry of entries) must(isCount(entry.bytes) && (entry.kind === 'hole' || isHex(entry.chunk, 64)), 'manifest entry');
}

function isExpect(expect: Expect | undefined): boolean {
  return expect === undefined || expect.kind === 'absent' || (isCount(expect.version) && isCount(expect.ino ?? 0));
}

function isDone({ wallMs, ino = 1 as Ino }: WriteBackInfo): boolean {
  return Number.isSafeInteger(wallMs) && isCount(ino) && ino > 0;
}

function isChangeName(change: ChangeName): boolean {
  return isCount(change.index) && isCount(change.position);
}

function isChange(change: AttributeChange): boolean {
  return [change.mode, change.uid, change.gid, change.mtimeMs].every((value) => value === undefined || Number.isSafeInteger(value));
}

function isCount(value: number): boolean {
  return Number.isSafeInteger(value) && value >= 0;
}

function must(condition: boolean, what: string): void {
  if (!condition) throw refusal('bad-request', { reason: `invalid ${what}` });
}
