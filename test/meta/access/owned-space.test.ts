// The space that users own: its totals, their quotas, purging the trash, and the owner of what root puts in a home.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { LogIndex } from '../../../src/base/ids.ts';
import { randomInt, seededRng } from '../../../src/base/rng.ts';
import type { Operation } from '../../../src/model/operation.ts';
import { nextCount } from '../../../src/roles/tracker/duties/count-usage.ts';
import { usageOf } from '../../../src/storage/meta/core/accounts/owned-bytes.ts';
import { forget } from '../forget.ts';
import { audit } from '../state-audit.ts';
import { StateRows } from '../state-rows.ts';
import { inlineFile } from '../state-world.ts';
import { AccessWorld, ann, ben, mkdir, mv, put, rm, root, set } from './access-world.ts';

const file = (path: string, bytes: number) => inlineFile(path, 'x'.repeat(bytes));

async function finishCounting(world: AccessWorld): Promise<void> {
  for (;;) {
    const change = await world.state.machine.queries.pinned(nextCount);
    if (change === undefined) return;
    await world.mustChange(undefined, change);
  }
}

async function bytesOf(world: AccessWorld, uid: number, path = ''): Promise<number> {
  let sum = 0;
  for (const { name, node } of (await world.queries(root).list(path || '/', { limit: 100 })).entries)
    sum += node.kind === 'directory' ? await bytesOf(world, uid, `${path}/${name}`) : node.uid === uid ? node.bytes : 0;
  return sum;
}

test('the totals equal a walk of the tree after random changes, undos and restores, whenever counting began', async () => {
  for (let seed = 1; seed <= 8; seed += 1) {
    const [world, rng] = [await AccessWorld.create(), seededRng(seed)];
    const uids = [ann, ben].map((by) => world.actor(by).uid);
    const first = await world.must(root, mkdir('/home/ann/d'));
    const path = () =>
      `/home/ann/d/${Array.from({ length: randomInt(rng, 1, 2) }, () => randomInt(rng, 1, 3)).join('/')}`;
    for (let step = 0; step < 200; step += 1) {
      const past = randomInt(rng, Math.max(first + 1, world.state.index - 5), world.state.index + 1) as LogIndex;
      const operations: Operation[] = [
        file(path(), step),
        file(path(), step),
        mkdir(path()),
        mv(path(), path()),
        rm(path()),
        world.undo(past),
        set(path(), { uid: uids[step % 2] ?? 0 }),
        { kind: 'link', from: path(), to: path(), replace: 'allowed' },
        set('/home/ann', { mode: step % 3 === 0 ? 0o700 : 0o755 }),
        { kind: 'copy', from: path(), to: path(), replace: 'allowed' },
        { kind: 'rename', from: path(), to: path(), replace: 'exchange' },
      ];
      await world.code(root, operations[randomInt(rng, 0, operations.length - 1)] as Operation);
      if (step % 50 === 49) await world.restore(root, '/home/ann/d', past);
      if (step === 5 * seed) await world.mustChange(root, { kind: 'count-users' });
      if (step === 10 * seed) await finishCounting(world);
      if (step < 10 * seed || step % 5 !== 0) continue;
      const [anns = 0, bens = 0] = await Promise.all(uids.map((uid) => bytesOf(world, uid)));
      // ben can delete nothing in a private home.
      const expected = (await world.mode('/home/ann')) === '700' ? [anns + bens, 0] : [anns, bens];
      const counted = uids.map((uid) => usageOf(world.state.machine.rows, uid).files);
      assert.equal(counted, expected, `seed ${seed}, step ${step}`);
    }
  }
});

test("a quota covers the user's files everywhere, and always allows shrinking, moving and removing them", async () => {
  const world = await AccessWorld.create();
  await world.must(ann, file('/home/ann/a', 600), file('/team/b', 600));
  await world.mustChange(root, { kind: 'set-profile', name: 'ann', quotaBytes: 1000 });
  await finishCounting(world);

  assert.is(await world.code(ann, file('/tmp/c', 1)), 'quota-exceeded');
  assert.is(await world.code(ben, file('/tmp/d', 900)), 'ok');
  const removed = await world.must(ann, file('/team/b', 500), mv('/team/b', '/tmp/b'), rm('/tmp/b'));
  assert.is(await world.code(ann, file('/tmp/c', 400)), 'ok');
  assert.is(await world.code(ann, world.undo(removed)), 'quota-exceeded');
});

test("a user purges the trash only if root allows it, and never other users' files", async () => {
  const world = await AccessWorld.create();
  await world.must(ann, mkdir('/team/own'), put('/team/own/a'), mkdir('/team/mixed', 0o775));
  const before = await world.must(ben, put('/team/mixed/b'));
  await world.must(ann, rm('/team/mixed'), rm('/team/own'));
  const trash = async () => (await world.queries(root).removed({ limit: 10 })).nodes;
  const purgeAll = async () => {
    const codes: string[] = [];
    for (const { ino } of await trash()) codes.push(await world.change(ann, { kind: 'purge', ino }));
    return codes;
  };

  assert.equal(await purgeAll(), ['permission-denied', 'permission-denied']);
  await world.mustChange(root, { kind: 'set-profile', name: 'ann', purge: 'allowed' });
  await finishCounting(world);
  assert.equal(await purgeAll(), ['ok', 'permission-denied']);
  await forget(world.state);

  assert.equal(
    (await trash()).map(({ path }) => path),
    ['/team/mixed'],
  );
  assert.is.not(await world.read(root, '/team/own/a', before), 'ok');
  assert.is(await world.read(root, '/team/mixed/b', before), 'ok');
  assert.equal(audit(await StateRows.of(world.state.machine)), []);
});

for (const level of [4, 5])
  test(`at format level ${level}, what root creates in a home belongs to ${level === 5 ? 'its user' : 'root'}`, async () => {
    const world = await AccessWorld.create(level);

    await world.must(root, mkdir('/home/ann/a/b'), put('/home/ann/a/b/c'), put('/home/d'));

    const owners = await Promise.all(
      ['ann/a', 'ann/a/b/c', 'd'].map(async (path) => (await world.queries(root).stat(`/home/${path}`, 'never')).uid),
    );
    const uid = level === 5 ? world.actor(ann).uid : 0;
    assert.equal(owners, [uid, uid, 0]);
  });

test.run();
