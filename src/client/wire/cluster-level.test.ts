// The client caches the format level, but refreshes it before it rejects an operation that needs a higher level.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ManualClock } from '../../../test/support/manual-clock.ts';
import { isOffshoreError } from '../../base/errors.ts';
import { ClusterLevel } from './cluster-level.ts';

const { signal } = new AbortController();

test('an operation that needs a higher format level succeeds as soon as the level is raised', async () => {
  const cluster = { level: 1, requests: 0 };
  const layouts = {
    level: 1,
    refresh: async () => {
      cluster.requests += 1;
      layouts.level = cluster.level;
    },
  };
  const level = new ClusterLevel({ layouts, clock: new ManualClock() } as never);
  const refusal: unknown = await level.mustReach(2, signal).catch((error: unknown) => error);
  assert.ok(isOffshoreError(refusal, 'version-unsupported'));
  const { requests } = cluster;
  assert.is(await level.reaches(2, signal), false);
  assert.is(cluster.requests, requests, 'the level is cached');

  cluster.level = 2;
  await level.mustReach(2, signal);
  assert.is(await level.reaches(2, signal), true);
});

test('mkdir with group inheritance is allowed at level 1, but a transaction requires level 2', async () => {
  const layouts = { level: 1, refresh: async () => undefined };
  const level = new ClusterLevel({ layouts, clock: new ManualClock() } as never);
  const mkdir = { kind: 'make-directory', path: '/a', mode: 0o755, parents: 'must-exist', inherit: 'group' } as const;
  await level.mustSupport([mkdir], signal);
  const refusal: unknown = await level
    .mustSupport([{ kind: 'together', operations: [mkdir] }], signal)
    .catch((error: unknown) => error);
  assert.ok(isOffshoreError(refusal, 'version-unsupported') && refusal.details['needed'] === 2);
});

test.run();
