// ListMultipartUploads and ListParts.

import { isOffshoreError } from '../../base/errors.ts';
import { compareUtf8 } from '../../base/utf8.ts';
import type { HttpReply } from '../../http/reply.ts';
import { reserved } from '../../model/s3.ts';
import { objectRecordOf } from '../../protocol/s3-api.ts';
import { type Call, xmlReply } from '../call.ts';
import { person } from '../core/acl.ts';
import { pathIn } from '../core/keys.ts';
import { countIn } from '../core/request.ts';
import { type Element, timeText } from '../core/xml.ts';
import { enter } from '../entered.ts';
import { checksumElements } from './copy-object.ts';
import { listOptions, pageSize } from './list-objects.ts';
import { mustUpload } from './uploads.ts';

interface Open {
  readonly key: string;
  /** Empty for a common prefix. */
  readonly id: string;
  readonly uid: number;
  readonly beganMs: number;
}

export async function listUploads(call: Call): Promise<HttpReply> {
  const {
    request: { bucket, query },
    cluster,
    signal,
  } = call;
  const { prefix, delimiter, count, shown, common } = listOptions(query, 'max-uploads');
  const [afterKey = '', afterId = ''] = [query.get('key-marker'), query.get('upload-id-marker')];
  const { client } = await enter(call, { prefix, right: 'list', need: 'list', action: 'ListBucketMultipartUploads' });
  const found = new Map<string, Open>();
  try {
    for await (const { name, node } of client.files.list(
      pathIn(bucket, [reserved.uploads]),
      signal,
      undefined,
      'none',
    )) {
      const { key, writtenMs = 0 } = objectRecordOf(node) ?? {};
      if (!key?.startsWith(prefix)) continue;
      const at = delimiter === '' ? -1 : key.indexOf(delimiter, prefix.length);
      const open = {
        ...(at < 0 ? { key, id: name } : { key: key.slice(0, at + delimiter.length), id: '' }),
        uid: node.uid,
        beganMs: writtenMs,
      };
      if (compareUtf8(open.key, afterKey) > 0 || (open.key === afterKey && afterId !== '' && open.id > afterId))
        found.set(`${open.id} ${open.key}`, open);
    }
  } catch (error) {
    if (!isOffshoreError(error, 'not-found')) throw error;
  }
  const page = [...found.values()]
    .sort((left, right) => compareUtf8(left.key, right.key) || compareUtf8(left.id, right.id))
    .slice(0, count);
  const rows: Element[] = [];
  for (const { key, id, uid, beganMs } of page.filter((each) => each.id !== '')) {
    const name = await cluster.userName(uid, signal);
    rows.push([
      'Upload',
      [
        ['Key', shown(key)],
        ['UploadId', id],
        person('Initiator', name),
        person('Owner', name),
        ['StorageClass', 'STANDARD'],
        ['Initiated', timeText(beganMs)],
      ],
    ]);
  }
  return xmlReply([
    'ListMultipartUploadsResult',
    [
      ['Bucket', bucket],
      ['KeyMarker', shown(afterKey)],
      ['UploadIdMarker', afterId],
      ['NextKeyMarker', shown(page.at(-1)?.key)],
      ['NextUploadIdMarker', page.at(-1)?.id],
      ['Prefix', shown(prefix)],
      ...common,
      ['MaxUploads', count],
      ['IsTruncated', found.size > count],
      ...rows,
      ...page.filter(({ id }) => id === '').map(({ key }): Element => ['CommonPrefixes', [['Prefix', shown(key)]]]),
    ],
  ]);
}

/** A key that may only write sees its parts too: clients ask for them to go on with an upload. */
export async function listParts(call: Call): Promise<HttpReply> {
  const {
    request: { bucket, key, query },
    signal,
  } = call;
  const [after, count] = [
    countIn(query.get('part-number-marker'), 'part-number-marker') ?? 0,
    pageSize(query, 'max-parts'),
  ];
  const entered = await enter(call, { right: 'write', need: 'object', action: 'ListMultipartUploadParts' });
  const upload = await mustUpload(call, entered);
  const parts: Element[] = [];
  let [last, isTruncated] = [after, false];
  for await (const { name, node } of entered.client.files.list(upload.path, signal, undefined, 'none')) {
    const record = objectRecordOf(node);
    if (!(Number(name) > after) || record?.etag === undefined) continue;
    isTruncated = parts.length === count;
    if (isTruncated) break;
    last = Number(name);
    parts.push([
      'Part',
      [
        ['PartNumber', last],
        ['LastModified', timeText(node.mtimeMs)],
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
      person('Initiator', owner),
      person('Owner', owner),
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
