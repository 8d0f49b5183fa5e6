import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { BucketWorld, bucket, root } from '../../../../test/meta/bucket-world.ts';
import { day } from '../../../base/limits.ts';
import { formatLock } from '../../../model/s3.ts';
import { deleteKey, setExtendedOperation, recordAttribute } from '../../../s3/core/changes.ts';
import { isDeleteMarker } from '../../../s3/core/versions.ts';
import { readXml } from '../../../s3/read-xml.ts';
import { expiredKeys, expiredUploads } from './expiration.ts';

async function withRule(rule: string, versions?: 'versioned'): Promise<BucketWorld> {
  const world = await BucketWorld.create();
  const lifecycle = readXml(Buffer.from(`<L><Rule><Status>Enabled</Status>${rule}</Rule></L>`), 'L');
  await world.set({ lifecycle, versioning: versions && { status: 'Enabled', since: 0 } });
  return world;
}

/** Advances the clock, applies the lifecycle rules, and returns the remaining versions. */
async function after(days: number, world: BucketWorld): Promise<string[]> {
  world.world.wallMs += days * day;
  const sweep = { bucket, actor: root, nowMs: world.world.wallMs, random: '0123abcd' };
  for (let count = 1; count > 0; ) {
    const removals = await world.read(async (view) => [
      ...(await expiredKeys(view, sweep, '')).removals,
      ...(await expiredUploads(view, sweep, '')).removals,
    ]);
    for (const operations of removals) await world.asS3(operations);
    count = removals.length;
  }
  return (await world.list({ versions: 'all' })).map(
    ({ key, object, version }) => `${key} ${isDeleteMarker(version?.name ?? '') ? 'marker' : object?.bytes}`,
  );
}

test('an object expires after the configured days if it matches every filter', async () => {
  const world = await withRule(
    '<Filter><And><Prefix>logs/</Prefix><Tag><Key>a</Key><Value>1</Value></Tag><ObjectSizeGreaterThan>1</ObjectSizeGreaterThan></And></Filter><Expiration><Days>3</Days></Expiration>',
  );
  const tags = [['a', '1']] as const;
  await world.put('logs/goes', 'xx', { tags });
  await world.put('logs/small', 'x', { tags });
  await world.put('logs/untagged', 'xx');
  await world.put('other', 'xx', { tags });
  assert.is((await after(2.9, world)).length, 4);
  assert.equal(await after(1.1, world), ['logs/small 1', 'logs/untagged 2', 'other 2']);
});

test('expiry adds a delete marker, noncurrent versions age from their replacement, and the marker is removed last', async () => {
  const world = await withRule(
    '<Expiration><Days>2</Days></Expiration><NoncurrentVersionExpiration><NoncurrentDays>5</NoncurrentDays></NoncurrentVersionExpiration>',
    'versioned',
  );
  for (const text of ['x', 'xx']) await world.put('k', text);
  assert.equal(await after(3, world), ['k marker', 'k 2', 'k 1']);
  assert.equal(await after(3, world), ['k marker', 'k 2']);
  assert.equal(await after(3, world), []);
});

test('NewerNoncurrentVersions keeps the newest noncurrent versions, and a locked version is also kept', async () => {
  const world = await withRule(
    '<NoncurrentVersionExpiration><NoncurrentDays>1</NoncurrentDays><NewerNoncurrentVersions>2</NewerNoncurrentVersions></NoncurrentVersionExpiration>',
    'versioned',
  );
  await world.put('k', '', { lock: formatLock({ mode: 'NONE', untilMs: 0, hold: 'ON' }) });
  for (const text of ['x', 'xx', 'xxx', 'xxxx', 'xxxxx']) await world.put('k', text);
  assert.equal(await after(2, world), ['k 5', 'k 4', 'k 3', 'k 0']);
});

test('a delete marker is kept while it hides a version', async () => {
  const world = await withRule(
    '<Expiration><ExpiredObjectDeleteMarker>true</ExpiredObjectDeleteMarker></Expiration>',
    'versioned',
  );
  await world.put('hidden', 'x');
  for (const key of ['hidden', 'lone']) await world.change(key, deleteKey);
  assert.equal(await after(0, world), ['hidden marker', 'hidden 1']);
});

test('a multipart upload is aborted by its rule, or after a week without a new part', async () => {
  const world = await withRule(
    '<Prefix>soon</Prefix><AbortIncompleteMultipartUpload><DaysAfterInitiation>1</DaysAfterInitiation></AbortIncompleteMultipartUpload>',
  );
  const uploads = `/s3/${bucket}/.s3~uploads`;
  for (const key of ['late', 'soon']) {
    await world.world.mkdir(`${uploads}/${key}`);
    await world.world.must(
      setExtendedOperation(`${uploads}/${key}`, recordAttribute({ key, writtenMs: world.world.wallMs })),
    );
  }
  const left = async (days: number) =>
    after(days, world).then(async () => (await world.world.machine.queries.stat(uploads, 'never')).children);
  assert.equal([await left(0.5), await left(2), await left(5)], [2, 1, 0]);
});

test.run();
