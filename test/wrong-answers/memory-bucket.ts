// One S3 bucket in memory, behind the outbound HTTP port: short pages, and optionally versions and object lock. It
// checks no signatures.

import { hash } from 'node:crypto';
import { day } from '../../src/base/limits/measures.ts';
import type { OutboundHttp, OutboundRequest } from '../../src/protocol/outbound.ts';
import { type Answer, answerOf, toResponse } from './proxy.ts';

export interface Version {
  readonly id: string;
  /** Absent for a delete marker. */
  readonly body?: Buffer;
  readonly lockedUntilMs?: number;
}

const pageRows = 12;

export class MemoryBucket {
  /** Newest first. */
  objects = new Map<string, readonly Version[]>();
  nowMs = Date.UTC(2027, 0, 20);
  /** The default retention period. 0 is object lock without one. Absent: no versions either. */
  readonly lockDays: number | undefined;

  constructor(lockDays?: number) {
    this.lockDays = lockDays;
  }

  readonly http: OutboundHttp = async (request) => toResponse(this.answer(request));

  copy(): MemoryBucket {
    return Object.assign(new MemoryBucket(this.lockDays), { objects: new Map(this.objects), nowMs: this.nowMs });
  }

  /** Without deleted objects. */
  keys(prefix = ''): readonly string[] {
    return [...this.objects].flatMap(([key, [latest]]) => (key.startsWith(prefix) && latest?.body ? [key] : [])).sort();
  }

  /** Without `body`, deletes the object. */
  write(key: string, body?: Buffer): void {
    const older = this.lockDays === undefined ? [] : (this.objects.get(key) ?? []);
    const lock = this.lockDays && body ? { lockedUntilMs: this.nowMs + this.lockDays * day } : {};
    const id = `${older.length}-${hash('md5', body ?? '')}`;
    if (body === undefined && this.lockDays === undefined) this.objects.delete(key);
    else this.objects.set(key, [{ id, ...(body && { body }), ...lock }, ...older]);
  }

  answer({ method, path, headers, body = [] }: OutboundRequest): Answer {
    const { pathname, searchParams: query } = new URL(path, 'http://s3');
    const key = decodeURIComponent(pathname).split('/').slice(2).join('/');
    if (query.has('object-lock')) return this.#lockSettings();
    if (key === '') return this.#list(query);
    if (method !== 'GET' && !query.has('retention')) {
      this.write(key, method === 'PUT' ? Buffer.concat(body) : undefined);
      return method === 'PUT' ? answerOf(200, '', { etag: '"1"' }) : answerOf(204, '');
    }
    const versions = this.objects.get(key) ?? [];
    const version = versions.find(({ id }) => id === (query.get('versionId') ?? id));
    if (version?.body === undefined) return refusal(404, 'NoSuchKey');
    if (query.has('retention')) {
      const [, asked] = /<RetainUntilDate>(.*?)</.exec(Buffer.concat(body).toString()) ?? [];
      const { lockedUntilMs = 0 } = version;
      if (asked === undefined)
        return answerOf(200, xml('Retention', xml('RetainUntilDate', new Date(lockedUntilMs).toISOString())));
      if (Date.parse(asked) < lockedUntilMs) return refusal(403, 'AccessDenied');
      this.objects.set(key, versions.with(0, { ...version, lockedUntilMs: Date.parse(asked) }));
      return answerOf(200, '');
    }
    const found = { etag: '"1"', ...(this.lockDays !== undefined && { 'x-amz-version-id': version.id }) };
    const [, first, last] = (/bytes=(\d+)-(\d+)/.exec(headers['range'] ?? '') ?? []).map(Number);
    if (first === undefined || last === undefined) return answerOf(200, version.body, found);
    if (first >= version.body.length) return refusal(416, 'InvalidRange');
    return answerOf(206, version.body.subarray(first, last + 1), found);
  }

  #lockSettings(): Answer {
    if (this.lockDays === undefined) return refusal(404, 'ObjectLockConfigurationNotFoundError');
    const rule = xml('Rule', xml('DefaultRetention', xml('Mode', 'COMPLIANCE') + xml('Days', this.lockDays)));
    return answerOf(
      200,
      xml('ObjectLockConfiguration', xml('ObjectLockEnabled', 'Enabled') + (this.lockDays ? rule : '')),
    );
  }

  #list(query: URLSearchParams): Answer {
    const [hasVersions, after] = [
      query.has('versions'),
      query.get('continuation-token') ?? query.get('key-marker') ?? '',
    ];
    const prefix = query.get('prefix') ?? '';
    const all = hasVersions
      ? [...this.objects.keys()].filter((key) => key.startsWith(prefix)).sort()
      : this.keys(prefix);
    const rest = all.filter((key) => key > after);
    const rows = rest.slice(0, pageRows).flatMap((key) =>
      (this.objects.get(key) ?? []).slice(0, hasVersions ? undefined : 1).map(({ id, body }, at) => {
        const fields =
          xml('Key', key) + (body ? xml('Size', body.length) : '') + xml('LastModified', '2027-01-01T00:00:00Z');
        if (!hasVersions) return xml('Contents', fields);
        return xml(body ? 'Version' : 'DeleteMarker', fields + xml('VersionId', id) + xml('IsLatest', at === 0));
      }),
    );
    const isTruncated = rest.length > pageRows;
    const next = isTruncated ? xml(hasVersions ? 'NextKeyMarker' : 'NextContinuationToken', rest[pageRows - 1]) : '';
    const root = hasVersions ? 'ListVersionsResult' : 'ListBucketResult';
    return answerOf(200, xml(root, xml('IsTruncated', isTruncated) + next + rows.join('')));
  }
}

export function refusal(status: number, code: string): Answer {
  return answerOf(status, xml('Error', xml('Code', code)));
}

function xml(name: string, content: unknown): string {
  return `<${name}>${content}</${name}>`;
}
