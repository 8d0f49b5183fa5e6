// What must be true when everything is calm again: nothing acknowledged is missing on any tracker, all of them are in one state, and
// their logs tell of no failure and of one leader a term.

import { existsSync, readFileSync } from 'node:fs';
import { nodeClock } from '../../src/platform/node-clock.ts';
import { sendWithin } from '../../src/rpc/send-within.ts';
import type { RemoteFiles } from '../../src/client/remote-files.ts';
import { pathTo } from '../../src/protocol/routes.ts';
import type { Send } from '../../src/protocol/send.ts';
import { type StateHashAnswer, stateHashAnswer } from '../../src/protocol/status-api.ts';
import { mustParse } from '../../src/protocol/schema/matches-schema.ts';
import type { Ledger } from './ledger.ts';
import { Patience } from './patience.ts';
import type { TrackerProcess } from './tracker-process.ts';

const shownMax = 5;
const equalMsMax = 60_000;

export async function findLosses(tracker: TrackerProcess, ledger: Ledger, files: RemoteFiles): Promise<readonly string[]> {
  const missing = await ledger.missing(files);
  return missing.length === 0 ? [] : [`${tracker.name} lost ${missing.length} acknowledged files: ${missing.slice(0, shownMax).join(', ')}`];
}

/** At the end of the log as it is now, or behind it: trackers that stand there in the same state applied the same entries. */
export async function compareStates(trackers: readonly TrackerProcess[], send: Send): Promise<{ readonly index: number; readonly problems: readonly string[] }> {
  let end = 0;
  const patience = new Patience(equalMsMax);
  while (!patience.isOver) {
    const all = await Promise.all(trackers.map((tracker) => marksOf(tracker, send)));
    if (end === 0) end = Math.max(...all.map((marks) => marks.at(-1)?.index ?? 0));
    const common = all[0]?.filter((mark) => mark.index >= end && all.every((marks) => marks.some((each) => each.index === mark.index))).at(-1);
    if (common !== undefined) {
      const hashes = all.map((marks) => marks.find((mark) => mark.index === common.index)?.hash);
      const problems = new Set(hashes).size === 1 ? [] : [`states differ at index ${common.index}: ${hashes.join(', ')}`];
      return { index: common.index, problems };
    }
    await new Promise((settle) => setTimeout(settle, 100));
  }
  return { index: 0, problems: [`not all trackers reached index ${end} within ${equalMsMax / 1000} s`] };
}

async function marksOf(tracker: TrackerProcess, send: Send): Promise<StateHashAnswer['marks']> {
  const message = { to: tracker.directUrl, method: 'GET', path: pathTo('stateHash'), headers: {}, body: [] } as const;
  const answer = await sendWithin(message, equalMsMax, { send, clock: nodeClock }, new AbortController().signal);
  return mustParse(answer, stateHashAnswer, tracker.name).marks;
}

const failures = new Set(['bug', 'role.failed', 'raft.failed', 'state.differs', 'process.stop-failed']);

/** What the trackers wrote about themselves. */
export function readLogs(trackers: readonly TrackerProcess[]): { readonly terms: number; readonly problems: readonly string[] } {
  const leaders = new Map<number, string>();
  const problems: string[] = [];
  for (const { name, logFile } of trackers.filter((each) => existsSync(each.logFile))) {
    for (const line of readFileSync(logFile, 'utf8').split('\n')) {
      // The last line of a process that was killed may be half a line.
      if (!line.startsWith('{') || !line.endsWith('}')) continue;
      const { event, role, term, code } = JSON.parse(line) as { readonly event: string; readonly code?: string; readonly role?: string; readonly term?: number };
      if (failures.has(event) && code !== 'member-removed') problems.push(`${name} wrote ${line}`);
      if (event !== 'raft.role-changed' || role !== 'leader' || term === undefined) continue;
      const other = leaders.get(term) ?? name;
      if (other !== name) problems.push(`${other} and ${name} both led term ${term}`);
      leaders.set(term, name);
    }
  }
  return { terms: leaders.size, problems };
}
