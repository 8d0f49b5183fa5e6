import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { hintOf, OffshoreError } from '../../base/errors.ts';
import { withCure } from './cure.ts';

test('the hint for an empty data directory first warns that the tracker may be running on another machine', () => {
  const own = { id: 'tracker-2', data: '/srv' } as never;
  const wiped = hintOf(withCure(new OffshoreError('wiped-member'), own));
  assert.match(
    wiped ?? '',
    /^If tracker-2 runs on another machine, this one needs a name of its own .*1\. Move \/srv away/,
  );
  assert.match(
    hintOf(withCure(new OffshoreError('log-damaged'), own)) ?? '',
    /^The other trackers have everything\. 1\. Move/,
  );
});

test.run();
