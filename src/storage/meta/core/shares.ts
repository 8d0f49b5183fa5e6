// The key that links to gateways are signed with. There is one at a time: a new one ends every link that the old one signed.

import { DecodeError } from '../../../base/codec.ts';
import type { CommandResult, SystemCommand } from './command.ts';
import { type Context, refusal } from './context.ts';
import { readHexField, writeHex } from './records/record-parts.ts';
import { factTable } from './records/records-facts.ts';

export interface ShareKey {
  /** How many keys there were, this one included: links name it. */
  readonly number: number;
  /** 64 hex digits, from the operating system of the leader that proposed it. No answer, log line or metric has it. */
  readonly secret: string;
}

export const shareKeyFact = factTable<ShareKey>(
  12,
  (writer, row) => writeHex(writer.varint(row.number), row.secret),
  (reader) => {
    const number = reader.varint();
    if (number === 0) throw new DecodeError('key number must be at least 1');
    return { number, secret: readHexField(reader, 32) };
  },
);

/** Of several leaders or requests that want a new key in place of the same one, the first gets it. */
export function renewShareKey({ draft }: Context, command: Extract<SystemCommand, { kind: 'renew-share-key' }>): CommandResult {
  const number = draft.get(shareKeyFact, 'only')?.number ?? 0;
  if (number !== command.replaces) throw refusal('precondition-failed', { number });
  draft.put(shareKeyFact, 'only', { number: number + 1, secret: command.secret });
  return { kind: 'done' };
}
