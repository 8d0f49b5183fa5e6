// What a seeder makes of a reader's doubt.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../../base/limits.ts';
import { openLog, type LogRecord } from '../../../observe/log.ts';
import { bodyOf, copies3, index, keyOf, layoutOf, never, SeederWorld, toStore, type WorldSeeder } from '../../../../test/support/seeder-world.ts';
import { Pace } from '../pace.ts';
import { Upkeep } from '../upkeep.ts';
import { type DoubtedChunk, SecondLook } from './look-again.ts';

const body = bodyOf('doubted');
const doubted: DoubtedChunk = { classCode: copies3, chunk: body.chunk };

function desk(): { readonly seeder: WorldSeeder; readonly look: SecondLook; readonly hurried: DoubtedChunk[]; readonly lines: LogRecord[] } {
  const world = new SeederWorld(layoutOf({ version: 10, now: [1, 2] }));
  const seeder = world.seeder(1);
  const hurried: DoubtedChunk[] = [];
  const lines: LogRecord[] = [];
  const log = openLog({ node: 's1', level: 'info' }, { sink: (line) => lines.push(line), clock: world.clock });
  const pace = new Pace({ clock: world.clock, upkeep: new Upkeep() });
  return { seeder, hurried, lines, look: new SecondLook({ store: seeder.store, pace, clock: world.clock, log, hurry: (each) => hurried.push(each) }) };
}

test('a doubt deletes nothing: an intact copy stays', async () => {
  const { seeder, look, hurried } = desk();
  await seeder.store.put([toStore(body, 3)]);
  look.doubt(doubted);
  await look.round(never);

  assert.ok(seeder.store.lookup(keyOf(body)));
  assert.equal(hurried, []);
});

test('a damaged copy is dropped, told to the log, and wanted at once', async () => {
  const { seeder, look, hurried, lines } = desk();
  await seeder.store.put([toStore(body, 3)]);
  await seeder.store.follow({ after: index(0), index: index(5), events: [{ index: index(5), classCode: copies3, chunk: body.chunk, bytes: 7, liveness: 'live' }] });
  seeder.store.flipBit(keyOf(body), 1);
  look.doubt(doubted);
  await look.round(never);

  assert.equal((await seeder.store.wanted(undefined, 5)).map(({ chunk }) => chunk), [body.chunk]);
  assert.equal(hurried, [doubted]);
  assert.equal(lines.map(({ event }) => event), ['chunk.corrupt']);
});

test('more doubts than a seeder remembers are forgotten, and one is looked at once', async () => {
  const { seeder, look } = desk();
  let reads = 0;
  seeder.store.verify = () => {
    reads += 1;
    return Promise.resolve('intact');
  };
  for (let i = 0; i < limits.doubtsMax + 100; i += 1) look.doubt({ ...doubted, chunk: bodyOf(`doubt ${i}`).chunk });
  look.doubt(doubted);
  await look.round(never);
  await look.round(never);

  assert.is(reads, limits.doubtsMax);
});

test('one user with many doubts neither pushes out nor delays the doubt of another', async () => {
  const { look, hurried } = desk();
  for (let i = 0; i < limits.doubtsMax + 100; i += 1) look.doubt({ ...doubted, chunk: bodyOf(`doubt ${i}`).chunk }, 'bob');
  look.doubt(doubted, 'anna');
  await look.round(never);

  assert.equal(hurried[1], doubted);
});

test('a doubt that comes right after a round is news, although as many wait as before it', async () => {
  const { look } = desk();
  look.doubt(doubted);
  const before = look.doubts;
  await look.round(never);
  look.doubt(doubted);

  assert.is.not(look.doubts, before);
});

test.run();
