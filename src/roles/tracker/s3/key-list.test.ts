import fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { BucketWorld, bucket } from '../../../../test/meta/bucket-world.ts';
import { runs } from '../../../../test/support/properties.ts';
import { compareUtf8 } from '../../../base/utf8.ts';
import { reserved } from '../../../model/s3.ts';
import { deleteKey, deleteVersion } from '../../../s3/core/changes.ts';
import { isValidKey } from '../../../s3/core/keys.ts';
import { isDeleteMarker, versionIdOf } from '../../../s3/core/versions.ts';
import { listKeys } from './key-list.ts';
import { mustBucket } from './key-resolver.ts';

/** Includes characters that sort before and after the slash, and a pair that UTF-16 and UTF-8 order differently. */
const textOf = (maxLength: number) =>
  fc
    .array(fc.constantFrom('a', 'a', 'b', '/', '/', '-', '!', '0', '\uff5e', '😀'), { maxLength })
    .map((characters) => characters.join(''));
const key = textOf(5).filter(isValidKey);
const query = fc.record({
  prefix: textOf(2),
  delimiter: fc.constantFrom('', '/', '/', '-', 'a/'),
  after: fc.option(textOf(4), { nil: undefined }),
  limit: fc.integer({ min: 1, max: 5 }),
});

function expected(
  keys: readonly string[],
  { prefix, delimiter, after = '' }: { prefix: string; delimiter: string; after?: string | undefined },
): string[] {
  const folded = (each: string): string => {
    const at = delimiter === '' ? -1 : each.indexOf(delimiter, prefix.length);
    return at < 0 ? each : each.slice(0, at + delimiter.length);
  };
  const wanted = keys.filter((each) => each.startsWith(prefix) && compareUtf8(each, after) > 0).map(folded);
  return [...new Set(wanted)].filter((each) => each !== after).sort(compareUtf8);
}

test('paginated listings match a sorted model, and omit directories whose keys were all deleted', async () => {
  const steps = fc.array(fc.record({ key, text: fc.constantFrom('', 'x'), isGone: fc.boolean() }), {
    maxLength: 30,
    size: 'max',
  });
  await fc.assert(
    fc.asyncProperty(steps, fc.array(query, { minLength: 12, maxLength: 12 }), async (all, queries) => {
      const world = await BucketWorld.create();
      const keys = new Set<string>();
      for (const step of all) await world.put(step.key, step.text).then(() => keys.add(step.key));
      for (const step of all.filter(({ isGone }) => isGone))
        await world.change(step.key, deleteKey).then(() => keys.delete(step.key));
      for (const each of queries)
        assert.equal(
          (await world.list(each)).map((row) => row.key),
          expected([...keys], each),
          JSON.stringify(each),
        );
    }),
    runs(40),
  );
});

interface ModelVersion {
  readonly id: string;
  readonly bytes: number | 'marker';
}

test('the versions of each key form a stack under any sequence of writes, deletes and suspensions', async () => {
  const step = fc.record({
    key: fc.constantFrom('a', 'a/b', 'a-'),
    what: fc.constantFrom('put', 'put', 'delete', 'version', 'Enabled', 'Suspended'),
    pick: fc.nat(3),
  });
  await fc.assert(
    fc.asyncProperty(
      fc.array(step, { maxLength: 30, size: 'max' }),
      fc.integer({ min: 1, max: 4 }),
      async (steps, limit) => {
        const world = await BucketWorld.create();
        const stacks = new Map<string, readonly ModelVersion[]>();
        let since: number | undefined;
        for (const [at, { key: name, what, pick }] of steps.entries()) {
          const stack = stacks.get(name) ?? [];
          const push = (version: string | undefined, bytes: ModelVersion['bytes']): unknown => {
            const id = versionIdOf(version ?? '.null');
            return stacks.set(name, [{ id, bytes }, ...stack.filter((each) => each.id !== id)]);
          };
          const id = stack[pick]?.id;
          if (what === 'put') push(await world.put(name, 'x'.repeat(at)), at);
          else if (what === 'delete')
            await world
              .change(name, deleteKey)
              .then((version) => (since === undefined ? stacks.delete(name) : push(version, 'marker')));
          else if (what !== 'version') {
            since ??= world.world.index;
            await world.set({ versioning: { status: what, since } });
          } else if (id !== undefined)
            await world
              .change(name, (state) => deleteVersion(state, id), id)
              .then(() =>
                stacks.set(
                  name,
                  stack.filter((each) => each.id !== id),
                ),
              );
        }
        const sorted = [...stacks].sort(([left], [right]) => compareUtf8(left, right));
        const listed = (await world.list({ versions: 'all', limit })).map(({ key: name, object, version }) => [
          name,
          versionIdOf(version?.name ?? ''),
          isDeleteMarker(version?.name ?? '') ? 'marker' : object?.bytes,
          version?.isLatest,
        ]);
        assert.equal(
          listed,
          sorted.flatMap(([name, stack]) => stack.map(({ id, bytes }, at) => [name, id, bytes, at === 0])),
        );
        assert.equal(
          (await world.list()).map((row) => row.key),
          sorted.filter(([, [root]]) => root !== undefined && root.bytes !== 'marker').map(([name]) => name),
        );
      },
    ),
    runs(40),
  );
});

test('an empty directory is listed as a key, a symbolic link is not, and S3 never moves a file that it did not write', async () => {
  const world = await BucketWorld.create();
  await world.world.mkdir(`/s3/${bucket}/empty`);
  await world.world.put(`/s3/${bucket}/file`, 'text');
  await world.world.must({ kind: 'symlink', path: `/s3/${bucket}/link`, target: '/' });
  assert.equal(
    (await world.list()).map((row) => row.key),
    ['empty/', 'file'],
  );
  for (const name of ['file/below', 'link', 'link/below'])
    assert.match((await world.put(name).catch((error: Error) => error.message)) ?? '', 'was not created through S3');
});

test('a key can be 500 directories deep', async () => {
  const world = await BucketWorld.create();
  await world.put(`${'a/'.repeat(500)}z`);
  assert.is((await world.list())[0]?.key.length, 1001);
});

test('a repeated listing reflects the changes made in between', async () => {
  const world = await BucketWorld.create();
  const keys = async () => (await world.list({ prefix: '', delimiter: '', limit: 5 })).map((row) => row.key);
  await world.put('a', 'x');
  assert.equal([await keys(), await keys()], [['a'], ['a']]);
  await world.put('b', 'x');
  await world.change('a', deleteKey);
  assert.equal(await keys(), ['b']);
});

test('a version listing whose scans fail causes no unhandled rejection', async () => {
  const world = await BucketWorld.create();
  const failure = new Error('cannot read');
  const unhandled: unknown[] = [];
  const note = (error: unknown) => unhandled.push(error);
  process.on('unhandledRejection', note);
  let scans = 0;
  const thrown = await world.read((view) => {
    const node = mustBucket(view, bucket);
    // Use the bucket's directory as a stand-in for its tree of noncurrent versions.
    const get = (table: never, name: { name?: string }) =>
      name.name === reserved.versions ? { kind: 'directory', ino: node.ino } : view.get(table, name);
    const scan = async () => {
      scans += 1;
      throw failure;
    };
    const request = { bucket, prefix: '', delimiter: '', limit: 5, versions: 'all' } as const;
    return listKeys({ ...view, get, scan } as never, node, request, () => true).catch((error) => error);
  });
  await new Promise(setImmediate);
  process.off('unhandledRejection', note);
  assert.equal([thrown, scans, unhandled], [failure, 2, []]);
});

test.run();
