// Reads the settings of an import's source, and validates each like an S3 request. A setting is absent only if the source
// says so twice. Any other refusal leaves it unknown.

import { textOfCodes } from '../../base/bytes.ts';
import { isOffshoreError, type OffshoreError } from '../../base/errors.ts';
import { decodeUtf8 } from '../../base/utf8.ts';
import type { BucketRecord, Xml } from '../../model/s3.ts';
import { isRefusedWith } from '../client/remote-error.ts';
import { checkCors } from '../core/cors.ts';
import { checkDocument } from '../core/documents.ts';
import { S3Error } from '../core/errors.ts';
import { checkLifecycle } from '../core/lifecycle.ts';
import { defaultRetention } from '../core/lock-rules.ts';
import { bucketTagsMax, parseTagging } from '../core/object-metadata.ts';
import { isPublic, readPolicy, statementsOf, usersOf } from '../core/policy.ts';
import { childOf, childrenOf, textOf } from '../core/xml.ts';
import { readXml } from '../read-xml.ts';
import { type ImportJob, unreadable } from './import-job.ts';

export interface SourceSettings {
  readonly settings: BucketRecord;
  /** The protections that the source may have, but did not reveal. */
  readonly unknown: ReadonlyMap<string, OffshoreError>;
}

/** The settings that protect objects, and the permission that reading each requires. */
export const protections: Readonly<Record<string, string>> = {
  versioning: 'GetBucketVersioning',
  'object-lock': 'GetBucketObjectLockConfiguration',
  policy: 'GetBucketPolicy',
};

type SettingReader = (body: Uint8Array, bucket: string) => BucketRecord;

const documentOf = (body: Uint8Array, root: string): Xml => checkDocument(readXml(body, root));

const unsupported =
  (root: string, reason: string): SettingReader =>
  (body) => {
    if (childrenOf(readXml(body, root)).length > 0) throw new S3Error('NotImplemented', reason);
    return {};
  };

const readers: Readonly<Record<string, SettingReader>> = {
  versioning: (body) => {
    const status = textOf(readXml(body, 'VersioningConfiguration'), 'Status');
    return status === 'Enabled' || status === 'Suspended' ? { versioning: { status, since: 0 } } : {};
  },
  'object-lock': (body) => {
    const lock = documentOf(body, 'ObjectLockConfiguration');
    if (textOf(lock, 'ObjectLockEnabled') !== 'Enabled') return {};
    defaultRetention(lock, 0);
    return { lock };
  },
  tagging: (body) => ({ tags: parseTagging(documentOf(body, 'Tagging'), bucketTagsMax) }),
  cors: (body) => {
    const cors = documentOf(body, 'CORSConfiguration');
    checkCors(cors);
    return { cors };
  },
  lifecycle: (body) => {
    // MinIO adds the time of the last change.
    const lifecycle: Xml = ['LifecycleConfiguration', childrenOf(readXml(body, 'LifecycleConfiguration'), 'Rule')];
    if (lifecycle[1].length === 0) return {};
    checkLifecycle(lifecycle);
    return { lifecycle: checkDocument(lifecycle) };
  },
  policy: (body, bucket) => {
    const policy = decodeUtf8(body) ?? '';
    return { policy, ...usersOf(readPolicy(policy, bucket, 5)) };
  },
  publicAccessBlock: (body) => ({ publicBlock: documentOf(body, 'PublicAccessBlockConfiguration') }),
  acl: (body) => {
    const acl = readXml(body, 'AccessControlPolicy');
    const owner = textOf(childOf(acl, 'Owner'), 'ID');
    const grantees = childrenOf(childOf(acl, 'AccessControlList'), 'Grant').map((each) => childOf(each, 'Grantee'));
    if (grantees.some((each) => textOf(each, 'URI') || (textOf(each, 'ID') || owner) !== owner))
      throw new S3Error('NotImplemented', 'Imported buckets and objects are private. Set their ACLs with an S3 client');
    return {};
  },
  notification: unsupported(
    'NotificationConfiguration',
    'Add its webhook with `offshore webhook add`, and subscribe the bucket after the last import',
  ),
  encryption: unsupported(
    'ServerSideEncryptionConfiguration',
    'Encryption is set for the whole cluster. To see whether it is on: `offshore encrypt`',
  ),
  replication: unsupported(
    'ReplicationConfiguration',
    'Replication is not supported. For an off-site copy, use `offshore backup`',
  ),
  website: unsupported('WebsiteConfiguration', 'Static websites are not supported'),
};

export async function readSettings(job: ImportJob): Promise<SourceSettings> {
  const skip = (name: string, reason: string): Promise<void> =>
    job.listener.onSkippedSetting(job.bucket, `the ${name} setting was not imported: ${reason}`);
  let settings: BucketRecord = {};
  const [failed, unknown] = [new Set<string>(), new Map<string, OffshoreError>()];
  for (const [name, read] of Object.entries(readers)) {
    try {
      const first = await readSetting(job, name, read).catch(() => undefined);
      Object.assign(settings, first ?? (await readSetting(job, name, read)));
    } catch (error) {
      if (!(error instanceof S3Error) && !isOffshoreError(error, 'remote-refused')) throw error;
      const action = protections[name];
      // A policy that cannot be parsed is known, and is not supported.
      if (action !== undefined && !(name === 'policy' && error instanceof S3Error))
        unknown.set(name, unreadable(`the ${name} setting`, action, error));
      failed.add(name);
      await skip(name, (unknown.get(name) ?? error).message);
    }
  }
  if (settings.lock !== undefined) {
    settings = { ...settings, versioning: { status: 'Enabled', since: 0 } };
    unknown.delete('versioning');
  }
  if (settings.lifecycle !== undefined && (unknown.has('versioning') || unknown.has('object-lock'))) {
    settings = { ...settings, lifecycle: undefined };
    await skip('lifecycle', 'It could remove objects that versioning or object lock protects at the source');
  }
  if (failed.has('publicAccessBlock') && statementsOf(settings.policy, job.bucket).some(isPublic)) {
    settings = { ...settings, policy: undefined, readers: undefined, writers: undefined };
    await skip('policy', 'It admits everyone, which the public access block of the source may prevent');
  }
  return { settings, unknown };
}

/** Undefined if the source states that it has no such setting. */
async function readSetting(
  { source, bucket, signal }: ImportJob,
  name: string,
  read: SettingReader,
): Promise<BucketRecord | undefined> {
  try {
    const body = await source.read({ method: 'GET', query: { [name]: '' } }, signal);
    // Some servers ignore a parameter that they do not know, and list the bucket.
    const isIgnored = body.length === 0 || textOfCodes(body.subarray(0, 200)).includes('<ListBucketResult');
    return isIgnored ? undefined : read(body, bucket);
  } catch (error) {
    // A response without an S3 error code may be a proxy's.
    if (isRefusedWith(error, 404, 405, 501) && (error as OffshoreError).details['s3Code']) return undefined;
    throw error;
  }
}
