// What the leader does with a wish to change the trackers: held against who answers, repeatable, never the end of the cluster.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { isOffshoreError, OffshoreError } from '../../base/errors.ts';
import type { Incarnation, NodeId, NodeName, WallMillis } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import { encodeJson } from '../../protocol/json-body.ts';
import type { ChangeAnswer, ChangeRequest, TrackerChange } from '../../protocol/membership-api.ts';
import { pathTo } from '../../protocol/routes.ts';
import type { Send } from '../../protocol/send.ts';
import { encodeIdentityAnswer } from '../../raft/driver/members/identity-answer.ts';
import type { Member } from '../../raft/driver/members/members.ts';
import type { RaftStatus } from '../../raft/driver/raft-status.ts';
import { never } from '../../../test/support/seeder-world.ts';
import { ManualClock } from '../../../test/support/manual-clock.ts';
import { TrackerWorld } from '../../../test/support/tracker-world.ts';
import { TrackerChanges } from './tracker-changes.ts';
import { trackerSelf } from './tracker-view.ts';

const member = (id: number, name = `t${id}`, digit = String(id)): Member => ({ id: id as NodeId, name: name as NodeName, url: `http://${name}`, incarnation: digit.repeat(32) as Incarnation });

/** A leader t1 with t2 and t3; the Raft node only notes what it is told. */
class Desk {
  members = [member(1), member(2), member(3)];
  learners: NodeId[] = [];
  leads = true;
  readonly silent = new Set<string>();
  /** Trackers that do not know yet who leads, by address, with how often they will say so. */
  readonly behind = new Map<string, number>();
  /** Trackers that wait to be let in, by address. */
  readonly waiting = new Map<string, Member>();
  readonly calls: string[] = [];
  readonly changes: TrackerChanges;
  readonly clock: ManualClock;

  static async open(): Promise<Desk> {
    return new Desk(await TrackerWorld.ready());
  }

  constructor(world: TrackerWorld) {
    const note = (call: string) => async (...words: readonly unknown[]): Promise<unknown> => {
      this.calls.push([call, ...words.slice(0, -1).map((word) => (typeof word === 'object' ? (word as Member).name : word))].join(' '));
      return member(9);
    };
    const status = (): Partial<RaftStatus> => ({
      ...world.raft.status(), members: this.members, learners: this.learners, leader: this.members[this.leads ? 0 : 1] ?? member(1),
      voters: this.members.map(({ id }) => id).filter((id) => !this.learners.includes(id)),
    });
    const raft = Object.assign(Object.create(world.raft) as typeof world.raft, {
      status, isLeader: () => this.leads, addLearner: note('learner'), promote: note('promote'), remove: note('remove'), replace: note('replace'),
      transferLeadership: async (to: unknown) => {
        this.calls.push(`transfer ${String(to)}`);
        this.leads = false;
      },
    });
    const send: Send = async ({ to, path }) => {
      const known = this.members.find(({ url }) => url === to);
      const newcomer = this.waiting.get(to);
      if (this.silent.has(to) || (known ?? newcomer) === undefined) throw new OffshoreError('unreachable');
      const body = path === pathTo('identity') ? encodeIdentityAnswer({ kind: 'empty', ...(newcomer ?? known ?? member(0)), initial: [], drawnMs: 0 as WallMillis })
        : encodeJson({ ...trackerSelf({ raft, clock: new ManualClock() }), id: known?.id, ...(this.#isBehind(to) ? { leader: undefined } : {}) });
      return { status: 200, headers: {}, body: [body] };
    };
    this.clock = world.clock;
    this.changes = new TrackerChanges({ raft, send, clock: world.clock });
  }

  #isBehind(url: string): boolean {
    const times = this.behind.get(url) ?? 0;
    this.behind.set(url, times - 1);
    return times > 0;
  }

  ask(change: TrackerChange, more: Partial<ChangeRequest> = {}): Promise<ChangeAnswer> {
    return this.changes.run({ change, mode: 'run', thinner: 'refuse', ...more }, never);
  }

  async refusal(change: TrackerChange, more: Partial<ChangeRequest> = {}): Promise<string> {
    return this.ask(change, more).then(({ state }) => state, (error: unknown) => (isOffshoreError(error) ? `${error.code}: ${error.message}` : String(error)));
  }
}

const remove = (id: number): TrackerChange => ({ kind: 'remove', id: id as NodeId });
const add = (name: string): TrackerChange => ({ kind: 'add', name: name as NodeName, url: `http://${name}` });
const replace = (old: number, name = `t${old}`): TrackerChange => ({ kind: 'replace', old: old as NodeId, name: name as NodeName, url: `http://${name}` });

test('a healthy voter stays while another is silent, whatever is forced', async () => {
  const desk = await Desk.open();
  desk.silent.add('http://t3');
  assert.is(await desk.refusal(remove(2), { thinner: 'accept' }), 'unsafe-change: Without t2 the cluster would stop: 2 of 2 trackers must be up, but only 1 would be (no response from t3)');
  assert.equal(desk.calls, []);
  assert.is(await desk.refusal(remove(3)), 'done');
});

test('a tracker that does not follow the new leader yet is not lost; one that never does is', async () => {
  const desk = await Desk.open();
  desk.behind.set('http://t3', 3);
  const soon = desk.refusal(remove(2), { thinner: 'accept' });
  await desk.clock.advance(limits.trackerFollowsMsMax);
  assert.is(await soon, 'done');
  desk.behind.set('http://t3', Infinity);
  const never = desk.refusal(remove(2), { thinner: 'accept' });
  await desk.clock.advance(5000);
  assert.match(await never, /^unsafe-change: Without t2 the cluster would stop/);
});

test('three become two only when that is said to be wanted; a plan changes nothing', async () => {
  const desk = await Desk.open();
  assert.is(await desk.refusal(remove(2)), 'unsafe-change: Without t2 the cluster could not survive another tracker failure');
  const planned = await desk.ask(remove(2), { mode: 'plan', thinner: 'accept' });
  assert.equal([planned.state, planned.voters, planned.lossesSurvived, desk.calls], ['planned', ['t1', 't3'], 0, []]);
  assert.is(await desk.refusal(remove(2), { thinner: 'accept' }), 'done');
  assert.equal(desk.calls, ['remove 2']);
});

test('what an earlier request did is not done again', async () => {
  const desk = await Desk.open();
  assert.equal([await desk.refusal(remove(8)), await desk.refusal(add('t3')), await desk.refusal(replace(2))], ['nothing-to-do', 'nothing-to-do', 'nothing-to-do']);
  assert.equal(desk.calls, []);
});

test('a newcomer is let in only when it waits there, under that name, and nobody else has it', async () => {
  const desk = await Desk.open();
  assert.match(await desk.refusal(add('t4')), 'no-tracker: No tracker is responding at http://t4');
  desk.waiting.set('http://t4', member(0, 't5', 'a'));
  assert.match(await desk.refusal(add('t4')), 'bad-option: The tracker at http://t4 is named t5, not t4');
  desk.waiting.set('http://t4', member(0, 't4', 'a'));
  assert.is(await desk.refusal(add('t4')), 'done');
  desk.waiting.set('http://t2', member(0, 't2', 'b'));
  assert.match(await desk.refusal(add('t2')), 'exists: The cluster already has a tracker named t2, with a different data directory');
  assert.is(await desk.refusal(replace(2)), 'done');
  assert.equal(desk.calls, ['learner t4', 'promote 9', 'replace 2 t2']);
});

test('a learner that is silent for a moment is waited for', async () => {
  const desk = await Desk.open();
  desk.members.push(member(4));
  desk.learners = [4 as NodeId];
  desk.silent.add('http://t4');
  assert.is(await desk.refusal(add('t4')), 'done');
});

test('a leader that is to go hands over first, and whoever leads then is asked', async () => {
  const desk = await Desk.open();
  assert.match(await desk.refusal(remove(1), { thinner: 'accept' }), /^not-leader/);
  assert.equal(desk.calls, ['transfer best']);
  assert.match(await desk.refusal(remove(1)), /^not-leader/);
});

test('a transfer whose answer was lost is not made twice, and nobody who cannot lead gets the lead', async () => {
  const desk = await Desk.open();
  desk.silent.add('http://t3');
  const refused = await desk.changes.transfer({ from: 1 as NodeId, to: 3 as NodeId }, never).catch((error: unknown) => error);
  assert.ok(isOffshoreError(refused, 'unsafe-change'));
  assert.is((await desk.changes.transfer({ from: 2 as NodeId }, never)).leader, 't1');
  assert.equal(desk.calls, []);
  assert.is((await desk.changes.transfer({ from: 1 as NodeId, to: 2 as NodeId }, never)).leader, 't2');
  assert.equal(desk.calls, ['transfer 2']);
});

test.run();
