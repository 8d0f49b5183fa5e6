import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ManualClock } from '../../test/support/manual-clock.ts';
import { limits } from '../base/limits.ts';
import { S3DirectoryCache } from './directory-cache.ts';

test('a cached directory expires for PUT, which needs its storage class, but not for DELETE', async () => {
  const clock = new ManualClock();
  const cache = new S3DirectoryCache({ clock });
  const call = {
    request: { bucket: 'b', key: 'k', headers: new Map() },
    ticket: { proof: 'p', user: { name: 'ann' } },
  } as never;
  const place = { bucket: { kind: 'directory', ino: 5, version: 9 }, way: [] };
  const state = { bucket: 'b', key: 'k', place, settings: {} };
  cache.add(call, { state, level: 5, storageClass: 'copies=3', isOwner: true, isUnlimited: true } as never);
  const found = () => (['PUT', 'DELETE'] as const).map((method) => cache.find(call, method) !== undefined);
  assert.equal(found(), [true, true]);
  await clock.advance(limits.newFileClassMs);
  assert.equal(found(), [false, true]);
});

test.run();
