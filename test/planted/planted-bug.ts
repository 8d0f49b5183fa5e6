// A planted bug is data: one change of one production file, and who is to notice it. The change is made to a copy in memory while a
// detector is bundled; the tree is never touched. Its text must occur exactly once, so that the table cannot rot unnoticed.

import { readFileSync } from 'node:fs';
import type { DetectorName } from './detector.ts';

export interface PlantedBug {
  readonly id: string;
  /** Row of the known mistakes (src/raft/DESIGN.md); bugs of our own have none. */
  readonly pitfall?: `P${number}`;
  /** What the altered program does, in one sentence. */
  readonly what: string;
  readonly file: `src/${string}.ts`;
  readonly find: string;
  readonly replace: string;
  /** Tried in this order until one notices it. */
  readonly detectors: readonly DetectorName[];
}

/** The altered text of the bug's file. Throws when the text to find is not there exactly once. */
export function alteredText(bug: PlantedBug): string {
  const text = readFileSync(bug.file, 'utf8');
  const places = text.split(bug.find).length - 1;
  if (places !== 1) throw new Error(`planted bug ${bug.id}: its find text must occur once in ${bug.file}, but occurs ${places} times; update test/planted/bugs`);
  return text.replace(bug.find, () => bug.replace);
}
