// Resource limits of S3 buckets. One user's uploads, lifecycle rules or deeply nested keys must not starve other users.

import { promiseHooks } from 'node:v8';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { day, limits } from '../../src/base/limits.ts';
import { partsOf } from '../../src/base/parts.ts';
import type { Requester } from '../../src/model/access.ts';
import { s3Attributes, toAttribute } from '../../src/model/s3.ts';
import { listKeys } from '../../src/roles/tracker/s3/key-list.ts';
import { mustBucket } from '../../src/roles/tracker/s3/key-resolver.ts';
import { SweepScheduler } from '../../src/roles/tracker/s3/sweep-scheduler.ts';
import type { S3Call } from '../../src/s3/call.ts';
import { setExtendedOperation } from '../../src/s3/core/changes.ts';
import type { AuthorizedRequest } from '../../src/s3/authorized-request.ts';
import { checkUploadShare } from '../../src/s3/operations/open-uploads.ts';
import { PermissionChecker } from '../../src/storage/meta/core/access/permission-checker.ts';
import type { Rows } from '../../src/storage/meta/core/records/tables.ts';
import { ann, ben, mkdir, put, root } from '../meta/access/access-world.ts';
import { lifecycle, TeamBucket, bucketPath, viaS3 } from '../meta/buckets/team-bucket.ts';

test("one member's open multipart uploads do not prevent another member from starting an upload", async () => {
  const bucket = await TeamBucket.create();
  const { world } = bucket;
  const uploads = `${bucketPath}/.s3~uploads`;
  const open = (user: Requester, from: number, count: number) =>
    partsOf(
      Array.from({ length: count }, (_, at) => mkdir(`${uploads}/${from + at}`)),
      500,
    ).map((part) => () => world.run(viaS3(user), part));
  const canOpen = async (user: Requester): Promise<boolean> => {
    const actor = world.actor(user);
    async function* list(path: string) {
      for (let after: string | undefined = ''; after !== undefined; ) {
        const page = await world
          .queries(viaS3(user))
          .list(path, { limit: limits.listPageMax, ...(after === '' ? {} : { after }) });
        yield* page.entries;
        after = page.next as string | undefined;
      }
    }
    const call = { request: { bucket: 'team' }, ticket: { user: actor } } as unknown as S3Call;
    const authorized = { user: actor, client: { files: { list } } } as unknown as AuthorizedRequest;
    return checkUploadShare(call, authorized, await bucket.stat('.s3~uploads')).then(
      () => true,
      (error: { code?: string }) => (error.code === 'QuotaExceeded' ? false : Promise.reject(error)),
    );
  };
  await world.must(viaS3(ann), mkdir(uploads, 0o2771));
  for (const send of open(ann, 1, limits.s3UploadsMax / 2 - 1)) await send();
  assert.ok(await canOpen(ann));
  await world.must(viaS3(ann), mkdir(`${uploads}/last`));
  assert.equal([await canOpen(ann), await canOpen(ben)], [false, true]);
});

test("one owner's large bucket and many small buckets do not delay another owner's lifecycle rule", async () => {
  const rule = lifecycle('<Expiration><Days>1</Days></Expiration>');
  const bucket = await TeamBucket.create(rule);
  const { world } = bucket;
  const small = Array.from({ length: 20 }, (_, at) => `small-${at}`);
  await world.run(
    ann,
    Array.from({ length: 3 * limits.s3RemovalBatchMax }, (_, at) => put(`${bucketPath}/${at}`)),
  );
  await world.run(
    ann,
    small.map((name) => mkdir(`/s3/${name}`)),
  );
  await world.must(
    ben,
    mkdir('/s3/zzz'),
    setExtendedOperation('/s3/zzz', toAttribute(s3Attributes.bucket, JSON.stringify(rule))),
    put('/s3/zzz/k'),
  );
  world.state.wallMs += 3 * day;
  const scheduler = new SweepScheduler();
  for (const name of ['team', ...small, 'zzz'])
    scheduler.add(world.actor(name === 'zzz' ? ben : ann).uid, await bucket.sweepPages(name));
  for (let step = 0; step < 6; step += 1) await scheduler.step();
  assert.equal(
    [(await world.queries(root).stat('/s3/zzz', 'never')).children, (await bucket.keys()).length > 0],
    [0, true],
  );
  while (!scheduler.isEmpty) await scheduler.step();
  assert.equal(await bucket.keys(), []);
});

test('the cost of a listing is linear in the depth of a key, not quadratic', async () => {
  const promisesFor = async (depth: number): Promise<number> => {
    const { world } = await TeamBucket.create();
    await world.must(ann, mkdir(bucketPath + '/d'.repeat(depth)), put(`${bucketPath + '/d'.repeat(depth)}/k`));
    let count = 0;
    const stop = promiseHooks.onInit(() => (count += 1));
    const query = { bucket: 'team', prefix: '', delimiter: '', limit: 1000 };
    const { rows } = await world.state.machine.queries.pinned((view) =>
      listKeys(view, mustBucket(view, 'team'), query, () => true),
    );
    stop();
    assert.is(rows.length, 1);
    return count;
  };
  assert.ok((await promisesFor(400)) < 5 * (await promisesFor(100)));
});

test('the number of rows read to authorize a key is linear in its depth, not quadratic', async () => {
  const readsFor = async (depth: number): Promise<number> => {
    const { world } = await TeamBucket.create();
    await world.must(ann, mkdir(bucketPath + '/d'.repeat(depth)));
    const { rows } = world.state.machine;
    let count = 0;
    const get: Rows['get'] = (table, name) => {
      count += 1;
      return rows.get(table, name);
    };
    new PermissionChecker({ get }, world.actor(viaS3(ann))).resolve(bucketPath + '/d'.repeat(depth), 'none');
    return count;
  };
  assert.ok((await readsFor(400)) < 5 * (await readsFor(100)));
});

test.run();
