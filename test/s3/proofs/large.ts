// Scalability proofs: listing a bucket with a very large number of keys, and completing an upload of 10,000 parts.

import { randomBytes } from 'node:crypto';
import * as assert from 'uvu/assert';
import { mapLimit } from '../../../src/async/for-each-limit.ts';
import { limits, MiB } from '../../../src/base/limits.ts';
import { type LiveCluster, peakMemoryMiB } from '../../cluster/live-cluster.ts';
import { fill } from '../../large-state/fill.ts';
import { uriEncode, type S3User, elementTexts } from '../s3-user.ts';

const median = (times: readonly number[]): number =>
  [...times].sort((left, right) => left - right)[times.length >> 1] ?? 0;

/** The keys are files created through the native client, 999 per directory. */
export async function listManyKeys(
  cluster: LiveCluster,
  user: S3User,
  inodes: number,
  print: (line: string) => void,
): Promise<string> {
  const filled = await fill(cluster.trackerUrls, inodes, print);
  await cluster.must(['mv', '/large', '/s3/large']);
  const page = async (query: string): Promise<{ readonly text: string; readonly ms: number }> => {
    const startMs = performance.now();
    const { text } = await user.must('GET', `/large?list-type=2&${query}`);
    return { text, ms: performance.now() - startMs };
  };
  const times: number[] = [];
  let [count, last] = [0, ''];
  for (let token: string | undefined = ''; token !== undefined; ) {
    const { text, ms } = await page(`continuation-token=${token}`);
    for (const key of elementTexts(text, 'Key')) {
      assert.ok(key > last, `keys are out of order: ${key} is listed after ${last}`);
      [count, last] = [count + 1, key];
    }
    times.push(ms);
    [token] = elementTexts(text, 'NextContinuationToken');
  }
  assert.is(count, (filled.inodes / 1000) * 999);
  const tenth = Math.ceil(times.length / 10);
  print(
    `${count} keys in ${(times.reduce((sum, ms) => sum + ms) / 1000).toFixed(1)} s; median page latency: ${median(times.slice(0, tenth)).toFixed(0)} ms in the first 10%, ${median(times.slice(-tenth)).toFixed(0)} ms in the last 10%`,
  );
  const lastPrefix = last.slice(0, 7);
  for (const query of [
    'delimiter=%2F',
    `delimiter=%2F&prefix=${uriEncode('000000/')}`,
    `delimiter=%2F&prefix=${uriEncode(lastPrefix)}`,
    'delimiter=-',
    `prefix=${uriEncode(`${lastPrefix}file-99`)}`,
  ]) {
    const pages = [];
    for (let round = 0; round < 5; round += 1) pages.push(await page(query));
    print(
      `${decodeURIComponent(query)}: ${elementTexts(pages[0]?.text ?? '', 'KeyCount')} entries in ${median(pages.map(({ ms }) => ms)).toFixed(0)} ms`,
    );
  }
  return `peak memory of the S3 role: ${peakMemoryMiB(cluster.pid('s3-1') ?? 0).toFixed(0)} MiB`;
}

/** Every part is a copy of the same object, so the 80 GB use no additional space. */
export async function completeLargeUpload(user: S3User): Promise<string> {
  const part = randomBytes(8 * MiB);
  await user.must('PUT', '/parts');
  await user.must('PUT', '/parts/source', { body: part });
  const { id } = await user.uploadParts('/parts/joined', []);
  const numbers = Array.from({ length: limits.s3PartsMax }, (_, at) => at + 1);
  const partElements = await mapLimit(
    numbers,
    32,
    async (number) => {
      const { text } = await user.must('PUT', `/parts/joined?partNumber=${number}&uploadId=${id}`, {
        headers: { 'x-amz-copy-source': '/parts/source' },
      });
      return `<Part><PartNumber>${number}</PartNumber><ETag>${elementTexts(text, 'ETag')}</ETag></Part>`;
    },
    new AbortController().signal,
  );
  const startMs = performance.now();
  await user.must('POST', `/parts/joined?uploadId=${id}`, {
    body: `<CompleteMultipartUpload>${partElements.join('')}</CompleteMultipartUpload>`,
  });
  const seconds = (performance.now() - startMs) / 1000;
  const { bytes, headers } = await user.must('GET', '/parts/joined?partNumber=10000');
  assert.ok(bytes.equals(part));
  return `completed an upload of 10,000 parts in ${seconds.toFixed(1)} s; the last part is ${headers['content-range']}`;
}
