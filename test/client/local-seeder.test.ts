// A client that has a seeder in its own process, as the gateway and the S3 role of `serve` have.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../src/base/limits.ts';
import { fakeWorld, fileOf, patternBytes, readAll } from '../support/fake-client.ts';
import { routeOf, urlOf } from '../support/fake-cluster.ts';

const chunkBytes = 2048;
const put = 'PUT /v1/chunks';
const touch = 'POST /v1/chunks/touch';

test('a chunk that the local seeder lacks is sent without waiting for the other touches, which are still sent', async () => {
  const { files, cluster, drive, signal } = fakeWorld({ localUrls: new Set([urlOf('seeder-1')]) });
  let unanswered = 0;
  let unansweredAtPut = 0;
  cluster.intercept((message, deliver) => {
    if (routeOf(message) === put) unansweredAtPut = unanswered;
    if (routeOf(message) !== touch || message.to === urlOf('seeder-1') || unansweredAtPut > 0) return undefined;
    unanswered += 1;
    return deliver().then(() => new Promise(() => {}));
  });
  const bytes = patternBytes(chunkBytes);
  await drive(files.upload(fileOf(bytes), '/f', { signal }));
  assert.is(unansweredAtPut, 2);
  const again = await drive(files.upload(fileOf(bytes), '/g', { signal }));
  assert.equal([again.bytesShared, again.copies, cluster.count(put)], [chunkBytes, 3, 1]);
});

test('one slow read, as on a new connection, does not move reads off the local seeder, but several do', async () => {
  const { files, cluster, drive, signal } = fakeWorld({ localUrls: new Set([urlOf('seeder-1')]) });
  await drive(files.upload(fileOf(patternBytes(chunkBytes)), '/f', { signal }));
  cluster.slow('seeder-1', 2 * limits.localReadMsMax);
  const asked: string[] = [];
  cluster.intercept((message) => void (routeOf(message) === 'GET /v1/chunks' && asked.push(message.to)));
  const firstAsked: boolean[] = [];
  for (let reads = 0; reads < 5; reads += 1) {
    await drive(readAll(files, '/f'));
    firstAsked.push(asked.splice(0)[0] === urlOf('seeder-1'));
  }
  assert.equal([firstAsked[1], firstAsked.at(-1)], [true, false]);
});

test.run();
