import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ManualClock } from '../../../../test/support/manual-clock.ts';
import { limits } from '../../../base/limits.ts';
import type { Message } from '../../core/types.ts';
import { SpareHeartbeats } from './spare-heartbeats.ts';

const round = [2, 3].map((to) => ({ type: 'MsgHeartbeat', from: 1, to }) as Message);

/** After a first read, which follower 3 has confirmed. */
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

test('a read that the quick follower confirms does not wake the other one', async () => {
  const { clock, late, begin, confirm } = afterFirstRead();
  assert.equal(begin(), [3]);
  confirm(3);
  await clock.advance(10 * limits.spareHeartbeatMs);
  assert.equal(late, []);
});

test('when the quick follower is silent, the other one is asked and takes its place', async () => {
  const { clock, late, begin, confirm } = afterFirstRead();
  begin();
  await clock.advance(limits.spareHeartbeatMs);
  assert.equal(late, [2]);
  confirm(2);
  assert.equal(begin(), [2]);
});

test('other messages are never held', () => {
  const append = { type: 'MsgApp', from: 1, to: 2 } as Message;
  assert.equal(afterFirstRead().spare.pass([append, ...round]), [append, round[1]]);
});

test.run();
