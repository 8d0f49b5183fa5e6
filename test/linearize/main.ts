// `npm run linearize -- DIR…`: judges the recorded histories in the given folders and compares with their known verdicts.
// Exit 0: all as known; 1: some verdict is wrong or missing; 2: wrong use.

import { statSync } from 'node:fs';
import { messageOf } from '../../src/base/errors.ts';
import { describeEvidence } from './evidence.ts';
import { type RecordedHistory, recordedHistories } from './recorded.ts';

function main(folders: readonly string[]): number {
  if (folders.length === 0) return misuse('usage: npm run linearize -- DIR…');
  const missing = folders.find((folder) => !statSync(folder, { throwIfNoEntry: false })?.isDirectory());
  if (missing !== undefined) return misuse(`no such directory: ${missing}`);
  const histories = folders.flatMap(recordedHistories);
  if (histories.length === 0) return misuse(`no jepsen/*.log and no kv/*.txt in ${folders.join(', ')}`);
  const failed = histories.filter((history) => !isJudgedRight(history)).length;
  process.stdout.write(`${histories.length - failed} passed, ${failed} failed\n`);
  return failed === 0 ? 0 : 1;
}

function isJudgedRight({ path, expected, judge }: RecordedHistory): boolean {
  const startMs = performance.now();
  try {
    const verdict = judge();
    if (verdict.kind === expected) return true;
    const seconds = ((performance.now() - startMs) / 1000).toFixed(1);
    process.stdout.write(`${path}: ${verdict.kind} after ${seconds} s, but the expected result is ${expected ?? 'unknown (no label)'}\n`);
    if (verdict.kind === 'not-linearizable') process.stdout.write(`${describeEvidence(verdict.at)}\n`);
  } catch (error) {
    // One broken file does not hide what the others say.
    process.stdout.write(`${path}: ${messageOf(error)}\n`);
  }
  return false;
}

function misuse(message: string): number {
  process.stderr.write(`${message}\n`);
  return 2;
}

process.exitCode = main(process.argv.slice(2));
