// Path resolution with `follow: 'none'`, in the current tree and in history.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { LogIndex } from '../../src/base/ids.ts';
import { isOffshoreError } from '../../src/base/errors.ts';
import { StateWorld } from './state-world.ts';

test('current and historical reads reject a path through a symbolic link, but can stat the link itself', async () => {
  const world = await StateWorld.ready(1);
  await world.mkdir('/in/deep');
  await world.mkdir('/out');
  await world.put('/out/secret', 'secret');
  await world.must({ kind: 'symlink', path: '/in/way', target: '/out' });
  await world.must({ kind: 'symlink', path: '/in/link', target: '/out/secret' });
  const earlierIndex: LogIndex = world.index;
  await world.must({ kind: 'remove', path: '/in', what: 'tree' });
  await world.must({ kind: 'take-back', change: { index: world.index, position: 0 }, conflicts: 'refuse' });
  const { queries } = world.machine;
  const follow = 'none';
  const page = { limit: 10, follow } as const;
  const range = { fromPage: 0, pages: 1 };

  for (const at of [undefined, earlierIndex]) {
    const code = async (query: Promise<unknown>): Promise<string> =>
      query.then(
        () => 'ok',
        (error: unknown) => (isOffshoreError(error) ? error.code : String(error)),
      );
    const open = (path: string): Promise<unknown> => queries.manifest({ kind: 'path', path, follow }, range, at);
    assert.is((await queries.stat('/in/link', follow, at)).kind, 'symlink');
    const rejected = [
      queries.stat('/in/way/secret', follow, at),
      queries.list('/in/way', page, at),
      open('/in/link'),
      open('/in/way/secret'),
    ];
    assert.equal(
      await Promise.all(rejected.map(code)),
      rejected.map(() => 'symlink-in-path'),
      String(at),
    );
    const allowed = [queries.list('/in/deep', page, at), open('/out/secret'), queries.stat('/out/secret', follow, at)];
    assert.equal(
      await Promise.all(allowed.map(code)),
      allowed.map(() => 'ok'),
      String(at),
    );
  }
});

test.run();
