import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { hintOf, OffshoreError } from '../../base/errors.ts';
import { withCure } from './cure.ts';

test('the hint for an empty data directory first warns that the tracker may be running on another machine', () => {
  const own = { id: 'tracker-2', data: '/srv' } as never;
  const wiped = hintOf(withCure(new OffshoreError('wiped-member'), own));
  assert.match(
    wiped ?? '',
    /^If tracker-2 is running on another machine, give this tracker a different name .*1\. Move \/srv aside/,
  );
  assert.match(
    hintOf(withCure(new OffshoreError('log-damaged'), own)) ?? '',
    /^The other trackers have all the metadata\. 1\. Move/,
  );
});

test.run();
