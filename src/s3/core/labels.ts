// The object metadata in a request: the headers to store, tags, and the ACL.

import { limits } from '../../base/limits.ts';
import type { ObjectLabels, Pairs, Xml } from '../../model/s3.ts';
import { aclInHeaders } from './acl.ts';
import { S3Error } from './errors.ts';
import { decode, splitAt } from './request.ts';
import { childOf, childrenOf, type Element, textOf } from './xml.ts';

export const contentHeaders = [
  'content-type',
  'cache-control',
  'content-disposition',
  'content-encoding',
  'content-language',
  'expires',
] as const;
export const objectTagsMax = 10;
export const bucketTagsMax = 50;

/** Stored and returned like metadata, but a copy never takes them from its source. */
export const requestOnlyHeaders: readonly string[] = ['x-amz-storage-class', 'x-amz-website-redirect-location'];
const keptHeaders = new Set([...contentHeaders, ...requestOnlyHeaders]);

export function labelsIn(headers: ReadonlyMap<string, string>): ObjectLabels {
  const kept = [...headers].flatMap(([name, value]): Pairs => {
    if (name === 'x-amz-storage-class' && value !== 'REDUCED_REDUNDANCY') {
      if (value !== 'STANDARD' && value !== '') throw new S3Error('InvalidStorageClass');
      return [];
    }
    if (name !== 'content-encoding')
      return name.startsWith('x-amz-meta-') || keptHeaders.has(name) ? [[name, value]] : [];
    const codings = value
      .split(',')
      .filter((each) => each.trim() !== 'aws-chunked')
      .join(',')
      .trim();
    return codings === '' ? [] : [[name, codings]];
  });
  if (kept.some(([name, value]) => !/^[a-z0-9!#$%&'*+.^_`|~-]+$/.test(name) || !isHeaderValue(value)))
    throw new S3Error('InvalidArgument', 'The metadata contains characters that are not allowed in HTTP headers');
  if (kept.flat().join('').length > limits.s3HeadersBytesMax) throw new S3Error('MetadataTooLarge');
  const tags = (headers.get('x-amz-tagging') ?? '')
    .split('&')
    .filter((each) => each !== '')
    .map((each) => {
      const [name, value] = splitAt(each.replaceAll('+', ' '), '=');
      return [decode(name), decode(value)] as const;
    });
  return {
    headers: kept.length === 0 ? undefined : kept,
    tags: checked(tags, objectTagsMax),
    acl: aclInHeaders(headers),
  };
}

export function isHeaderValue(text: string): boolean {
  return /^[\t -~\x80-\xff]*$/.test(text);
}

/** Undefined when there are none. */
export function tagsIn(tagging: Xml, countMax: number): Pairs | undefined {
  const set = childOf(tagging, 'TagSet');
  if (set === undefined) throw new S3Error('MalformedXML');
  return tagsOf(set, countMax);
}

/** From the `Tag` children of an element. */
export function tagsOf(set: Xml | undefined, countMax: number): Pairs | undefined {
  return checked(
    childrenOf(set, 'Tag').map((tag) => [textOf(tag, 'Key') ?? '', textOf(tag, 'Value') ?? '']),
    countMax,
  );
}

export function toTagXml(tags: Pairs = []): Element {
  return [
    'Tagging',
    [
      [
        'TagSet',
        tags.map(
          ([name, value]): Element => [
            'Tag',
            [
              ['Key', name],
              ['Value', value],
            ],
          ],
        ),
      ],
    ],
  ];
}

function checked(tags: Pairs, countMax: number): Pairs | undefined {
  if (tags.length > countMax) throw new S3Error('InvalidTag', `There cannot be more than ${countMax} tags`);
  if (tags.some(([name, value]) => name === '' || name.length > 128 || value.length > 256))
    throw new S3Error('InvalidTag', 'A tag key must have 1 to 128 characters, and its value at most 256');
  if (new Map(tags).size < tags.length) throw new S3Error('InvalidTag', 'Tag keys must be unique');
  return tags.length === 0 ? undefined : [...tags].sort(([left], [right]) => (left < right ? -1 : 1));
}
