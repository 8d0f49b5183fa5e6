import * as fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { seededRng } from '../../../../base/rng.ts';
import { runs } from '../../../../../test/support/properties.ts';
import type { Incarnation, LogIndex, NodeName, SeederId } from '../../../../base/ids.ts';
import type { ClassLayout, Layout, PartitionLists, SeederInfo, SeederState } from '../../../../model/layout.ts';
import { classCode, type ClassCode } from '../../../../model/storage-class.ts';
import { planLayout } from './place.ts';
import { quotas } from './quota.ts';

const copies3 = classCode({ kind: 'copies', copies: 3 });
const ec21 = classCode({ kind: 'ec', data: 2, parity: 1 });

function seeder(id: number, more: { readonly zone?: string; readonly host?: string; readonly capacityBytes?: number; readonly state?: SeederState } = {}): SeederInfo {
  return {
    id: id as SeederId, name: `s${id}` as NodeName, incarnation: '' as Incarnation, url: '', zone: more.zone ?? 'z', host: more.host ?? `h${id}`,
    capacityBytes: more.capacityBytes ?? 100, state: more.state ?? 'up',
  };
}

function layoutOf(seeders: readonly SeederInfo[], classes: readonly ClassLayout[] = []): Layout {
  return { version: 1 as LogIndex, seeders, classes };
}

/** The class as it is once the plan is in force and every partition has settled. */
function after(layout: Layout, code: ClassCode, options = {}): ClassLayout {
  const plan = planLayout(layout, code, options);
  const old = layout.classes.find((each) => each.classCode === code);
  const moved = new Map(plan.moves.map((move) => [move.partition, move.now]));
  const partitions = Array.from({ length: plan.partitions }, (_, i): PartitionLists => ({
    now: moved.get(i) ?? old?.partitions[i]?.now ?? [], since: 1 as LogIndex, before: [],
  }));
  return { classCode: code, partitions };
}

function loads(lists: ClassLayout): Map<SeederId, number> {
  const load = new Map<SeederId, number>();
  for (const { now } of lists.partitions) for (const id of now) load.set(id, (load.get(id) ?? 0) + 1);
  return load;
}

function assertBalanced(seeders: readonly SeederInfo[], lists: ClassLayout, width: number): void {
  const quota = quotas(seeders, lists.partitions.length, width);
  const load = loads(lists);
  for (const { id } of seeders) {
    const wanted = quota.get(id) ?? 0;
    const difference = Math.abs((load.get(id) ?? 0) - wanted);
    assert.ok(difference <= Math.max(1, wanted * 0.05), `seeder ${id}: ${load.get(id) ?? 0} of ${wanted}`);
  }
}

/** Every seeder is a host of its own: where two share one, keeping copies apart comes before sharing the load. */
const clusters = fc.array(fc.record({ zone: fc.constantFrom('a', 'b', 'c', 'd'), capacityBytes: fc.constantFrom(50, 100, 200) }), { minLength: 1, maxLength: 9 })
  .map((all) => all.map((each, i) => seeder(i + 1, { zone: each.zone, host: `${each.zone}${i}`, capacityBytes: each.capacityBytes })));

test('a first layout has full lists of distinct seeders, in as many zones as there are, with loads by capacity', () => {
  fc.assert(fc.property(clusters, (seeders) => {
    const lists = after(layoutOf(seeders), copies3);
    const zones = new Set(seeders.map((each) => each.zone)).size;
    for (const { now } of lists.partitions) {
      assert.is(new Set(now).size, Math.min(3, seeders.length));
      assert.is(new Set(now.map((id) => seeders[id - 1]?.zone)).size, Math.min(3, zones));
    }
    assertBalanced(seeders, lists, 3);
  }), runs(25));
});

test('every seeder shares partitions with all others, about equally often: a lost one is repaired from everywhere', () => {
  const shared = (lists: ClassLayout, one: number, other: number): number => lists.partitions.filter(({ now }) => now.includes(one as SeederId) && now.includes(other as SeederId)).length;
  const six = [1, 2, 3, 4, 5, 6].map((id) => seeder(id));
  const lists = after(layoutOf(six), copies3);
  const grown = after(layoutOf([...six, seeder(7)], [lists]), copies3);
  for (const [each, count] of [[lists, 6], [grown, 7]] as const) {
    const expected = (1024 * 3 * 2) / (count * (count - 1));
    for (let one = 1; one < count; one += 1) {
      for (let other = one + 1; other <= count; other += 1) {
        assert.ok(Math.abs(shared(each, one, other) - expected) < expected / 2, `${one} and ${other} share ${shared(each, one, other)}, not about ${expected}`);
      }
    }
  }
});

test('inside a zone copies are on different hosts as long as there are any, even where that costs balance', () => {
  const hosts = fc.array(fc.nat({ max: 3 }), { minLength: 1, maxLength: 8 });
  fc.assert(fc.property(hosts, (all) => {
    const seeders = all.map((host, i) => seeder(i + 1, { zone: 'a', host: `host-${host}` }));
    const lists = after(layoutOf(seeders), copies3);
    for (const { now } of lists.partitions) {
      assert.is(new Set(now.map((id) => seeders[id - 1]?.host)).size, Math.min(3, new Set(all).size));
    }
  }), runs(15));
});

test('a settled and balanced layout is left alone', () => {
  fc.assert(fc.property(clusters, (seeders) => {
    const lists = after(layoutOf(seeders), copies3);
    assert.equal(planLayout(layoutOf(seeders, [lists]), copies3).moves, []);
  }), runs(15));
});

test('a new seeder takes its share and nothing else moves', () => {
  const old = [1, 2, 3, 4].map((id) => seeder(id));
  const lists = after(layoutOf(old), copies3);
  const grown = [...old, seeder(5)];
  const plan = planLayout(layoutOf(grown, [lists]), copies3);
  assertBalanced(grown, after(layoutOf(grown, [lists]), copies3), 3);
  assert.ok(plan.moves.length <= Math.ceil((1024 * 3) / 5), `${plan.moves.length} moves`);
  assert.ok(plan.moves.every((move) => move.now.includes(5 as SeederId)));
});

test('a seeder that grows takes what it lacks and no more; one that shrinks gives what it has too much', () => {
  const seeders = [1, 2, 3, 4, 5, 6].map((id) => seeder(id));
  const lists = after(layoutOf(seeders), copies3);
  for (const capacityBytes of [200, 50]) {
    const changed = seeders.map((each) => (each.id === 4 ? { ...each, capacityBytes } : each));
    const { moves } = planLayout(layoutOf(changed, [lists]), copies3);
    const moved = moves.reduce((sum, move) => sum + move.now.filter((id) => !lists.partitions[move.partition]?.now.includes(id)).length, 0);
    const due = Math.abs((quotas(changed, 1024, 3).get(4 as SeederId) ?? 0) - (loads(lists).get(4 as SeederId) ?? 0));
    assertBalanced(changed, after(layoutOf(changed, [lists]), copies3), 3);
    assert.ok(due > 100 && moved <= Math.ceil(due) + 1, `${moved} of ${due}`);
  }
});

test('where zones stand between giver and taker, a place goes by way of others', () => {
  const disks = [['c', 50], ['b', 200], ['a', 50], ['d', 100], ['b', 100], ['b', 50], ['c', 200], ['a', 50], ['b', 200]] as const;
  const all = disks.map(([zone, capacityBytes], i) => seeder(i + 1, { zone, capacityBytes }));
  const replan = (seeders: readonly SeederInfo[], lists?: ClassLayout): ClassLayout => after(layoutOf(seeders, lists === undefined ? [] : [lists]), copies3, { partitions: 32 });
  const before = replan(all.slice(0, 8), replan(all.slice(0, 8)));
  assertBalanced(all, replan(all, replan(all, before)), 3);
});

test('moves for balance come in portions that add up to the moves of one plan', () => {
  const old = [1, 2, 3].map((id) => seeder(id));
  const grown = [...old, ...[4, 5, 6].map((id) => seeder(id))];
  let lists = after(layoutOf(old), copies3);
  let moved = 0;
  for (let portion = 0; portion < 100; portion += 1) {
    const next = after(layoutOf(grown, [lists]), copies3, { optionalMovesMax: 100 });
    const places = next.partitions.reduce((sum, { now }, i) => sum + now.filter((id) => !lists.partitions[i]?.now.includes(id)).length, 0);
    assert.ok(places <= 100);
    if (places === 0) break;
    moved += places;
    lists = next;
  }
  assertBalanced(grown, lists, 3);
  assert.ok(moved <= 1536, `${moved} places for three seeders with a share of 512 each`);
});

test('three seeders that become six have even places, and even bytes once there are 20,000 chunks', () => {
  const three = [1, 2, 3].map((id) => seeder(id));
  const six = [...three, ...[4, 5, 6].map((id) => seeder(id))];
  const lists = after(layoutOf(six, [after(layoutOf(three), copies3)]), copies3);
  const rng = seededRng(1);
  const held = new Map<SeederId, number>();
  for (let chunk = 0; chunk < 20_000; chunk += 1) for (const id of lists.partitions[Math.floor(rng() * 1024)]?.now ?? []) held.set(id, (held.get(id) ?? 0) + 1);
  for (const { id } of six) {
    const [places, chunks] = [loads(lists).get(id) ?? 0, held.get(id) ?? 0];
    assert.ok(Math.abs(places - 512) <= 512 * 0.05 && Math.abs(chunks - 10_000) <= 10_000 * 0.05, `seeder ${id}: ${places} places, ${chunks} chunks`);
  }
});

test('with no moves for balance only need changes lists', () => {
  const old = [1, 2, 3, 4].map((id) => seeder(id));
  const lists = after(layoutOf(old), copies3);
  const grown = [...old, seeder(5, { zone: 'other' })];
  assert.equal(planLayout(layoutOf(grown, [lists]), copies3, { optionalMovesMax: 0 }).moves, []);
  const down = grown.map((each) => (each.id === 1 ? { ...each, state: 'down' as const } : each));
  assert.is(planLayout(layoutOf(down, [lists]), copies3, { optionalMovesMax: 0 }).moves.length, loads(lists).get(1 as SeederId));
});

test('a full seeder gets no new places, keeps what it has, and is used for a new class when there is nobody else', () => {
  const seeders = [1, 2, 3, 4, 5].map((id) => seeder(id));
  const full = new Set([5 as SeederId]);
  const lists = after(layoutOf(seeders.slice(0, 4)), copies3);
  const down = seeders.map((each) => (each.id === 1 ? { ...each, state: 'down' as const } : each));
  assert.ok(planLayout(layoutOf(down, [lists]), copies3, { full }).moves.every((move) => !move.now.includes(5 as SeederId)));
  const even = after(layoutOf(seeders), copies3);
  assert.equal(planLayout(layoutOf(seeders, [even]), copies3, { full }).moves, []);
  assert.ok(after(layoutOf(seeders), copies3, { full }).partitions.every(({ now }) => !now.includes(5 as SeederId)));
  assert.ok(after(layoutOf(seeders.slice(2)), copies3, { full }).partitions.every(({ now }) => now.length === 3));
});

test('an empty seeder that follows a removed one of its name gets the places of that one, and nothing else moves', () => {
  const old = [1, 2, 3, 4].map((id) => seeder(id));
  const lists = after(layoutOf(old), copies3);
  const lost = old.map((each) => (each.id === 2 ? { ...each, state: 'removed' as const } : each));
  assert.equal(planLayout(layoutOf(lost, [lists]), copies3, { awaited: new Set([2 as SeederId]) }).moves, [], 'it is waited for');
  const followed = [...lost, { ...seeder(5), name: 's2' as NodeName }];
  const { moves } = planLayout(layoutOf(followed, [lists]), copies3);
  assert.is(moves.length, loads(lists).get(2 as SeederId));
  for (const { partition, now } of moves) assert.equal(now, lists.partitions[partition]?.now.map((id) => (id === 2 ? 5 : id)));
});

test('a seeder that is down is replaced in its place of the list, and only there', () => {
  const seeders = [1, 2, 3, 4].map((id) => seeder(id));
  const lists = after(layoutOf(seeders), copies3);
  const down = seeders.map((each) => (each.id === 2 ? { ...each, state: 'down' as const } : each));
  const plan = planLayout(layoutOf(down, [lists]), copies3);
  const held = lists.partitions.filter(({ now }) => now.includes(2 as SeederId)).length;
  assert.is(plan.moves.length, held);
  for (const move of plan.moves) {
    const before = lists.partitions[move.partition]?.now ?? [];
    move.now.forEach((id, i) => assert.ok(before[i] === id || (before[i] === 2 && id !== 2)));
  }
});

test('without a candidate a silent seeder stays listed, and a removed one goes', () => {
  const seeders = [1, 2, 3].map((id) => seeder(id));
  const lists = after(layoutOf(seeders), copies3);
  const inState = (state: SeederState): SeederInfo[] => seeders.map((each) => (each.id === 2 ? { ...each, state } : each));
  for (const state of ['down', 'draining', 'maintenance'] as const) assert.equal(planLayout(layoutOf(inState(state), [lists]), copies3).moves, [], state);
  assert.ok(planLayout(layoutOf(inState('removed'), [lists]), copies3).moves.every((move) => move.now.length === 2));
});

test('fewer seeders than copies give shorter lists, which grow when seeders come', () => {
  const one = after(layoutOf([seeder(1)]), copies3);
  assert.ok(one.partitions.every(({ now }) => now.length === 1));
  const two = after(layoutOf([seeder(1), seeder(2)], [one]), copies3);
  assert.ok(two.partitions.every(({ now }) => now.length === 2 && now[0] === 1));
});

test('a partition that is not settled is not moved for balance, but its lost seeder is replaced', () => {
  const old = [1, 2, 3, 4].map((id) => seeder(id));
  const lists = after(layoutOf(old), copies3);
  const unsettled = { ...lists, partitions: lists.partitions.map((each) => ({ ...each, before: [4 as SeederId] })) };
  assert.equal(planLayout(layoutOf([...old, seeder(5)], [unsettled]), copies3).moves, []);
  const down = [...old.map((each) => (each.id === 1 ? { ...each, state: 'down' as const } : each)), seeder(5)];
  assert.ok(planLayout(layoutOf(down, [unsettled]), copies3).moves.length > 0);
});

test('a seeder that is back before the partition settled is put back in place', () => {
  const seeders = [1, 2, 3, 4].map((id) => seeder(id));
  const partitions = [{ now: [1, 4, 3] as SeederId[], since: 5 as LogIndex, before: [1, 2, 3] as SeederId[] }];
  const layout = layoutOf(seeders, [{ classCode: copies3, partitions }]);
  assert.equal(planLayout(layout, copies3, { returned: [2 as SeederId] }).moves, [{ partition: 0, now: [1, 2, 3] }]);
});

test('a seeder that is back gets the place of its own shards, or none', () => {
  const seeders = [1, 2, 3, 4, 5, 6].map((id) => seeder(id));
  const plan = (now: readonly number[], back: number): readonly unknown[] => {
    const partitions = [{ now: now as SeederId[], since: 5 as LogIndex, before: [1, 2, 3, 4] as SeederId[] }];
    return planLayout(layoutOf(seeders, [{ classCode: ec21, partitions }]), ec21, { returned: [back as SeederId] }).moves;
  };
  assert.equal(plan([5, 6, 3], 2), [{ partition: 0, now: [5, 2, 3] }]);
  assert.equal(plan([5, 6, 3], 4), [], 'it had one only since the list last settled');
});

test('no plan gives a seeder that stays another shard, or two of them', () => {
  const ids = fc.uniqueArray(fc.integer({ min: 1, max: 9 }), { maxLength: 3 });
  const steps = fc.array(fc.record({ gone: ids, zones: fc.integer({ min: 1, max: 4 }), small: ids }), { minLength: 1, maxLength: 6 });
  fc.assert(fc.property(steps, (changes) => {
    let lists: ClassLayout | undefined;
    for (const { gone, zones, small } of changes) {
      const seeders = Array.from({ length: 9 }, (_, i) => seeder(i + 1, { zone: `z${i % zones}`, state: gone.includes(i + 1) ? 'down' : 'up', capacityBytes: small.includes(i + 1) ? 30 : 100 }));
      const next = after(layoutOf(seeders, lists === undefined ? [] : [lists]), ec21, { partitions: 32 });
      next.partitions.forEach(({ now }, partition) => {
        assert.is(new Set(now).size, 3);
        const old = lists?.partitions[partition]?.now ?? now;
        now.forEach((id, place) => assert.ok(!old.includes(id) || old[place] === id, `${old.join()} became ${now.join()}`));
      });
      lists = next;
    }
  }), runs(25));
});

test('when a second zone appears, lists spread over both', () => {
  const old = [1, 2, 3].map((id) => seeder(id, { zone: 'a' }));
  const lists = after(layoutOf(old), copies3);
  const grown = [...old, seeder(4, { zone: 'b' })];
  for (const { now } of after(layoutOf(grown, [lists]), copies3).partitions) assert.ok(now.includes(4 as SeederId));
});

test('erasure coded lists keep positions and are refused below their width', () => {
  const code = classCode({ kind: 'ec', data: 2, parity: 1 });
  assert.is(planLayout(layoutOf([seeder(1), seeder(2)]), code).advice, 'too-few-seeders');
  const seeders = [1, 2, 3].map((id) => seeder(id));
  const lists = after(layoutOf(seeders), code);
  assert.ok(lists.partitions.every(({ now }) => now.length === 3));
});

test('a thousand seeders are planned in no time, and one more moves its share alone', () => {
  const seeders = Array.from({ length: 1000 }, (_, i) => seeder(i + 1, { zone: `z${i % 20}` }));
  const lists = after(layoutOf(seeders), copies3, { partitions: 16_384 });
  const grown = [...seeders, seeder(1001, { zone: 'z3' })];
  const start = process.cpuUsage();
  const { moves } = planLayout(layoutOf(grown, [lists]), copies3);
  const { user, system } = process.cpuUsage(start);
  assert.ok(user + system < 1_000_000, `${(user + system) / 1000} ms of processor time`);
  assert.ok(moves.length >= 48 && moves.length <= 50, `${moves.length} moves`);
  assertBalanced(grown, after(layoutOf(grown, [lists]), copies3), 3);
});

test('one seeder much smaller than the others is no reason for a split', () => {
  const seeders = [...Array.from({ length: 6 }, (_, i) => seeder(i + 1, { capacityBytes: 10_000 })), seeder(7, { capacityBytes: 1 })];
  assert.is(planLayout(layoutOf(seeders), copies3).advice, 'none');
});

test('many seeders are advised a split', () => {
  assert.is(planLayout(layoutOf(Array.from({ length: 200 }, (_, i) => seeder(i + 1, { zone: `z${i % 5}` }))), copies3).advice, 'split');
});

test.run();
