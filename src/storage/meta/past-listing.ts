// What was in a directory, in order of names: present entries and replaced ones, merged a page at a time. However many came and went since, a
// step looks at a bounded number of rows.

import type { Ino } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import { readUtf8, u64, utf8 } from './core/records/key.ts';
import { type Dirent, direntTable, historyOfDirectory, historyTable } from './core/records/records-names.ts';
import { below, direntAt, endOf, mustKnowNames, type PastView } from './past-view.ts';
import { bodyBehind } from './pinned-view.ts';

export interface NamedDirent {
  readonly name: string;
  readonly dirent: Dirent;
}

/** `next` says where to go on if there may be more; few entries, or none, may be found before it. */
export interface PastPage {
  readonly entries: readonly NamedDirent[];
  readonly next?: string;
}

export async function direntsAt(past: PastView, directory: Ino, page: { readonly after?: string; readonly limit: number; readonly prefix?: string }): Promise<PastPage> {
  mustKnowNames(past, directory);
  const found: (readonly [key: string, dirent: Dirent])[] = [];
  const prefix = utf8(page.prefix ?? '');
  let after = page.after === undefined ? undefined : utf8(page.after);
  let isOver = false;
  for (let round = 0; !isOver && found.length <= page.limit && round < limits.pastListRoundsMax; round += 1) {
    const run = await nextRun(past, { directory, prefix, after, rows: page.limit + 1 });
    found.push(...run.found);
    isOver = run.through === undefined;
    after = run.through;
  }
  const entries = found.slice(0, page.limit).map(([key, dirent]) => ({ name: readUtf8(key, 0), dirent }));
  const next = found.length > page.limit ? entries.at(-1)?.name : after === undefined ? undefined : readUtf8(after, 0);
  return { entries, ...(next === undefined ? {} : { next }) };
}

/** A NUL, index and position of its end: what follows the name in the key of a replaced entry. */
const endBytes = 13;

/** What both tables say about the names up to `through`, where the first of them ended its page; without it there are no more. Names as in keys. */
async function nextRun(
  past: PastView, { directory, prefix, after, rows }: { readonly directory: Ino; readonly prefix: string; readonly after: string | undefined; readonly rows: number },
): Promise<{ readonly found: readonly (readonly [key: string, dirent: Dirent])[]; readonly through?: string }> {
  const [now, then] = [u64(directory), historyOfDirectory(directory)];
  const [present, replaced] = await Promise.all([
    past.view.scan(direntTable, { ...below(now + prefix), ...(after === undefined ? {} : { from: bodyBehind(now + after) }) }, rows),
    // Versions of a name begin with a NUL behind it, and no name holds one: this is behind all of them.
    past.view.scan(historyTable, { ...below(then + prefix), ...(after === undefined ? {} : { from: `${then}${after}\x01` }) }, rows),
  ]);
  const found = new Map<string, Dirent>();
  for (const { body, row } of present) if (row.since.index <= past.at) found.set(body.slice(now.length), row);
  for (const { body, row } of replaced) {
    const dirent = endOf(body).index > past.at ? direntTable.decode(row) : undefined;
    if (dirent !== undefined && dirent.since.index <= past.at) found.set(body.slice(then.length, -endBytes), dirent);
  }
  const ends = [
    ...(present.length < rows ? [] : present.slice(-1).map(({ body }) => body.slice(now.length))),
    ...(replaced.length < rows ? [] : replaced.slice(-1).map(({ body }) => body.slice(then.length, -endBytes))),
  ];
  const [through] = ends.sort();
  if (through === undefined) return { found: inOrder(found) };
  // The page may have ended among the versions of this name.
  const last = found.has(through) ? undefined : await direntAt(past, { parent: directory, name: readUtf8(through, 0) });
  if (last !== undefined) found.set(through, last);
  return { found: inOrder(found).filter(([key]) => key <= through), through };
}

function inOrder(found: ReadonlyMap<string, Dirent>): (readonly [string, Dirent])[] {
  return [...found].sort(([left], [right]) => (left < right ? -1 : 1));
}
