// ListMultipartUploads and ListParts.

import { compareUtf8 } from '../../base/utf8.ts';
import type { HttpReply } from '../../http/reply.ts';
import { owns, permits } from '../../model/permission.ts';
import { objectRecordOf } from '../../protocol/s3-api.ts';
import { type Call, xmlReply } from '../call.ts';
import { person } from '../core/acl.ts';
import { isKey } from '../core/keys.ts';
import { countIn } from '../core/request.ts';
import { type Element, timeText } from '../core/xml.ts';
import { type Entered, enter } from '../entered.ts';
import { uploadsIn } from './open-uploads.ts';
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
  const entered = await enter(call, { prefix, right: 'list', need: 'list', action: 'ListBucketMultipartUploads' });
  const candidates: (Open & { readonly wholeKey: string })[] = [];
  for await (const { name, node } of uploadsIn(call, entered)) {
    const { key, writtenMs = 0 } = objectRecordOf(node) ?? {};
    if (!key?.startsWith(prefix)) continue;
    const at = delimiter === '' ? -1 : key.indexOf(delimiter, prefix.length);
    const open = at < 0 ? { key, id: name } : { key: key.slice(0, at + delimiter.length), id: '' };
    if (compareUtf8(open.key, afterKey) > 0 || (open.key === afterKey && afterId !== '' && open.id > afterId))
      candidates.push({ ...open, wholeKey: key, uid: node.uid, beganMs: writtenMs });
  }
  candidates.sort((left, right) => compareUtf8(left.key, right.key) || compareUtf8(left.id, right.id));
  const mayList = folderCheck(call, entered);
  const found: Open[] = [];
  for (const open of candidates) {
    if (found.length > count) break;
    const isRepeat = open.id === '' && found.at(-1)?.id === '' && found.at(-1)?.key === open.key;
    if (!isRepeat && (owns(entered.user, open) || (await mayList(open.wholeKey)))) found.push(open);
  }
  const page = found.slice(0, count);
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
      ['IsTruncated', found.length > count],
      ...rows,
      ...page.filter(({ id }) => id === '').map(({ key }): Element => ['CommonPrefixes', [['Prefix', shown(key)]]]),
    ],
  ]);
}

/** A write-only key may list its parts too, because clients need the list to resume an upload. */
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

/** Checks that the caller may list every directory above a key. Queries the trackers once per directory. */
function folderCheck(
  { request: { bucket }, signal }: Call,
  { client, user }: Entered,
): (key: string) => Promise<boolean> {
  const known = new Map([['', true]]);
  const ask = async (folder: string): Promise<boolean> => {
    const place = isKey(folder) ? await client.place({ bucket, key: folder, denials: 'obeyed' }, signal) : undefined;
    return (
      place?.user !== undefined && place.way.every((node) => node.kind !== 'directory' || permits(user, node, 'r'))
    );
  };
  return async (key) => {
    const folder = key.slice(0, key.lastIndexOf('/') + 1);
    const isOpen = known.get(folder) ?? (await ask(folder));
    known.set(folder, isOpen);
    return isOpen;
  };
}
