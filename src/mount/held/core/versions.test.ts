import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { LogIndex } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import { Versions } from './versions.ts';

test('old versions are evicted unless a draft is based on them', () => {
  const versions = new Versions();
  const [base, other, draft] = [versions.next(), versions.next(), {}];
  const commitMany = () => {
    for (let count = 0; count <= 2 * limits.mountUntoldMax; count += 1) versions.told(versions.next(), 2 as LogIndex);
  };
  versions.noteBase(draft, base);
  for (const version of [base, other]) versions.told(version, 1 as LogIndex);
  commitMany();
  assert.equal([versions.maybeRealOf(base), versions.maybeRealOf(other)], [1, undefined]);
  versions.noteBase(draft, undefined);
  commitMany();
  assert.is(versions.maybeRealOf(base), undefined);
});

test.run();
