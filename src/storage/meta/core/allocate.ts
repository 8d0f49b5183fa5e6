// Numbers that are handed out once and never again.

import type { Ino } from '../../../base/ids.ts';
import { type Context, refusal } from './context.ts';
import type { Draft } from './draft.ts';
import { allocatorsFact, type AllocatorsFact } from './records/records-facts.ts';

/** For a node that is made now: the next number, or the one that the holder of a lease gave it. */
export function takeIno(context: Context): Ino {
  const { given } = context;
  if (given === undefined) return allocate(context.draft, 'ino') as Ino;
  if (given === 'used') throw refusal('bad-request', { reason: 'one number for several nodes' });
  context.given = 'used';
  return given;
}

/** The next number of its kind, or the first of several. */
export function allocate(draft: Draft, kind: keyof AllocatorsFact, count = 1): number {
  let number = 0;
  draft.update(allocatorsFact, 'only', (next) => {
    number = next[kind];
    const one = (each: keyof AllocatorsFact): number => (each === kind ? count : 0);
    return { ino: next.ino + one('ino'), content: next.content + one('content'), seeder: next.seeder + one('seeder'), job: next.job + one('job') };
  });
  return number;
}
