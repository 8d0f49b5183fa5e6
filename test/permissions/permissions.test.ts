import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { skipIf } from '../support/skip.ts';
import { comparePermissions, missingForComparison } from './compare.ts';
import { mayChange } from '../../src/model/permission.ts';

test('the trackers allow and deny the same operations as a local disk', async () => {
  skipIf(missingForComparison());
  const { done, denied, differences } = await comparePermissions({ steps: 1000, seed: 1 });
  assert.is(differences.join('\n\n'), '');
  assert.ok(done > 200 && denied > 100, `${done} succeeded, ${denied} denied`);
});

test('a user with write permission can clear the set-id bits of a file, but not of a directory', () => {
  const [user, node] = [
    { uid: 2, gid: 2, groups: [2] },
    { uid: 1, gid: 1, mode: 0o2777 },
  ];
  assert.equal(
    (['file', 'directory'] as const).map((kind) => mayChange(user, { ...node, kind }, { mode: 0o777 }, 0)),
    [true, false],
  );
});

test.run();
