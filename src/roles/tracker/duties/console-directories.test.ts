import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { TrackerWorld } from '../../../../test/support/tracker-world.ts';
import type { WallMillis } from '../../../base/ids.ts';
import { day } from '../../../base/limits.ts';
import { piecesPath, thumbnailsPath } from '../../../model/console.ts';
import { openLog } from '../../../observe/log.ts';
import { ConsoleDirectories } from './console-directories.ts';
import { runDuty } from './duty.ts';

const { signal } = new AbortController();
const dutyOn = (world: TrackerWorld): ConsoleDirectories =>
  new ConsoleDirectories({ ...world, drawSecret: () => 'cd'.repeat(32) });

test('the sweep removes only uploads that were idle for a week and orphaned thumbnails', async () => {
  const world = await TrackerWorld.ready();
  const { state, clock } = world;
  const duty = dutyOn(world);
  await duty.create(signal);
  await state.put('/picture', 'bytes');
  const { contentId } = await state.machine.queries.stat('/picture', 'never');
  await state.mkdir(`${thumbnailsPath}/0`);
  for (const name of [contentId, 'ef'.repeat(32)]) await state.put(`${thumbnailsPath}/0/${name}`, 'small');
  await clock.advance(10 * day);
  for (const [name, days] of [
    ['~old', 8],
    ['~new', 6],
  ] as const) {
    await state.mkdir(`${piecesPath}/${name}`);
    await state.put(`${piecesPath}/${name}/0`, 'piece');
    await state.must({
      kind: 'set-attributes',
      path: `${piecesPath}/${name}`,
      change: { mtimeMs: (clock.wallMs() - days * day) as WallMillis },
      follow: 'never',
    });
  }
  await duty.round(undefined, signal);
  const namesIn = async (path: string) =>
    (await state.machine.queries.list(path, { limit: 9 })).entries.map(({ name }) => name);
  assert.equal([await namesIn(piecesPath), await namesIn(`${thumbnailsPath}/0`)], [['~new'], [contentId]]);
});

test('the sweep makes old thumbnail directories private, and removes a directory whose owner does not match its name', async () => {
  const world = await TrackerWorld.ready();
  const { state } = world;
  const duty = dutyOn(world);
  await duty.create(signal);
  for (const name of ['1000', '1001']) {
    const path = `${thumbnailsPath}/${name}`;
    await state.mkdir(path);
    await state.must({ kind: 'set-attributes', path, change: { mode: 0o711, uid: 1000 }, follow: 'never' });
  }
  await duty.round(undefined, signal);
  const { entries } = await state.machine.queries.list(thumbnailsPath, { limit: 9 });
  assert.equal(
    entries.map(({ name, node }) => [name, node.mode]),
    [['1000', 0o700]],
  );
});

test('a follower does not spin, although the interval of a duty exceeds the safety period', async () => {
  const world = await TrackerWorld.ready();
  const stopping = new AbortController();
  let reads = 0;
  const leadership = (): undefined => {
    reads += 1;
    if (reads > 100) stopping.abort();
  };
  const log = openLog({ node: 't1', level: 'info' }, { sink: () => undefined, clock: world.clock });
  const running = runDuty(
    { name: 'slow', restMs: day, wokenBy: ['any-entry'], round: async () => undefined },
    { leadership, wakeUps: world.wakeUps, clock: world.clock, log },
    stopping.signal,
  );
  await world.clock.advance(1000);
  stopping.abort();
  await running;
  assert.ok(reads < 10, `${reads} looks`);
});

test.run();
