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
  const deferred: Message[] = [];
  const confState = () => ({ voters: [1, 2, 3] }) as unknown as ConfState;
  const outbox = new Outbox({ clock, confState, send: (messages) => void deferred.push(...messages) });
  const filter = (messages: Message[], heartbeats: 'all' | 'majority' = 'all', readStates: object[] = []) =>
    names(outbox.filter({ messages, readStates } as unknown as Ready, heartbeats));
  filter(append(9));
  outbox.onReceived({ type: 'MsgAppResp', from: 2, index: 10, term: 1, reject: false } as Message);
  outbox.onReceived({ type: 'MsgHeartbeatResp', from: 2 } as Message);
  filter([], 'all', [{}]);
  assert.equal(filter(append(10)), ['MsgApp>2']);
  assert.equal(filter(toBoth({ type: 'MsgHeartbeat' }), 'majority'), ['MsgHeartbeat>2']);

  await clock.advance(limits.deferredHeartbeatMs);

  assert.equal(names(deferred), ['MsgApp>3', 'MsgHeartbeat>3']);
});

test.run();
