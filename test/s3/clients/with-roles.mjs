// The AWS SDK for JavaScript assumes a role, and uses the result within its prefix.

import assert from 'node:assert/strict';
import { createRequire } from 'node:module';

const require = createRequire(`${process.cwd()}/`);
const [{ S3 }, { STS }] = [require('@aws-sdk/client-s3'), require('@aws-sdk/client-sts')];
const options = { endpoint: process.env.ENDPOINT, region: 'us-east-1', forcePathStyle: true };
const Statement = { Effect: 'Allow', Action: 's3:*Object', Resource: 'arn:aws:s3:::roles/inside/*' };
const request = { RoleArn: 'arn:aws:iam:::role/any', RoleSessionName: 'test', Policy: JSON.stringify({ Statement }) };

const sts = new STS(options);
const { AccessKeyId, SecretAccessKey, SessionToken, Expiration } = (await sts.assumeRole(request)).Credentials;
assert.ok(Expiration > new Date());
const credentials = { accessKeyId: AccessKeyId, secretAccessKey: SecretAccessKey, sessionToken: SessionToken };
const s3 = new S3({ ...options, credentials });
await s3.putObject({ Bucket: 'roles', Key: 'inside/a', Body: 'text' });
assert.equal(await (await s3.getObject({ Bucket: 'roles', Key: 'inside/a' })).Body.transformToString(), 'text');
await assert.rejects(s3.putObject({ Bucket: 'roles', Key: 'outside/a', Body: '' }), { name: 'AccessDenied' });
await assert.rejects(sts.assumeRole({ ...request, Policy: '{' }), { name: 'MalformedPolicyDocumentException' });
console.log('The JavaScript SDK wrote and read inside its prefix, and was refused outside it');
