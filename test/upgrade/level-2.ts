// Tests the features of format level 2 through the client library. They must be rejected before the level is raised,
// and work afterwards.

import * as assert from 'uvu/assert';
import type { RemoteFiles } from '../../src/client/remote-files.ts';
import { isOffshoreError } from '../../src/base/errors.ts';
import type { Operation } from '../../src/model/operation.ts';

const { signal } = new AbortController();
const text = (content: string) => ({ kind: 'inline', bytes: new TextEncoder().encode(content) }) as const;

const replace: Operation = {
  kind: 'together',
  operations: [
    { kind: 'rename', from: '/level/a', to: '/level/old', replace: 'never' },
    {
      kind: 'publish',
      path: '/level/a',
      content: text('new'),
      attributes: {},
      parents: 'must-exist',
      expect: { kind: 'absent' },
      extended: [{ name: 'user.level', value: 'Mg==' }],
    },
  ],
};
const exchange: Operation = { kind: 'rename', from: '/level/a', to: '/level/old', replace: 'exchange' };

export async function prepare(files: RemoteFiles): Promise<void> {
  const operations: readonly Operation[] = [
    { kind: 'make-directory', path: '/level', mode: 0o755, parents: 'must-exist' },
    { kind: 'set-attributes', path: '/level', change: { mode: 0o2775, gid: 70 }, follow: 'never' },
    { kind: 'publish', path: '/level/a', content: text('first'), attributes: {}, parents: 'must-exist' },
    { kind: 'symlink', path: '/level/link', target: '/level' },
  ];
  assert.ok((await files.run(operations, { signal })).every(({ ok }) => ok));
}

/** No level 2 operation may reach the log, because trackers of the older release would stop on it. */
export async function mustBeRejected(files: RemoteFiles): Promise<void> {
  assert.is(await files.formatLevel(signal), 1);
  const requests = [
    () => files.run([replace], { signal }),
    () => files.run([exchange], { signal }),
    () => files.stat('/level/link/a', 'none', signal),
    () => files.open('/level/link/a', signal, 'none'),
  ];
  for (const request of requests) {
    const error: unknown = await request().then(
      () => 'done',
      (failure: unknown) => failure,
    );
    assert.ok(isOffshoreError(error, 'version-unsupported'), String(error));
  }
  const { gid } = await files.stat('/level/a', 'never', signal);
  assert.is(gid, 0);
}

export async function mustWork(files: RemoteFiles): Promise<void> {
  const source = {
    kind: 'file',
    bytes: 6000,
    read: async (_: number, length: number) => new Uint8Array(length),
  } as const;
  const large = [{ name: 'user.large', value: 'AAAA'.repeat(4000) }];
  const [outcome] = await files.run([replace], { signal });
  assert.ok(outcome?.ok, JSON.stringify(outcome));
  await files.upload(source, '/level/labelled', { signal, extended: large });
  const nodes = await Promise.all(['a', 'old', 'labelled'].map((name) => files.stat(`/level/${name}`, 'none', signal)));
  assert.equal(
    nodes.map(({ bytes, gid, extended = [] }) => [bytes, gid, extended.map(({ name }) => name)]),
    [
      [3, 70, ['user.level']],
      [5, 0, []],
      [6000, 70, ['user.large']],
    ],
  );
  const error: unknown = await files.stat('/level/link/a', 'none', signal).catch((failure: unknown) => failure);
  assert.ok(isOffshoreError(error, 'symlink-in-path'), String(error));
  const plan = await files.history.plan({ kind: 'index', index: outcome.index }, signal);
  assert.equal(await files.history.undo(plan, { signal, conflicts: 'refuse' }), { taken: 2, refused: [] });
  assert.is((await files.stat('/level/a', 'none', signal)).bytes, 5);
}
