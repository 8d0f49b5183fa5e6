import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ManualClock } from '../../../../test/support/manual-clock.ts';
import { limits } from '../../../base/limits.ts';
import { makeMessage } from '../../core/message.ts';
import type { Entry, Message } from '../../core/types.ts';
import { DeferredCommits } from './deferred-commits.ts';

/** `sent` lists the messages sent to the only follower, as text. */
function setUp() {
  const clock = new ManualClock();
  const sent: string[] = [];
  const send = (messages: readonly Message[]) => sent.push(...messages.map(({ type, commit }) => `${type} ${commit}`));
  const commits = new DeferredCommits({ clock, send });
  const filter = (message: Message) => send(commits.filter([message]));
  const append = (commit: number, index?: number, type: Entry['type'] = 'normal') => {
    const entries = index === undefined ? [] : [{ index, term: 1, type, data: Uint8Array.of(1) }];
    filter(makeMessage('MsgApp', { to: 2, commit, entries }));
  };
  return { clock, sent, pass: filter, append };
}

test('a new commit index is piggybacked on the next entry, or sent alone after a short delay', async () => {
  const { clock, sent, append } = setUp();
  append(4, 5);
  append(5);
  append(5, 6);
  append(6);
  assert.equal(sent.splice(0), ['MsgApp 4', 'MsgApp 5']);
  await clock.advance(limits.deferredCommitMs);
  assert.equal([sent, clock.pending], [['MsgApp 6'], 0]);
});

test("a follower's read does not wait for the commit index", () => {
  const { sent, pass: filter, append } = setUp();
  append(4, 5);
  append(5);
  filter(makeMessage('MsgReadIndexResp', { to: 2 }));
  assert.equal(sent.slice(1), ['MsgApp 5', 'MsgReadIndexResp 0']);
});

test('the commit of a membership change is sent immediately', () => {
  const { sent, append } = setUp();
  append(4, 5, 'conf-change');
  append(4, 6);
  append(6);
  assert.is(sent.at(-1), 'MsgApp 6');
});

test.run();
