// `share`: which link it makes of what is there, and when it makes none.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { fileOf } from '../support/fake-client.ts';
import { MemoryRemoteFiles } from '../support/memory-remote-files.ts';
import { run, type RunResult } from './shell-run.ts';

const { signal } = new AbortController();

async function desk() {
  const remote = new MemoryRemoteFiles();
  await remote.run([{ kind: 'make-directory', path: '/d', mode: 0o755, parents: 'make' }], { signal });
  await remote.upload(fileOf(new Uint8Array(3000)), '/d/a b', { signal });
  const share = (...words: readonly string[]): Promise<RunResult> => run(['share', ...words], { remote, cwd: '/' });
  const opened = async ({ stdout }: RunResult): Promise<unknown> => remote.shares.open(stdout.trim().split('/')[4] ?? '');
  return { remote, share, opened };
}

/** The host of the links has no dot. */
const atHome = `This link works only at home: its address belongs to a private network.
For links that work anywhere, see docs/anywhere.md and: offshore domain set NAME --public\n`;

test('the output is the link alone, and ends with the name for whoever saves it', async () => {
  const { share, opened, remote } = await desk();
  const read = await share('/d/a b');
  assert.match(read.stdout, /^http:\/\/gateway:1\/shared\/[\w-]+\/a%20b\n$/);
  assert.equal([read.stderr, await opened(read)], [`The link is valid until 2023-11-14 23:13\n${atHome}`, { kind: 'read', path: '/d/a b' }]);
  assert.equal(await opened(await share('/d')), { kind: 'read', path: '/d' });
  const { contentId, version } = await remote.stat('/d/a b', 'never', signal);
  assert.equal(await opened(await share('--pin', '/d/a b')), { kind: 'read', path: '/d/a b', contentId });
  assert.equal(await opened(await share('--method', 'PUT', '/d/a b')), { kind: 'write', path: '/d/a b', replaces: version });
  assert.equal(await opened(await share('--method', 'put', '/d/new')), { kind: 'write', path: '/d/new' });
  assert.equal(await opened(await share('--method', 'PUT', '/d')), { kind: 'add', path: '/d' });
  const { ends } = JSON.parse((await share('--json', '--expires', '2d', '/d')).stdout) as { readonly ends: string };
  assert.is(Date.parse(ends) - remote.shares.now.wallMs, 2 * 86_400_000);
});

test('a length of time has a unit, and the end is told beside the link', async () => {
  const { share } = await desk();
  const bare = await share('--expires', '7', '/d');
  assert.equal([bare.status, bare.stdout], [2, '']);
  assert.match(bare.stderr, '--expires 7: add a unit, such as 7m, 7h or 7d');
  assert.is((await share('--expires', '7d', '/d')).stderr, `The link is valid until 2023-11-21 22:13\n${atHome}`);
  assert.is((await share('-q', '/d')).stderr, '');
  assert.is((await share('--json', '/d')).stderr, '');
});

test('nothing is promised that would not work', async () => {
  const { share, remote } = await desk();
  for (const [words, status] of [
    [['/none'], 4], [['--method', 'PUT', '/none/x'], 4], [['--method', 'PUT', '/d/a b/x'], 3], [['--expires', '36600d', '/d'], 2], [['--expires', 'soon', '/d'], 2], [['--method', 'POST', '/d'], 2],
    [['--pin', '/d'], 3], [[], 2], [['--revoke-all', '/d'], 2], [['--revoke-all'], 2],
  ] as const) assert.equal([(await share(...words)).status, words], [status, words]);
  remote.shares.gateway = undefined;
  const alone = await share('/d');
  assert.equal([alone.status, alone.stdout], [5, '']);
  assert.match(alone.stderr, 'offshore --role=gateway');
});

test('--revoke-all ends what was made before', async () => {
  const { share, opened } = await desk();
  const old = await share('/d');
  assert.is((await share('--revoke-all', '--yes')).status, 0);
  assert.is(await opened(old).catch((error: { readonly code: string }) => error.code), 'link-over');
  assert.equal(await opened(await share('/d')), { kind: 'read', path: '/d' });
});

test.run();
