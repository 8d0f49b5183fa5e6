// The buckets that subscribe to a webhook share its queue. One of them must not hold up or crowd out the others.

import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { mustExist } from '../../src/base/assert.ts';
import { limits } from '../../src/base/limits.ts';
import { seededRng } from '../../src/base/rng.ts';
import type { Requester } from '../../src/model/access.ts';
import { s3Attributes, toAttribute } from '../../src/model/s3.ts';
import { nodeClock } from '../../src/platform/node-clock.ts';
import type { Leadership } from '../../src/raft/driver/raft-status.ts';
import { removalStep } from '../../src/roles/tracker/events/event-api.ts';
import { EventQueuer } from '../../src/roles/tracker/events/event-queuer.ts';
import { EventSender, type EventSenderDeps } from '../../src/roles/tracker/events/event-sender.ts';
import { setExtendedOperation } from '../../src/s3/core/changes.ts';
import { readXml } from '../../src/s3/read-xml.ts';
import type { Command } from '../../src/storage/meta/core/command.ts';
import {
  eventBatchTable,
  eventCursorFact,
  type EventQueue,
  type EventQueueChange,
  eventQueuesOf,
} from '../../src/storage/meta/core/s3/event-queues.ts';
import { AccessWorld, ann, ben, mkdir, mv, put, rm, root } from '../meta/access/access-world.ts';
import { subscription } from '../s3/moving-in/events.ts';

/** The duties of a leader on a state machine in memory, and a receiver whose responses the test chooses. */
class Site {
  /** `BUCKET/KEY`, in the order of arrival. */
  readonly accepted: string[] = [];
  readonly world: AccessWorld;
  readonly sender: EventSender;
  /** Undefined: no response. */
  statusFor: (key: string) => number | undefined = () => 200;
  responseBytes = 0;
  term = 1;
  readonly #queuer: EventQueuer;
  readonly #stop = new AbortController();
  readonly #server = createServer(async (request, response) => {
    const { Key } = JSON.parse(await text(request));
    const status = this.statusFor(Key);
    if (status === 200) this.accepted.push(Key);
    if (status !== undefined) response.writeHead(status).end(Buffer.alloc(this.responseBytes));
  });
  #applied: Promise<unknown> = Promise.resolve();

  static async create(level: number): Promise<Site> {
    const site = new Site(await AccessWorld.create(level));
    await once(site.#server.listen(0, '127.0.0.1'), 'listening');
    await site.world.must(root, mkdir('/s3', 0o1777));
    await site.change({ kind: 'add', name: 'app' });
    await site.subscribe(ann, 'orders');
    await site.subscribe(ben, 'scratch');
    return site;
  }

  constructor(world: AccessWorld) {
    const { state } = world;
    // The state world applies one entry at a time.
    const command = state.command.bind(state);
    state.command = (each) => {
      const result = this.#applied.then(() => command(each));
      this.#applied = result;
      return result;
    };
    const deps = {
      raft: {
        machine: () => state.machine,
        useMachine: (use: (machine: unknown) => unknown) => use(state.machine),
        leadership: () => ({ term: this.term }),
      },
      proposer: { one: (each: Command) => state.command(each) },
      vault: { read: () => ({ url: `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}/` }) },
      log: { warn: () => undefined },
      clock: nodeClock,
      rng: seededRng(1),
    } as unknown as EventSenderDeps;
    this.world = world;
    this.sender = new EventSender(deps);
    this.#queuer = new EventQueuer({ ...deps, backlogs: this.sender.backlogs });
  }

  get queue(): EventQueue {
    return mustExist(eventQueuesOf(this.world.state.machine.rows)[0], 'the webhook exists');
  }

  change(change: EventQueueChange): Promise<unknown> {
    return this.world.state.command({ kind: 'events', change });
  }

  /** One batch that counts as `events` events. */
  enqueue(keys: readonly string[], owner: string, events = keys.length): Promise<unknown> {
    const from = mustExist(this.world.state.machine.rows.get(eventCursorFact, 'only'), 'the webhook exists');
    const json = JSON.stringify(
      keys.map((each) => each.split('/')).map(([bucket, key]) => ({ bucket, key, owner, index: 1, wallMs: 0 })),
    );
    return this.change({ kind: 'enqueue', from, to: from, batches: [{ name: 'app', events, json }] });
  }

  async subscribe(user: Requester, bucket: string): Promise<void> {
    const notification = readXml(Buffer.from(subscription('app').body), 'NotificationConfiguration');
    const settings = toAttribute(s3Attributes.bucket, JSON.stringify({ notification }));
    await this.world.must(user, mkdir(`/s3/${bucket}`), setExtendedOperation(`/s3/${bucket}`, settings));
  }

  derive(): Promise<unknown> {
    return this.#queuer.round({ term: this.term } as Leadership, this.#stop.signal);
  }

  async runUntil(isDone: () => boolean): Promise<void> {
    for (let rounds = 0; !isDone(); rounds += 1) {
      assert.ok(rounds < 3000, `accepted: ${this.accepted}; ${JSON.stringify(this.queue)}`);
      await this.derive();
      await this.sender.round({ term: this.term } as Leadership, this.#stop.signal);
      await sleep(10);
    }
  }

  [Symbol.dispose](): void {
    this.#stop.abort();
    this.#server.close().closeAllConnections();
  }
}

for (const level of [5, 6]) {
  test(`at level ${level}, a refused event holds up only its bucket, and nothing is lost with a new leader`, async () => {
    using site = await Site.create(level);
    await site.subscribe(ann, 'other');
    site.statusFor = (key) => (key.startsWith('orders/') ? 200 : 400);
    await site.enqueue(['other/mixed', 'orders/mixed'], 'ann');
    await site.world.must(ben, put('/s3/scratch/a'), put('/s3/scratch/a'));
    await site.world.must(ann, put('/s3/other/a'), put('/s3/orders/a'));
    await site.runUntil(
      () =>
        site.accepted.length === 2 &&
        site.queue.queued === (level < 6 ? 6 : 5) &&
        site.sender.failureOf('app') !== undefined,
    );
    assert.match(site.sender.failureOf('app') ?? '', /400 to an event of the bucket (other|scratch)/);

    site.term += 1;
    site.statusFor = () => 200;
    await site.runUntil(() => site.queue.queued === 0);
    assert.equal(site.accepted.filter((key) => !key.startsWith('orders/')).sort(), [
      'other/a',
      'other/mixed',
      'scratch/a',
      'scratch/a',
    ]);
    assert.equal([site.queue.first, site.queue.dropped], [site.queue.next, 0]);
  });

  test(`at level ${level}, the refused events of a bucket without a rule are dropped once the receiver accepts others`, async () => {
    using site = await Site.create(level);
    let refusals = 0;
    site.statusFor = (key) => (key.startsWith('orders/') ? 200 : ++refusals && 404);
    await site.subscribe(ben, 'kept');
    await site.world.must(ben, put('/s3/scratch/a'), rm('/s3/scratch'), put('/s3/kept/a'));
    await site.world.must(ben, setExtendedOperation('/s3/kept', toAttribute(s3Attributes.bucket, '{}')));
    await site.runUntil(() => refusals >= 5);
    assert.is(site.queue.queued, 3);
    await site.world.must(ann, put('/s3/orders/a'));
    await site.runUntil(() => site.queue.queued === 0);
    assert.equal([site.accepted, site.queue.dropped], [['orders/a'], level < 6 ? 0 : 3]);
  });
}

test('an event that was accepted with a large response is not sent again', async () => {
  using site = await Site.create(6);
  site.responseBytes = 2 * limits.outboundResponseBytesMax;
  await site.enqueue(['orders/a'], 'ann');
  await site.runUntil(() => site.queue.queued === 0 || site.accepted.length > 1);
  assert.equal(site.accepted, ['orders/a']);
});

test("one owner's many buckets whose requests hang leave room for another owner", async () => {
  using site = await Site.create(6);
  let hanging = 0;
  site.statusFor = (key) => (key.startsWith('orders/') ? 200 : void hanging++);
  for (let at = 0; at < 3 * limits.webhookLanes; at += 1) await site.enqueue([`bens-${at}/a`], 'ben');
  await site.runUntil(() => hanging > 0);
  await site.world.must(ann, put('/s3/orders/a'));
  await site.runUntil(() => site.accepted.length === 1);
  assert.ok(hanging <= limits.webhookLanes, `${hanging}`);
});

test('a bucket or an owner who fills the queue loses only their own events, which are counted', async () => {
  using site = await Site.create(6);
  await site.subscribe(ben, 'second');
  const write = async (): Promise<readonly number[]> => {
    const { queued, dropped } = site.queue;
    await site.world.must(ben, put('/s3/scratch/a'), put('/s3/second/a'));
    await site.world.must(ann, put('/s3/orders/a'));
    await site.derive();
    return [site.queue.queued - queued, site.queue.dropped - dropped];
  };
  await site.enqueue(['scratch/a'], 'ben', 0.81 * limits.webhookQueuedEventsMax);
  assert.equal(await write(), [2, 1]);
  await site.enqueue(['second/a'], 'ben', 0.09 * limits.webhookQueuedEventsMax);
  assert.equal(await write(), [1, 2]);
});

test('a user who keeps moving a directory delays the cursor by a bounded amount of work', async () => {
  using site = await Site.create(6);
  await site.world.must(ben, mkdir('/s3/scratch/0'), ...[1, 2, 3, 4].map((at) => put(`/s3/scratch/0/${at}`)));
  await site.derive();
  const { queued } = site.queue;
  for (let at = 0; at < 5; at += 1) await site.world.must(ben, mv(`/s3/scratch/${at}`, `/s3/scratch/${at + 1}`));
  await site.world.must(ann, put('/s3/orders/a'));
  const { derivedEventsPerUserMax } = limits;
  Object.assign(limits, { derivedEventsPerUserMax: 8 });
  await site.derive().finally(() => Object.assign(limits, { derivedEventsPerUserMax }));
  assert.equal([site.queue.queued - queued, site.queue.dropped], [8 + 1, 4]);
});

test('a webhook whose queue has gaps is removed with all of its batches', async () => {
  using site = await Site.create(6);
  const { machine } = site.world.state;
  for (let at = 0; at < 600; at += 1) await site.enqueue(['orders/a'], 'ann');
  const numbers = Array.from({ length: 256 }, (_, at) => site.queue.first + 1 + at);
  await site.change({ kind: 'discard', name: 'app', numbers, before: site.queue.first, dropped: 0 });
  let steps = 0;
  for (; eventQueuesOf(machine.rows).length > 0; steps += 1)
    await site.change(await machine.queries.pinned((view) => removalStep(view, site.queue, 6)));
  assert.equal([steps, await machine.queries.pinned((view) => view.count(eventBatchTable, 1))], [2, 0]);
});

test.run();
