// Cuts a list of operations into batches that fit the bounds of one log entry. The cut keeps the order.
// Sizes are upper estimates: a batch may be smaller than it could be, never larger than a tracker takes.

import { unreachable } from '../../base/assert.ts';
import { limits } from '../../base/limits.ts';
import type { Operation } from '../../model/operation.ts';

export interface BatchBounds {
  readonly operations: number;
  readonly bytes: number;
  readonly chunkRefs: number;
}

/** What a batch of the client may hold; a little below the entry's own bounds, for its header and estimates. */
export const batchBounds: BatchBounds = {
  operations: limits.entryCommandsMax,
  bytes: Math.floor(limits.entryBytesMax * 0.9),
  chunkRefs: limits.entryChunkRefsMax,
};

/** Every operation lands in one batch; one that exceeds a bound alone gets a batch of its own and the tracker's refusal. */
export function splitOperations(operations: readonly Operation[], bounds: BatchBounds = batchBounds): readonly (readonly Operation[])[] {
  const batches: Operation[][] = [];
  let batch: Operation[] = [];
  let bytes = 0;
  let chunkRefs = 0;
  let count = 0;
  for (const operation of operations) {
    const size = sizeOf(operation);
    const full = count + size.operations > bounds.operations || bytes + size.bytes > bounds.bytes || chunkRefs + size.chunkRefs > bounds.chunkRefs;
    if (full && batch.length > 0) {
      batches.push(batch);
      batch = [];
      bytes = 0;
      chunkRefs = 0;
      count = 0;
    }
    batch.push(operation);
    bytes += size.bytes;
    chunkRefs += size.chunkRefs;
    count += size.operations;
  }
  if (batch.length > 0) batches.push(batch);
  return batches;
}

export function bytesOf(operations: readonly Operation[]): number {
  return operations.reduce((sum, operation) => sum + sizeOf(operation).bytes, 0);
}

/** Fixed fields, ids and lengths of any operation. */
const headBytes = 128;
const manifestEntryBytes = 42;
const pageNameBytes = 34;
const bytesPerUnit = 3;

interface OperationSize {
  readonly operations: number;
  readonly bytes: number;
  readonly chunkRefs: number;
}

const nothing: OperationSize = { operations: 0, bytes: 0, chunkRefs: 0 };

function sizeOf(operation: Operation): OperationSize {
  switch (operation.kind) {
    case 'publish': return sizeOfPublish(operation);
    case 'together': return operation.operations.map(sizeOf).reduce(sumOf, nothing);
    case 'stage': return { operations: 1, bytes: headBytes + operation.entries.length * manifestEntryBytes, chunkRefs: operation.entries.length };
    case 'rename':
    case 'copy':
    case 'link': return plain(operation.from.length + operation.to.length);
    case 'symlink': return plain(operation.path.length + operation.target.length);
    case 'make-directory':
    case 'remove':
    case 'set-attributes':
    case 'set-policy':
    case 'set-quota':
    case 'set-retention':
    case 'take-lock':
    case 'take-lease':
    case 'drop-lock': return plain(operation.path.length);
    case 'set-extended': return plain(operation.path.length + operation.name.length + (operation.value?.length ?? 0));
    case 'edit-lock': return plain(operation.path.length + JSON.stringify(operation.step).length);
    case 'attach': return plain(operation.path.length);
    case 'copy-node': return plain(operation.into?.name.length ?? 0);
    case 'make-snapshot':
    case 'drop-snapshot': return plain(operation.name.length);
    case 'journal': return plain(operation.record.length / 2 + (operation.file?.path.length ?? 0));
    case 'take-back':
    case 'renew-lease':
    case 'drop-lease':
    case 'open-upload':
    case 'close-upload': return plain(0);
    default: return unreachable(operation);
  }
}

function sumOf(left: OperationSize, right: OperationSize): OperationSize {
  return { operations: left.operations + right.operations, bytes: left.bytes + right.bytes, chunkRefs: left.chunkRefs + right.chunkRefs };
}

function plain(units: number): OperationSize {
  return { operations: 1, bytes: headBytes + units * bytesPerUnit, chunkRefs: 0 };
}

function sizeOfPublish(operation: Extract<Operation, { kind: 'publish' }>): OperationSize {
  const { content } = operation;
  const extended = (operation.extended ?? []).reduce((sum, { name, value = '' }) => sum + headBytes + name.length * bytesPerUnit + value.length, 0);
  const base = headBytes + operation.path.length * bytesPerUnit + extended;
  if (content.kind === 'inline') return { operations: 1, bytes: base + content.bytes.length, chunkRefs: 0 };
  if (content.kind === 'bundled') return { operations: 1, bytes: base + manifestEntryBytes, chunkRefs: 1 };
  let entries = 0;
  let names = 0;
  for (const page of content.pages) {
    if (page.kind === 'carried') entries += page.entries.length;
    else names += 1;
  }
  return { operations: 1, bytes: base + entries * manifestEntryBytes + names * pageNameBytes, chunkRefs: entries + names };
}
