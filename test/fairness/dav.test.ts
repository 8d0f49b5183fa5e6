// Isolation between users of WebDAV, zip downloads and the console. The general limits on requests, change feed
// subscribers and memory are tested in gateway.test.ts.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { OffshoreError } from '../../src/base/errors.ts';
import { limits } from '../../src/base/limits.ts';
import { seededRng } from '../../src/base/rng.ts';
import type { RemoteFiles } from '../../src/client/remote-files.ts';
import type { ConsoleCallContext } from '../../src/console/api/call.ts';
import { fileCalls } from '../../src/console/api/file-calls.ts';
import { ChangeFeed } from '../../src/console/api/change-feed.ts';
import { uploadCalls } from '../../src/console/api/uploads.ts';
import { readXml } from '../../src/dav/read-xml.ts';
import { RecentChanges } from '../../src/dav/recent-changes.ts';
import type { HttpRequest } from '../../src/http/request.ts';
import { headlineOf } from '../../src/shell/reports/health-text.ts';
import { zipOfFlatDirectory } from '../support/flat-zip.ts';
import { ManualClock } from '../support/manual-clock.ts';

/** A `reserve` stub for a caller that has exhausted its share. */
function exhausted(): never {
  throw new OffshoreError('overloaded');
}

test("many active keys neither split another client's copy into several operations nor break detection of its save by rename", () => {
  const recent = new RecentChanges({ clock: new ManualClock(), rng: seededRng(1) });
  const anna = recent.of('anna');
  const old = { kind: 'file', mode: 0o600, uid: 1, gid: 1 } as const;
  const first = anna.operationId('add', '/a');
  anna.recordWrite('/a.tmp');
  anna.recordRemoval('/a', old);
  for (let key = 0; key < 10_000; key += 1) recent.of(`greedy ${key}`).operationId('add', '/b');
  assert.is(anna.operationId('add', '/c'), first);
  assert.equal(anna.replacedBySave({ from: '/a.tmp', to: '/a' }), old);
  assert.is(recent.of('greedy 1').replacedBySave({ from: '/a.tmp', to: '/a' }), undefined);
});

test("a zip's entry list is charged to the caller's memory share as it grows, and a small zip is not charged", async () => {
  const files = Array.from({ length: 5000 }, (_, at) => ({ name: `${'n'.repeat(100)}${at}` }));
  let charged = 0;
  await zipOfFlatDirectory(files, (bytes) => {
    charged += bytes;
  });
  assert.ok(charged > 5000 * 300, `${charged} bytes`);
  assert.is(await zipOfFlatDirectory(files, exhausted).catch((error: OffshoreError) => error.code), 'overloaded');
  assert.ok((await zipOfFlatDirectory(files.slice(0, 100), exhausted)).length > 0);
});

test("the pieces of an upload are charged to the user's memory share before any piece is opened", async () => {
  const [id, pieces] = ['ab'.repeat(16), 10_000];
  const request = { upload: id, operation: id, pieces, path: '/film', bytes: pieces, mtimeMs: 0 };
  const files = { open: () => Promise.reject(new Error('a piece was opened')) } as unknown as RemoteFiles;
  let charged = 0;
  const reserve = (bytes: number): void => {
    charged += bytes;
    exhausted();
  };
  const context = { files, reserve, signal: new AbortController().signal } as ConsoleCallContext;
  const response = uploadCalls.publish.run(request, context)[Symbol.asyncIterator]().next();
  assert.is(await response.catch((error: OffshoreError) => error.code ?? error.message), 'overloaded');
  assert.ok(charged > pieces * 500, `${charged} bytes`);
});

test("the parsed XML of a WebDAV request is charged to the user's memory share, and a small body is not charged", async () => {
  const parse = (elements: number, reserve: HttpRequest['reserve']) => {
    const body = [Buffer.from(`<propfind xmlns="DAV:">${'<a/>'.repeat(elements)}</propfind>`)];
    return readXml({ header: () => undefined, body, reserve } as unknown as HttpRequest, 'propfind');
  };
  let charged = 0;
  await parse(5000, (bytes) => {
    charged += bytes;
  });
  assert.ok(charged > 5000 * 100, `${charged} bytes`);
  assert.is(await parse(5000, exhausted).catch((error: OffshoreError) => error.code), 'overloaded');
  assert.is((await parse(20, exhausted))?.children.length, 20);
});

test("the pieces of one user's large upload do not push other changes out of the activity list", async () => {
  async function* log(): AsyncGenerator<{ readonly paths: readonly string[] }, void, undefined> {
    for (let piece = 0; piece < 2 * limits.consoleRowsMax; piece += 1)
      yield { paths: [`/.offshore/uploads/~a/${piece}`] };
    yield { paths: ['/team/plan'] };
  }
  const context = { files: { history: { log } } as unknown as RemoteFiles } as ConsoleCallContext;
  const shown: unknown[] = [];
  for await (const { paths } of fileCalls.log.run({ path: '/' }, context)) shown.push(paths);
  assert.equal(shown, [['/team/plan']]);
});

test("a user who is over a limit does not make other users' pages report an outage", async () => {
  const changeFeed = new ChangeFeed({ clock: new ManualClock(), verdictOf: headlineOf });
  const subscription = { folder: undefined, after: undefined, withStatus: false, isOperator: true, durationMs: 1000 };
  const follow = (status: () => Promise<never>) =>
    changeFeed.follow({ status } as unknown as RemoteFiles, subscription, new AbortController().signal);
  const pages = [
    follow(() => Promise.reject(new OffshoreError('overloaded'))),
    follow(() => new Promise(() => undefined)),
  ];
  for (const page of pages) {
    await page.next();
    assert.equal((await page.next()).value, { status: undefined });
    await page.return();
  }
});

test.run();
