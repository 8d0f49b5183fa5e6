// Creates the bucket of an import, and takes over the source's settings. Each is validated like an S3 request. A setting
// that the bucket already has is kept, and every setting that cannot be taken over is reported.

import { textOfCodes } from '../../base/bytes.ts';
import { isOffshoreError, OffshoreError } from '../../base/errors.ts';
import { decodeUtf8 } from '../../base/utf8.ts';
import { statIfThere } from '../../client/stat-if-there.ts';
import { mustBeDone } from '../../client/wire/session.ts';
import { type BucketRecord, newBucketOperations, type Xml } from '../../model/s3.ts';
import { bucketRecordOf } from '../../protocol/s3-api.ts';
import { isRefusedWith } from '../client/remote-error.ts';
import { directoryMode } from '../core/acl.ts';
import { setExtendedOperation } from '../core/changes.ts';
import { checkCors } from '../core/cors.ts';
import { checkDocument } from '../core/documents.ts';
import { S3Error } from '../core/errors.ts';
import { pathIn } from '../core/keys.ts';
import { checkLifecycle } from '../core/lifecycle.ts';
import { defaultRetention } from '../core/lock-rules.ts';
import { bucketTagsMax, parseTagging } from '../core/object-metadata.ts';
import { readPolicy, usersOf } from '../core/policy.ts';
import { childrenOf, textOf } from '../core/xml.ts';
import { bucketAttribute, lockAttribute } from '../operations/bucket-settings.ts';
import { readXml } from '../read-xml.ts';
import { importError, type ImportJob } from './import-job.ts';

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

/** Returns the settings of the source. */
export async function importSettings(job: ImportJob): Promise<BucketRecord> {
  const { files, bucket, owner, signal, operationId } = job;
  // A wrong key or name must not create a bucket.
  await job.source.readXml(
    { query: { 'list-type': '2', 'max-keys': '1', prefix: job.source.address.prefix } },
    'ListBucketResult',
    signal,
  );
  const path = pathIn(bucket);
  const node = await statIfThere(files, path, 'none', signal);
  if (job.mode === 'check' && node === undefined)
    throw importError('The bucket has not been imported yet', 'not-found');
  // Every user can create a bucket, and could claim its name to read the import.
  if (job.mode !== 'check' && node !== undefined && (node.kind !== 'directory' || node.uid !== owner.uid))
    throw new OffshoreError(
      'exists',
      { hint: 'Name its owner with --user, or import under another name.' },
      { message: `${path} exists, and is not a bucket of ${owner.name}` },
    );
  const imported = await readSettings(job);
  if (job.mode === 'check') return imported;

  const existing = bucketRecordOf(node ?? {});
  const since = node === undefined ? 0 : (await job.client.lookUp({ bucket, denials: 'obeyed' }, signal)).index;
  const versioning = imported.versioning && { ...imported.versioning, since };
  const record = { createdMs: Math.floor(node?.ctimeMs ?? job.clock.wallMs()), ...imported, versioning, ...existing };
  const ownership = {
    kind: 'set-attributes',
    path,
    change: { uid: owner.uid, gid: owner.uid, mode: directoryMode() },
    follow: 'none',
  } as const;
  const operations = [
    ...(node === undefined ? [...newBucketOperations(bucket), ownership] : []),
    setExtendedOperation(path, bucketAttribute(record), node),
    ...(record.lock === undefined ? [] : [setExtendedOperation(path, lockAttribute)]),
  ];
  mustBeDone((await files.run([{ kind: 'together', operations }], { signal, operationId }))[0], { path });
  return imported;
}

async function readSettings({ source, bucket, listener, signal }: ImportJob): Promise<BucketRecord> {
  const settings: BucketRecord = {};
  for (const [name, read] of Object.entries(readers)) {
    try {
      const body = await source.read({ method: 'GET', query: { [name]: '' } }, signal);
      // Some servers ignore a parameter that they do not know, and list the bucket.
      if (body.length > 0 && !textOfCodes(body.subarray(0, 200)).includes('<ListBucketResult'))
        Object.assign(settings, read(body, bucket));
    } catch (error) {
      if (isRefusedWith(error, 404, 405, 501)) continue;
      if (!(error instanceof S3Error) && !isOffshoreError(error, 'remote-refused')) throw error;
      await listener.onSkippedSetting(bucket, `the ${name} setting was not imported: ${error.message}`);
    }
  }
  return settings;
}
