import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ManualClock } from '../../../../test/support/manual-clock.ts';
import { limits } from '../../../base/limits.ts';
import type { ConfState, Message, Ready } from '../../core/types.ts';
import { Outbox } from './outbox.ts';

const toBoth = (fields: object) => [2, 3].map((to) => ({ to, term: 1, entries: [], ...fields }) as unknown as Message);
const append = (index: number) => toBoth({ type: 'MsgApp', index, entries: [{ type: 'normal', data: [0] }] });
const names = (messages: readonly Message[]) => messages.map(({ type, to }) => `${type}>${to}`);

test('a delayed read heartbeat first flushes the entries deferred for its follower', async () => {
  const clock = new ManualClock();
  const late: Message[] = [];
  const confState = () => ({ voters: [1, 2, 3] }) as unknown as ConfState;
  const outbox = new Outbox({ clock, confState, send: (messages) => void late.push(...messages) });
  const pass = (messages: Message[], heartbeats: 'all' | 'majority' = 'all', readStates: object[] = []) =>
    names(outbox.pass({ messages, readStates } as unknown as Ready, heartbeats));
  pass(append(9));
  outbox.heard({ type: 'MsgAppResp', from: 2, index: 10, term: 1, reject: false } as Message);
  outbox.heard({ type: 'MsgHeartbeatResp', from: 2 } as Message);
  pass([], 'all', [{}]);
  assert.equal(pass(append(10)), ['MsgApp>2']);
  assert.equal(pass(toBoth({ type: 'MsgHeartbeat' }), 'majority'), ['MsgHeartbeat>2']);

  await clock.advance(limits.spareHeartbeatMs);

  assert.equal(names(late), ['MsgApp>3', 'MsgHeartbeat>3']);
});

test.run();
