import * as fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { NamespaceModel } from '../../../test/contract/namespace-model.ts';
import { dump, mkdir, createLeaseFixture, publish } from '../../../test/mount-files/lease-fixture.ts';
import { runs, sequence } from '../../../test/support/properties.ts';
import type { Operation } from '../../model/operation.ts';
import type { LeasedFiles } from './leased-files.ts';

const { signal } = new AbortController();

/** Dumps the model in the same format as `dump`. */
function modelDump(model: NamespaceModel): string[] {
  return model
    .dump()
    .filter((line) => line.startsWith('/w/'))
    .map((line) => {
      const [path, kind, , mode, owner, first, children] = line.split(' ');
      return `${path} ${kind} ${mode} ${owner} ${kind === 'directory' ? children : first}`;
    });
}

const name = fc.constantFrom('a', 'b', 'c');
const path = fc.array(name, { minLength: 1, maxLength: 3 }).map((names) => `/w/${names.join('/')}`);
const mode = fc.constantFrom(0o600, 0o644, 0o755);
const labels = fc.constantFrom('user.x', 'user.y');
type Step = Operation | 'flush' | 'release' | 'wait';
const operation: fc.Arbitrary<Operation> = fc.oneof(
  {
    weight: 3,
    arbitrary: fc
      .record({ path, mode })
      .map(({ path, mode }) => ({ kind: 'make-directory', path, mode, parents: 'must-exist' }) as const),
  },
  {
    weight: 4,
    arbitrary: fc
      .record({ path, text: fc.string({ unit: 'grapheme-ascii', maxLength: 5 }), fresh: fc.boolean() })
      .map(({ path, text, fresh }) => ({
        ...publish(path, text),
        ...(fresh ? { expect: { kind: 'absent' } as const } : {}),
      })),
  },
  {
    weight: 3,
    arbitrary: fc
      .record({ path, what: fc.constantFrom('file' as const, 'empty-directory' as const) })
      .map((each) => ({ kind: 'remove', ...each }) as const),
  },
  {
    weight: 3,
    arbitrary: fc
      .record({
        from: path,
        to: path,
        replace: fc.constantFrom('allowed' as const, 'never' as const, 'exchange' as const),
      })
      .map((each) => ({ kind: 'rename', ...each }) as const),
  },
  fc.record({ from: path, to: path }).map((each) => ({ kind: 'link', ...each, replace: 'never' }) as const),
  fc
    .record({ path, mode })
    .map(({ path, mode }) => ({ kind: 'set-attributes', path, change: { mode }, follow: 'never' }) as const),
  fc
    .record({ path, name: labels, value: fc.constantFrom('eA==', undefined) })
    .map(
      ({ path, name, value }) =>
        ({ kind: 'set-extended', path, name, follow: 'never', ...(value === undefined ? {} : { value }) }) as const,
    ),
);
const step: fc.Arbitrary<Step> = fc.oneof(
  { weight: 12, arbitrary: operation },
  fc.constantFrom('flush' as const, 'release' as const, 'wait' as const),
);

test('operations in a leased tree match the model, and the trackers have the same tree after the flush', async () => {
  await fc.assert(
    fc.asyncProperty(sequence(step, 40), async (steps) => {
      const world = await createLeaseFixture();
      const { files, remote, clock, warnings } = world;
      const model = new NamespaceModel();
      model.perform(mkdir('/w'), 1);
      for (const [i, each] of steps.entries()) {
        if (each === 'flush') await files.flush();
        else if (each === 'release') await files.close();
        else if (each === 'wait') await clock.advance(300);
        else {
          const [outcome] = await files.run([each], { signal });
          const actual = outcome?.ok === true ? 'ok' : outcome?.code;
          const expected = model.perform(each, i + 2);
          // The test double checks for these two errors in a different order.
          if (!(expected === 'exists' && actual === 'same-file'))
            assert.is(actual, expected, `${i}: ${JSON.stringify(each)}`);
        }
      }
      assert.equal((await dump(files, '/w')).sort(), modelDump(model));
      await files.close();
      assert.equal((await dump(remote as unknown as LeasedFiles, '/w')).sort(), modelDump(model));
      assert.equal(warnings, []);
    }),
    runs(100),
  );
});

test.run();
