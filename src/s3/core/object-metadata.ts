// The object metadata in a request: the headers to store, tags, and the ACL.

import { limits } from '../../base/limits.ts';
import type { ObjectMetadata, Pairs, Xml } from '../../model/s3.ts';
import { aclFromHeaders } from './acl.ts';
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
const storedHeaders = new Set([...contentHeaders, ...requestOnlyHeaders]);

export function parseObjectMetadata(headers: ReadonlyMap<string, string>): ObjectMetadata {
  const stored = [...headers].flatMap(([name, value]): Pairs => {
    if (name === 'x-amz-storage-class' && value !== 'REDUCED_REDUNDANCY') {
      if (value !== 'STANDARD' && value !== '') throw new S3Error('InvalidStorageClass');
      return [];
    }
    if (name !== 'content-encoding')
      return name.startsWith('x-amz-meta-') || storedHeaders.has(name) ? [[name, value]] : [];
    const codings = value
      .split(',')
      .filter((each) => each.trim() !== 'aws-chunked')
      .join(',')
      .trim();
    return codings === '' ? [] : [[name, codings]];
  });
  if (stored.some(([name, value]) => !/^[a-z0-9!#$%&'*+.^_`|~-]+$/.test(name) || !isHeaderValue(value)))
    throw new S3Error('InvalidArgument', 'The metadata contains characters that are not allowed in HTTP headers');
  if (stored.flat().join('').length > limits.s3HeadersBytesMax) throw new S3Error('MetadataTooLarge');
  const tags = (headers.get('x-amz-tagging') ?? '')
    .split('&')
    .filter((each) => each !== '')
    .map((each) => {
      const [name, value] = splitAt(each.replaceAll('+', ' '), '=');
      return [decode(name), decode(value)] as const;
    });
  return {
    headers: stored.length === 0 ? undefined : stored,
    tags: validateTags(tags, objectTagsMax),
    acl: aclFromHeaders(headers),
  };
}

export function isHeaderValue(text: string): boolean {
  return /^[\t -~\x80-\xff]*$/.test(text);
}

/** Undefined when there are none. */
export function parseTagging(tagging: Xml, countMax: number): Pairs | undefined {
  const set = childOf(tagging, 'TagSet');
  if (set === undefined) throw new S3Error('MalformedXML');
  return tagsOf(set, countMax);
}

/** From the `Tag` children of an element. */
export function tagsOf(set: Xml | undefined, countMax: number): Pairs | undefined {
  return validateTags(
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

function validateTags(tags: Pairs, countMax: number): Pairs | undefined {
  if (tags.length > countMax) throw new S3Error('InvalidTag', `There cannot be more than ${countMax} tags`);
  if (tags.some(([name, value]) => name === '' || name.length > 128 || value.length > 256))
    throw new S3Error('InvalidTag', 'A tag key must have 1 to 128 characters, and its value at most 256');
  if (new Map(tags).size < tags.length) throw new S3Error('InvalidTag', 'Tag keys must be unique');
  return tags.length === 0 ? undefined : [...tags].sort(([left], [right]) => (left < right ? -1 : 1));
}
