// Group commit: proposals that arrive during a log write on the leader are batched into the next write, and into one
// message per follower.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { mustExist } from '../../src/base/assert.ts';
import { isOffshoreError } from '../../src/base/errors.ts';
import type { NodeName } from '../../src/base/ids.ts';
import { encodeUtf8 } from '../../src/base/utf8.ts';
import { settle } from '../support/manual-clock.ts';
import { RaftCluster, type Seat } from '../support/raft-cluster.ts';

const never = new AbortController().signal;

function writes({ events }: Seat): readonly number[] {
  return events.flatMap((event) => (event.kind === 'log-written' && event.entries > 0 ? [event.entries] : []));
}

async function drainEventLoop(): Promise<void> {
  for (let turn = 0; turn < 20; turn += 1) await settle();
}

test('proposals that arrive during a log write share the next write, and keep their order and results', async () => {
  await using cluster = await RaftCluster.start({ names: ['a', 'b', 'c'] });
  const leader = await cluster.leader();
  await cluster.append('before', leader);
  await cluster.tick(5);
  const members = [...cluster.seats.values()];
  const written = members.map((member) => writes(member).length);
  let release: () => void = () => undefined;
  leader.diskGate = new Promise((resolve) => {
    release = resolve;
  });

  const first = leader.node.propose(encodeUtf8('first'), never);
  await drainEventLoop();
  const others = ['x', 'y', 'z'].map((text) => leader.node.propose(encodeUtf8(text), never));
  await drainEventLoop();
  leader.diskGate = undefined;
  release();
  const [firstResult, ...rest] = await cluster.while(Promise.all([first, ...others]));
  await cluster.tick(5);

  assert.equal(
    members.map((member, at) => writes(member).slice(written[at])),
    members.map(() => [1, 3]),
  );
  assert.equal(
    rest.map(({ index, result }) => [index, result]),
    [1, 2, 3].map((offset) => [(firstResult?.index ?? 0) + offset, (firstResult?.result ?? 0) + offset]),
  );
  for (const list of await cluster.lists()) assert.equal(list.slice(-4), ['first', 'x', 'y', 'z']);
});

test('a former leader rejects a membership change immediately, even during a log write', async () => {
  await using cluster = await RaftCluster.start({ names: ['a', 'b', 'c'] });
  const former = await cluster.leader();
  const joiner = await cluster.boot('d', { whenWiped: 'wait' });
  const handle = joiner.node.handle.bind(joiner.node);
  let respond: () => void = () => undefined;
  const responseGate = new Promise<void>((resolve) => {
    respond = resolve;
  });
  joiner.node.handle = (request) =>
    responseGate.then(() => mustExist(handle(request), 'a tracker reports its identity'));
  let rejection: unknown;
  former.node.addLearner({ name: 'd' as NodeName, url: joiner.url }, never).catch((error: unknown) => {
    rejection = error;
  });
  await cluster.while(former.node.transferLeadership('best', never));
  const leader = await cluster.leader();
  let release: () => void = () => undefined;
  former.diskGate = new Promise((resolve) => {
    release = resolve;
  });
  await cluster.append('being written', leader);

  respond();
  await drainEventLoop();
  former.diskGate = undefined;
  release();

  assert.ok(isOffshoreError(rejection, 'not-leader'));
});

test.run();
