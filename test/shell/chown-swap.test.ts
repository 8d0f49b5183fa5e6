// A recursive attribute change must not escape its tree when another user modifies the tree concurrently.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { keylessAccess } from '../support/keyless-access.ts';
import { MemoryRemoteFiles } from '../support/memory-remote-files.ts';
import { run, script } from './shell-run.ts';

const root = { name: 'root', uid: 0, gid: 0, groups: [0], key: 'KEY', scopes: [], isFirstKey: true };

class SwappedFiles extends MemoryRemoteFiles {
  override readonly access = { ...keylessAccess, me: async () => root };

  /** Replaces the directory with a symbolic link after it is listed and before its entries are changed. */
  override async *list(...args: Parameters<MemoryRemoteFiles['list']>): ReturnType<MemoryRemoteFiles['list']> {
    yield* super.list(...args);
    const [path, signal] = args;
    if (path !== '/link/tree/sub') return;
    await this.run(
      [
        { kind: 'remove', path, what: 'tree' },
        { kind: 'symlink', path, target: '/private' },
      ],
      { signal },
    );
  }
}

test('chown -R does not follow a symbolic link that replaced a directory during the walk', async () => {
  const options = { remote: new SwappedFiles(), cwd: '/' };
  await script('mkdir -p /real/tree/sub/d /private/d\nln -s /real /link', options);
  const { status, stdout } = await run(['chown', '-Rv', '5', '/link/tree'], options);
  assert.is.not(status, 0);
  assert.match(stdout, "'/link/tree' owner 5");
  assert.is((await run(['stat', '-c', '%u', '/real/tree', '/private/d'], options)).stdout, '5\n0\n');
});

test.run();
