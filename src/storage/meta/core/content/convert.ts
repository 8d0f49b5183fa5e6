// Conversion: the content of a file version gets another storage class. The bytes are the same, so the version stays what it was: readers,
// preconditions and history see nothing of it. The chunks of the old class go by collection, like any that nobody references.

import type { Command, CommandResult } from '../command.ts';
import { prepareContent, releaseContent } from './contents.ts';
import { type Context, refusal } from '../context.ts';
import { inodeTable } from '../records/records-names.ts';

export function convert(context: Context, { ino, version, content }: Extract<Command, { kind: 'convert' }>): CommandResult {
  const { draft } = context;
  const inode = draft.get(inodeTable, ino);
  if (inode === undefined) throw refusal('not-found', { ino });
  if (inode.kind !== 'file' || inode.body.kind !== 'chunked') throw refusal('not-a-file', { ino });
  if (inode.since.index !== version) throw refusal('precondition-failed', { ino, version: inode.since.index });
  if (inode.contentId !== content.contentId || inode.bytes !== content.bytes) throw refusal('bad-request', { reason: 'the converted content does not match the file', ino });
  const { body } = prepareContent(context, content);
  releaseContent(context, inode.body);
  draft.put(inodeTable, ino, { ...inode, body });
  return { kind: 'done' };
}
