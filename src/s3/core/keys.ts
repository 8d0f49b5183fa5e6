// Maps an S3 key to the names of its path and to the node at that path. Pure: the nodes come from a tracker's response.

import { memoizeLast } from '../../base/memoize-last.ts';
import { limits } from '../../base/limits.ts';
import { splitText } from '../../base/split-text.ts';
import { exceedsUtf8 } from '../../base/utf8.ts';
import type { NodeInfo } from '../../model/node-info.ts';
import { bucketsPath, hasAttribute, reserved, reservedPrefix, s3Attributes } from '../../model/s3.ts';
import { S3Error } from './errors.ts';

/** A key that ends with a slash represents a directory. */
export function isFolderMarker(key: string): boolean {
  return key.endsWith('/');
}

/** Throws for a key that cannot be mapped to a path. */
export const namesOf = memoizeLast(splitKey);

function splitKey(key: string): readonly string[] {
  if (exceedsUtf8(key, limits.s3KeyBytesMax)) throw new S3Error('KeyTooLongError');
  return splitText(isFolderMarker(key) ? key.slice(0, -1) : key, '/').map((segment) => {
    if (exceedsUtf8(segment, limits.nameBytesMax)) throw new S3Error('KeyTooLongError');
    if (segment === '.' || segment === '..' || segment.includes('\0') || segment.startsWith(reservedPrefix))
      throw new S3Error(
        'InvalidArgument',
        `A key cannot contain NUL, a "." or ".." segment, or a segment that begins with "${reservedPrefix}"`,
      );
    return segment === '' ? reserved.empty : segment;
  });
}

export function isValidKey(key: string): boolean {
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
export function versionsDirectoryNames(key: string): readonly string[] {
  return [reserved.versions, ...namesOf(key), reserved.self];
}

export interface ObjectLocation {
  /** Where the object is, or would be. */
  readonly names: readonly string[];
  readonly node: NodeInfo | undefined;
}

/** `pathNodes`: the nodes on the key's path and then `.s3~self`, as far as they exist. */
export function locateObject(key: string, pathNodes: readonly NodeInfo[]): ObjectLocation {
  const names = namesOf(key);
  const last = pathNodes[names.length - 1];
  if (isFolderMarker(key)) return { names, node: last !== undefined && isKeyDirectory(last) ? last : undefined };
  const isBelow = last?.kind === 'directory';
  const node = isBelow ? pathNodes[names.length] : last;
  return { names: isBelow ? [...names, reserved.self] : names, node: node?.kind === 'file' ? node : undefined };
}

/** True for a directory that S3 wrote as a key, or an empty directory that a user created. */
export function isKeyDirectory(node: NodeInfo): boolean {
  return (
    node.kind === 'directory' &&
    (hasAttribute(node, s3Attributes.object) || (node.children === 0 && !hasAttribute(node, s3Attributes.implied)))
  );
}
