import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ManualClock } from '../../../../test/support/manual-clock.ts';
import { limits } from '../../../base/limits.ts';
import type { Message } from '../../core/types.ts';
import { DeferredHeartbeats } from './deferred-heartbeats.ts';

const round = [2, 3].map((to) => ({ type: 'MsgHeartbeat', from: 1, to }) as Message);

/** The state after one read, which follower 3 has confirmed. */
function afterFirstRead() {
  const clock = new ManualClock();
  const deferred: number[] = [];
  const heartbeats = new DeferredHeartbeats({
    clock,
    send: (messages) => deferred.push(...messages.map(({ to }) => to)),
  });
  const begin = () => heartbeats.filter(round).map(({ to }) => to);
  const confirm = (from: number) => {
    heartbeats.onReceived({ type: 'MsgHeartbeatResp', from, to: 1 } as Message);
    heartbeats.onReadConfirmed();
  };
  assert.equal(begin(), [2, 3]);
  confirm(3);
  return { clock, late: deferred, spare: heartbeats, begin, confirm };
}

test('a read that the faster follower confirms sends no heartbeat to the slower follower', async () => {
  const { clock, late: deferred, begin, confirm } = afterFirstRead();
  assert.equal(begin(), [3]);
  confirm(3);
  await clock.advance(10 * limits.deferredHeartbeatMs);
  assert.equal(deferred, []);
});

test('if the preferred follower does not respond, the other gets the heartbeat and becomes preferred', async () => {
  const { clock, late: deferred, begin, confirm } = afterFirstRead();
  begin();
  await clock.advance(limits.deferredHeartbeatMs);
  assert.equal(deferred, [2]);
  confirm(2);
  assert.equal(begin(), [2]);
});

test('messages other than heartbeats are never deferred', () => {
  const append = { type: 'MsgApp', from: 1, to: 2 } as Message;
  assert.equal(afterFirstRead().spare.filter([append, ...round]), [append, round[1]]);
});

test.run();
