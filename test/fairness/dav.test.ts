// What one user of WebDAV, of zips or of the console can take from the others. Requests, followers and memory in general are in gateway.test.ts.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { OffshoreError } from '../../src/base/errors.ts';
import { limits } from '../../src/base/limits.ts';
import { seededRng } from '../../src/base/rng.ts';
import type { RemoteFiles } from '../../src/client/remote-files.ts';
import type { Caller } from '../../src/console/api/call.ts';
import { fileCalls } from '../../src/console/api/file-calls.ts';
import { Newsroom } from '../../src/console/api/news.ts';
import { RecentChanges } from '../../src/dav/recent-changes.ts';
import { headlineOf } from '../../src/shell/health-text.ts';
import { zipOfFlatFolder } from '../support/flat-zip.ts';
import { ManualClock } from '../support/manual-clock.ts';

test("many busy keys do not split another client's copy into several operations, nor hide its save", () => {
  const recent = new RecentChanges({ clock: new ManualClock(), rng: seededRng(1) });
  const anna = recent.of('anna');
  const old = { kind: 'file', mode: 0o600, uid: 1, gid: 1 } as const;
  const first = anna.operationId('add', '/a');
  anna.noteWritten('/a.tmp');
  anna.noteVacated('/a', old);
  for (let key = 0; key < 10_000; key += 1) recent.of(`greedy ${key}`).operationId('add', '/b');
  assert.is(anna.operationId('add', '/c'), first);
  assert.equal(anna.savedOver({ from: '/a.tmp', to: '/a' }), old);
  assert.is(recent.of('greedy 1').savedOver({ from: '/a.tmp', to: '/a' }), undefined);
});

test("the list of a zip is charged to its caller's share while it grows, and a small zip needs none", async () => {
  const files = Array.from({ length: 5000 }, (_, at) => ({ name: `${'n'.repeat(100)}${at}` }));
  let charged = 0;
  await zipOfFlatFolder(files, (bytes) => {
    charged += bytes;
  });
  assert.ok(charged > 5000 * 300, `${charged} bytes`);
  const exhausted = (): never => {
    throw new OffshoreError('overloaded');
  };
  assert.is(await zipOfFlatFolder(files, exhausted).catch((error: OffshoreError) => error.code), 'overloaded');
  assert.ok((await zipOfFlatFolder(files.slice(0, 100), exhausted)).length > 0);
});

test("the pieces of one user's large upload do not push other changes out of the activity list", async () => {
  async function* log(): AsyncGenerator<{ readonly paths: readonly string[] }, void, undefined> {
    for (let piece = 0; piece < 2 * limits.consoleRowsMax; piece += 1)
      yield { paths: [`/.offshore/uploads/~a/${piece}`] };
    yield { paths: ['/team/plan'] };
  }
  const caller = { files: { history: { log } } as unknown as RemoteFiles } as Caller;
  const shown: unknown[] = [];
  for await (const { paths } of fileCalls.log.run({ path: '/' }, caller)) shown.push(paths);
  assert.equal(shown, [['/team/plan']]);
});

test("a user who is over a limit does not make other users' pages report an outage", async () => {
  const newsroom = new Newsroom({ clock: new ManualClock(), verdictOf: headlineOf });
  const watching = { folder: undefined, after: undefined, withStatus: false, lastsMs: 1000 };
  const follow = (status: () => Promise<never>) =>
    newsroom.follow({ status } as unknown as RemoteFiles, watching, new AbortController().signal);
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
