// The effect of revoking a key on the links and invitations that it created.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../../src/base/limits.ts';
import type { Requester } from '../../../src/model/access.ts';
import { AccessWorld, ann, put, root } from './access-world.ts';

async function withBrowser(
  level?: number,
): Promise<{ world: AccessWorld; browser: Requester; link: Requester; code: string }> {
  const world = await AccessWorld.create(level);
  await world.must(ann, put('/home/ann/f'));
  const browser = await world.browser(ann);
  return { world, browser, link: await world.link(browser, '/home/ann'), code: await world.invite(browser) };
}

for (const level of [4, 5])
  test(`revoking a level ${level} browser key invalidates only its own links and device code`, async () => {
    const { world, browser, link, code } = await withBrowser(level);
    if (level === 4) await world.raiseLevel();
    const others = [await world.link(ann, '/home/ann')];
    const invitation = await world.invite(root, 'ben');
    await world.mustChange(ann, { kind: 'remove-key', id: browser.id });
    assert.equal(
      [await world.read(link, '/home/ann/f'), await world.logIn('ann', code)],
      ['link-over', 'invitation-refused'],
    );
    others.push(await world.link(await world.browser(ann), '/home/ann'));
    for (const other of others) assert.is(await world.read(other, '/home/ann/f'), 'ok');
    assert.is(await world.logIn('ben', invitation), 'ok');
  });

test('links survive a logout, even if another browser is revoked afterwards', async () => {
  const { world, browser, link } = await withBrowser();
  const other = await world.browser(ann);
  const later = await world.link(browser, '/home/ann');
  await world.mustChange(browser, { kind: 'remove-key', id: browser.id });
  await world.mustChange(ann, { kind: 'remove-key', id: other.id });
  for (const each of [link, later]) assert.is(await world.read(each, '/home/ann/f'), 'ok');
});

test('a revoked link stays invalid when the list of revocations overflows', async () => {
  const { world, browser, link } = await withBrowser();
  await world.mustChange(ann, { kind: 'remove-key', id: browser.id });
  for (let count = 0; count <= limits.revocationsPerUserMax; count += 1)
    await world.mustChange(ann, { kind: 'remove-key', id: (await world.browser(ann)).id });
  assert.is(await world.read(link, '/home/ann/f'), 'link-over');
});

test('revoking a key of root invalidates the invitations that it issued for other users', async () => {
  const world = await AccessWorld.create();
  const stolen = await world.browser(root);
  const invitation = await world.invite(stolen, 'ann');
  await world.mustChange(root, { kind: 'remove-key', id: stolen.id });
  assert.is(await world.logIn('ann', invitation), 'invitation-refused');
});

test('disabling a user invalidates their links and device codes', async () => {
  const { world, link, code } = await withBrowser();
  await world.mustChange(root, { kind: 'change-user', name: 'ann', state: 'off' });
  assert.equal(
    [await world.read(link, '/home/ann/f'), await world.logIn('ann', code)],
    ['link-over', 'invitation-refused'],
  );
});

test.run();
