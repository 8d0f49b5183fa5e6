// The S3 client of backups and imports against scripted responses, as providers document them. Time is simulated.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { seededRng } from '../../src/base/rng.ts';
import type { OutboundHttp } from '../../src/protocol/outbound.ts';
import { parseBucketUrl, RemoteBucket } from '../../src/s3/client/remote-bucket.ts';
import { ManualClock } from '../support/manual-clock.ts';
import { type Answer, answerOf, toResponse } from '../wrong-answers/proxy.ts';
import { failureOf, signal } from './servers.ts';

const ok = answerOf(200, 'abcdef', { etag: '"e"' });
const refusal = (status: number, code: string, headers = {}, text = '') =>
  answerOf(status, `<Error><Code>${code}</Code><Message>${text}</Message></Error>`, headers);

function scripted(answers: Answer[], url = 'https://s3.example.test/files') {
  const [clock, requests] = [new ManualClock(), [] as string[]];
  const http: OutboundHttp = async ({ origin, path, headers }) => {
    const region = headers['authorization']?.split('/')[2];
    requests.push([origin + path, region, headers['range'] ?? []].flat().join(' '));
    return toResponse(answers.shift() ?? ok);
  };
  const bucket = new RemoteBucket(
    parseBucketUrl(url),
    { accessKey: 'a', secretKey: 's' },
    { http, clock, rng: seededRng(1) },
  );
  const finish = async <Result>(work: Promise<Result>): Promise<Result> => {
    const waiting = Symbol('waiting');
    while ((await Promise.race([work, new Promise((resolve) => setImmediate(resolve, waiting))])) === waiting)
      await clock.advance(1000);
    return work;
  };
  const read = async (method: 'GET' | 'PUT' = 'GET') => String(await finish(bucket.read({ method, key: 'k' }, signal)));
  return { bucket, clock, requests, finish, read };
}

test('Retry-After is honoured, and 408 and an error inside a 200 are tried again', async () => {
  const { bucket, clock, finish } = scripted([
    refusal(503, 'SlowDown', { 'retry-after': '40' }),
    answerOf(408, ''),
    refusal(200, 'InternalError'),
    answerOf(200, '<Result/>'),
  ]);
  const startMs = clock.monotonicMs();

  assert.is((await finish(bucket.readXml({}, 'Result', signal)))[0], 'Result');
  assert.ok(clock.monotonicMs() - startMs >= 40_000);
});

test('only a refused upload can mean a full bucket, and never by the name of a key', async () => {
  const isFull = async (method: 'GET' | 'PUT', text: string) =>
    (await failureOf(scripted([refusal(403, 'AccessDenied', {}, text)]).read(method))).includes('is full');

  assert.equal(
    [
      await isFull('PUT', 'Cannot upload files, storage cap exceeded.'),
      await isFull('GET', 'Cannot download file, download bandwidth cap exceeded.'),
      await isFull('PUT', 'Not authorized for "arn:aws:s3:::files/quota.xls"'),
    ],
    [true, false, false],
  );
});

const routes: readonly (readonly [string, string, Answer, string])[] = [
  [
    'a demand for BUCKET.HOST',
    's3.example.test',
    refusal(403, 'SecondLevelDomainForbidden'),
    'files.s3.example.test/k us-east-1',
  ],
  [
    'another region',
    's3.example.test',
    refusal(400, 'AuthorizationHeaderMalformed', { 'x-amz-bucket-region': 'fsn1' }),
    's3.example.test/files/k fsn1',
  ],
  [
    "AWS's permanent redirect",
    's3.amazonaws.com',
    answerOf(301, '', { 'x-amz-bucket-region': 'eu-west-1' }),
    's3.eu-west-1.amazonaws.com/files/k eu-west-1',
  ],
  [
    'a redirect to a regional host',
    's3.example.test',
    answerOf(307, '', { location: 'https://eu.example.test/files/k' }),
    'eu.example.test/files/k us-east-1',
  ],
  [
    'a redirect to BUCKET.HOST',
    's3.example.test',
    answerOf(307, '', { location: 'https://files.eu.example.test/k' }),
    'files.eu.example.test/k us-east-1',
  ],
];
for (const [name, host, answer, expected] of routes)
  test(`${name} is followed, and remembered`, async () => {
    const { read, requests } = scripted([answer], `https://${host}/files`);

    assert.equal([await read(), await read()], ['abcdef', 'abcdef']);
    assert.equal(requests.slice(1), Array(2).fill(`https://${expected}`));
  });

test('a redirect to another domain, another object or plain HTTP is named and not followed', async () => {
  for (const location of [
    'https://other.test/files/k',
    'https://eu.example.test/login',
    'http://eu.example.test/files/k',
  ]) {
    const { read, requests } = scripted([answerOf(307, '', { location })]);

    assert.match(await failureOf(read()), `It redirects to ${location}`);
    assert.is(requests.length, 1);
  }
});

test("the addresses that providers' consoles show are understood", () => {
  for (const host of [
    's3.amazonaws.com',
    's3.eu-central-003.backblazeb2.com',
    's3.wasabisys.com',
    'fsn1.your-objectstorage.com',
  ])
    for (const [path, prefix] of [
      ['', ''],
      ['/', ''],
      ['/home/nas', 'home/nas/'],
    ])
      for (const url of [`https://my.files.${host}${path}`, `https://${host}/my.files${path}`])
        assert.equal(parseBucketUrl(url), { origin: `https://${host}`, bucket: 'my.files', prefix });
  assert.is(parseBucketUrl('https://minio.s3.example.org/files').bucket, 'files');
});

test('a broken download continues where it stopped, but only with the same object', async () => {
  const part = (body: string, range: string, etag = '"e"') =>
    answerOf(206, body, { etag, 'content-range': `bytes ${range}/6` });
  const start: Answer = { ...ok, body: Buffer.from('ab'), breaks: true };
  const rangesOf = async (...answers: Answer[]) => {
    const { read, requests } = scripted([start, ...answers]);
    assert.is(await read(), 'abcdef');
    return requests.map((request) => request.split(' ')[2] ?? 'all').join(' ');
  };

  assert.is(
    await rangesOf({ ...part('cd', '2-5'), breaks: true }, answerOf(503, ''), part('ef', '4-5')),
    'all bytes=2- bytes=4- bytes=4-',
  );
  for (const wrong of [part('XXXX', '2-5', '"other"'), part('bcdef', '1-5'), part('cd', '2-3'), ok])
    assert.is(await rangesOf(wrong), 'all bytes=2- all');
});

test.run();
