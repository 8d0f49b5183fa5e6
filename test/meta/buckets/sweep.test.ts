// The lifecycle sweep measures an object's age from its arrival in the bucket, and keeps directories that a user
// created or configured.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { OffshoreError } from '../../../src/base/errors.ts';
import type { WallMillis } from '../../../src/base/ids.ts';
import { day, limits } from '../../../src/base/limits.ts';
import { reserved, s3Attributes, toAttribute } from '../../../src/model/s3.ts';
import { BucketSweeper } from '../../../src/roles/tracker/s3/bucket-sweeper.ts';
import type { TreeRecalls } from '../../../src/roles/tracker/tree-recalls.ts';
import { deleteKey, setExtendedOperation } from '../../../src/s3/core/changes.ts';
import { accessFact } from '../../../src/storage/meta/core/access/records.ts';
import { never } from '../../support/seeder-world.ts';
import { TrackerWorld } from '../../support/tracker-world.ts';
import { ann, randomHex, mkdir, mv, put, root, set } from '../access/access-world.ts';
import { copy, lifecycle, link, TeamBucket, bucketPath, versioned, viaS3 } from './team-bucket.ts';

const expireAfter30Days = lifecycle('<Expiration><Days>30</Days></Expiration>');
const oldMtime = { mtimeMs: 1_000_000 as WallMillis };

for (const level of [4, 5])
  test(`at level ${level}, a file with an old mtime is kept for the full 30 days, however it enters the bucket`, async () => {
    const bucket = await TeamBucket.create(expireAfter30Days, level);
    const { world } = bucket;
    const home = '/home/ann';
    const at = await world.must(
      ann,
      mkdir(`${home}/tree`),
      ...['a', 'b', 'tree/f'].map((name) => put(`${home}/${name}`, oldMtime)),
      put(`${bucketPath}/rewritten`),
    );
    world.state.wallMs += 100 * day;
    await world.restore(ann, `${home}/a`, at, `${bucketPath}/restored`);
    await world.must(
      ann,
      put(`${bucketPath}/put`, oldMtime),
      put(`${bucketPath}/rewritten`, oldMtime),
      copy(`${home}/a`, `${bucketPath}/copied`),
    );
    await world.must(
      ann,
      link(`${home}/a`, `${bucketPath}/linked`),
      mv(`${home}/b`, `${bucketPath}/moved`),
      mv(`${home}/tree`, `${bucketPath}/tree`),
    );
    await bucket.put(ann, 'touched');
    await world.must(ann, set(`${bucketPath}/touched`, oldMtime));
    assert.is((await bucket.sweepAfter(29)).length, 8);
    assert.equal(await bucket.sweepAfter(2), level === 4 ? ['tree/'] : []);
  });

test('chmod and a future mtime do not delay expiry, and undo restarts the period', async () => {
  const bucket = await TeamBucket.create(expireAfter30Days);
  const { world } = bucket;
  await world.must(ann, put(`${bucketPath}/k`));
  const arrivedMs = world.state.wallMs;
  await bucket.sweepAfter(20);
  await world.must(ann, set(`${bucketPath}/k`, { mode: 0o600, mtimeMs: 4e12 as WallMillis }));
  assert.is((await bucket.state('k')).place.arrivedMs, arrivedMs);
  assert.equal(await bucket.sweepAfter(11), []);
  assert.is(await bucket.undo(root, world.state.index), 'ok');
  assert.equal(await bucket.sweepAfter(29), ['k']);
});

for (const level of [4, 5])
  test(`at level ${level}, a noncurrent version ages from its replacement, whatever the mtime of its successor`, async () => {
    const rule = lifecycle(
      '<NoncurrentVersionExpiration><NoncurrentDays>30</NoncurrentDays></NoncurrentVersionExpiration>',
    );
    const bucket = await TeamBucket.create({ ...versioned, ...rule }, level);
    await bucket.put(ann, 'k');
    await bucket.sweepAfter(100);
    await bucket.put(ann, 'k');
    await bucket.world.must(ann, put(`${bucketPath}/k`, oldMtime));
    assert.equal(await bucket.sweepAfter(29), ['k', 'k']);
    assert.equal(await bucket.sweepAfter(2), ['k']);
  });

test('only unconfigured empty directories created by S3 are removed, and an emptied directory is not listed as a key', async () => {
  const bucket = await TeamBucket.create();
  const { world } = bucket;
  await world.must(ann, mkdir(`${bucketPath}/inbox`), mkdir(`${bucketPath}/listed`));
  for (const directory of ['plain', 'closed', 'quota', 'retention', 'scoped', 'inbox']) {
    await bucket.put(ann, `${directory}/k`);
    await bucket.change(ann, `${directory}/k`, deleteKey);
  }
  await world.must(
    root,
    set(`${bucketPath}/closed`, { mode: 0o700 }),
    { kind: 'set-quota', path: `${bucketPath}/quota`, quota: { bytes: 1 } },
    { kind: 'set-retention', path: `${bucketPath}/retention`, retention: { ageMs: 90 * day } },
  );
  assert.equal(await bucket.sweepAfter(8, [(await bucket.stat('scoped')).ino]), ['listed/']);
  const { entries } = await world.queries(root).list(bucketPath, { limit: 100 });
  assert.equal(
    entries.map(({ name }) => name),
    ['closed', 'inbox', 'listed', 'quota', 'retention', 'scoped'],
  );
});

test('an abandoned upload is removed even if a full page of active uploads comes before it', async () => {
  const bucket = await TeamBucket.create();
  const { world } = bucket;
  const uploads = `${bucketPath}/${reserved.uploads}`;
  await world.must(viaS3(ann), mkdir(`${uploads}/stale`));
  world.state.wallMs += limits.s3UploadIdleMs;
  await world.run(
    viaS3(ann),
    Array.from({ length: limits.listPageDefault }, (_, at) => mkdir(`${uploads}/active-${at}`)),
  );
  await bucket.sweepAfter(1);
  const { entries } = await world.queries(root).list(uploads, { limit: limits.listPageMax });
  assert.equal([entries.length, entries.some(({ name }) => name === 'stale')], [limits.listPageDefault, false]);
});

test('a bucket whose sweep fails does not stop the other buckets, and is swept in the next round', async () => {
  const bucket = await TeamBucket.create(expireAfter30Days);
  const { world } = bucket;
  // This bucket has more pages than the failing one, so its key is removed after the failure.
  await world.must(
    ann,
    put(`${bucketPath}/k`),
    mkdir('/s3/zzz/a/b/c'),
    setExtendedOperation('/s3/zzz', toAttribute(s3Attributes.bucket, JSON.stringify(expireAfter30Days))),
    put('/s3/zzz/k'),
  );
  const authority = world.state.machine.rows.get(accessFact, 'only')?.authority.key ?? '';
  await world.mustChange(undefined, { kind: 'keep-s3-key', authority, sealed: 'unused' });
  const tracker = new TrackerWorld(world.state);
  tracker.clock.jumpWall(31 * day);
  await tracker.proposer.time.review(never, 'confirm');
  const failing = new Set([(await bucket.stat('')).ino]);
  const failure = new OffshoreError('overloaded');
  const recalls: Pick<TreeRecalls, 'read' | 'change'> = {
    read: (...args) => tracker.recalls.read(...args),
    change: (batch, ...rest) =>
      batch.by?.kind === 's3' && batch.by.bucket !== undefined && failing.has(batch.by.bucket)
        ? Promise.reject(failure)
        : tracker.recalls.change(batch, ...rest),
  };
  const sweeper = new BucketSweeper({ ...tracker, recalls, drawSecret: () => randomHex(32) });
  /** Runs one round. Returns its error and the result of reading each bucket's key. */
  const round = async (): Promise<unknown[]> => {
    let isFinished = false;
    const finished = sweeper
      .round(undefined, never)
      .catch((error: unknown) => error)
      .finally(() => {
        isFinished = true;
      });
    while (!isFinished) await tracker.clock.advance(0);
    return [await finished, await world.read(root, `${bucketPath}/k`), await world.read(root, '/s3/zzz/k')];
  };
  assert.equal(await round(), [failure, 'ok', 'not-found']);
  failing.clear();
  assert.equal(await round(), [undefined, 'not-found', 'not-found']);
});

test.run();
