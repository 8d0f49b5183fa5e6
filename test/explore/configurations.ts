// The configurations that `npm run prove -- explore` goes through, each with the largest bounds that are exhausted in a minute or so.
// Each shows something that the others leave out.

import { emptyBytes } from '../../src/base/bytes.ts';
import type { Configuration } from './configuration.ts';

const always = Infinity;
/** Elections, proposals and crashes, as many as the bounds let in. */
const life = { campaign: always, propose: always, restart: always } as const;
const beating = { ...life, tick: always } as const;
/** Writes of one node take their time, and a crash loses what is not done. */
const slowDisk = { options: { asyncStorageWrites: true }, deferred: ['append'], slow: 1 } as const;
/** Time passes tick by tick: a leader is trusted for two, a follower campaigns after three. */
const quorumCheck = { preVote: true, checkQuorum: true, electionTick: 2 } as const;

export const configurations: readonly Configuration[] = [
  { name: 'elections', nodes: 3, terms: 3, entries: 3, messages: 2, duplicates: 'any', moves: life },
  { name: 'heartbeats', nodes: 3, terms: 2, entries: 2, messages: 2, duplicates: 'any', moves: beating },
  { name: 'slow-disk', nodes: 3, terms: 2, entries: 1, messages: 2, duplicates: 'any', moves: life, ...slowDisk },
  { name: 'two-slow-disks', nodes: 2, terms: 2, entries: 2, messages: 2, duplicates: 'any', moves: beating, ...slowDisk, slow: 2 },
  // Entries are replaced while they are still being written.
  { name: 'overwrites', nodes: 3, terms: 4, entries: 0, messages: 1, duplicates: 'any', moves: life, logs: [[2], [3], []], ...slowDisk },
  // Many inputs before each Ready.
  { name: 'batches', nodes: 3, terms: 2, entries: 1, messages: 1, duplicates: 'any', moves: life, options: { asyncStorageWrites: true }, deferred: ['ready'] },
  { name: 'pre-vote', nodes: 3, terms: 3, entries: 2, messages: 1, duplicates: 'any', moves: life, options: { preVote: true } },
  {
    name: 'quorum-check', nodes: 3, terms: 2, entries: 1, messages: 1, duplicates: 'any', moves: { propose: always, restart: always, tick: always },
    options: quorumCheck,
  },
  // What trackers run with (`make-core.ts`).
  {
    name: 'production', nodes: 3, terms: 1, entries: 1, messages: 1, duplicates: 'any', moves: { propose: always, restart: always, tick: always },
    ...slowDisk, options: { ...quorumCheck, asyncStorageWrites: true },
  },
  // An entry of an earlier term may reach a majority and still be replaced, when messages and windows are small.
  {
    name: 'figure-8', nodes: 3, terms: 4, entries: 3, messages: 1, duplicates: 'any', moves: beating, logs: [[2], [3], []],
    options: { maxSizePerMsg: 1, maxInflightMsgs: 1 },
  },
  { name: 'reads', nodes: 3, terms: 2, entries: 0, messages: 2, duplicates: 'none', moves: { campaign: always, restart: always, read: 2 } },
  { name: 'transfer', nodes: 3, terms: 3, entries: 2, messages: 1, duplicates: 'any', moves: { ...life, transfer: 2 } },
  { name: 'snapshots', nodes: 3, terms: 3, entries: 2, messages: 1, duplicates: 'any', moves: { ...life, compact: always, report: always } },
  // Node 4 takes the place of node 3, by a joint configuration that is left by itself. Applying takes its time.
  {
    name: 'replace', nodes: 4, voters: 3, terms: 2, entries: 2, messages: 1, duplicates: 'any', moves: { campaign: always, restart: always, reconfigure: 2 },
    options: { asyncStorageWrites: true }, deferred: ['apply'],
    changes: [{ kind: 'conf-change-v2', transition: 'auto', changes: [{ type: 'add-node', nodeId: 4 }, { type: 'remove-node', nodeId: 3 }], context: emptyBytes }],
  },
];
