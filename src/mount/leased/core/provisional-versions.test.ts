import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { LogIndex } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import { ProvisionalVersions } from './provisional-versions.ts';

test('old versions are evicted unless a draft is based on them', () => {
  const versions = new ProvisionalVersions();
  const [base, other, draft] = [versions.next(), versions.next(), {}];
  const commitMany = () => {
    for (let count = 0; count <= 2 * limits.mountUntoldMax; count += 1)
      versions.recordCommit(versions.next(), 2 as LogIndex);
  };
  versions.setBase(draft, base);
  for (const version of [base, other]) versions.recordCommit(version, 1 as LogIndex);
  commitMany();
  assert.equal([versions.maybeCommittedOf(base), versions.maybeCommittedOf(other)], [1, undefined]);
  versions.setBase(draft, undefined);
  commitMany();
  assert.is(versions.maybeCommittedOf(base), undefined);
});

test.run();
