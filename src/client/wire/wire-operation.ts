// Converts operations to their wire format: inline bytes become base64, and everything else is unchanged.

import type { Operation, SingleOperation } from '../../model/operation.ts';
import { encodeJsonBytes } from '../../protocol/json-body.ts';
import type { WireOperation, WireSingleOperation } from '../../protocol/operation-api.ts';

export function toWireOperation(operation: Operation): WireOperation {
  return operation.kind === 'together'
    ? { ...operation, operations: operation.operations.map(toWireSingle) }
    : toWireSingle(operation);
}

function toWireSingle(operation: SingleOperation): WireSingleOperation {
  if (operation.kind === 'journal') {
    const { record, ...target } = operation;
    return { ...target, base64: encodeJsonBytes(record) };
  }
  if (operation.kind !== 'publish') return operation;
  const { content } = operation;
  if (content.kind !== 'inline') return { ...operation, content };
  const { bytes, ...rest } = content;
  return { ...operation, content: { ...rest, base64: encodeJsonBytes(bytes) } };
}
