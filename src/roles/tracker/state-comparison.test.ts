import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { TrackerWorld } from '../../../test/support/tracker-world.ts';
import { OffshoreError } from '../../base/errors.ts';
import type { LogIndex } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import { judgeStates, keepComparing, type PeerMarks, type StateComparisonDeps } from './state-comparison.ts';

const marks = (...pairs: readonly (readonly [number, string])[]): PeerMarks['marks'] => pairs.map(([index, hash]) => ({ index: index as LogIndex, hash }));

test('states that hash alike at the newest common index are equal, whatever lies beyond it', () => {
  const peers = [{ name: 'b', marks: marks([4, 'x'], [5, 'y']) }, { name: 'c', marks: marks([5, 'y'], [6, 'z'], [9, 'later']) }];
  assert.equal(judgeStates(marks([5, 'y'], [6, 'z'], [7, 'own']), peers, 3), { kind: 'equal' });
});

test('a tracker that differs from a majority at one index is wrong', () => {
  const peers = [{ name: 'b', marks: marks([7, 'good']) }, { name: 'c', marks: marks([7, 'good'], [8, 'more']) }];
  assert.equal(judgeStates(marks([7, 'bad']), peers, 3), { kind: 'wrong', index: 7 });
});

test('one peer that differs is named and does not stop this tracker', () => {
  const peers = [{ name: 'b', marks: marks([7, 'good']) }, { name: 'c', marks: marks([7, 'bad']) }];
  assert.equal(judgeStates(marks([7, 'good']), peers, 3), { kind: 'peer-differs', peer: 'c', index: 7 });
});

test('two peers that differ from each other are no majority', () => {
  const peers = [{ name: 'b', marks: marks([7, 'one']) }, { name: 'c', marks: marks([7, 'two']) }];
  assert.is(judgeStates(marks([7, 'three']), peers, 3).kind, 'peer-differs');
});

test('without a common index nothing is concluded', () => {
  assert.equal(judgeStates(marks([7, 'x']), [{ name: 'b', marks: marks([8, 'y']) }], 3), { kind: 'alone' });
});

test('a tracker that is removed while it asks the others ends its comparison without an error', async () => {
  const { clock, state } = await TrackerWorld.ready();
  let asked = 0;
  const raft = {
    status: () => ({ id: 1, members: [{ id: 1 }, { id: 2, name: 'b', url: 'http://b' }] }),
    machine: () => {
      if (asked > 0) throw new OffshoreError('stopping');
      return state.machine;
    },
  };
  const send = async () => {
    asked += 1;
    return { status: 503 };
  };
  const ended = keepComparing({ raft, send, clock } as unknown as StateComparisonDeps, new AbortController().signal).catch((error: unknown) => error);
  await clock.advance(limits.stateCompareRestMs);
  assert.equal([await ended, asked], [undefined, 1]);
});

test.run();
