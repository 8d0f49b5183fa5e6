import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { emptyBytes } from '../../../src/base/bytes.ts';
import { checkPromise, InvariantChecker } from './invariants.ts';
import { makeMessage } from '../../../src/raft/core/message.ts';
import type { ObservedNode } from './observed-node.ts';
import type { Entry } from '../../../src/raft/core/types.ts';

/** A follower in term 1 whose log, all of it durable, holds entries of these terms from index 1 on. */
function node(id: number, terms: readonly number[], fields: Partial<ObservedNode> = {}): ObservedNode {
  const entries = terms.map((term, i): Entry => ({ term, index: i + 1, type: 'normal', data: emptyBytes }));
  const log = { boundary: { index: 0, term: 0 }, entries };
  return {
    id, role: 'follower', term: 1, commit: 0, applied: 0, voters: { incoming: [1, 2, 3], outgoing: [] }, log,
    durable: { term: 1, vote: 0, commit: 0, log, snapshot: 0 }, ...fields,
  };
}

const alone = { voters: { incoming: [1], outgoing: [] } };

function seeing(...looks: readonly (readonly ObservedNode[])[]): () => void {
  const checker = new InvariantChecker();
  return () => looks.forEach((nodes) => checker.check(nodes));
}

test('two leaders of one term are noticed, also when the first is gone', () => {
  assert.throws(seeing([node(1, [], { role: 'leader' }), node(2, [])], [node(1, []), node(2, [], { role: 'leader' })]), /election safety: 1 and 2 led term 1/);
});

test('logs that agree on a place agree on everything before it', () => {
  assert.throws(seeing([node(1, [1, 2]), node(2, [2, 2])]), /log matching: 1 and 2 differ at index 1/);
});

test('another entry at a committed index is noticed, also when nobody remembers the first', () => {
  const [first, second, third] = [node(1, [1], { commit: 1 }), node(2, [1]), node(3, [1])];
  const replaced = { ...node(1, [2], { commit: 1, term: 2 }), id: 3 };
  assert.throws(seeing([first, second, third], [second, replaced]), /state machine safety: 3 differs at committed index 1/);
});

test('a leader without an entry that an earlier term committed is noticed', () => {
  const nodes = [node(1, [1], { commit: 1 }), node(2, [1]), node(3, [], { role: 'leader', term: 2 })];
  assert.throws(seeing(nodes), /leader completeness: 3 leads term 2 without index 1/);
});

test('what is committed and on the disks of a minority is noticed', () => {
  const unwritten = node(1, []).durable;
  assert.throws(seeing([node(1, [1], { commit: 1, applied: 1, durable: unwritten }), node(2, [1]), node(3, [])]), /committed entries survive: 1 could be elected/);
  seeing([node(1, [1], { commit: 1, applied: 1 }), node(2, [1]), node(3, [])])();
});

test('a vote that a crash took back is noticed when it is given again', () => {
  const voting = (vote: number): ObservedNode => node(1, [], { ...alone, durable: { ...node(1, []).durable, vote } });
  assert.throws(seeing([voting(2)], [voting(0)]), /one vote per term: 1 voted for 2 and then for 0 in term 1/);
});

test('a cursor that falls is noticed, unless the node was restarted', () => {
  const [before, after] = [node(1, [1], { ...alone, commit: 1 }), node(1, [1], alone)];
  assert.throws(seeing([before], [after]), /monotone commit/);
  const checker = new InvariantChecker();
  checker.check([before]);
  checker.restarted(1);
  checker.check([after]);
});

test('a promise that is not on the disk is noticed; one of an earlier term binds nobody any more', () => {
  const { durable } = node(1, [1]);
  const vote = makeMessage('MsgVoteResp', { from: 1, to: 2, term: 1 });
  assert.throws(() => checkPromise(vote, durable), /promises are durable: 1 voted for 2/);
  checkPromise(vote, { ...durable, vote: 2 });
  checkPromise(vote, { ...durable, term: 2 });
  checkPromise({ ...vote, reject: true }, durable);
  const acknowledgement = makeMessage('MsgAppResp', { from: 1, to: 2, term: 1, index: 2 });
  assert.throws(() => checkPromise(acknowledgement, durable), /promises are durable: 1 acknowledged index 2/);
  checkPromise({ ...acknowledgement, index: 1 }, durable);
  const request = makeMessage('MsgVote', { from: 1, to: 2, term: 2, index: 2, logTerm: 1 });
  assert.throws(() => checkPromise(request, durable), /promises are durable: 1 asks for votes with a log up to index 2/);
  checkPromise({ ...request, index: 1 }, durable);
});

test.run();
