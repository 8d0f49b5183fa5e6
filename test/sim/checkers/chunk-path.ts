// The chunk that a request is about, from its path.

import { mustExist } from '../../../src/base/assert.ts';
import { parseChunkId } from '../../../src/model/chunk.ts';
import { classCode, parseStorageClass } from '../../../src/model/storage-class.ts';
import { routes } from '../../../src/protocol/routes.ts';
import type { ClassChunk } from '../../../src/storage/meta/core/records/records-content.ts';

const prefix = mustExist(routes.putChunk.pattern.split(':')[0], 'the route begins with a fixed part');

/** Undefined for every other path. */
export function chunkOfPath(path: string): ClassChunk | undefined {
  if (!path.startsWith(prefix)) return undefined;
  const [storageClass = '', chunk = ''] = (path.split('?')[0] ?? '').slice(prefix.length).split('/');
  const named = parseStorageClass(decodeURIComponent(storageClass));
  const id = parseChunkId(chunk);
  return named === undefined || id === undefined ? undefined : { classCode: classCode(named), chunk: id };
}
