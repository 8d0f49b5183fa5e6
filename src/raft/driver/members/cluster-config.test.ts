// The configuration of the cluster: who the ids are, which changes are void, which id comes next.

import * as fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { runs, sequence } from '../../../../test/support/properties.ts';
import { DecodeError } from '../../../base/codec.ts';
import type { Incarnation, NodeId, NodeName } from '../../../base/ids.ts';
import { changeConfiguration, fromConfState, membersOf, toConfState } from '../../core/conf-change.ts';
import type { ConfChangeSingle, ConfChangeV2 } from '../../core/types.ts';
import { afterChange, decodeClusterConfig, decodeNewMembers, encodeClusterConfig, encodeNewMembers, foundingConfig, objection } from './cluster-config.ts';
import type { Member } from './members.ts';

function member(id: number, digit = String(id)): Member {
  return { id: id as NodeId, name: `t${id}` as NodeName, url: `http://t${id}`, incarnation: digit.repeat(32) as Incarnation };
}

function change(changes: ConfChangeV2['changes'], added: readonly Member[] = []): ConfChangeV2 {
  return { kind: 'conf-change-v2', transition: 'auto', changes, context: encodeNewMembers(added) };
}

const founding = foundingConfig([member(1), member(2), member(3)]);
const withFourth = { ...founding.confState, learners: [4] };

test('it comes back from its bytes', () => {
  assert.equal(decodeClusterConfig(encodeClusterConfig(founding)), founding);
});

test('an added member is known and its id is used up', () => {
  const after = afterChange(founding, change([{ type: 'add-learner', nodeId: 4 }], [member(4)]), withFourth);
  assert.equal(after.members.map((found) => found.id), [1, 2, 3, 4]);
  assert.is(after.nextId, 5);
});

test('an id that was given away is void, also after its member left (P27)', () => {
  const added = afterChange(founding, change([{ type: 'add-learner', nodeId: 4 }], [member(4)]), withFourth);
  const removed = afterChange(added, change([{ type: 'remove-node', nodeId: 4 }]), founding.confState);
  assert.is(removed.nextId, 5);
  assert.ok(objection(removed, change([{ type: 'add-learner', nodeId: 4 }], [member(4, 'a')])));
  assert.is(objection(removed, change([{ type: 'add-learner', nodeId: 5 }], [member(5)])), undefined);
});

test('an incarnation takes part once', () => {
  assert.ok(objection(founding, change([{ type: 'add-learner', nodeId: 4 }], [member(4, '2')])));
});

test('an id beyond the next one is void: the largest would leave no next one', () => {
  for (const id of [5, Number.MAX_SAFE_INTEGER - 1]) assert.ok(objection(founding, change([{ type: 'add-learner', nodeId: id }], [member(id, 'a')])));
  assert.throws(() => decodeNewMembers(encodeNewMembers([member(Number.MAX_SAFE_INTEGER, 'a')])), (error: unknown) => error instanceof DecodeError);
});

test('an id that nobody introduced is void', () => {
  assert.ok(objection(founding, change([{ type: 'add-node', nodeId: 9 }])));
});

test('leaving a joint configuration is never void', () => {
  const joint = { ...founding, confState: { ...founding.confState, voters: [1, 2], votersOutgoing: [1, 2, 3] } };
  assert.is(objection(joint, change([])), undefined);
});

test('what the core could not apply is void: an honest leader never proposes it', () => {
  assert.ok(objection(founding, change([])));
  assert.ok(objection(founding, change([{ type: 'remove-node', nodeId: 1 }, { type: 'remove-node', nodeId: 2 }, { type: 'remove-node', nodeId: 3 }])));
});

/** New trackers by how far their ids are from the next one: 0 is what an honest leader draws, -1 what one draws that missed a change. */
const added = fc.array(fc.tuple(fc.constantFrom(0, 0, 0, 0, -1, 1, 2 ** 53 - 20), fc.constantFrom(...'456789abcdef')), { maxLength: 2 });
const single = fc.record<ConfChangeSingle>({ type: fc.constantFrom('add-node', 'add-learner', 'remove-node'), nodeId: fc.integer({ min: 0, max: 12 }) });

test('whatever is committed, everyone in a set is known, and an id means one tracker for ever (P27)', () => {
  let applied = 0;
  fc.assert(fc.property(sequence(fc.tuple(added, fc.array(single, { maxLength: 2 })), 25), (steps) => {
    let config = founding;
    const everyone = new Map<number, string>(founding.members.map(({ id, incarnation }) => [id, incarnation]));
    for (const [newcomers, changes] of steps) {
      const members = newcomers.map(([off, digit], at) => member(config.nextId + at + off, digit));
      const each = change([...members.map(({ id }): ConfChangeSingle => ({ type: 'add-learner', nodeId: id })), ...changes], members);
      if (objection(config, each) !== undefined) continue;
      const outcome = changeConfiguration(fromConfState(config.confState), each);
      assert.is(outcome.kind, 'changed', 'what is not void can be applied');
      if (outcome.kind === 'refused') return;
      const after = afterChange(config, each, toConfState(outcome.configuration));
      assert.equal(after.members.map(({ id }) => id), membersOf(outcome.configuration));
      assert.ok(after.nextId >= config.nextId && after.members.every(({ id }) => id < after.nextId), 'ids are handed out once');
      assert.is(new Set(after.members.map(({ incarnation }) => incarnation)).size, after.members.length, 'a tracker takes part once');
      for (const { id, incarnation } of after.members) assert.is(everyone.get(id) ?? incarnation, incarnation, `id ${id} meant another tracker`);
      for (const { id, incarnation } of after.members) everyone.set(id, incarnation);
      assert.equal(decodeClusterConfig(encodeClusterConfig(after)), after);
      config = after;
      applied += 1;
    }
  }), runs(500));
  assert.ok(applied > 500, `${applied} changes had an effect`);
});

test.run();
