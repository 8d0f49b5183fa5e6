// A short run of `npm run prove -- backup disaster`.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { loseEverything } from './disaster.ts';
import { newBucket, withServer } from './targets.ts';

test('a lost cluster is restored from a bucket of a second cluster, with an older and a newer secret', () =>
  withServer('offshore', async (server) =>
    assert.match(await loseEverything(await newBucket(server, 'backup'), 1), /^\d{2,} versions/),
  ));

test.run();
