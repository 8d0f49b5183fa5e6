// The source of an import, in memory: one versioned bucket with object lock. Like AWS, it leaves out the headers of tags
// and locks for a key that may not read them.

import { hash } from 'node:crypto';
import type { Xml } from '../../src/model/s3.ts';
import type { OutboundHttp, OutboundRequest } from '../../src/protocol/outbound.ts';
import { type Element, toDocument } from '../../src/s3/core/xml.ts';
import { type Answer, answerOf, toResponse } from './proxy.ts';

export interface SourceVersion {
  readonly key: string;
  readonly modifiedMs: number;
  /** Absent for a delete marker. */
  readonly body?: string;
  tag?: string;
  retainedUntil?: string;
  hold?: 'ON' | 'OFF';
}

const everyone = { Effect: 'Allow', Principal: '*', Action: 's3:GetObject' };

export class ImportSource {
  /** By key, and newest first. */
  versions: SourceVersion[] = [
    { key: 'deleted', modifiedMs: 2000 },
    { key: 'deleted', modifiedMs: 1000, body: 'deleted' },
    { key: 'held', modifiedMs: 3000, body: 'held', hold: 'ON', tag: 'case' },
    { key: 'plain', modifiedMs: 6000, body: '' },
    { key: 'plain', modifiedMs: 5000, body: 'retained', retainedUntil: '2099-01-01T00:00:00.000Z' },
    { key: 'plain', modifiedMs: 4000, body: 'oldest', tag: 'old' },
    { key: 'tail', modifiedMs: 7000, body: 'tail' },
  ];
  /** The query parameters that the key may not use. */
  denied: readonly string[] = [];
  readonly bucket: string;
  readonly #pageRows: number;

  constructor(bucket: string, pageRows = 1000) {
    this.bucket = bucket;
    this.#pageRows = pageRows;
  }

  get policy(): string {
    return JSON.stringify({ Statement: [{ ...everyone, Resource: `arn:aws:s3:::${this.bucket}/*` }] });
  }

  readonly http: OutboundHttp = async (request) => {
    const answer = this.#answer(request);
    return toResponse(request.method === 'HEAD' ? { ...answer, body: Buffer.alloc(0) } : answer);
  };

  #answer({ origin, path }: OutboundRequest): Answer {
    const { pathname, searchParams: query } = new URL(path, origin);
    const key = pathname.split('/')[2];
    if (this.denied.some((name) => query.has(name))) return refusal(403, 'AccessDenied');
    if (key !== undefined) return this.#object(key, query);
    if (query.has('versions') || query.has('list-type')) return this.#list(query);
    if (query.has('policy')) return answerOf(200, this.policy);
    const setting = Object.entries(settings).find(([name]) => query.has(name))?.[1];
    return setting === undefined ? refusal(404, 'NoSuchConfiguration') : document(setting);
  }

  #object(key: string, query: URLSearchParams): Answer {
    const id = query.get('versionId');
    const version = this.versions.find((each) => each.key === key && (id === null || id === `${each.modifiedMs}`));
    if (version?.body === undefined) return refusal(404, 'NoSuchKey');
    const { body, tag, retainedUntil, hold } = version;
    const noLock = refusal(404, 'NoSuchObjectLockConfiguration');
    if (query.has('tagging'))
      return document(['Tagging', [['TagSet', tag ? [fields('Tag', { Key: tag, Value: tag })] : []]]]);
    if (query.has('legal-hold')) return hold ? document(fields('LegalHold', { Status: hold })) : noLock;
    if (query.has('retention'))
      return retainedUntil
        ? document(fields('Retention', { Mode: 'GOVERNANCE', RetainUntilDate: retainedUntil }))
        : noLock;
    const ifAllowed = (name: string, headers: object | '' | undefined) => (this.denied.includes(name) ? {} : headers);
    return answerOf(200, body, {
      etag: `"${hash('md5', body)}"`,
      'x-amz-meta-key': key,
      ...ifAllowed('tagging', tag && { 'x-amz-tagging-count': '1' }),
      ...ifAllowed('legal-hold', hold && { 'x-amz-object-lock-legal-hold': hold }),
      ...ifAllowed(
        'retention',
        retainedUntil && {
          'x-amz-object-lock-mode': 'GOVERNANCE',
          'x-amz-object-lock-retain-until-date': retainedUntil,
        },
      ),
    });
  }

  #list(query: URLSearchParams): Answer {
    const isAll = query.has('versions');
    const isLatest = (version: SourceVersion): boolean =>
      version === this.versions.find(({ key }) => key === version.key);
    const all = this.versions.filter(
      (each) =>
        each.key.startsWith(query.get('prefix') ?? '') && (isAll || (isLatest(each) && each.body !== undefined)),
    );
    const after = query.get(isAll ? 'version-id-marker' : 'continuation-token');
    const rest = all.slice(all.findIndex(({ modifiedMs }) => `${modifiedMs}` === after) + 1);
    const page = rest.slice(0, Number(query.get('max-keys') ?? this.#pageRows));
    const last = page.length < rest.length ? page.at(-1) : undefined;
    const next =
      last &&
      (isAll
        ? { NextKeyMarker: last.key, NextVersionIdMarker: `${last.modifiedMs}` }
        : { NextContinuationToken: `${last.modifiedMs}` });
    const rows = page.map((each) =>
      fields(!isAll ? 'Contents' : each.body === undefined ? 'DeleteMarker' : 'Version', {
        Key: each.key,
        LastModified: new Date(each.modifiedMs).toISOString(),
        ...(isAll && { VersionId: `${each.modifiedMs}`, IsLatest: `${isLatest(each)}` }),
        ...(each.body !== undefined && { ETag: hash('md5', each.body), Size: `${each.body.length}` }),
      }),
    );
    const head = Object.entries({ IsTruncated: `${last !== undefined}`, ...next });
    return document([isAll ? 'ListVersionsResult' : 'ListBucketResult', [...head, ...rows]]);
  }
}

const settings: Readonly<Record<string, Xml>> = {
  versioning: fields('VersioningConfiguration', { Status: 'Enabled' }),
  'object-lock': fields('ObjectLockConfiguration', { ObjectLockEnabled: 'Enabled' }),
  publicAccessBlock: fields('PublicAccessBlockConfiguration', { RestrictPublicBuckets: 'true' }),
  lifecycle: [
    'LifecycleConfiguration',
    [['Rule', [['ID', 'old'], ['Status', 'Enabled'], ['Prefix', ''], fields('Expiration', { Days: '365' })]]],
  ],
};

function fields(name: string, values: Readonly<Record<string, string>>): Xml {
  return [name, Object.entries(values)];
}

function document(root: Element): Answer {
  return answerOf(200, toDocument(root));
}

function refusal(status: number, code: string): Answer {
  return answerOf(status, toDocument(fields('Error', { Code: code })));
}
