// An error that affects many files is reported once, and an error that affects all files is not retried for each.

import { mkdir, writeFile } from 'node:fs/promises';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { OffshoreError } from '../../src/base/errors.ts';
import type { ErrorCodeName } from '../../src/base/error-codes.ts';
import { MemoryRemoteFiles } from '../support/memory-remote-files.ts';
import { withTempFolder } from '../support/temp-folder.ts';
import { run } from './shell-run.ts';

interface InjectedFailure {
  readonly code: ErrorCodeName;
  readonly details?: OffshoreError['details'];
}

/**
 * Runs a test with a local tree of files of the given sizes, and a cluster that rejects the uploads that `failureFor`
 * selects.
 */
async function withFailingUploads(
  sizes: readonly number[],
  failureFor: (path: string, bytes: number) => InjectedFailure | undefined,
  use: (cwd: string, remote: MemoryRemoteFiles, attempted: ReadonlySet<string>) => Promise<void>,
): Promise<void> {
  await withTempFolder(async (cwd) => {
    await mkdir(`${cwd}/tree`);
    for (const [at, bytes] of sizes.entries())
      await writeFile(`${cwd}/tree/f${String(at).padStart(3, '0')}`, 'x'.repeat(bytes));
    const remote = new MemoryRemoteFiles();
    const attempted = new Set<string>();
    const upload = remote.upload.bind(remote);
    Object.assign(remote, {
      upload: async (...args: Parameters<typeof upload>) => {
        const [source, path] = args;
        attempted.add(path);
        const failure = failureFor(path, source.kind === 'stream' ? 0 : source.bytes);
        if (failure !== undefined) throw new OffshoreError(failure.code, failure.details ?? {});
        return upload(...args);
      },
    });
    await use(cwd, remote, attempted);
  });
}

function occurrences(text: string, part: string): number {
  return text.split(part).length - 1;
}

test('an exceeded quota is reported once with the number of failed files, and most uploads are not attempted', () =>
  withFailingUploads(
    Array.from({ length: 300 }, () => 10),
    () => ({ code: 'quota-exceeded', details: { tree: '/tree', bytes: 1 } }),
    async (cwd, remote, attempted) => {
      const { status, stderr } = await run(['put', '-r', 'tree', '/tree'], { remote, cwd });
      assert.is(status, 1);
      assert.is(occurrences(stderr, 'quota exceeded'), 1, stderr);
      assert.match(stderr, /cannot upload 300 files: Disk quota exceeded \('[^']*f000', .*…\)/);
      assert.match(stderr, /300 failed/);
      assert.ok(attempted.size < 50, `${attempted.size} were tried`);
    },
  ));

test('smaller files are still attempted when little space is left', () =>
  withFailingUploads(
    Array.from({ length: 60 }, (_, at) => (at % 2 === 0 ? 1000 : 10)),
    (_, bytes) => (bytes > 100 ? { code: 'quota-exceeded', details: { tree: '/', bytes: 300 } } : undefined),
    async (cwd, remote) => {
      const { stderr } = await run(['put', '-r', 'tree', '/tree'], { remote, cwd });
      assert.match(stderr, /cannot upload 30 files/);
      assert.match(stderr, /\/tree: 30 files and 1 directory/);
    },
  ));

test('an exceeded quota on a subdirectory does not stop files elsewhere', () =>
  withFailingUploads(
    Array.from({ length: 40 }, () => 10),
    (path) =>
      path < '/tree/f020' ? { code: 'quota-exceeded', details: { tree: '/tree/below', bytes: 1 } } : undefined,
    async (cwd, remote) => {
      const { stderr } = await run(['put', '-r', 'tree', '/tree'], { remote, cwd });
      assert.match(stderr, /cannot upload 20 files: Disk quota exceeded/);
      assert.match(stderr, /20 files and 1 directory/);
    },
  ));

test('failures with different causes are reported individually', () =>
  withFailingUploads(
    [10, 10, 10],
    (path) =>
      path.endsWith('0') ? { code: 'disk-full' } : path.endsWith('1') ? { code: 'permission-denied' } : undefined,
    async (cwd, remote) => {
      const { status, stderr } = await run(['put', '-r', 'tree', '/tree'], { remote, cwd });
      assert.is(status, 1);
      assert.match(stderr, /cannot upload '[^']*f000': No space left on device/);
      assert.match(stderr, /cannot upload '[^']*f001': Permission denied/);
    },
  ));

test('--json prints one error line per file', () =>
  withFailingUploads(
    Array.from({ length: 30 }, () => 10),
    () => ({ code: 'disk-full' }),
    async (cwd, remote) => {
      const { stderr } = await run(['put', '--json', '-r', 'tree', '/tree'], { remote, cwd });
      assert.is(stderr.trim().split('\n').length, 30);
    },
  ));

test.run();
