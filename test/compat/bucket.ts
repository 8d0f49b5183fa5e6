// Writes and reads the S3 data of a fixture: a user's key, and a bucket with versions, an object lock and a policy.

import { hash } from 'node:crypto';
import type { LiveCluster } from '../cluster/live-cluster.ts';
import { addS3Key, type S3Key, S3User, elementTexts } from '../s3/s3-user.ts';

export async function fillBucket(
  cluster: LiveCluster,
): Promise<{ readonly key: S3Key; readonly answers: readonly string[] }> {
  const key = await addS3Key(cluster, '--user', 'alice');
  const alice = new S3User(cluster.url('s3-1'), key);
  await alice.must('PUT', '/kept', { headers: { 'x-amz-bucket-object-lock-enabled': 'true' } });
  const statement = { Effect: 'Allow', Principal: '*', Action: 's3:GetObject', Resource: 'arn:aws:s3:::kept/a/*' };
  await alice.must('PUT', '/kept?policy', { body: JSON.stringify({ Statement: statement }) });
  await alice.must('PUT', '/kept/a', { body: 'first', headers: { 'x-amz-object-lock-legal-hold': 'ON' } });
  await alice.must('PUT', '/kept/a', { body: 'second', headers: { 'x-amz-tagging': 'colour=green' } });
  await alice.must('PUT', '/kept/a//b', { body: 'below' });
  await alice.must('DELETE', '/kept/gone');
  return { key, answers: await readBucket(cluster, key) };
}

/**
 * Adds the features of format level 5: a Deny statement, a SHA-512 checksum, and a file that the shell writes under a
 * default retention.
 */
export async function fillDenyingBucket(cluster: LiveCluster, key: S3Key): Promise<void> {
  const alice = new S3User(cluster.url('s3-1'), key);
  await alice.must('PUT', '/denying', { headers: { 'x-amz-bucket-object-lock-enabled': 'true' } });
  const rule = '<Rule><DefaultRetention><Mode>GOVERNANCE</Mode><Days>1</Days></DefaultRetention></Rule>';
  await alice.must('PUT', '/denying?object-lock', {
    body: `<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled>${rule}</ObjectLockConfiguration>`,
  });
  await alice.must('PUT', '/denying/denied', {
    body: 'denied',
    headers: { 'x-amz-checksum-sha512': hash('sha512', 'denied', 'base64') },
  });
  const statement = { Effect: 'Deny', Principal: '*', Action: 's3:GetObject', Resource: 'arn:aws:s3:::denying/denied' };
  await alice.must('PUT', '/denying?policy', { body: JSON.stringify({ Statement: statement }) });
  await cluster.must(['put', '-', '/s3/denying/by-shell'], { stdin: 'by the shell\n' });
}

export async function readBucket(cluster: LiveCluster, key: S3Key): Promise<readonly string[]> {
  const alice = new S3User(cluster.url('s3-1'), key);
  const { text } = await alice.must('GET', '/kept?versions');
  const first = `/kept/a?versionId=${elementTexts(text, 'VersionId')[1]}`;
  return [
    ...['Key', 'VersionId', 'IsLatest', 'ETag'].map((element) => elementTexts(text, element).join()),
    (await alice.must('GET', first)).text,
    (await alice.request('DELETE', first)).statusAndCode,
    elementTexts((await alice.must('GET', '/kept/a?tagging')).text, 'Value').join(),
    (await new S3User(alice.url).must('GET', '/kept/a//b')).text,
  ];
}
