import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ManualClock } from '../../../../test/support/manual-clock.ts';
import { limits } from '../../../base/limits.ts';
import type { ConfState, Message } from '../../core/types.ts';
import { DeferredAppends } from './deferred-appends.ts';

const append = (to: number, index: number, type = 'normal', bytes = 0) =>
  ({
    type: 'MsgApp',
    to,
    term: 1,
    index: index - 1,
    commit: index - 1,
    entries: [{ type, data: new Uint8Array(bytes) }],
  }) as unknown as Message;
const names = (messages: readonly Message[]) =>
  messages
    .map(({ to, index, entries }) => `${index + 1}${'+'.repeat(Math.max(0, entries.length - 1))}>${to}`)
    .join(' ');

/** Tracker 1 is the leader and tracker 4 a learner. Entry 10 has been sent to both followers. */
function afterFirstEntry(...responders: number[]) {
  const clock = new ManualClock();
  const deferred: Message[] = [];
  const confState = () => ({ voters: [1, 2, 3], learners: [4] }) as unknown as ConfState;
  const appends = new DeferredAppends({ clock, confState, send: (messages) => void deferred.push(...messages) });
  const propose = (index: number, type?: string) => names(appends.filter([2, 3].map((to) => append(to, index, type))));
  const respond = (from: number, index: number) =>
    appends.onReceived({ type: 'MsgAppResp', from, index, term: 1, reject: false } as Message);
  assert.is(propose(10), '10>2 10>3');
  for (const from of responders) respond(from, 10);
  return { clock, late: deferred, appends, propose, respond };
}

test('entries go to all followers until a majority has responded; learners and old responses do not count', () => {
  const { propose, respond } = afterFirstEntry(4);
  respond(2, 9);
  assert.is(propose(11), '11>2 11>3');
});

test('the slower follower gets entries later and in order, and becomes preferred if it responds first', async () => {
  const { clock, late: deferred, propose, respond } = afterFirstEntry(3, 2);
  assert.equal([propose(11), propose(12)], ['11>3', '12>3']);
  await clock.advance(limits.deferredAppendMs);
  assert.is(names(deferred), '11+>2');
  assert.is(deferred[0]?.commit, 11);
  assert.is(propose(13), '13>2 13>3');
  respond(2, 13);
  assert.is(propose(14), '14>2');
});

test('any other message first flushes the deferred entries', () => {
  const { appends, propose } = afterFirstEntry(3);
  propose(11);
  const read = { type: 'MsgReadIndexResp', to: 2, index: 98, entries: [] } as unknown as Message;
  assert.is(names(appends.filter([read])), '11>2 99>2');
  propose(12);
  assert.is(propose(13, 'conf-change-v2'), '12+>2 13>3');
});

test('catch-up entries are not deferred, and acknowledging them does not make a follower preferred', async () => {
  const { clock, appends, propose, respond } = afterFirstEntry(3);
  assert.is(names(appends.filter([append(2, 4)])), '4>2');
  await clock.advance(limits.deferredAppendMs);
  appends.filter([append(2, 5)]);
  respond(2, 5);
  assert.is(propose(11), '11>2 11>3');
});

test('deferred appends are merged only if they are contiguous and fit in one message', () => {
  const { appends } = afterFirstEntry(3);
  const half = limits.messageBytesMax / 2;
  const messages = [append(2, 4), append(2, 6), append(2, 7, 'normal', half), append(2, 8, 'normal', half)];
  appends.filter([append(2, 11)]);
  assert.is(names(appends.filter(messages)), '11>2 4>2 6+>2 8>2');
});

test.run();
