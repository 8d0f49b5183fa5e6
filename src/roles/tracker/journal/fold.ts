// Folds the records of a stream into their net changes. Throws DecodeError for records that no mount would write,
// before allocating memory for them.

import { DecodeError } from '../../../base/codec.ts';
import { limits } from '../../../base/limits.ts';
import { type FlatPatch, flatten, type PatchStep } from '../../../model/patch.ts';
import { type FileRecord, fileRecord, groupRecord, type JournaledChange } from '../../../protocol/journal-record.ts';

export type FoldedChange = Omit<JournaledChange, 'steps'> & { readonly content: FlatPatch };

export function foldFile(records: readonly Uint8Array[]): FileRecord {
  const decoded = records.map((record) => fileRecord.decode(record));
  const [last, steps] = [decoded.at(-1), decoded.flatMap((record) => record.steps)];
  if (last === undefined || steps.length > limits.journalStepsMax) throw new DecodeError('too many writes');
  return { mtimeMs: last.mtimeMs, steps };
}

/** The group as its holder would have committed it at its last `fsync`. */
export function foldGroup(records: readonly Uint8Array[]): FoldedChange[] {
  const changes = new Map<number, JournaledChange & { readonly steps: PatchStep[] }>();
  for (const { id, change } of records.flatMap((record) => groupRecord.decode(record))) {
    if (change === undefined) {
      changes.delete(id);
      continue;
    }
    const steps = changes.get(id)?.steps ?? [];
    for (const step of change.steps) steps.push(step);
    changes.set(id, { ...change, steps });
  }
  const folded = [...changes.values()].map(({ steps, ...change }) => ({ ...change, content: flatten(steps, 0) }));
  const bytes = folded.reduce((sum, { content }) => sum + content.bytes, 0);
  if (folded.length > limits.togetherOperationsMax || bytes > limits.mountGroupBytesMax)
    throw new DecodeError('the group is too large');
  return folded;
}
