// Maps an S3 key to the names of its path and to the node at that path. Pure: the nodes come from a tracker's response.

import { withLastResult } from '../../base/last-result.ts';
import { limits } from '../../base/limits.ts';
import { splitText } from '../../base/split-text.ts';
import { exceedsUtf8 } from '../../base/utf8.ts';
import type { NodeInfo } from '../../model/node-info.ts';
import { bucketsPath, hasAttribute, reserved, reservedPrefix, s3Attributes } from '../../model/s3.ts';
import { S3Error } from './errors.ts';

/** A key that ends with a slash represents a directory. */
export function isMarker(key: string): boolean {
  return key.endsWith('/');
}

/** Throws for a key that cannot be mapped to a path. */
export const namesOf = withLastResult(splitKey);

function splitKey(key: string): readonly string[] {
  if (exceedsUtf8(key, limits.s3KeyBytesMax)) throw new S3Error('KeyTooLongError');
  return splitText(isMarker(key) ? key.slice(0, -1) : key, '/').map((segment) => {
    if (exceedsUtf8(segment, limits.nameBytesMax)) throw new S3Error('KeyTooLongError');
    if (segment === '.' || segment === '..' || segment.includes('\0') || segment.startsWith(reservedPrefix))
      throw new S3Error(
        'InvalidArgument',
        `A key cannot contain NUL, a "." or ".." segment, or a segment that begins with "${reservedPrefix}"`,
      );
    return segment === '' ? reserved.empty : segment;
  });
}

export function isKey(key: string): boolean {
  try {
    return key !== '' && namesOf(key).length > 0;
  } catch {
    return false;
  }
}

export function pathIn(bucket: string, names: readonly string[] = []): string {
  return names.reduce((path, name) => `${path}/${name}`, `${bucketsPath}/${bucket}`);
}

/** The names of the directory with the older versions of a key. */
export function olderNames(key: string): readonly string[] {
  return [reserved.versions, ...namesOf(key), reserved.self];
}

export interface Spot {
  /** Where the object is, or would be. */
  readonly names: readonly string[];
  readonly node: NodeInfo | undefined;
}

/** `way`: the nodes on the key's path and then `.s3~self`, as far as they exist. */
export function spotOf(key: string, way: readonly NodeInfo[]): Spot {
  const names = namesOf(key);
  const last = way[names.length - 1];
  if (isMarker(key)) return { names, node: last !== undefined && isKeyDirectory(last) ? last : undefined };
  const isBelow = last?.kind === 'directory';
  const node = isBelow ? way[names.length] : last;
  return { names: isBelow ? [...names, reserved.self] : names, node: node?.kind === 'file' ? node : undefined };
}

/** True for a directory that S3 wrote as a key, or an empty directory that a user created. */
export function isKeyDirectory(node: NodeInfo): boolean {
  return (
    node.kind === 'directory' &&
    (hasAttribute(node, s3Attributes.object) || (node.children === 0 && !hasAttribute(node, s3Attributes.implied)))
  );
}
