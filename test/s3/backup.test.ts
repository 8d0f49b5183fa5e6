// Backs up buckets to a local disk, as the manual describes for a USB disk, and restores them into a new cluster.

import { randomBytes } from 'node:crypto';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { MiB } from '../../src/base/limits.ts';
import { LiveCluster } from '../cluster/live-cluster.ts';
import { textEncodings } from '../support/text-encodings.ts';
import { addS3Key, S3User, elementTexts, versioning } from './s3-user.ts';

let [first, second] = [] as unknown as [LiveCluster, LiveCluster];
let [original, restored] = [] as unknown as [S3User, S3User];

const rootOf = async (cluster: LiveCluster): Promise<S3User> =>
  new S3User(cluster.url('s3-1'), await addS3Key(cluster));
const statement = { Effect: 'Allow', Principal: '*', Action: 's3:GetObject', Resource: 'arn:aws:s3:::site/*' };
const policy = `${JSON.stringify({ Version: '2012-10-17', Statement: [statement] }, undefined, 2)}\n`;

test.before(async () => {
  const options = { trackers: 1, seeders: 1, s3: 1, capacity: '512M', shell: 'in-process' } as const;
  first = await LiveCluster.up(options);
  second = await LiveCluster.up(options);
  [original, restored] = [await rootOf(first), await rootOf(second)];
  await original.must('PUT', '/site');
});

test.after(async () => {
  await Promise.all([first?.down(), second?.down()]);
});

/** Runs a command in its own process, because only the executable can access local extended attributes. */
async function mustSpawn(cluster: LiveCluster, args: readonly string[]): Promise<void> {
  const { code, stdout, stderr } = await cluster.start(args).done;
  assert.is(code, 0, stdout + stderr);
}

/** Collects the metadata, settings and version ids of both buckets through S3. */
async function describe(user: S3User): Promise<unknown[]> {
  const results: unknown[] = [];
  for (const path of ['/site/a/data', '/site/big', '/vault/held']) {
    const { headers } = await user.must('HEAD', path);
    const comparedHeaders = /^(?:content-(?:type|encoding|length)|etag|x-amz-(?:meta-.*|version-id|object-lock-.*))$/;
    results.push(
      Object.entries(headers)
        .filter(([name]) => comparedHeaders.test(name))
        .sort(),
    );
  }
  for (const path of ['/site/a/data?tagging', '/site?versioning', '/site?policy', '/vault?object-lock']) {
    results.push((await user.must('GET', path)).text);
  }
  return [...results, elementTexts((await user.must('GET', '/site?versions')).text, 'VersionId')];
}

test('a bucket policy is parsed identically in every text encoding', async () => {
  for (const [form, encode] of Object.entries(textEncodings)) {
    await original.must('DELETE', '/site?policy');
    await original.must('PUT', '/site?policy', { body: encode(policy) });
    assert.equal(JSON.parse((await original.must('GET', '/site?policy')).text), JSON.parse(policy), form);
  }
});

test('a local backup preserves S3 metadata, versions and settings, and diff detects changed metadata', async () => {
  await original.must('PUT', '/site?versioning', versioning('Enabled'));
  const headers = { 'content-type': 'application/json', 'x-amz-meta-wrapped-key': '0123', 'x-amz-tagging': 'a=b' };
  for (const body of ['old', 'new']) await original.must('PUT', '/site/a/data', { body, headers });
  // Parts of 5 MiB produce different chunk boundaries than an upload from the shell.
  const { id, body } = await original.uploadParts('/site/big', [randomBytes(5 * MiB), randomBytes(1000)]);
  await original.must('POST', `/site/big?uploadId=${id}`, { body });
  await original.must('PUT', '/vault', { headers: { 'x-amz-bucket-object-lock-enabled': 'true' } });
  await original.must('PUT', '/vault/held', { body: 'x', headers: { 'x-amz-object-lock-legal-hold': 'ON' } });
  await first.must(['shell', '-e', '-c', 'touch /s3/site/plain; xattr set /s3/site/plain user.offshore.lock mine']);
  const usb = `local:${first.path('usb')}`;

  await mustSpawn(first, ['sync', '--delete', '--force', 'offshore:/', usb]);
  await mustSpawn(first, ['diff', 'offshore:/', usb]);
  await mustSpawn(second, ['sync', `${usb}/s3`, '/s3']);
  await mustSpawn(second, ['diff', `${usb}/s3`, '/s3']);

  assert.is((await second.must(['xattr', 'get', '/s3/site/plain', 'user.offshore.lock'])).stdout.trim(), 'mine');
  // The version id of a file written by the shell comes from the log, so it differs between clusters.
  for (const cluster of [first, second]) await cluster.must(['rm', '/s3/site/plain']);
  assert.equal(await describe(restored), await describe(original));
  assert.is((await second.run(['rm', '/s3/vault/held'])).code, 6);

  await restored.must('DELETE', '/site/a/data?tagging');
  const { code, stdout } = await second.start(['diff', '/s3/site', `${usb}/s3/site`]).done;
  assert.is(code, 1);
  assert.match(stdout, 'S3 metadata of /s3/site/a/data and');
});

test('restoring into an existing bucket does not reinstate its deleted policy', async () => {
  await restored.must('DELETE', '/site?policy');
  await mustSpawn(second, ['sync', `local:${first.path('usb')}/s3/site`, '/s3/site']);
  assert.is((await restored.request('GET', '/site?policy')).status, 404);
});

test.run();
