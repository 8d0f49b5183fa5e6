import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ManualClock } from '../../../../test/support/manual-clock.ts';
import { limits } from '../../../base/limits.ts';
import type { Message } from '../../core/types.ts';
import { SpareHeartbeats } from './spare-heartbeats.ts';

const round = [2, 3].map((to) => ({ type: 'MsgHeartbeat', from: 1, to }) as Message);

/** The state after one read, which follower 3 has confirmed. */
function afterFirstRead() {
  const clock = new ManualClock();
  const late: number[] = [];
  const spare = new SpareHeartbeats({ clock, send: (messages) => late.push(...messages.map(({ to }) => to)) });
  const begin = () => spare.pass(round).map(({ to }) => to);
  const confirm = (from: number) => {
    spare.heard({ type: 'MsgHeartbeatResp', from, to: 1 } as Message);
    spare.confirmed();
  };
  assert.equal(begin(), [2, 3]);
  confirm(3);
  return { clock, late, spare, begin, confirm };
}

test('a read that the faster follower confirms sends no heartbeat to the slower follower', async () => {
  const { clock, late, begin, confirm } = afterFirstRead();
  assert.equal(begin(), [3]);
  confirm(3);
  await clock.advance(10 * limits.spareHeartbeatMs);
  assert.equal(late, []);
});

test('if the preferred follower does not respond, the other gets the heartbeat and becomes preferred', async () => {
  const { clock, late, begin, confirm } = afterFirstRead();
  begin();
  await clock.advance(limits.spareHeartbeatMs);
  assert.equal(late, [2]);
  confirm(2);
  assert.equal(begin(), [2]);
});

test('messages other than heartbeats are never deferred', () => {
  const append = { type: 'MsgApp', from: 1, to: 2 } as Message;
  assert.equal(afterFirstRead().spare.pass([append, ...round]), [append, round[1]]);
});

test.run();
