// What tells inputs, views, logs and histories apart; see `words.ts`.

import type { History } from '../doubles/raft/invariants.ts';
import type { ObservedLog, ObservedNode } from '../doubles/raft/observed-node.ts';
import type { Input } from './member.ts';
import type { Words } from './words.ts';

export function writeInput(words: Words, input: Input): void {
  words.text(input.kind);
  switch (input.kind) {
    case 'deliver': return words.message(input.message);
    case 'read': return words.number(input.acknowledged);
    case 'transfer': return words.id(input.to);
    case 'report':
      words.id(input.about);
      words.text(input.outcome);
      return;
    case 'reconfigure':
      words.text(input.change.transition);
      words.list(input.change.changes, ({ type, nodeId }) => {
        words.text(type);
        words.id(nodeId);
      });
      return;
    default:
  }
}

/** All that the safety properties look at. */
export function writeView(words: Words, view: ObservedNode): void {
  words.id(view.id);
  words.flag(view.role === 'leader');
  for (const value of [view.term, view.commit, view.applied, view.durable.term, view.durable.snapshot]) words.number(value);
  words.id(view.durable.vote);
  words.ids(view.voters.incoming);
  words.ids(view.voters.outgoing);
  writeLog(words, view.log);
  writeLog(words, view.durable.log);
}

export function writeLog(words: Words, { boundary, entries }: ObservedLog): void {
  words.number(boundary.index);
  words.number(boundary.term);
  words.list(entries, (entry) => words.entry(entry));
}

export function writeHistory(words: Words, { leaders, committed }: History): void {
  words.number(leaders.size);
  for (const [term, leader] of [...leaders].sort(([left], [right]) => left - right)) {
    words.number(term);
    words.id(leader);
  }
  for (const [, { entry, seenInTerm }] of [...committed].sort(([left], [right]) => left - right)) {
    words.entry(entry);
    words.number(seenInTerm);
  }
}
