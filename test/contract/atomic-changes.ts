// The part of the RemoteFiles contract (`remote-files.ts`) that requires format level 2: atomic changes, and path
// resolution that follows no symbolic links.

import * as assert from 'uvu/assert';
import type { RemoteFiles, TreeFile } from '../../src/client/remote-files.ts';
import type { GroupedOperation, Operation } from '../../src/model/operation.ts';
import { fileOf, patternBytes } from '../support/fake-client.ts';
import { resultCode, mustRun, assertRejects } from './file-outcomes.ts';

const { signal } = new AbortController();

export function atomicChangesContract(
  withFiles: (rule: string, body: (files: RemoteFiles) => Promise<void>) => void,
): void {
  withFiles('a file and its extended attributes are written atomically', async (files) => {
    const value = 'AAAA';
    const names = async (path: string): Promise<unknown> =>
      (await files.stat(path, 'never', signal)).extended?.map(({ name }) => name);
    for (const bytes of [0, 10, 30_000]) {
      const path = `/f${bytes}`;
      await files.upload(fileOf(patternBytes(bytes)), path, {
        signal,
        extended: [
          { name: 'user.a', value },
          { name: 'user.b', value },
        ],
      });
      assert.equal(await names(path), ['user.a', 'user.b']);
      await files.upload(fileOf(patternBytes(bytes + 1)), path, {
        signal,
        extended: Promise.resolve([{ name: 'user.a' }, { name: 'user.c', value }]),
      });
      assert.equal(await names(path), ['user.b', 'user.c']);
      await assertRejects(
        files.upload(fileOf(patternBytes(bytes)), path, {
          signal,
          expect: { kind: 'absent' },
          extended: [{ name: 'user.d', value }],
        }),
        'exists',
      );
      assert.equal(await names(path), ['user.b', 'user.c']);
    }
    const tree = async function* tree(): AsyncGenerator<TreeFile> {
      for (const bytes of [0, 100, 3000, 30_000])
        yield {
          path: `/t${bytes}`,
          source: fileOf(patternBytes(bytes)),
          attributes: {},
          ...(bytes === 100 ? {} : { extended: [{ name: `user.${bytes}`, value }] }),
        };
    };
    for await (const { path, ok } of files.uploadTree(tree(), { signal })) {
      assert.ok(ok);
      assert.equal(await names(path), path === '/t100' ? undefined : [`user.${path.slice(2)}`]);
    }
  });

  withFiles('the operations of a transaction succeed or fail atomically', async (files) => {
    await files.upload(fileOf(patternBytes(10)), '/a', { signal });
    const replace: readonly GroupedOperation[] = [
      { kind: 'rename', from: '/a', to: '/old', replace: 'never' },
      {
        kind: 'publish',
        path: '/a',
        content: { kind: 'inline', bytes: patternBytes(20) },
        attributes: {},
        parents: 'must-exist',
        expect: { kind: 'absent' },
      },
    ];
    const [rejected] = await files.run(
      [{ kind: 'together', operations: [...replace, { kind: 'remove', path: '/missing', what: 'file' }] }],
      { signal },
    );
    assert.equal(rejected?.ok === false && [rejected.code, rejected.details['refused']], ['not-found', 2]);
    await assertRejects(files.stat('/old', 'never', signal), 'not-found');
    const [committed] = await files.run([{ kind: 'together', operations: replace }], { signal });
    assert.is(committed?.ok, true);
    assert.equal(
      [(await files.stat('/a', 'never', signal)).bytes, (await files.stat('/old', 'never', signal)).bytes],
      [20, 10],
    );
  });

  withFiles('with follow set to none, a path cannot escape a directory through a symbolic link', async (files) => {
    await mustRun(files, { kind: 'make-directory', path: '/in/deep', mode: 0o755, parents: 'make' });
    await mustRun(files, { kind: 'make-directory', path: '/out', mode: 0o755, parents: 'make' });
    await files.upload(fileOf(patternBytes(10)), '/out/secret', { signal });
    await mustRun(files, { kind: 'symlink', path: '/in/way', target: '../out' });
    await mustRun(files, { kind: 'symlink', path: '/in/link', target: '../out/secret' });
    const follow = 'none';
    assert.is((await files.stat('/in/link', follow, signal)).kind, 'symlink');
    await assertRejects(files.stat('/in/way/secret', follow, signal), 'symlink-in-path');
    for (const path of ['/in/link', '/in/way/secret']) {
      await assertRejects(files.open(path, signal, follow), 'symlink-in-path');
      await assertRejects(files.upload(fileOf(patternBytes(5)), path, { signal, follow }), 'symlink-in-path');
    }
    await assertRejects(
      files.upload(fileOf(patternBytes(5)), '/in/way/new', { signal, follow, parents: 'make' }),
      'symlink-in-path',
    );
    await assertRejects(
      files.list('/in/way', signal, undefined, follow)[Symbol.asyncIterator]().next(),
      'symlink-in-path',
    );
    const operations: readonly Operation[] = [
      { kind: 'remove', path: '/in/way/secret', what: 'file', follow },
      { kind: 'rename', from: '/in/way/secret', to: '/in/got', replace: 'never', follow },
      { kind: 'rename', from: '/in/deep', to: '/in/way/deep', replace: 'never', follow },
      { kind: 'symlink', path: '/in/way/more', target: 'x', follow },
    ];
    for (const operation of operations)
      assert.is(await resultCode(files, operation), 'symlink-in-path', JSON.stringify(operation));
    assert.is(await resultCode(files, { kind: 'remove', path: '/in/link', what: 'file', follow }), 'ok');
    assert.is((await files.stat('/out/secret', follow, signal)).bytes, 10);
    await files.upload(fileOf(patternBytes(5)), '/in/deep/f', { signal, follow });
    assert.is((await files.open('/in/deep/f', signal, follow)).node.bytes, 5);
  });
}
