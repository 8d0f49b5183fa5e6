// Which changes a watch of a path finds.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { LogIndex } from '../../src/base/ids.ts';
import { limits } from '../../src/base/limits.ts';
import { inlineFile, StateWorld } from './state-world.ts';

async function told(world: StateWorld, path: string, scope: 'itself' | 'below', after = 0): Promise<string[]> {
  return (await world.machine.queries.watched({ path, scope, after: after as LogIndex })).changes.map(({ what, paths }) => `${what} ${paths.join(' ')}`);
}

test('a directory is watched with its entries, or with everything below', async () => {
  const world = await StateWorld.ready();
  await world.mkdir('/d/e');
  const start = world.index;
  await world.put('/d/e/f', '1');
  await world.put('/d/f', '2');
  await world.put('/df', '3');
  await world.must({ kind: 'set-attributes', path: '/d', change: { mode: 0o700 }, follow: 'never' });
  assert.equal(await told(world, '/d', 'itself', start), ['publish /d/f', 'set-attributes /d']);
  assert.equal(await told(world, '/d', 'below', start), ['publish /d/e/f', 'publish /d/f', 'set-attributes /d']);
  assert.equal(await told(world, '/d/f', 'itself', start), ['publish /d/f']);
  assert.is((await told(world, '/', 'below', start)).length, 4);
});

test('what comes through a link, or leaves, is told too; a removed tree is told of as long as its changes are', async () => {
  const world = await StateWorld.ready();
  await world.mkdir('/d');
  await world.must({ kind: 'symlink', path: '/link', target: '/d' });
  const start = world.index;
  await world.put('/link/f', '1');
  await world.must({ kind: 'rename', from: '/link/f', to: '/f', replace: 'allowed' });
  assert.equal(await told(world, '/d', 'itself', start), ['publish /link/f', 'rename /link/f /f']);
  assert.equal(await told(world, '/link', 'itself', start), ['publish /link/f', 'rename /link/f /f']);
  await world.put('/d/g', '1');
  await world.must({ kind: 'remove', path: '/d', what: 'tree' });
  assert.equal((await told(world, '/d', 'below', start)).slice(-2), ['publish /d/g', 'remove /d']);
});

test('the removal of a tree is reported to a watch of a path inside it', async () => {
  const world = await StateWorld.ready();
  await world.mkdir('/d/e');
  const start = world.index;
  await world.must({ kind: 'remove', path: '/d', what: 'tree' });
  assert.equal(await told(world, '/d/e', 'below', start), ['remove /d']);
  assert.equal(await told(world, '/de/f', 'below', start), []);
});

test('a long log is read in pages that end with whole entries, and never lose one', async () => {
  const world = await StateWorld.ready();
  const files = Array.from({ length: limits.entryCommandsMax - 1 }, (_, i) => inlineFile(`/f${i}`, 'x'));
  await world.run([inlineFile('/first', 'x')]);
  for (let entry = 0; entry < 2; entry += 1) await world.run(files);
  await world.mkdir('/last');
  const seen: number[] = [];
  let after = 0 as LogIndex;
  while (after < world.index) {
    const page = await world.machine.queries.watched({ path: '/', scope: 'below', after });
    assert.ok(page.index > after);
    seen.push(...page.changes.map(({ index }) => index));
    after = page.index;
  }
  assert.is(seen.length, 2 * files.length + 2);
  assert.equal(seen, [...seen].sort((left, right) => left - right));
});

test.run();
