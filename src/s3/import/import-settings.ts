// Creates the bucket of an import, and takes over the source's settings. A setting that the bucket already has is kept,
// and every setting that cannot be taken over is reported.

import { ignoreOffshoreError, OffshoreError } from '../../base/errors.ts';
import { statIfThere } from '../../client/stat-if-there.ts';
import { mustBeDone } from '../../client/wire/session.ts';
import { type BucketRecord, hasAttribute, newBucketOperations, s3Attributes } from '../../model/s3.ts';
import { bucketRecordOf } from '../../protocol/s3-api.ts';
import { isRefusedWith } from '../client/remote-error.ts';
import { directoryMode } from '../core/acl.ts';
import { setExtendedOperation } from '../core/changes.ts';
import { pathIn } from '../core/keys.ts';
import { childOf, textOf } from '../core/xml.ts';
import { bucketAttribute, lockAttribute } from '../operations/bucket-settings.ts';
import { importError, type ImportJob, unreadable } from './import-job.ts';
import { protections, readSettings, type SourceSettings } from './source-settings.ts';

const settingFields = {
  versioning: 'versioning',
  'object-lock': 'lock',
  policy: 'policy',
  publicAccessBlock: 'publicBlock',
  lifecycle: 'lifecycle',
  cors: 'cors',
  tagging: 'tags',
} as const;

/** Returns what the source's objects may have. */
export async function importSettings(
  job: ImportJob,
): Promise<{ readonly isVersioned: boolean; readonly hasLock: boolean }> {
  const { files, bucket, owner, signal, operationId } = job;
  // A wrong key or name must not create a bucket.
  const listing = await job.source.readXml(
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
  const source = await readSettings(job);
  const { settings: imported, unknown } = source;
  if (job.versions === 'all' && unknown.has('versioning')) throw unknown.get('versioning');
  await probeTags(job, textOf(childOf(listing, 'Contents'), 'Key'));
  const existing = bucketRecordOf(node ?? {});
  const features = {
    isVersioned: imported.versioning !== undefined,
    hasLock: imported.lock !== undefined || (unknown.has('object-lock') && hasAttribute(node ?? {}, s3Attributes.lock)),
  };
  if (job.mode === 'check') return checkSettings(job, source, existing).then(() => features);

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
  if (record.cors === undefined) await maybeOfferCors(job);
  return features;
}

/** MinIO allows every origin by default, which no setting of a bucket shows. */
async function maybeOfferCors({ source, client, bucket, listener, signal }: ImportJob): Promise<void> {
  const probe = { method: 'HEAD', headers: { origin: 'https://any.invalid' } } as const;
  const isOpen = await source
    .request(probe, signal, async ({ headers }) => headers.has('access-control-allow-origin'))
    .catch(ignoreOffshoreError);
  if (isOpen !== true || (await client.lookUp({ bucket, denials: 'obeyed' }, signal)).corsOrigins !== undefined) return;
  await listener.onSkippedSetting(
    bucket,
    "the source allows browsers from every origin. To allow them here too: offshore config set s3-cors '*'",
  );
}

/** Without the permission, objects seem to have no tags. One object stands for all, to save a request for each. */
async function probeTags(job: ImportJob, key: string | undefined): Promise<void> {
  if (key === undefined) return;
  try {
    await job.source.read({ method: 'GET', key, query: { tagging: '' } }, job.signal);
  } catch (error) {
    if (!isRefusedWith(error, 403)) return;
    const failure = unreadable('the tags of its objects', 'GetObjectTagging', error as Error);
    await (job.mode === 'check' ? failCheck(job, failure) : job.listener.onSkippedSetting(job.bucket, failure.message));
  }
}

/** Fails for a protection that is unknown or that this cluster lacks, and only mentions other differences. */
async function checkSettings(
  job: ImportJob,
  { settings, unknown }: SourceSettings,
  existing: BucketRecord,
): Promise<void> {
  for (const error of unknown.values()) await failCheck(job, error);
  for (const [name, field] of Object.entries(settingFields)) {
    const [theirs, ours] = [settings, existing].map((each) =>
      JSON.stringify(field === 'versioning' ? each.versioning?.status : each[field]),
    );
    if (theirs === undefined || theirs === ours) continue;
    if (ours === undefined && (name in protections || field === 'publicBlock'))
      await failCheck(job, importError(`The ${name} setting is missing in this cluster. Run the import again`));
    else await job.listener.onSkippedSetting(job.bucket, `the ${name} setting differs from the source's`);
  }
}

function failCheck({ bucket, tally, listener }: ImportJob, error: OffshoreError): Promise<void> {
  tally.failed += 1;
  return listener.onFailure(bucket, undefined, error);
}
