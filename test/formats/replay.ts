// Applies a recorded log to an empty state at a given format level, and notes the state hash after each entry.

import { crc32c } from '../../src/base/crc32c.ts';
import type { LogIndex } from '../../src/base/ids.ts';
import { applyEntry } from '../../src/storage/meta/core/apply.ts';
import { decodeEntry } from '../../src/storage/meta/core/codec/command-codec.ts';
import { encodeOutcomes } from '../../src/storage/meta/core/codec/outcome-codec.ts';
import type { Entry } from '../../src/storage/meta/core/command.ts';
import { Draft } from '../../src/storage/meta/core/draft.ts';
import { toBytes } from '../../src/storage/meta/core/records/key.ts';
import { changeRow, emptySums, totalBytes } from '../../src/storage/meta/core/state-hash.ts';
import { sha256 } from '../meta/state-world.ts';

export function decodeLog(log: readonly string[]): readonly Entry[] {
  return log.map((data) => decodeEntry(Buffer.from(data, 'base64')));
}

/**
 * Returns the final state hash, and a byte for each entry that locates a difference. These bytes also cover the
 * outcomes of batches without a session, which a session would have stored.
 */
export function replay(log: readonly Entry[], level: number): { readonly hash: string; readonly steps: Uint8Array } {
  const [rows, sums] = [new Map<string, Uint8Array | undefined>(), emptySums()];
  const draft = new Draft({ get: (key) => rows.get(key) }, 1);
  let outcomesSum = 0;
  let changesSum = 0;
  const steps = Uint8Array.from(log, (recorded, at) => {
    const commands = recorded.commands.map((command) => (command.kind === 'found' ? { ...command, level } : command));
    const applying = applyEntry(draft, { index: (at + 1) as LogIndex, entry: { ...recorded, commands } }, sha256);
    let step = applying.next();
    while (!step.done) step = applying.next();
    for (const result of step.value)
      if (result.kind === 'batch') outcomesSum += crc32c(encodeOutcomes(result.outcomes) ?? new Uint8Array(0));
    for (const change of draft.changes()) {
      changesSum += changeRow(sums, toBytes(change.key), change) + crc32c(change.after ?? new Uint8Array(0));
      rows.set(change.key, change.after);
    }
    draft.settle();
    return (outcomesSum + changesSum) % 256;
  });
  return { hash: `${Buffer.from(totalBytes(sums)).toString('hex')} ${outcomesSum}`, steps };
}
