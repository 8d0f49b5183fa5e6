// On a cluster at an older format level, the client sends no newer operations, and falls back to older operations where
// it can.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../src/base/limits.ts';
import type { Operation } from '../../src/model/operation.ts';
import { assertRejects } from '../contract/file-outcomes.ts';
import { type FakeWorld, fakeWorld, fileOf, patternBytes } from '../support/fake-client.ts';

const { signal } = new AbortController();
const extended = [
  { name: 'user.a', value: 'AAAA' },
  { name: 'user.b', value: 'BBBB' },
];
const transaction: Operation = { kind: 'together', operations: [{ kind: 'remove', path: '/f', what: 'file' }] };

async function withLevel1Cluster(use: (world: FakeWorld) => Promise<void>): Promise<void> {
  const world = fakeWorld();
  world.cluster.tracker.level = 1;
  await world.drive(use(world));
  await world.files.close();
}

test('operations that need a higher level are rejected locally, and succeed soon after the level is raised', async () => {
  await withLevel1Cluster(async ({ files, cluster, clock }) => {
    await files.upload(fileOf(patternBytes(10)), '/f', { signal });
    const operationsBefore = cluster.tracker.ran.length;
    const options = { signal, follow: 'none' } as const;
    await assertRejects(files.run([transaction], { signal }), 'version-unsupported');
    await assertRejects(files.upload(fileOf(patternBytes(5)), '/f', options), 'version-unsupported');
    await assertRejects(files.edit('/f', { kind: 'resize', to: 1 }, options), 'version-unsupported');
    await assertRejects(files.stat('/f', 'none', signal), 'version-unsupported');
    await assertRejects(files.open('/f', signal, 'none'), 'version-unsupported');
    await assertRejects(
      files.list('/', signal, undefined, 'none')[Symbol.asyncIterator]().next(),
      'version-unsupported',
    );
    assert.is(cluster.tracker.ran.length, operationsBefore);

    cluster.tracker.level = 2;
    await clock.advance(limits.levelBelievedMs);
    assert.is((await files.run([transaction], { signal }))[0]?.ok, true);
  });
});

test('extended attributes are set after the publish, and only if it succeeds', async () => {
  await withLevel1Cluster(async ({ files, cluster }) => {
    for (const bytes of [0, 10, 30_000]) {
      await files.upload(fileOf(patternBytes(bytes)), `/f${bytes}`, { signal, extended });
      assert.equal((await files.stat(`/f${bytes}`, 'never', signal)).extended, extended);
    }
    const options = { signal, extended: [{ name: 'user.c', value: 'CCCC' }], expect: { kind: 'absent' } } as const;
    await assertRejects(files.upload(fileOf(patternBytes(5)), '/f10', options), 'exists');
    assert.equal((await files.stat('/f10', 'never', signal)).extended, extended);
    assert.ok(cluster.tracker.ran.every((each) => each.kind !== 'publish' || each.extended === undefined));
  });
});

test('a draft is published with its attributes in one batch', async () => {
  await withLevel1Cluster(async ({ files, cluster }) => {
    await files.upload(fileOf(patternBytes(10)), '/f', { signal });
    const { ino } = await files.stat('/f', 'never', signal);
    const draft = await files.draft('/f', { ino, from: { kind: 'present' } }, signal);
    await draft.write('end', patternBytes(5));
    const { batches } = cluster.tracker;
    await draft.publish('/f', { signal, extended });
    draft.drop();
    assert.is(cluster.tracker.batches, batches + 1);
    assert.equal((await files.stat('/f', 'never', signal)).extended, extended);
  });
});

test.run();
