// The feed and the layout reach a seeder separately, and in either order.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { FeedWorld } from '../../../../test/support/feed-world.ts';
import { SeederSeat } from '../../../../test/support/seeder-seat.ts';
import { never } from '../../../../test/support/seeder-world.ts';

test('a layout that arrives after the feed has passed its index triggers a listing immediately', async () => {
  const world = await FeedWorld.ready();
  const { follower, layout, store } = await SeederSeat.in(world);
  await follower.round(never);
  await world.setLists([{ partition: 2, now: [2, 1, 3] }]);
  await follower.round(never);
  assert.is(store.cursor(), world.state.index);
  await layout.refresh(never);
  world.calls.length = 0;

  assert.is(follower.hasWork, true);
  await follower.wait(never);
  assert.equal(world.calls, []);
  assert.is(follower.reportable().length, 3);

  await follower.round(never);
  assert.is(follower.hasWork, false);
  assert.is(follower.reportable().length, 4);
});

test.run();
