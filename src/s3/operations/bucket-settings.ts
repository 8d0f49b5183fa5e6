// Bucket settings: versioning, object lock, policy, tags, CORS, lifecycle and the public access block. They are stored
// as one record on the bucket's directory. Only the owner may change them, with a key that has all rights on the whole
// bucket.

import { decodeTextFile, notTextReason } from '../../base/text-file.ts';
import type { HttpReply } from '../../http/reply.ts';
import type { ExtendedChange } from '../../model/operation.ts';
import { type BucketRecord, hasAttribute, s3Attributes, toAttribute, type Xml } from '../../model/s3.ts';
import { type S3Call, noContent, type S3Handler, readSmallBody, xmlReply } from '../call.ts';
import { aclOf, hasPublicBlock, parseOwnership, publicBlocks } from '../core/acl.ts';
import { setExtendedOperation } from '../core/changes.ts';
import { checkCors } from '../core/cors.ts';
import { checkDocument } from '../core/documents.ts';
import { type S3Code, S3Error } from '../core/errors.ts';
import type { KeyState } from '../core/key-state.ts';
import { pathIn } from '../core/keys.ts';
import { checkNotifications } from '../core/notifications.ts';
import { bucketTagsMax, parseTagging, toTagXml } from '../core/object-metadata.ts';
import { checkLifecycle } from '../core/lifecycle.ts';
import { defaultRetention } from '../core/lock-rules.ts';
import { isPublic, readPolicy, statementsOf, usersOf } from '../core/policy.ts';
import { childOf, childrenOf, type Element, rejectUnknownChildren, textOf } from '../core/xml.ts';
import { type AuthorizedRequest, authorize } from '../authorized-request.ts';
import { readXml } from '../read-xml.ts';
import { mustBeAes256, mustEncryptNewData } from '../server-side-encryption.ts';

export type S3Methods = Readonly<Partial<Record<string, S3Handler>>>;

export const lockAttribute = toAttribute(s3Attributes.lock, '');

export function bucketAttribute(record: BucketRecord): ExtendedChange {
  return toAttribute(s3Attributes.bucket, JSON.stringify(record));
}

const ok: HttpReply = { status: 200 };

export const versioning: S3Methods = {
  GET: getHandler(({ settings }) => ['VersioningConfiguration', [['Status', settings.versioning?.status]]]),
  PUT: putHandler(
    ok,
    (call) => readConfiguration(call, 'VersioningConfiguration'),
    (xml, { settings, place }) => {
      const status = textOf(xml, 'Status');
      if (textOf(xml, 'MfaDelete') === 'Enabled') throw new S3Error('NotImplemented', 'MFA delete is not supported');
      if (status !== 'Enabled' && status !== 'Suspended') throw new S3Error('MalformedXML');
      if (status === 'Suspended' && hasAttribute(place.bucket, s3Attributes.lock))
        throw new S3Error('InvalidBucketState', 'Versioning cannot be suspended on a bucket with Object Lock');
      return { versioning: { status, since: settings.versioning?.since ?? place.index } };
    },
  ),
};

export const objectLock: S3Methods = {
  GET: getHandler(({ settings, place }) =>
    hasAttribute(place.bucket, s3Attributes.lock)
      ? (settings.lock ?? ['ObjectLockConfiguration', [['ObjectLockEnabled', 'Enabled']]])
      : 'ObjectLockConfigurationNotFoundError',
  ),
  PUT: putHandler(
    ok,
    (call) => readConfiguration(call, 'ObjectLockConfiguration'),
    (lock, { settings }) => {
      defaultRetention(lock, 0);
      if (settings.versioning?.status !== 'Enabled')
        throw new S3Error('InvalidBucketState', 'Object Lock requires versioning to be enabled');
      return { lock };
    },
    [lockAttribute],
  ),
};

export const policy: S3Methods = {
  GET: async (call) => {
    const { settings } = await authorize(call, { right: 'any', need: 'grantee' });
    if (settings.policy === undefined) throw new S3Error('NoSuchBucketPolicy');
    return { status: 200, headers: { 'content-type': 'application/json' }, body: settings.policy };
  },
  PUT: putHandler(
    noContent,
    async (call) => decodeTextFile(await readSmallBody(call)),
    (text, { bucket, settings }, { level }) => {
      if (text === undefined) throw new S3Error('MalformedPolicy', `The policy is ${notTextReason}`);
      const statements = readPolicy(text, bucket, level);
      if (statements.some(isPublic) && hasPublicBlock(settings, 'BlockPublicPolicy'))
        throw new S3Error('AccessDenied', 'The bucket blocks public policies');
      return { policy: text, ...usersOf(statements) };
    },
  ),
  DELETE: deleteHandler({ policy: undefined, readers: undefined, writers: undefined }),
};

export const policyStatus: S3Methods = {
  GET: getHandler(({ bucket, place, settings }) => [
    'PolicyStatus',
    [
      [
        'IsPublic',
        aclOf(place.bucket, settings.acl) !== 'private' || statementsOf(settings.policy, bucket).some(isPublic),
      ],
    ],
  ]),
};

export const tagging: S3Methods = {
  GET: getHandler(({ settings }) => (settings.tags === undefined ? 'NoSuchTagSet' : toTagXml(settings.tags))),
  PUT: putHandler(
    noContent,
    (call) => readConfiguration(call, 'Tagging'),
    (xml) => ({ tags: parseTagging(xml, bucketTagsMax) }),
  ),
  DELETE: deleteHandler({ tags: undefined }),
};

export const cors: S3Methods = {
  GET: getHandler(({ settings }) => settings.cors ?? 'NoSuchCORSConfiguration'),
  PUT: putHandler(
    ok,
    (call) => readConfiguration(call, 'CORSConfiguration'),
    (xml) => {
      checkCors(xml);
      return { cors: xml };
    },
  ),
  DELETE: deleteHandler({ cors: undefined }),
};

/** The rule is only stored for clients that read it back: an encrypted cluster encrypts every object. */
export const encryption: S3Methods = {
  GET: getHandler(({ settings }) => settings.encryption ?? 'ServerSideEncryptionConfigurationNotFoundError'),
  PUT: putHandler(
    ok,
    async (call) => {
      await mustEncryptNewData(call);
      const xml = await readXmlText(call, 'ServerSideEncryptionConfiguration');
      mustBeAes256(textOf(childOf(childOf(xml, 'Rule'), 'ApplyServerSideEncryptionByDefault'), 'SSEAlgorithm'));
      return checkDocument(xml);
    },
    (xml) => ({ encryption: xml }),
  ),
  DELETE: deleteHandler({ encryption: undefined }),
};

export const notification: S3Methods = {
  GET: getHandler(({ settings }) => settings.notification ?? ['NotificationConfiguration', []]),
  PUT: putHandler(
    ok,
    async (call) => {
      const xml = await readConfiguration(call, 'NotificationConfiguration');
      if (childrenOf(xml).length === 0) return undefined;
      checkNotifications(xml, await call.cluster.webhookNames(call.signal));
      return xml;
    },
    (xml) => ({ notification: xml }),
  ),
};

/** Terraform polls until it reads back the value that it sent in this header, or the default value. */
const minimumSizeHeader = { 'x-amz-transition-default-minimum-object-size': 'all_storage_classes_128K' };

export const lifecycle: S3Methods = {
  GET: getHandler(({ settings }) => settings.lifecycle ?? 'NoSuchLifecycleConfiguration', minimumSizeHeader),
  PUT: putHandler(
    { ...ok, headers: minimumSizeHeader },
    async (call) => withRuleIds(await readXmlText(call, 'LifecycleConfiguration'), call.id),
    (xml) => {
      checkLifecycle(xml);
      return { lifecycle: checkDocument(xml) };
    },
  ),
  DELETE: deleteHandler({ lifecycle: undefined }),
};

export const publicAccessBlock: S3Methods = {
  GET: getHandler(({ settings }) =>
    settings.publicBlock === undefined
      ? 'NoSuchPublicAccessBlockConfiguration'
      : ['PublicAccessBlockConfiguration', publicBlocks.map((name): Element => [name, hasPublicBlock(settings, name)])],
  ),
  PUT: putHandler(
    ok,
    (call) => readConfiguration(call, 'PublicAccessBlockConfiguration'),
    (publicBlock) => ({ publicBlock }),
  ),
  DELETE: deleteHandler({ publicBlock: undefined }),
};

export const ownershipControls: S3Methods = {
  GET: getHandler(({ settings: { ownership } }) =>
    ownership ? ['OwnershipControls', [['Rule', [['ObjectOwnership', ownership]]]]] : 'OwnershipControlsNotFoundError',
  ),
  PUT: putHandler(
    ok,
    (call) => readConfiguration(call, 'OwnershipControls'),
    (xml, { place, settings }) => ({
      ownership: parseOwnership(
        textOf(childOf(xml, 'Rule'), 'ObjectOwnership') ?? '',
        aclOf(place.bucket, settings.acl),
      ),
    }),
  ),
  DELETE: deleteHandler({ ownership: undefined }),
};

/** Returns a fixed response, for settings that no bucket has. Terraform and other clients read every setting. */
export function fixedResponse(response: Element | S3Code): S3Methods {
  return { GET: getHandler(() => response) };
}

export async function readConfiguration(call: S3Call, ...names: readonly string[]): Promise<Xml> {
  return checkDocument(await readXmlText(call, ...names));
}

/** Decodes the body as a text file, because some clients send a configuration file exactly as an editor saved it. */
async function readXmlText(call: S3Call, ...names: readonly string[]): Promise<Xml> {
  const text = decodeTextFile(await readSmallBody(call));
  if (text === undefined) throw new S3Error('MalformedXML', `The configuration is ${notTextReason}`);
  return readXml(Buffer.from(text), ...names);
}

function getHandler(read: (state: KeyState) => Element | S3Code, headers: HttpReply['headers'] = {}): S3Handler {
  return async (call) => {
    const response = read((await authorize(call, { right: 'any', need: 'grantee' })).state);
    if (typeof response === 'string') throw new S3Error(response);
    return xmlReply(response, headers);
  };
}

function putHandler<Body>(
  reply: HttpReply,
  read: (call: S3Call) => Promise<Body>,
  update: (body: Body, state: KeyState, authorized: AuthorizedRequest) => BucketRecord,
  extraAttributes: readonly ExtendedChange[] = [],
): S3Handler {
  return async (call) => {
    const authorized = await authorize(call, { right: 'all', need: 'owner' });
    const body = await read(call);
    const path = pathIn(call.request.bucket);
    await authorized.commit((state) => ({
      operations: [
        setExtendedOperation(
          path,
          bucketAttribute({ ...state.settings, ...update(body, state, authorized) }),
          state.place.bucket,
        ),
        ...extraAttributes.map((each) => setExtendedOperation(path, each)),
      ],
    }));
    return reply;
  };
}

function deleteHandler(cleared: BucketRecord): S3Handler {
  return putHandler(
    noContent,
    async () => undefined,
    () => cleared,
  );
}

function withRuleIds(xml: Xml, random: string): Xml {
  rejectUnknownChildren(xml, ['Rule']);
  return [
    xml[0],
    childrenOf(xml).map(
      (rule, at): Xml =>
        childOf(rule, 'ID') === undefined
          ? ['Rule', [['ID', `${random.slice(-16)}-${at}`], ...childrenOf(rule)]]
          : rule,
    ),
  ];
}
