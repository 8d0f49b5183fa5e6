// `put` sets extended attributes atomically with the publish, if the cluster's format level allows it.

import { mkdir, writeFile } from 'node:fs/promises';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { OffshoreError } from '../../src/base/errors.ts';
import type { Operation } from '../../src/model/operation.ts';
import type { DiskAttributes } from '../../src/shell/shell-io.ts';
import { MemoryRemoteFiles } from '../support/memory-remote-files.ts';
import { withTempFolder } from '../support/temp-folder.ts';
import { run } from './shell-run.ts';

const { signal } = new AbortController();

/** A fake in which every file has two attributes, so that the tests do not depend on the local file system. */
const fakeAttributes = async (): Promise<DiskAttributes> =>
  ({
    listAttributes: async () => ['user.a', 'user.b'],
    listAttributesSync: () => ['user.a', 'user.b'],
    getAttribute: async (_path: string, name: string) => Buffer.from(name),
  }) as unknown as DiskAttributes;

for (const args of [
  ['put', 'f', '/f'],
  ['put', '-r', 'f', '/'],
]) {
  for (const level of [1, 2]) {
    test(`${args.join(' ')} stores extended attributes at format level ${level}`, async () => {
      const remote = new MemoryRemoteFiles();
      remote.level = level;
      await withTempFolder(async (cwd) => {
        await writeFile(`${cwd}/f`, 'text');
        assert.is((await run(args, { remote, cwd, diskAttributes: fakeAttributes })).status, 0);
        const { extended } = await remote.stat('/f', 'never', signal);
        assert.equal(
          extended?.map(({ name }) => name),
          ['user.a', 'user.b'],
        );
        const steps = remote.ran.filter(({ kind }: Operation) => kind === 'set-extended').length;
        assert.is(steps, level === 1 ? 2 : 0);
      });
    });
  }

  test(`${args.join(' ')} sets attributes separately if the publish fails with attributes-full`, async () => {
    const remote = new MemoryRemoteFiles();
    const upload = remote.upload.bind(remote);
    remote.upload = async (source, path, options) => {
      if (((await options.extended) ?? []).length > 1) throw new OffshoreError('attributes-full', { path });
      return upload(source, path, options);
    };
    await withTempFolder(async (cwd) => {
      await writeFile(`${cwd}/f`, 'text');
      assert.is((await run(args, { remote, cwd, diskAttributes: fakeAttributes })).status, 0);
      assert.equal((await remote.stat('/f', 'never', signal)).extended?.length, 2);
    });
  });
}

test('put -r succeeds even if the format level cannot be read', async () => {
  const remote = new MemoryRemoteFiles();
  remote.formatLevel = async () => {
    throw new OffshoreError('no-leader');
  };
  await withTempFolder(async (cwd) => {
    await mkdir(`${cwd}/d`);
    await writeFile(`${cwd}/d/f`, 'text');
    assert.is((await run(['put', '-r', 'd', '/'], { remote, cwd, diskAttributes: fakeAttributes })).status, 0);
    assert.is((await remote.stat('/d/f', 'never', signal)).extended?.length, 2);
  });
});

test.run();
