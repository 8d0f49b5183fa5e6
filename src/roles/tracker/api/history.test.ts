// History queries must include the unflushed changes of lease holders. Otherwise `undo` would revert the wrong change.

import { test } from 'uvu';
import { assertRecalls } from '../../../../test/support/leased-routes.ts';
import { mountHistoryApi } from './history.ts';

test('history queries wait for the leases that they cover, except the log query that a mount sends to lock a file', () =>
  assertRecalls(mountHistoryApi, {
    '/v1/versions?path=/t/f': true,
    '/v1/versions?path=/u': false,
    '/v1/removed': true,
    '/v1/log?path=/': true,
    '/v1/log?path=/u': false,
    '/v1/log?each=operation': true,
    '/v1/log?each=change': false,
  }));

test.run();
