// A body leaves the state only after a seeder has acknowledged its bundle.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { never } from '../../../../test/support/seeder-world.ts';
import { sha256Of } from '../../../platform/node-crypto.ts';
import { TrackerWorld } from '../../../../test/support/tracker-world.ts';
import { OffshoreError } from '../../../base/errors.ts';
import { limits } from '../../../base/limits.ts';
import { BodyMover, type BodyMoverDeps } from './body-mover.ts';

async function publish(world: TrackerWorld, path: string, bytes: Uint8Array) {
  const content = { kind: 'inline', bytes, storageClass: 'copies=3' } as const;
  await world.state.must({ kind: 'publish', path, attributes: {}, parents: 'must-exist', content });
}

function roundsOf(world: TrackerWorld, send: BodyMoverDeps['send']) {
  const mover = new BodyMover({
    ...world,
    rebalancer: { layOut: async () => undefined },
    roster: { isAlive: () => true },
    sha256: sha256Of,
    send,
  });
  return () => mover.round(world.mustLead(), never);
}

test('a body stays in the state until a seeder has stored it', async () => {
  const world = await TrackerWorld.ready(1);
  const bytes = new Uint8Array(5000).fill(1);
  await publish(world, '/a', bytes);
  let stored: Uint8Array | undefined;
  let isReachable = false;
  const round = roundsOf(world, async ({ body }) => {
    if (!isReachable) throw new OffshoreError('unreachable');
    [stored] = body;
    return { status: 200, headers: {}, body: [] };
  });
  const bodyKind = async () =>
    (await world.state.machine.queries.manifest({ kind: 'path', path: '/a' }, { fromPage: 0, pages: 1 })).body.kind;

  assert.is(await round(), limits.loggedBodyMs);
  await world.clock.advance(limits.loggedBodyMs);
  const failure = await round().catch((error) => error.code);
  assert.equal([await bodyKind(), failure], ['inline', 'unreachable']);

  isReachable = true;
  assert.is(await round(), limits.loggedBodyMs);
  await world.clock.advance(limits.loggedBodyMs);
  assert.is(await round(), undefined);
  assert.equal([await bodyKind(), stored?.join('')], ['bundled', bytes.join('')]);
});

test('bodies that did not fit the bundle do not wait again', async () => {
  const world = await TrackerWorld.ready(1);
  for (let n = 0; n <= limits.bundleFilesMax; n += 1) await publish(world, `/${n}`, new Uint8Array(100).fill(1));
  const round = roundsOf(world, async () => ({ status: 200, headers: {}, body: [] }));
  assert.is(await round(), limits.loggedBodyMs);
  await world.clock.advance(limits.loggedBodyMs);
  assert.is(await round(), undefined);
});

test.run();
