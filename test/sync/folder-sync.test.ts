// Folder sync on simulated laptops: a few seeds of `npm run prove -- sync-sim`, and the cases whose exact result matters.

import { readFileSync } from 'node:fs';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { day, minute } from '../../src/base/limits.ts';
import { syncLimits } from '../../src/base/limits/sync.ts';
import type { Operation } from '../../src/model/operation.ts';
import { conflictName } from '../../src/sync/core/conflict-name.ts';
import { alteredText } from '../planted/planted-bug.ts';
import { bugs } from './sim/bugs.ts';
import type { Laptop } from './sim/laptop.ts';
import { contentOf } from './sim/memory-cluster.ts';
import type { Inode } from './sim/memory-disk.ts';
import { World } from './sim/world.ts';

/** A world without faults, in which all laptops have these files. A name that ends with a slash is a directory. */
async function worldWith(...paths: readonly string[]) {
  const world = Object.assign(new World(1), { faults: 0, races: 0 });
  const [one, two] = world.laptops as [Laptop, Laptop];
  const save = ({ disk }: Laptop, path: string): string => {
    const content = path.endsWith('/') ? '' : world.users.newContent(10);
    world.users.released.add(content);
    disk.put(path, disk.newInode(content === '' ? 'directory' : 'file', content));
    return content;
  };
  const move = ({ disk }: Laptop, from: string, to: string) => disk.put(to, disk.put(from, undefined));
  const inos = () => Object.fromEntries([...world.cluster.all()].map(([path, { ino }]) => [path, ino]));
  for (const path of paths) save(one, path);
  await world.settle();
  return { world, one, two, save, move, inos };
}

/** Five seconds of rounds. */
async function work(world: World, laptop: Laptop): Promise<void> {
  for (let round = 0; round < 10; round += 1) {
    await world.round(laptop);
    world.nowMs += 500;
  }
}

/** After the cluster has carried out its next change. */
async function killDuringChange(world: World, laptop: Laptop): Promise<void> {
  world.interleave = (_, call) => call === 'run' && queueMicrotask(() => laptop.crash('SIGKILL'));
  while (laptop.sync !== undefined) await laptop.round().then(() => (world.nowMs += 1000));
  world.interleave = () => undefined;
}

for (let seed = 1; seed <= 8; seed += 1)
  test(`seed ${seed}: three laptops converge, and no saved content is lost`, () => new World(seed).play());

test('every planted bug still fits the code', () => {
  for (const bug of bugs) assert.is.not(alteredText(bug), readFileSync(bug.file, 'utf8'));
});

test('an edit follows its directory, which another laptop has renamed meanwhile', async () => {
  const { world, one, two, save, move, inos } = await worldWith('a/', 'a/f');
  const before = inos();
  move(one, 'a', 'b');
  const content = save(two, 'a/f');

  await world.settle();

  assert.equal(inos(), { b: before['a'], 'b/f': before['a/f'] });
  assert.is(one.disk.find('b/f')?.content, content);
});

test('a directory that two laptops have renamed differently exists once', async () => {
  const { world, one, two, move, inos } = await worldWith('a/', 'a/f');
  move(one, 'a', 'b');
  move(two, 'a', 'c');

  await world.settle();

  assert.equal(Object.keys(inos()), ['c', 'c/f']);
});

test('a directory that one laptop has renamed is synced, although another gave it an excluded name', async () => {
  const { world, one, two, move, inos } = await worldWith('a/', 'a/f');
  Object.assign(two, { excluded: ['x'] }).crash('SIGKILL');
  move(one, 'a', 'x');
  move(two, 'a', 'b');

  await world.settle();

  assert.equal(Object.keys(inos()), ['x', 'x/f', 'b', 'b/f']);
});

test('two directories that are moved into each other keep their files', async () => {
  const { world, one, two, move } = await worldWith('a/', 'a/f', 'b/', 'b/g');
  move(one, 'a', 'b/a');
  move(two, 'b', 'a/b');

  await world.settle();

  const names = [...world.cluster.all().keys()].map((path) => path.at(-1));
  assert.equal([names.includes('f'), names.includes('g')], [true, true]);
});

test('of a deleted directory, only the file that was changed meanwhile comes back', async () => {
  const { world, one, two, save, inos } = await worldWith('a/', 'a/f', 'a/g');
  one.disk.put('a', undefined);
  save(two, 'a/f');

  await world.settle();

  assert.equal(Object.keys(inos()), ['a', 'a/f']);
});

test('a file that both sides have moved out of a deleted directory gets the edit of the other side', async () => {
  const { world, one, two, save, move, inos } = await worldWith('a/', 'a/f');
  for (const laptop of [one, two]) {
    move(laptop, 'a/f', 'f');
    laptop.disk.put('a', undefined);
  }
  await work(world, one);
  const content = save(one, 'f');
  await work(world, one);

  await world.settle();

  assert.equal([Object.keys(inos()), two.disk.find('f')?.content], [['f'], content]);
});

test('a file that is moved to a name that the disk confuses is not left under its old one', async () => {
  const { world, one, move } = await worldWith('a', 'b');
  const folding = world.laptops[2] as Laptop;
  move(one, 'b', 'A');
  await work(world, one);

  await work(world, folding);

  const notes = folding.sync?.status.notes.map(({ kind, path }) => `${kind} ${path}`);
  assert.equal([[...folding.disk.all().keys()], notes], [['a'], ['skipped A']]);
});

test('an upload whose response is lost keeps its executable bit', async () => {
  const { world, one, save } = await worldWith();
  save(one, 'script');
  one.disk.touch(one.disk.find('script') as Inode, { isExecutable: true });
  await killDuringChange(world, one);
  await one.round();
  one.crash('SIGKILL');

  await world.settle();

  assert.is(world.cluster.all().get('script')?.mode, 0o755);
});

test('an upload whose response is lost is not replaced by a later name in another Unicode form', async () => {
  const { world, one, save } = await worldWith();
  const content = save(one, 'é'.normalize('NFD'));
  await killDuringChange(world, one);
  save(one, 'é'.normalize('NFC'));

  await world.settle();

  assert.is(world.cluster.all().get('é'.normalize('NFC'))?.content, content);
});

test('a directory that sync has just moved is not replaced by a name in another Unicode form', async () => {
  const { world, one, two, save, move, inos } = await worldWith('a/', 'a/f');
  const name = 'é'.normalize('NFC');
  move(one, 'a', name);
  await work(world, one);
  world.interleave = (_, call) => call === 'rename' && save(two, name.normalize('NFD'));
  await world.round(two);
  world.interleave = () => undefined;

  await world.settle();

  assert.equal(Object.keys(inos()), [name, `${name}/f`]);
});

test('a laptop that is killed before the response to its upload has no conflict with itself', async () => {
  const { world, one, save, inos } = await worldWith('edited', 'deleted');
  for (const name of ['edited', 'deleted', 'new']) save(one, name);
  await killDuringChange(world, one);
  assert.equal(Object.keys(inos()), ['edited', 'deleted', 'new']);
  for (const name of ['edited', 'new']) save(one, name);
  one.disk.put('deleted', undefined);

  await world.settle();

  assert.equal(Object.keys(inos()), ['edited', 'new']);
});

test('a rename whose response is lost stays in step with whatever happens to the file next', async () => {
  const names = ['edited', 'deleted', 'returned', 'shared'];
  const { world, one, two, save, move, inos } = await worldWith(...names);
  for (const name of names) move(one, name, `${name}2`);
  await killDuringChange(world, one);
  assert.equal(Object.keys(inos()).sort(), names.map((name) => `${name}2`).sort());
  await work(world, two);
  const contents = [save(one, 'edited2'), save(two, 'shared2')];
  one.disk.put('deleted2', undefined);
  move(one, 'returned2', 'returned');
  await work(world, two);

  await world.settle();

  assert.equal(Object.keys(inos()).sort(), ['edited2', 'returned', 'shared2']);
  assert.equal([two.disk.find('edited2')?.content, one.disk.find('shared2')?.content], contents);
});

test('a deletion that is undone stays undone, although a laptop was killed while it followed it', async () => {
  const { world, one, two, inos } = await worldWith('f', 'g');
  const { content } = one.disk.find('f') as Inode;
  for (const name of ['f', 'g']) one.disk.put(name, undefined);
  await work(world, one);
  world.interleave = (_, __, path) => path === 'g' && two.disk.find('f') === undefined && two.crash('SIGKILL');
  await world.round(two);
  world.interleave = () => undefined;
  assert.equal([[...two.disk.all().keys()], two.sync], [['g'], undefined]);
  world.cluster.run([{ kind: 'publish', path: '/top/f', content: contentOf(content), attributes: {} } as Operation]);

  await world.settle();

  assert.equal(Object.keys(inos()), ['f']);
});

test('a file that is put back is kept, although the laptop was killed while it deleted it in the cluster', async () => {
  const { world, one, inos } = await worldWith('f');
  const inode = one.disk.put('f', undefined);
  await killDuringChange(world, one);
  assert.equal(inos(), {});
  one.disk.put('f', inode);

  await world.settle();

  assert.equal(Object.keys(inos()), ['f']);
});

test('a download that was not flushed before a kill does not look deleted after a power loss', async () => {
  const { world, one, two, save, inos } = await worldWith();
  save(one, 'f');
  await work(world, one);
  const { flush } = two.disk;
  two.disk.flush = async () => two.crash('SIGKILL');
  await world.round(two);
  two.disk.flush = flush;
  await work(world, two);

  two.disk.losePower();
  await world.settle();

  assert.equal(Object.keys(inos()), ['f']);
});

test('a download that was not saved before a kill is no conflict when the file changes again', async () => {
  const { world, one, two, save, inos } = await worldWith('edited');
  for (const name of ['edited', 'deleted']) save(one, name);
  await work(world, one);
  const { flush } = two.disk;
  two.disk.flush = async () => two.crash('SIGKILL');
  await world.round(two);
  two.disk.flush = flush;
  assert.equal([[...two.disk.all().keys()].sort(), two.sync], [['deleted', 'edited'], undefined]);
  save(one, 'edited');
  one.disk.put('deleted', undefined);
  await work(world, one);

  await world.settle();

  assert.equal(Object.keys(inos()), ['edited']);
});

test('a chmod that races with the one of the sync leaves both sides equal', async () => {
  const { world, one, two } = await worldWith('f');
  const inode = two.disk.find('f') as Inode;
  one.disk.touch(one.disk.find('f') as Inode, { isExecutable: true });
  await work(world, one);
  world.interleave = () => {
    if (!inode.isExecutable) return;
    world.interleave = () => undefined;
    two.disk.touch(inode, { isExecutable: false });
  };

  await world.settle();

  assert.equal([inode.isExecutable, world.cluster.all().get('f')?.mode], [true, 0o755]);
});

test('deletions that come in small parts are counted together, and time alone does not release them', async () => {
  const names = Array.from({ length: 150 }, (_, at) => `f${at}`);
  const { world, one } = await worldWith(...names);

  for (const name of names) {
    one.disk.put(name, undefined);
    await one.round();
    world.nowMs += 1000;
  }
  world.nowMs += 60 * minute;
  await one.round();

  assert.ok(world.cluster.all().size >= 50);
  assert.equal([one.sync?.status.state, one.sync?.status.notes[0]?.kind], ['waiting', 'deletions']);
});

test('a file that is written without a pause is reported, and holds up no other', async () => {
  const { world, one, save, inos } = await worldWith();
  save(one, 'beside');

  for (let ms = 0; ms <= syncLimits.busyMs + 1000; ms += 1000) {
    save(one, 'growing');
    await one.round();
    world.nowMs += 1000;
  }

  const { state, notes = [] } = one.sync?.status ?? {};
  assert.equal([state, notes.map(({ kind, path }) => `${kind} ${path}`)], ['waiting', ['busy growing']]);
  assert.equal(Object.keys(inos()), ['beside']);
});

test('the trash is emptied after 30 days of use, and not when the clock jumps', async () => {
  const { world, one, two } = await worldWith('f');
  const { content } = two.disk.find('f') as Inode;
  const isKept = () => [...two.disk.all('own').values()].some((each) => each.content === content);
  one.disk.put('f', undefined);
  await world.settle();

  const kept: boolean[] = [];
  for (const days of [400, ...Array(30).fill(1)]) {
    world.nowMs += days * day;
    await two.round();
    kept.push(isKept());
  }

  assert.equal(kept, [...Array(30).fill(true), false]);
});

test('the name of a conflict keeps its extension, has one suffix, and fits 255 bytes', () => {
  const nameOf = (name: string, attempt = 1) => conflictName(name, { machine: 'a/b, c', date: '2026-03-01', attempt });

  assert.is(nameOf('plan.v2.txt'), 'plan.v2 (conflict, abc, 2026-03-01).txt');
  assert.is(nameOf(nameOf('.profile'), 2), '.profile (conflict, abc, 2026-03-01, 2)');
  assert.is(Buffer.byteLength(nameOf(`${'é'.repeat(125)}.txt`)), 254);
});

test.run();
