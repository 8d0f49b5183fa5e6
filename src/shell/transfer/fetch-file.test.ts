import { readdir, stat, symlink } from 'node:fs/promises';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { ContentId, WallMillis } from '../../base/ids.ts';
import { MemoryRemoteFiles } from '../../../test/support/memory-remote-files.ts';
import { withTempFolder } from '../../../test/support/temp-folder.ts';
import { OffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import { seededRng } from '../../base/rng.ts';
import type { RemoteFile } from '../../client/remote-files.ts';
import { fetchFile, keepFile } from './fetch-file.ts';
import { LeftPartials } from './left-partials.ts';

test('a file here that may not be looked at is no reason to end a whole transfer: the download of it tells', () => withTempFolder(async (folder) => {
  // A loop is closed to root too.
  await symlink('loop', `${folder}/loop`);
  const node = { bytes: 1, contentId: '' as ContentId, mode: 0o644, uid: 0, gid: 0, mtimeMs: 0 as WallMillis };
  assert.is(await keepFile({ path: '/x', node, to: `${folder}/loop/x`, existing: 'replace' }, { files: new MemoryRemoteFiles(), signal: new AbortController().signal }), undefined);
}));

test('a download that was broken off and is tried again by the same process leaves nothing beside the file', () => withTempFolder(async (folder) => {
  const bytes = 2 * limits.partialBytesMin;
  const node = { bytes, contentId: '' as ContentId, mode: 0o644, uid: 0, gid: 0, mtimeMs: 0 as WallMillis };
  const had: number[] = [];
  const complete: RemoteFile['complete'] = async (here, write) => {
    had.push(here.bytes);
    await write(0, new Uint8Array(limits.partialBytesMin));
    if (had.length === 1) throw new OffshoreError('chunk-unreachable');
    await write(limits.partialBytesMin, new Uint8Array(limits.partialBytesMin));
    return 0;
  };
  const files = Object.assign(new MemoryRemoteFiles(), { open: async () => ({ node, complete }) }) as unknown as MemoryRemoteFiles;
  const deps = { files, left: new LeftPartials(), rng: seededRng(1), signal: new AbortController().signal, onProgress: () => undefined, onKept: async () => undefined };
  const job = { path: '/x', node, to: `${folder}/x`, existing: 'replace' } as const;
  await fetchFile(job, deps).then(() => assert.unreachable(), () => undefined);
  assert.is((await readdir(folder)).length, 1);
  await fetchFile(job, deps);
  assert.equal(await readdir(folder), ['x']);
  assert.is((await stat(`${folder}/x`)).size, bytes);
  assert.equal(had, [0, limits.partialBytesMin]);
}));

test.run();
