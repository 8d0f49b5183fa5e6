// The list of nodes in the state. At format level 4 it must change exactly as it does on older trackers.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { TrustedNode } from '../../../src/model/access.ts';
import { accessFact, nodesFact } from '../../../src/storage/meta/core/access/records.ts';
import { AccessWorld, randomHex } from './access-world.ts';

test('the address of a rejoining node is updated only above format level 4', async () => {
  const world = await AccessWorld.create(4);
  const { rows } = world.state.machine;
  const join = (node: TrustedNode): Promise<void> =>
    world.mustChange(undefined, { kind: 'join', admission: { kind: 'holds-secret', number: 1 }, node });
  const node: TrustedNode = {
    key: randomHex(32),
    role: 'tracker',
    name: 't2',
    incarnation: randomHex(16),
    url: 'https://old:7001',
    state: 'joined',
  };
  const moved = { ...node, url: 'https://new:7001' };
  await join(node);
  const before = rows.get(accessFact, 'only');
  await join(moved);
  assert.equal([rows.get(nodesFact, 'only'), rows.get(accessFact, 'only')], [[node], before]);
  await world.raiseLevel();
  await join(moved);
  assert.equal(rows.get(nodesFact, 'only'), [moved]);
});

test.run();
