// What every RemoteFiles promises: the codes of refusals, what stat and list show, that bytes come back as they went.
// Run on the client over the fake cluster and on the memory implementation; on the real cluster by test/cluster.

import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { LogIndex, WallMillis } from '../../src/base/ids.ts';
import { isOffshoreError } from '../../src/base/errors.ts';
import type { RemoteFiles, TreeFile, TreeOutcome } from '../../src/client/remote-files.ts';
import type { Operation } from '../../src/model/operation.ts';
import type { FindQuestion } from '../../src/protocol/find-api.ts';
import { fileOf, patternBytes, readAll, streamOf } from '../support/fake-client.ts';
import { collect, resultCode, mustRun, assertRejects } from './file-outcomes.ts';
import { atomicChangesContract } from './atomic-changes.ts';

export interface RemoteFilesUnderTest {
  readonly files: RemoteFiles;
  /** Awaits with whatever the implementation needs to make progress. */
  drive<T>(promise: Promise<T>): Promise<T>;
}

type Make = () => RemoteFilesUnderTest;

const { signal } = new AbortController();

export function remoteFilesContract(name: string, make: Make): void {
  const contract = suite(name);
  const withFiles = (rule: string, body: (files: RemoteFiles) => Promise<void>): void => {
    contract(rule, async () => {
      const made = make();
      await made.drive(body(made.files));
      await made.files.close();
    });
  };

  withFiles('what was uploaded is read back, whatever its length', async (files) => {
    for (const length of [0, 1, 1023, 1024, 1025, 2048, 5000, 20_000]) {
      const bytes = patternBytes(length, length);
      const receipt = await files.upload(fileOf(bytes), `/f${length}`, { signal });
      assert.is(receipt.bytes, length);
      assert.equal(Buffer.from(await readAll(files, `/f${length}`)), Buffer.from(bytes));
      const node = await files.stat(`/f${length}`, 'final-symlink', signal);
      assert.is(node.bytes, length);
      assert.is(node.contentId, receipt.contentId);
    }
  });

  withFiles('a stream of unknown length is a file like any other', async (files) => {
    const bytes = patternBytes(9000);
    await files.upload(streamOf(bytes), '/stream', { signal });
    assert.equal(Buffer.from(await readAll(files, '/stream')), Buffer.from(bytes));
    await files.upload(streamOf(new Uint8Array(0)), '/nothing', { signal });
    assert.is((await files.stat('/nothing', 'never', signal)).bytes, 0);
  });

  withFiles('a range gives exactly its bytes, cut to the file', async (files) => {
    const bytes = patternBytes(10_000);
    await files.upload(fileOf(bytes), '/f', { signal });
    for (const [start, end] of [[0, 1], [2047, 2049], [4096, 4096], [9990, 20_000], [3000, 9000], [10_000, 10_001]] as const) {
      assert.equal(Buffer.from(await readAll(files, '/f', { start, end })), Buffer.from(bytes.slice(start, end)), `${start}-${end}`);
    }
  });

  withFiles('zeros come back as zeros', async (files) => {
    const bytes = new Uint8Array(9000);
    bytes[5000] = 1;
    await files.upload(fileOf(bytes), '/sparse', { signal });
    assert.equal(Buffer.from(await readAll(files, '/sparse')), Buffer.from(bytes));
  });

  withFiles('a search finds what passes its tests, parents first, in a tree of any size, and does not follow links', async (files) => {
    const names = Array.from({ length: 1100 }, (_, i) => `/t/${String(i).padStart(4, '0')}`);
    const directories = ['/t', ...names, '/t/0500/deep', '/t/0500/deep/er'];
    await files.run([...directories.map((path): Operation => ({ kind: 'make-directory', path, mode: 0o755, parents: 'must-exist' })), { kind: 'symlink', path: '/t/0500/link', target: '/t' }], { signal });
    const found = async (path: string, question: Omit<FindQuestion, 'shownAs'>): Promise<string[]> => {
      const matches: string[] = [];
      for await (const { below } of files.find(path, { ...question, shownAs: path }, signal)) matches.push(below);
      return matches;
    };
    assert.equal(await found('/t', { test: { kind: 'always' } }), ['', ...names.slice(0, 501).map((name) => name.slice(3)), '0500/deep', '0500/deep/er', '0500/link', ...names.slice(501).map((name) => name.slice(3))]);
    assert.equal(await found('/t', { test: { kind: 'name', pattern: '*E*r', letters: 'any-case' } }), ['0500/deep/er']);
    assert.equal(await found('/t/0500', { test: { kind: 'type', kinds: ['directory'] }, minDepth: 1, maxDepth: 1 }), ['deep']);
    assert.equal(await found('/t/0500', { test: { kind: 'path', pattern: '/t/*/deep', letters: 'exact' } }), ['deep']);
    const refused = await found('/nothing', { test: { kind: 'always' } }).catch((error: unknown) => error);
    assert.ok(isOffshoreError(refused, 'not-found'));
  });

  withFiles('an upload replaces a file and keeps its attributes unless told', async (files) => {
    await files.upload(fileOf(patternBytes(10)), '/f', { signal, attributes: { mode: 0o600, mtimeMs: 5 as WallMillis } });
    await files.upload(fileOf(patternBytes(3000)), '/f', { signal });
    const node = await files.stat('/f', 'never', signal);
    assert.is(node.bytes, 3000);
    assert.is(node.mode, 0o600);
  });

  withFiles('an edit changes a part, makes what is missing, and keeps attributes', async (files) => {
    const expected = Buffer.concat([patternBytes(3000), Buffer.alloc(500), patternBytes(20, 2)]);
    await files.edit('/f', { kind: 'write', at: 'end', source: streamOf(patternBytes(3000)) }, { signal, attributes: { mode: 0o600 } });
    await files.edit('/f', { kind: 'write', at: 3500, source: fileOf(patternBytes(20, 2)) }, { signal });
    assert.ok(expected.equals(await readAll(files, '/f')));
    await files.edit('/f', { kind: 'resize', by: -3000 }, { signal });
    assert.ok(expected.subarray(0, 520).equals(await readAll(files, '/f')));
    assert.is((await files.edit('/f', { kind: 'resize', to: 5000 }, { signal })).bytes, 5000);
    assert.is((await files.stat('/f', 'never', signal)).mode, 0o600);
    await mustRun(files, { kind: 'make-directory', path: '/d', mode: 0o755, parents: 'must-exist' });
    await assertRejects(files.edit('/d', { kind: 'resize', to: 1 }, { signal }), 'is-a-directory');
    await assertRejects(files.edit('/no/f', { kind: 'resize', to: 1 }, { signal }), 'not-found');
  });

  withFiles('uploads refuse bad places with their codes', async (files) => {
    await mustRun(files, { kind: 'make-directory', path: '/d', mode: 0o755, parents: 'must-exist' });
    await files.upload(fileOf(patternBytes(10)), '/f', { signal });
    const first = await files.stat('/f', 'never', signal);
    await assertRejects(files.upload(fileOf(patternBytes(10)), '/d', { signal }), 'is-a-directory');
    await assertRejects(files.upload(fileOf(patternBytes(3000)), '/d', { signal }), 'is-a-directory');
    await assertRejects(files.upload(fileOf(patternBytes(10)), '/no/f', { signal }), 'not-found');
    await assertRejects(files.upload(fileOf(patternBytes(10)), '/f/g', { signal }), 'not-a-directory');
    await assertRejects(files.upload(fileOf(patternBytes(10)), '/f', { signal, expect: { kind: 'absent' } }), 'exists');
    await assertRejects(files.upload(fileOf(patternBytes(10)), '/f', { signal, expect: { kind: 'version', version: (first.version + 1000) as LogIndex } }), 'precondition-failed');
    await files.upload(fileOf(patternBytes(10)), '/made/on/the/way', { signal, parents: 'make' });
    assert.is((await files.stat('/made/on/the', 'never', signal)).kind, 'directory');
  });

  withFiles('reads refuse what is not there or not a file', async (files) => {
    await mustRun(files, { kind: 'make-directory', path: '/d', mode: 0o755, parents: 'must-exist' });
    await assertRejects(files.stat('/no', 'never', signal), 'not-found');
    await assertRejects(files.open('/no', signal), 'not-found');
    await assertRejects(files.open('/d', signal), 'is-a-directory');
    await assertRejects(collect(files.list('/no', signal)), 'not-found');
    await files.upload(fileOf(patternBytes(10)), '/f', { signal });
    await assertRejects(collect(files.list('/f', signal)), 'not-a-directory');
    await assertRejects(files.stat('/f/x', 'never', signal), 'not-a-directory');
  });

  withFiles('list gives every entry once, in order of bytes', async (files) => {
    const names = ['b', 'a', 'ä', 'Z', '10', '9', 'a b', ...Array.from({ length: 700 }, (_, i) => `n${i}`)];
    const outcomes = await files.run(names.map((name): Operation => ({ kind: 'make-directory', path: `/d/${name}`, mode: 0o755, parents: 'make' })), { signal });
    assert.ok(outcomes.every((outcome) => outcome.ok));
    const listed = (await collect(files.list('/d', signal))).map((entry) => entry.name);
    assert.equal(listed, [...names].sort((left, right) => Buffer.compare(Buffer.from(left), Buffer.from(right))));
    assert.equal(await collect(files.list('/d/a', signal)), []);
  });

  withFiles('every operation has its own outcome', async (files) => {
    const outcomes = await files.run([
      { kind: 'make-directory', path: '/a', mode: 0o755, parents: 'must-exist' },
      { kind: 'make-directory', path: '/a', mode: 0o755, parents: 'must-exist' },
      { kind: 'make-directory', path: '/x/y', mode: 0o755, parents: 'must-exist' },
      { kind: 'make-directory', path: '/a/b/c', mode: 0o755, parents: 'make' },
      { kind: 'make-directory', path: '/a/b/c', mode: 0o755, parents: 'make' },
    ], { signal });
    assert.equal(outcomes.map((outcome) => (outcome.ok ? 'ok' : outcome.code)), ['ok', 'exists', 'not-found', 'ok', 'ok']);
  });

  withFiles('rename follows POSIX', async (files) => {
    for (const path of ['/d', '/e', '/full/child']) await mustRun(files, { kind: 'make-directory', path, mode: 0o755, parents: 'make' });
    for (const path of ['/f', '/g']) await files.upload(fileOf(patternBytes(10)), path, { signal });
    const rename = (from: string, to: string, replace: 'allowed' | 'never' = 'allowed'): Promise<string> => resultCode(files, { kind: 'rename', from, to, replace });
    assert.is(await rename('/no', '/x'), 'not-found');
    assert.is(await rename('/f', '/d'), 'is-a-directory');
    assert.is(await rename('/d', '/f'), 'not-a-directory');
    assert.is(await rename('/d', '/full'), 'not-empty');
    assert.is(await rename('/d', '/d/inside'), 'into-itself');
    assert.is(await rename('/f', '/g', 'never'), 'exists');
    assert.is(await rename('/', '/x'), 'busy');
    assert.is(await rename('/f', '/f'), 'ok');
    assert.is(await rename('/f', '/g'), 'ok');
    assert.is(await rename('/d', '/e'), 'ok');
    assert.is(await rename('/full', '/e/full'), 'ok');
    assert.is((await files.stat('/e/full/child', 'never', signal)).kind, 'directory');
    await assertRejects(files.stat('/f', 'never', signal), 'not-found');
  });

  withFiles('an exchange gives each of two nodes the name of the other', async (files) => {
    await mustRun(files, { kind: 'make-directory', path: '/d/inner', mode: 0o755, parents: 'make' });
    await files.upload(fileOf(patternBytes(10)), '/f', { signal });
    const exchange = (from: string, to: string): Promise<string> => resultCode(files, { kind: 'rename', from, to, replace: 'exchange' });
    assert.is(await exchange('/f', '/no'), 'not-found');
    assert.is(await exchange('/d', '/d/inner'), 'into-itself');
    assert.is(await exchange('/d/inner', '/d'), 'into-itself');
    assert.is(await exchange('/f', '/d'), 'ok');
    assert.equal([(await files.stat('/f/inner', 'never', signal)).kind, (await files.stat('/d', 'never', signal)).bytes], ['directory', 10]);
  });

  withFiles('remove takes what it was told to take', async (files) => {
    await mustRun(files, { kind: 'make-directory', path: '/d/e', mode: 0o755, parents: 'make' });
    await files.upload(fileOf(patternBytes(10)), '/f', { signal });
    const remove = (path: string, what: 'file' | 'empty-directory' | 'tree'): Promise<string> => resultCode(files, { kind: 'remove', path, what });
    assert.is(await remove('/no', 'file'), 'not-found');
    assert.is(await remove('/d', 'file'), 'is-a-directory');
    assert.is(await remove('/d', 'empty-directory'), 'not-empty');
    assert.is(await remove('/f', 'empty-directory'), 'not-a-directory');
    assert.is(await remove('/', 'tree'), 'busy');
    assert.is(await remove('/f', 'file'), 'ok');
    assert.is(await remove('/d', 'tree'), 'ok');
    assert.equal(await collect(files.list('/', signal)), []);
  });

  withFiles('symbolic links are followed where the operation says so', async (files) => {
    await files.upload(fileOf(patternBytes(3000)), '/d/f', { signal, parents: 'make' });
    await mustRun(files, { kind: 'symlink', path: '/link', target: 'd/f' });
    await mustRun(files, { kind: 'symlink', path: '/dlink', target: '/d' });
    await mustRun(files, { kind: 'symlink', path: '/loop', target: 'loop' });
    assert.is((await files.stat('/link', 'never', signal)).target, 'd/f');
    assert.is((await files.stat('/link', 'final-symlink', signal)).bytes, 3000);
    assert.is((await files.stat('/dlink/f', 'never', signal)).bytes, 3000);
    await assertRejects(files.stat('/loop', 'final-symlink', signal), 'too-many-links');
    assert.is(await resultCode(files, { kind: 'symlink', path: '/link', target: 'x' }), 'exists');
    await files.upload(fileOf(patternBytes(40)), '/link', { signal });
    assert.is((await files.stat('/d/f', 'never', signal)).bytes, 40);
    assert.is(await resultCode(files, { kind: 'remove', path: '/link', what: 'file' }), 'ok');
    assert.is((await files.stat('/d/f', 'never', signal)).bytes, 40);
  });

  withFiles('a copy shares the bytes and lives its own life', async (files) => {
    const bytes = patternBytes(5000);
    await files.upload(fileOf(bytes), '/f', { signal });
    await mustRun(files, { kind: 'copy', from: '/f', to: '/g', replace: 'never' });
    await mustRun(files, { kind: 'remove', path: '/f', what: 'file' });
    assert.equal(Buffer.from(await readAll(files, '/g')), Buffer.from(bytes));
    assert.is(await resultCode(files, { kind: 'copy', from: '/g', to: '/g2', replace: 'never' }), 'ok');
    assert.is(await resultCode(files, { kind: 'copy', from: '/g', to: '/g2', replace: 'never' }), 'exists');
    await mustRun(files, { kind: 'make-directory', path: '/d', mode: 0o755, parents: 'must-exist' });
    assert.is(await resultCode(files, { kind: 'copy', from: '/d', to: '/h', replace: 'never' }), 'is-a-directory');
  });

  withFiles('attributes are set and seen', async (files) => {
    await files.upload(fileOf(patternBytes(10)), '/f', { signal });
    await mustRun(files, { kind: 'set-attributes', path: '/f', change: { mode: 0o640, uid: 7, gid: 8, mtimeMs: 1234 as WallMillis }, follow: 'never' });
    const node = await files.stat('/f', 'never', signal);
    assert.equal([node.mode, node.uid, node.gid, node.mtimeMs], [0o640, 7, 8, 1234]);
    assert.is(await resultCode(files, { kind: 'set-attributes', path: '/no', change: {}, follow: 'never' }), 'not-found');
  });

  withFiles('a tree is uploaded file by file, each with its outcome', async (files) => {
    await mustRun(files, { kind: 'make-directory', path: '/t/dir', mode: 0o755, parents: 'make' });
    const sizes = [0, 5, 900, 1500, 2000, 2048, 7000, 30_000];
    const tree = sizes.map((size, i): TreeFile => ({ path: `/t/f${i}`, source: fileOf(patternBytes(size, 100 + i)), attributes: { mode: 0o604 } }));
    const bad: TreeFile = { path: '/t/dir', source: fileOf(patternBytes(10)), attributes: {} };
    const lost: TreeFile = { path: '/t/lost', source: { kind: 'file', bytes: 1500, read: async () => { throw new Error('disk gone'); } }, attributes: {} };
    const outcomes = await collect(files.uploadTree(items([...tree, bad, lost]), { signal }));
    const byPath = new Map(outcomes.map((outcome): [string, TreeOutcome] => [outcome.path, outcome]));
    assert.is(outcomes.length, tree.length + 2);
    for (const [i, size] of sizes.entries()) {
      const outcome = byPath.get(`/t/f${i}`);
      assert.ok(outcome?.ok === true && outcome.receipt.bytes === size, `f${i}`);
      assert.equal(Buffer.from(await readAll(files, `/t/f${i}`)), Buffer.from(patternBytes(size, 100 + i)));
      assert.is((await files.stat(`/t/f${i}`, 'never', signal)).mode, 0o604);
    }
    const refusedDirectory = byPath.get('/t/dir');
    assert.ok(refusedDirectory?.ok === false && isOffshoreError(refusedDirectory.error, 'is-a-directory'));
    const unreadable = byPath.get('/t/lost');
    assert.ok(unreadable?.ok === false && unreadable.error.message === 'disk gone');
  });

  withFiles('content is found by the first digits of its id', async (files) => {
    const receipt = await files.upload(fileOf(patternBytes(3000)), '/f', { signal });
    const matches = await files.findContent(receipt.contentId.slice(0, 5), signal);
    assert.equal(matches.map(({ path, contentId }) => [path, contentId]), [['/f', receipt.contentId]]);
    assert.equal(await files.findContent('0'.repeat(20), signal), []);
  });

  withFiles('bytes that are not here yet are known by the content id they would get', async (files) => {
    for (const bytes of [new Uint8Array(0), patternBytes(1000), patternBytes(3000), new Uint8Array(5000), patternBytes(30_000)]) {
      const expected = await files.contentOf(fileOf(bytes), signal);
      assert.is((await files.upload(fileOf(bytes), '/f', { signal })).contentId, expected, String(bytes.length));
    }
  });

  withFiles('a file completes what is here of it, and leaves alone what is right', async (files) => {
    const bytes = patternBytes(300_000);
    bytes.fill(0, 100_000, 200_000);
    await files.upload(fileOf(bytes), '/f', { signal });
    const complete = async (here: Uint8Array): Promise<number> => {
      const whole = new Uint8Array(bytes.length);
      whole.set(here.subarray(0, bytes.length));
      const file = await files.open('/f', signal);
      const shared = await file.complete(fileOf(here), async (offset, part) => whole.set(part, offset), { signal });
      assert.ok(Buffer.from(whole).equals(bytes), `from ${here.length} bytes`);
      return shared;
    };
    assert.is(await complete(bytes), 300_000);
    assert.ok(await complete(new Uint8Array(0)) <= 100_000);
    const damaged = bytes.slice(0, 290_000);
    damaged[150_000] = 1;
    const shared = await complete(damaged);
    assert.ok(shared >= 290_000 - 2 * 65_536 - 1 && shared < 290_000, String(shared));
    assert.ok(await complete(new Uint8Array(300_000)) <= 100_000);
  });

  withFiles('usage counts what is below a path', async (files) => {
    await files.upload(fileOf(patternBytes(3000)), '/d/f', { signal, parents: 'make' });
    await files.upload(fileOf(patternBytes(10)), '/d/g', { signal });
    assert.is((await files.usage('/d', signal)).bytes, 3010);
  });

  withFiles('a watch tells what changes at a path, and goes on after an index', async (files) => {
    const controller = new AbortController();
    const told: string[] = [];
    const seen: LogIndex[] = [];
    await mustRun(files, { kind: 'make-directory', path: '/d/e', mode: 0o755, parents: 'make' });
    for await (const { changes } of files.watch('/d', { scope: 'itself', signal: controller.signal })) {
      for (const { what, paths, index } of changes) {
        told.push(`${what} ${paths.join(' ')}`);
        seen.push(index);
      }
      if (told.length >= 2) break;
      if (told.length > 0) continue;
      await files.upload(fileOf(patternBytes(10)), '/other', { signal });
      await files.upload(fileOf(patternBytes(10)), '/d/e/f', { signal });
      await files.upload(fileOf(patternBytes(10)), '/d/f', { signal });
      await mustRun(files, { kind: 'rename', from: '/d/f', to: '/g', replace: 'allowed' });
    }
    assert.equal(told, ['publish /d/f', 'rename /d/f /g']);
    for await (const { changes } of files.watch('/d', { scope: 'below', signal: controller.signal, after: (seen[0] ?? 0) as LogIndex })) {
      if (changes.length === 0) continue;
      assert.equal(changes.map(({ what }) => what), ['rename']);
      break;
    }
  });

  withFiles('extended attributes stay with a file when it is written, copied and moved', async (files) => {
    await files.upload(fileOf(patternBytes(10)), '/f', { signal });
    const set = (path: string, name: string, value?: string): Promise<string> => resultCode(files, { kind: 'set-extended', path, name, follow: 'never', ...(value === undefined ? {} : { value }) });
    const read = async (path: string): Promise<unknown> => (await files.stat(path, 'never', signal)).extended?.map(({ name, value }) => `${name}=${value}`);
    assert.equal([await set('/f', 'user.b', 'AAAA'), await set('/f', 'user.a', 'BBBB'), await set('/f', 'user.b', 'CCCC'), await set('/f', 'none')], ['ok', 'ok', 'ok', 'no-attribute']);
    await files.upload(fileOf(patternBytes(3000)), '/f', { signal });
    await mustRun(files, { kind: 'copy', from: '/f', to: '/g', replace: 'never' });
    await mustRun(files, { kind: 'rename', from: '/g', to: '/h', replace: 'never' });
    assert.is(await set('/f', 'user.a'), 'ok');
    assert.equal([await read('/f'), await read('/h')], [['user.b=CCCC'], ['user.a=BBBB', 'user.b=CCCC']]);
    assert.is(await set('/f', 'user.b'), 'ok');
    assert.is(await read('/f'), undefined);
  });

  withFiles('a quota bounds what is below a directory, also against a move into it', async (files) => {
    await mustRun(files, { kind: 'make-directory', path: '/d/e', mode: 0o755, parents: 'make' });
    await mustRun(files, { kind: 'set-quota', path: '/d', quota: { bytes: 3000, inodes: 3 } });
    await files.upload(fileOf(patternBytes(2000)), '/d/e/f', { signal });
    await assertRejects(files.upload(fileOf(patternBytes(2000)), '/d/g', { signal }), 'quota-exceeded');
    await files.upload(fileOf(patternBytes(2000)), '/g', { signal });
    assert.is(await resultCode(files, { kind: 'rename', from: '/g', to: '/d/g', replace: 'allowed' }), 'quota-exceeded');
    assert.is(await resultCode(files, { kind: 'rename', from: '/g', to: '/d/e/f', replace: 'allowed' }), 'ok');
    assert.equal((await files.quotas('/d/e/f', signal)).map(({ path, bytes, inodes, quota }) => [path, bytes, inodes, quota]), [['/d', 2000, 2, { bytes: 3000, inodes: 3 }]]);
    await mustRun(files, { kind: 'set-quota', path: '/d', quota: { bytes: 10 } });
    // Over it already: what is there may move about and shrink.
    assert.is(await resultCode(files, { kind: 'rename', from: '/d/e/f', to: '/d/f', replace: 'allowed' }), 'ok');
    await assertRejects(files.edit('/d/f', { kind: 'resize', by: 1 }, { signal }), 'quota-exceeded');
    await files.edit('/d/f', { kind: 'resize', by: -1 }, { signal });
    await mustRun(files, { kind: 'set-quota', path: '/d' });
    assert.equal(await files.quotas(undefined, signal), []);
  });

  withFiles('a directory says what is kept below it, until another one says otherwise', async (files) => {
    await mustRun(files, { kind: 'make-directory', path: '/d/e', mode: 0o755, parents: 'make' });
    await mustRun(files, { kind: 'set-retention', path: '/d', retention: { ageMs: 1000, versions: 3 } });
    await mustRun(files, { kind: 'set-retention', path: '/d/e', retention: { versions: 9 } });
    const { rules } = await files.retentions('/d/e', signal);
    assert.equal(rules.map(({ path, retention }) => [path, retention]), [['/d/e', { versions: 9 }], ['/d', { ageMs: 1000, versions: 3 }]]);
    await mustRun(files, { kind: 'set-retention', path: '/d' });
    assert.is((await files.retentions(undefined, signal)).rules.length, 1);
  });

  withFiles('an aborted call says so', async (files) => {
    const controller = new AbortController();
    controller.abort();
    await assertRejects(files.stat('/', 'never', controller.signal), 'aborted');
    await assertRejects(files.upload(fileOf(patternBytes(3000)), '/f', { signal: controller.signal }), 'aborted');
  });

  atomicChangesContract(withFiles);
  contract.run();
}

async function* items<T>(list: readonly T[]): AsyncGenerator<T> {
  yield* list;
}
