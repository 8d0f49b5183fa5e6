// Tests the AWS SDK for JavaScript with its defaults: it uploads a stream as aws-chunked, with a trailing checksum.

import assert from 'node:assert/strict';
import { createReadStream, readFileSync } from 'node:fs';
import { GetObjectCommand, PutObjectCommand, S3 } from '@aws-sdk/client-s3';
import { Upload } from '@aws-sdk/lib-storage';
import { createPresignedPost } from '@aws-sdk/s3-presigned-post';
import { getSignedUrl } from '@aws-sdk/s3-request-presigner';

console.log('AWS SDK', JSON.parse(readFileSync('node_modules/@aws-sdk/client-s3/package.json', 'utf8')).version);
const client = new S3({ endpoint: process.env.ENDPOINT, forcePathStyle: true, region: 'us-east-1' });
const [Bucket, path] = ['javascript', `${process.env.TREE}/large`];
const download = async (Key) =>
  Buffer.from(await (await client.getObject({ Bucket, Key })).Body.transformToByteArray());
await client.createBucket({ Bucket });

assert.ok((await client.putObject({ Bucket, Key: 'stream', Body: createReadStream(path) })).ChecksumCRC32);
await new Upload({ client, params: { Bucket, Key: 'parts', Body: createReadStream(path) } }).done();
for (const key of ['stream', 'parts']) assert.ok((await download(key)).equals(readFileSync(path)));

const Key = "ä (b)+'*";
const put = await getSignedUrl(client, new PutObjectCommand({ Bucket, Key, Metadata: { a: 'b' } }));
assert.equal((await fetch(put, { method: 'PUT', body: 'text' })).status, 200);
const response = await fetch(await getSignedUrl(client, new GetObjectCommand({ Bucket, Key })));
assert.deepEqual([await response.text(), response.headers.get('x-amz-meta-a')], ['text', 'b']);

const { url, fields } = await createPresignedPost(client, { Bucket, Key: 'form' });
const body = new FormData();
for (const [name, value] of Object.entries({ ...fields, file: new Blob(['by form']) })) body.append(name, value);
assert.equal((await fetch(url, { method: 'POST', body })).status, 204);
assert.equal(String(await download('form')), 'by form');

await client.deleteObjects({
  Bucket,
  Delete: { Objects: ['stream', 'parts', 'form', Key].map((each) => ({ Key: each })) },
});
await client.deleteBucket({ Bucket });
