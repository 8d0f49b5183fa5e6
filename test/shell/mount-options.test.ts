// Parsing of `mount -o`. Invalid options are rejected before anything is mounted.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { GiB, limits } from '../../src/base/limits.ts';
import type { MountWish } from '../../src/shell/shell-io.ts';
import { MemoryRemoteFiles } from '../support/memory-remote-files.ts';
import { type RunResult, run } from './shell-run.ts';

interface MountResult extends RunResult {
  readonly requests: readonly MountWish[];
  /** The arguments of the detached mount process. */
  readonly args: readonly string[];
}

async function mount(...args: readonly string[]): Promise<MountResult> {
  const requests: MountWish[] = [];
  const detachedArgs: string[] = [];
  const mounts = {
    serve: async (request: MountWish): Promise<void> => void requests.push(request),
    detach: async (childArgs: readonly string[]): Promise<{ readonly pid: number }> => {
      detachedArgs.push(...childArgs);
      return { pid: 1 };
    },
    unmount: async (): Promise<void> => undefined,
  };
  const result = await run(['mount', ...args, '/mnt'], { remote: new MemoryRemoteFiles(), cwd: '/home/ann', mounts });
  return { ...result, requests, args: detachedArgs };
}

test('cache-dir and cache-size configure the disk cache', async () => {
  const [plain] = (await mount()).requests;
  assert.is(plain?.kept, undefined);
  const [defaultSized] = (await mount('-o', 'cache-dir=/var/a=b,ro')).requests;
  assert.equal(
    [defaultSized?.kept, defaultSized?.access],
    [{ folder: '/var/a=b', bytesMax: limits.diskCacheBytesDefault }, 'read'],
  );
  const [sized] = (await mount('-o', 'cache-size=2G', '-o', 'cache-dir=kept')).requests;
  assert.equal(sized?.kept, { folder: '/home/ann/kept', bytesMax: 2 * GiB });
});

test('a detached mount receives cache-dir as an absolute path', async () => {
  const { args, status } = await mount('--detach', '-o', 'cache-dir=kept,cache-size=1G');
  assert.is(status, 0);
  assert.ok(args.includes('--options=cache-dir=/home/ann/kept'));
  assert.ok(args.includes('--options=cache-dir=kept,cache-size=1G'));
});

test('the sync option makes writes synchronous, and a later async overrides it', async () => {
  assert.is((await mount('-o', 'sync')).requests[0]?.writes, 'synced');
  assert.is((await mount('-o', 'sync,async')).requests[0]?.writes, 'behind');
});

test('cache-size is rejected if it is invalid, too small or given without a cache-dir', async () => {
  for (const [options, reason] of [
    ['cache-dir=/a,cache-size=much', /must be a size such as/],
    ['cache-dir=/a,cache-size=1M', /at least 64M/],
    ['cache-size=1G', /requires cache-dir/],
    ['cache-dir=', /invalid mount option [‘']cache-dir=[’']/],
  ] as const) {
    const { status, stderr, requests } = await mount('-o', options);
    assert.equal([status, requests.length], [2, 0]);
    assert.match(stderr, reason);
  }
});

test.run();
