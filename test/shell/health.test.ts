// fsck, explain and what-if as people and scripts get them: words, bounds on names, exit codes.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { ChunkId, NodeName } from '../../src/base/ids.ts';
import type { ExplainedChunk } from '../../src/client/health/explain.ts';
import type { CheckEvent, CheckResult } from '../../src/client/health/fsck.ts';
import type { VerifiedFile } from '../../src/client/health/verify.ts';
import type { NodeInfo } from '../../src/model/node-info.ts';
import { goodResult, harmless } from '../support/memory-checks.ts';
import { MemoryRemoteFiles } from '../support/memory-remote-files.ts';
import { run, type RunResult } from './shell-run.ts';

const wallMs = Date.UTC(2026, 0, 31, 12);
const minute = 60_000;

function desk() {
  const remote = new MemoryRemoteFiles();
  return { remote, checks: remote.checks, shell: (...words: readonly string[]): Promise<RunResult> => run(words, { remote, cwd: '/' }) };
}

function found(change: Partial<CheckResult>): CheckEvent {
  return { kind: 'result', result: { ...goodResult, ...change } };
}

const none = { chunks: 0, bytes: 0 };

test('fsck exits 0 only when every copy is there and verified', async () => {
  const { checks, shell } = desk();
  const good = await shell('fsck', '--verify');
  assert.is(good.status, 0);
  assert.match(good.stdout, /^OK: 7 chunks \(6\.9K\), all copies present and verified\n$/);
  assert.equal(checks.asked, [{ verify: 'bytes' }]);
  for (const [change, status] of [
    [{ unverifiedCopies: 1 }, 1],
    [{ troubles: { short: { chunks: 1, bytes: 5 }, unreadable: none, lost: none } }, 1],
    [{ troubles: { short: none, unreadable: { chunks: 1, bytes: 5 }, lost: none } }, 1],
    [{ troubles: { short: { chunks: 1, bytes: 5 }, unreadable: none, lost: { chunks: 1, bytes: 5 } } }, 9],
  ] as const) {
    checks.checked = [found(change)];
    assert.is((await shell('fsck')).status, status, JSON.stringify(change));
  }
});

test('a file that is lost is named however many are merely degraded', async () => {
  const { checks, shell } = desk();
  const file = (path: string, state: 'short' | 'lost'): CheckEvent => ({ kind: 'file', path, bytes: 1, troubles: 1, state, losses: 0 });
  checks.checked = [...Array.from({ length: 50 }, (_, i) => file(`/short-${i}`, 'short')), file('/gone', 'lost'), found({})];
  const { stdout } = await shell('fsck');
  assert.match(stdout, /\/gone: lost\n… and 30 more \(--all lists them\)\n/);
  assert.not.match(stdout, /short-20/);
  assert.match((await shell('fsck', '--all')).stdout, /short-49/);
});

test('explain: equal chunks are one line, with what is done about what is missing', async () => {
  const { remote, checks, shell } = desk();
  await remote.run([{ kind: 'make-directory', path: '/f', mode: 0o755, parents: 'must-exist' }], { signal: new AbortController().signal });
  const chunk = (names: string, change: Partial<ExplainedChunk> = {}): ExplainedChunk => ({
    kind: 'chunk', chunk: 'ab'.repeat(32) as ChunkId, bytes: 1024, state: 'full', losses: 2, lossesPromised: 2, lacking: [], vacant: 0,
    parts: names.split(' ').map((seeder) => ({ seeder: seeder as NodeName, zone: seeder === 's3' ? 'b' : 'a', shard: 0, verifiedMs: wallMs - 5 * minute })), ...change,
  });
  checks.explained = [...Array.from({ length: 1000 }, () => chunk('s1 s2 s3')), chunk('s1 s2', { state: 'short', losses: 1, lacking: [{ seeder: 's3' as NodeName, why: 'here' }] })];
  const { status, stdout } = await shell('explain', '/f');
  assert.is(status, 1);
  assert.is(stdout, [
    '1000 chunks, 1000K: on s1 (a), s2 (a), s3 (b); survives 2 further losses; verified 5 min ago',
    '1 chunk, 1.0K: on s1, s2, all in zone a; survives 1 further loss instead of 2; verified 5 min ago',
    '  s3 is fetching it', '',
  ].join('\n'));
});

test('explain: a small file says that its chunk has others too', async () => {
  const { remote, checks, shell } = desk();
  await remote.upload({ kind: 'file', bytes: 9, read: async () => new Uint8Array(9) }, '/f', { signal: new AbortController().signal });
  const node = await remote.stat('/f', 'never', new AbortController().signal);
  const part = { seeder: 's1' as NodeName, zone: 'a', shard: 0, verifiedMs: wallMs };
  checks.explained = [
    { kind: 'file', path: '/f', node },
    { kind: 'chunk', chunk: 'ab'.repeat(32) as ChunkId, bytes: 5000, state: 'full', losses: 2, lossesPromised: 2, lacking: [], vacant: 0, parts: [part] },
  ];
  assert.match((await shell('explain', '/f')).stdout, /^1 chunk, 4\.9K shared with other small files: on s1; survives/m);
});

test('put --durability: stored with fewer copies than were asked for is a failure that says so', async () => {
  const { remote, shell } = desk();
  const asked: unknown[] = [];
  const upload = remote.upload.bind(remote);
  remote.upload = async (source, path, options) => {
    asked.push(options.durability);
    return { ...(await upload(source, path, options)), copies: 2 };
  };
  const put = (...words: readonly string[]): Promise<RunResult> => run(['put', ...words, '-', '/f'], { remote, cwd: '/', stdin: 'text' });
  assert.is((await put('--durability', '2')).status, 0);
  const short = await put('--durability', '3');
  assert.is(short.status, 5);
  assert.match(short.stderr, /'\/f' was stored with only 2 durable copies instead of 3/);
  assert.equal(asked, [2, 3]);
  assert.is((await put('--durability', 'many')).status, 2);
  assert.is((await shell('ls', '/f')).status, 0);
});

test('what-if takes several nodes, and exits 1 when files could not be read or trackers would stop', async () => {
  const { checks, shell } = desk();
  const good = await shell('what-if', '--lose', 'seeder-1', 'seeder-2,zone=a');
  assert.is(good.status, 0, good.stderr);
  assert.equal(checks.asked, [['seeder-1', 'seeder-2', 'zone=a']]);
  const nothing = { files: 0, bytes: 0 };
  checks.lost = [{ kind: 'file', path: '/a', bytes: 5, outlook: 'lost', losses: -1 }, { kind: 'result', result: { ...harmless, files: { lost: { files: 1, bytes: 5 }, degraded: nothing, fine: nothing } } }];
  const bad = await shell('what-if', 'seeder-1');
  assert.is(bad.status, 1);
  assert.match(bad.stdout, /^\/a: lost\n/);
  checks.lost = [{ kind: 'result', result: { ...harmless, voters: { left: 1, of: 3, lossesSurvived: -1 } } }];
  assert.is((await shell('what-if', 'tracker-1')).status, 1);
  assert.is((await shell('what-if')).status, 2);
});

test('verify shows each copy of a file, and of a tree only files with one that is not right', async () => {
  const { remote, checks, shell } = desk();
  const { signal } = new AbortController();
  await remote.run([{ kind: 'make-directory', path: '/d', mode: 0o755, parents: 'must-exist' }], { signal });
  const file = (path: string, damaged: number, state: 'full' | 'short' | 'lost' = 'full'): VerifiedFile => ({
    path, node: { bytes: 2048 } as NodeInfo, chunks: 3, state, losses: state === 'full' ? 2 : 0,
    copies: [{ seeder: 's1' as NodeName, right: 3 - damaged, damaged, missing: 0 }, { seeder: 's2' as NodeName, right: 3, damaged: 0, missing: 0 }],
  });
  checks.verified = [file('/d/good', 0), file('/d/bad', 1, 'short')];
  assert.is((await shell('verify', '/d')).status, 3);
  const tree = await shell('verify', '-r', '/d');
  assert.is(tree.status, 1);
  assert.match(tree.stdout, /^\/d\/bad: 2\.0K, 3 chunks, [^\n]+\n {2}s1 {2}2 intact, 1 damaged\n {2}s2 {2}3 intact\n$/);
  assert.match(tree.stderr, /2 files, 4\.0K: 1 with a damaged or missing copy/);
  checks.verified = [file('/d/gone', 3, 'lost')];
  assert.is((await shell('verify', '-r', '/d')).status, 9);
});

test.run();
