// ListMultipartUploads and ListParts.

import { compareUtf8 } from '../../base/utf8.ts';
import type { HttpReply } from '../../http/reply.ts';
import { owns, permits } from '../../model/permission.ts';
import { objectRecordOf } from '../../protocol/s3-api.ts';
import { type S3Call, xmlReply } from '../call.ts';
import { userElement } from '../core/acl.ts';
import { isValidKey } from '../core/keys.ts';
import { parseNonNegativeInteger } from '../core/request.ts';
import { type Element, formatIsoTime } from '../core/xml.ts';
import { type AuthorizedRequest, authorize } from '../authorized-request.ts';
import { uploadsIn } from './open-uploads.ts';
import { checksumElements } from './copy-object.ts';
import { listOptions, pageSize } from './list-objects.ts';
import { mustUpload } from './uploads.ts';

interface UploadEntry {
  readonly key: string;
  /** Empty for a common prefix. */
  readonly id: string;
  readonly uid: number;
  readonly initiatedMs: number;
}

export async function listUploads(call: S3Call): Promise<HttpReply> {
  const {
    request: { bucket, query },
    cluster,
    signal,
  } = call;
  const { prefix, delimiter, count, encodeKey, common } = listOptions(query, 'max-uploads');
  const [afterKey = '', afterId = ''] = [query.get('key-marker'), query.get('upload-id-marker')];
  const authorized = await authorize(call, {
    prefix,
    right: 'list',
    need: 'list',
    action: 'ListBucketMultipartUploads',
  });
  const candidates: (UploadEntry & { readonly wholeKey: string })[] = [];
  for await (const { name, node } of uploadsIn(call, authorized)) {
    const { key, writtenMs = 0 } = objectRecordOf(node) ?? {};
    if (!key?.startsWith(prefix)) continue;
    const at = delimiter === '' ? -1 : key.indexOf(delimiter, prefix.length);
    const entry = at < 0 ? { key, id: name } : { key: key.slice(0, at + delimiter.length), id: '' };
    if (compareUtf8(entry.key, afterKey) > 0 || (entry.key === afterKey && afterId !== '' && entry.id > afterId))
      candidates.push({ ...entry, wholeKey: key, uid: node.uid, initiatedMs: writtenMs });
  }
  candidates.sort((left, right) => compareUtf8(left.key, right.key) || compareUtf8(left.id, right.id));
  const mayList = listPermissionChecker(call, authorized);
  const found: UploadEntry[] = [];
  for (const entry of candidates) {
    if (found.length > count) break;
    const isRepeat = entry.id === '' && found.at(-1)?.id === '' && found.at(-1)?.key === entry.key;
    if (!isRepeat && (owns(authorized.user, entry) || (await mayList(entry.wholeKey)))) found.push(entry);
  }
  const page = found.slice(0, count);
  const rows: Element[] = [];
  for (const { key, id, uid, initiatedMs } of page.filter((each) => each.id !== '')) {
    const name = await cluster.userName(uid, signal);
    rows.push([
      'Upload',
      [
        ['Key', encodeKey(key)],
        ['UploadId', id],
        userElement('Initiator', name),
        userElement('Owner', name),
        ['StorageClass', 'STANDARD'],
        ['Initiated', formatIsoTime(initiatedMs)],
      ],
    ]);
  }
  return xmlReply([
    'ListMultipartUploadsResult',
    [
      ['Bucket', bucket],
      ['KeyMarker', encodeKey(afterKey)],
      ['UploadIdMarker', afterId],
      ['NextKeyMarker', encodeKey(page.at(-1)?.key)],
      ['NextUploadIdMarker', page.at(-1)?.id],
      ['Prefix', encodeKey(prefix)],
      ...common,
      ['MaxUploads', count],
      ['IsTruncated', found.length > count],
      ...rows,
      ...page.filter(({ id }) => id === '').map(({ key }): Element => ['CommonPrefixes', [['Prefix', encodeKey(key)]]]),
    ],
  ]);
}

/** A write-only key may list its parts too, because clients need the list to resume an upload. */
export async function listParts(call: S3Call): Promise<HttpReply> {
  const {
    request: { bucket, key, query },
    signal,
  } = call;
  const [after, count] = [
    parseNonNegativeInteger(query.get('part-number-marker'), 'part-number-marker') ?? 0,
    pageSize(query, 'max-parts'),
  ];
  const authorized = await authorize(call, { right: 'write', need: 'object', action: 'ListMultipartUploadParts' });
  const upload = await mustUpload(call, authorized);
  const parts: Element[] = [];
  let [last, isTruncated] = [after, false];
  for await (const { name, node } of authorized.client.files.list(upload.path, signal, undefined, 'none')) {
    const record = objectRecordOf(node);
    if (!(Number(name) > after) || record?.etag === undefined) continue;
    isTruncated = parts.length === count;
    if (isTruncated) break;
    last = Number(name);
    parts.push([
      'Part',
      [
        ['PartNumber', last],
        ['LastModified', formatIsoTime(node.mtimeMs)],
        ['ETag', `"${record.etag}"`],
        ['Size', node.bytes],
        ...checksumElements(record.checksum).slice(0, 1),
      ],
    ]);
  }
  const owner = await call.cluster.userName(upload.node.uid, signal);
  const { checksum } = upload.record;
  return xmlReply([
    'ListPartsResult',
    [
      ['Bucket', bucket],
      ['Key', key],
      ['UploadId', upload.id],
      userElement('Initiator', owner),
      userElement('Owner', owner),
      ['StorageClass', 'STANDARD'],
      ['ChecksumAlgorithm', checksum?.algorithm],
      ['ChecksumType', checksum?.type],
      ['PartNumberMarker', after],
      ['NextPartNumberMarker', last],
      ['MaxParts', count],
      ['IsTruncated', isTruncated],
      ...parts,
    ],
  ]);
}

/** Checks that the caller may list every directory above a key. Queries the trackers once per directory. */
function listPermissionChecker(
  { request: { bucket }, signal }: S3Call,
  { client, user }: AuthorizedRequest,
): (key: string) => Promise<boolean> {
  const cache = new Map([['', true]]);
  const checkDirectory = async (directory: string): Promise<boolean> => {
    const lookup = isValidKey(directory)
      ? await client.lookUp({ bucket, key: directory, denials: 'obeyed' }, signal)
      : undefined;
    return (
      lookup?.user !== undefined && lookup.way.every((node) => node.kind !== 'directory' || permits(user, node, 'r'))
    );
  };
  return async (key) => {
    const directory = key.slice(0, key.lastIndexOf('/') + 1);
    const isListable = cache.get(directory) ?? (await checkDirectory(directory));
    cache.set(directory, isListable);
    return isListable;
  };
}
