// Bucket settings: versioning, object lock, policy, tags, CORS, lifecycle and the public access block. They are stored
// as one record on the bucket's directory. Only the owner may change them, with a key that has all rights on the whole
// bucket.

import { decodeTextFile, notTextReason } from '../../base/text-file.ts';
import type { HttpReply } from '../../http/reply.ts';
import type { ExtendedChange } from '../../model/operation.ts';
import { type BucketRecord, hasAttribute, s3Attributes, toAttribute, type Xml } from '../../model/s3.ts';
import { type Call, noContent, type Operation, smallBody, xmlReply } from '../call.ts';
import { aclOf, blocks, publicBlocks } from '../core/acl.ts';
import { label } from '../core/changes.ts';
import { checkCors } from '../core/cors.ts';
import { checkDocument } from '../core/documents.ts';
import { type S3Code, S3Error } from '../core/errors.ts';
import type { KeyState } from '../core/key-state.ts';
import { pathIn } from '../core/keys.ts';
import { bucketTagsMax, tagsIn, toTagXml } from '../core/labels.ts';
import { checkLifecycle } from '../core/lifecycle.ts';
import { defaultRetention } from '../core/lock-rules.ts';
import { isPublic, readPolicy, statementsOf, usersOf } from '../core/policy.ts';
import { childOf, childrenOf, type Element, mustKnow, textOf } from '../core/xml.ts';
import { type Entered, enter } from '../entered.ts';
import { readXml } from '../read-xml.ts';

export type Methods = Readonly<Partial<Record<string, Operation>>>;

export const lockLabel = toAttribute(s3Attributes.lock, '');

export function bucketLabel(record: BucketRecord): ExtendedChange {
  return toAttribute(s3Attributes.bucket, JSON.stringify(record));
}

const ok: HttpReply = { status: 200 };

export const versioning: Methods = {
  GET: reading(({ settings }) => ['VersioningConfiguration', [['Status', settings.versioning?.status]]]),
  PUT: changing(
    ok,
    (call) => configurationIn(call, 'VersioningConfiguration'),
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

export const objectLock: Methods = {
  GET: reading(({ settings, place }) =>
    hasAttribute(place.bucket, s3Attributes.lock)
      ? (settings.lock ?? ['ObjectLockConfiguration', [['ObjectLockEnabled', 'Enabled']]])
      : 'ObjectLockConfigurationNotFoundError',
  ),
  PUT: changing(
    ok,
    (call) => configurationIn(call, 'ObjectLockConfiguration'),
    (lock, { settings }) => {
      defaultRetention(lock, 0);
      if (settings.versioning?.status !== 'Enabled')
        throw new S3Error('InvalidBucketState', 'Object Lock requires versioning to be enabled');
      return { lock };
    },
    [lockLabel],
  ),
};

export const policy: Methods = {
  GET: async (call) => {
    const { settings } = await enter(call, { right: 'any', need: 'member' });
    if (settings.policy === undefined) throw new S3Error('NoSuchBucketPolicy');
    return { status: 200, headers: { 'content-type': 'application/json' }, body: settings.policy };
  },
  PUT: changing(
    noContent,
    async (call) => decodeTextFile(await smallBody(call)),
    (text, { bucket, settings }, { level }) => {
      if (text === undefined) throw new S3Error('MalformedPolicy', `The policy is ${notTextReason}`);
      const statements = readPolicy(text, bucket, level);
      if (statements.some(isPublic) && blocks(settings, 'BlockPublicPolicy'))
        throw new S3Error('AccessDenied', 'The bucket blocks public policies');
      return { policy: text, ...usersOf(statements) };
    },
  ),
  DELETE: removing({ policy: undefined, readers: undefined, writers: undefined }),
};

export const policyStatus: Methods = {
  GET: reading(({ bucket, place, settings }) => [
    'PolicyStatus',
    [
      [
        'IsPublic',
        aclOf(place.bucket, settings.acl) !== 'private' || statementsOf(settings.policy, bucket).some(isPublic),
      ],
    ],
  ]),
};

export const tagging: Methods = {
  GET: reading(({ settings }) => (settings.tags === undefined ? 'NoSuchTagSet' : toTagXml(settings.tags))),
  PUT: changing(
    noContent,
    (call) => configurationIn(call, 'Tagging'),
    (xml) => ({ tags: tagsIn(xml, bucketTagsMax) }),
  ),
  DELETE: removing({ tags: undefined }),
};

export const cors: Methods = {
  GET: reading(({ settings }) => settings.cors ?? 'NoSuchCORSConfiguration'),
  PUT: changing(
    ok,
    (call) => configurationIn(call, 'CORSConfiguration'),
    (xml) => {
      checkCors(xml);
      return { cors: xml };
    },
  ),
  DELETE: removing({ cors: undefined }),
};

/** Terraform polls until it reads back the value that it sent in this header, or the default value. */
const smallestMoved = { 'x-amz-transition-default-minimum-object-size': 'all_storage_classes_128K' };

export const lifecycle: Methods = {
  GET: reading(({ settings }) => settings.lifecycle ?? 'NoSuchLifecycleConfiguration', smallestMoved),
  PUT: changing(
    { ...ok, headers: smallestMoved },
    async (call) => withRuleIds(await xmlIn(call, 'LifecycleConfiguration'), call.id),
    (xml) => {
      checkLifecycle(xml);
      return { lifecycle: checkDocument(xml) };
    },
  ),
  DELETE: removing({ lifecycle: undefined }),
};

export const publicAccessBlock: Methods = {
  GET: reading(({ settings }) =>
    settings.publicBlock === undefined
      ? 'NoSuchPublicAccessBlockConfiguration'
      : ['PublicAccessBlockConfiguration', publicBlocks.map((name): Element => [name, blocks(settings, name)])],
  ),
  PUT: changing(
    ok,
    (call) => configurationIn(call, 'PublicAccessBlockConfiguration'),
    (publicBlock) => ({ publicBlock }),
  ),
  DELETE: removing({ publicBlock: undefined }),
};

/** Returns a fixed response, for settings that no bucket has. Terraform and other clients read every setting. */
export function always(answer: Element | S3Code): Methods {
  return { GET: reading(() => answer) };
}

export async function configurationIn(call: Call, ...names: readonly string[]): Promise<Xml> {
  return checkDocument(await xmlIn(call, ...names));
}

/** Decodes the body as a text file, because some clients send a configuration file exactly as an editor saved it. */
async function xmlIn(call: Call, ...names: readonly string[]): Promise<Xml> {
  const text = decodeTextFile(await smallBody(call));
  if (text === undefined) throw new S3Error('MalformedXML', `The configuration is ${notTextReason}`);
  return readXml(Buffer.from(text), ...names);
}

function reading(read: (state: KeyState) => Element | S3Code, headers: HttpReply['headers'] = {}): Operation {
  return async (call) => {
    const answer = read((await enter(call, { right: 'any', need: 'member' })).state);
    if (typeof answer === 'string') throw new S3Error(answer);
    return xmlReply(answer, headers);
  };
}

function changing<Body>(
  reply: HttpReply,
  read: (call: Call) => Promise<Body>,
  changed: (body: Body, state: KeyState, entered: Entered) => BucketRecord,
  more: readonly ExtendedChange[] = [],
): Operation {
  return async (call) => {
    const entered = await enter(call, { right: 'all', need: 'owner' });
    const body = await read(call);
    const path = pathIn(call.request.bucket);
    await entered.change((state) => ({
      operations: [
        label(path, bucketLabel({ ...state.settings, ...changed(body, state, entered) }), state.place.bucket),
        ...more.map((each) => label(path, each)),
      ],
    }));
    return reply;
  };
}

function removing(emptied: BucketRecord): Operation {
  return changing(
    noContent,
    async () => undefined,
    () => emptied,
  );
}

function withRuleIds(xml: Xml, random: string): Xml {
  mustKnow(xml, ['Rule']);
  return [
    xml[0],
    childrenOf(xml).map(
      (rule, at): Xml =>
        childOf(rule, 'ID') === undefined
          ? ['Rule', [['ID', `${random.slice(0, 16)}-${at}`], ...childrenOf(rule)]]
          : rule,
    ),
  ];
}
