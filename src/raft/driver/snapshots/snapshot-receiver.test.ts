// What ends a fetch and what ends the process: only the own disk does the latter. What becomes of what was fetched.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { ErrorCodeName } from '../../../base/error-codes.ts';
import { OffshoreError } from '../../../base/errors.ts';
import type { NodeId } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import { seededRng } from '../../../base/rng.ts';
import type { Send } from '../../../protocol/send.ts';
import { ManualClock } from '../../../../test/support/manual-clock.ts';
import { makeMessage } from '../../core/message.ts';
import type { Message } from '../../core/types.ts';
import { emptyClusterConfig, encodeClusterConfig } from '../members/cluster-config.ts';
import type { RaftEvent } from '../raft-events.ts';
import { SnapshotReceiver } from './snapshot-receiver.ts';
import { encodeTicket } from './snapshot-ticket.ts';

function offerOf(id: string, index: number): Message {
  const data = encodeTicket({ id, config: encodeClusterConfig(emptyClusterConfig) });
  return makeMessage('MsgSnap', { from: 2, to: 1, term: 3, snapshot: { meta: { index, term: 2, confState: emptyClusterConfig.confState }, data } });
}

function makeReceiver(send: Send) {
  const clock = new ManualClock();
  const events: RaftEvent[] = [];
  const seen = {
    failed: 0,
    /** What became of the part that was there. */
    part: 'open',
    /** Folders spared by each clean-up. */
    cleaned: [] as (readonly string[])[],
  };
  const receiver = new SnapshotReceiver({
    clock, rng: seededRng(1), self: 1 as NodeId, urlOf: () => 'http://b', clean: async (except) => void seen.cleaned.push(except), send,
    states: {
      stage: async () => ({
        part: { last: undefined, entries: 0, bytes: 0 },
        put: async () => undefined, seal: async () => undefined, leave: async () => { seen.part = 'left'; }, discard: async () => { seen.part = 'gone'; },
      }),
    },
    received: () => undefined, observe: (event) => events.push(event), failed: () => { seen.failed += 1; },
  });
  return { clock, receiver, seen, kinds: () => events.map((event) => event.kind) };
}

async function fetchThatEndsWith(code: ErrorCodeName): Promise<ReturnType<typeof makeReceiver>> {
  const made = makeReceiver(async () => { throw new OffshoreError(code); });
  made.receiver.offer(offerOf('s-1', 9));
  await made.clock.advance(60_000);
  return made;
}

for (const code of ['overloaded', 'starting', 'internal', 'wrong-cluster', 'unreachable'] as const) {
  test(`a peer that answers ${code} ends the fetch, not the process`, async () => {
    const { seen, kinds } = await fetchThatEndsWith(code);
    assert.equal([seen.failed, kinds()], [0, ['snapshot-receiving', 'snapshot-failed']]);
  });
}

for (const code of ['local-io', 'store-closed', 'disk-full'] as const) {
  test(`${code} is the own disk's and ends the process`, async () => assert.is((await fetchThatEndsWith(code)).seen.failed, 1));
}

test('what was fetched stays for the next attempt, until no leader can hold that state any more', async () => {
  const { receiver, clock, seen } = await fetchThatEndsWith('unreachable');
  receiver.tick();
  assert.equal([seen.part, seen.cleaned], ['left', [['state-2-9']]]);
  clock.advanceNow(limits.snapshotLeaseMs + 1);
  receiver.tick();
  receiver.tick();
  await receiver.close();
  assert.equal(seen.cleaned, [['state-2-9'], []]);
});

test('what was fetched of a state that is gone is removed at once', async () => assert.is((await fetchThatEndsWith('snapshot-gone')).seen.part, 'gone'));

test('a state that takes the place of another spares what was fetched of that one, and no more', async () => {
  const { receiver, clock, seen } = makeReceiver((_message, signal) => new Promise((_, reject) => signal.addEventListener('abort', () => reject(new OffshoreError('aborted')))));
  for (const index of [9, 10, 11]) {
    receiver.offer(offerOf(`s-${index}`, index));
    await clock.advance(10);
  }
  await receiver.close();
  assert.equal(seen.cleaned, [['state-2-9'], ['state-2-10', 'state-2-9'], ['state-2-11', 'state-2-10']]);
});

test.run();
