// Lists the buckets and keys of an import's source. One listing can miss a key or a version, so nothing is deleted until
// another response confirms that it is gone.

import { isRefusedWith } from '../client/remote-error.ts';
import type { RemoteBucket } from '../client/remote-bucket.ts';
import { listRemote, type RemoteVersion } from '../client/remote-listing.ts';
import { isFolderMarker } from '../core/keys.ts';
import { childOf, childrenOf, textOf } from '../core/xml.ts';
import { changedAtSource, importError, type ImportJob } from './import-job.ts';

export async function sourceBuckets(server: RemoteBucket, signal: AbortSignal): Promise<readonly string[]> {
  const [names, tokens] = [new Set<string>(), new Set<string | undefined>()];
  for (let token: string | undefined; !tokens.has(token); ) {
    tokens.add(token);
    const page = await server.readXml({ query: { 'continuation-token': token } }, 'ListAllMyBucketsResult', signal);
    for (const each of childrenOf(childOf(page, 'Buckets'))) names.add(textOf(each, 'Name') ?? '');
    token = textOf(page, 'ContinuationToken') || undefined;
  }
  return [...names];
}

/** Yields each key with its versions, newest first. Some servers list a page's delete markers after all its versions. */
export async function* sourceKeys(
  { source, versions, signal }: ImportJob,
  prefix: string,
): AsyncGenerator<readonly [string, readonly RemoteVersion[]], void, undefined> {
  const open = new Map<string, RemoteVersion[]>();
  for await (const { rows, continuedKey } of listRemote(source, { prefix, versions }, signal)) {
    for (const row of rows) (open.get(row.key) ?? open.set(row.key, []).get(row.key))?.push(row);
    for (const [key, list] of open) {
      if (key === continuedKey) continue;
      open.delete(key);
      const distinct = [...new Map(list.map((each) => [each.versionId, each])).values()];
      yield [
        key,
        distinct.sort(
          (left, right) => Number(right.isLatest) - Number(left.isLatest) || right.modifiedMs - left.modifiedMs,
        ),
      ];
    }
  }
}

export async function listOneKey(job: ImportJob, key: string): Promise<readonly RemoteVersion[]> {
  for await (const [listed, remotes] of sourceKeys(job, key)) if (listed === key) return remotes;
  return [];
}

/** Throws unless the source confirms that the key has no other versions than `remotes`. */
export async function confirmVersions(job: ImportJob, key: string, remotes: readonly RemoteVersion[]): Promise<void> {
  // Some servers respond to HEAD for every directory.
  if (remotes.length > 0 || isFolderMarker(key)) {
    if (JSON.stringify(await listOneKey(job, key)) !== JSON.stringify(remotes)) throw changedAtSource();
    return;
  }
  const exists = await job.source.read({ method: 'HEAD', key }, job.signal).then(
    () => true,
    (error: unknown) => (isRefusedWith(error, 404) ? false : Promise.reject(error)),
  );
  if (exists) throw importError('The source has it, but does not list it. It was not deleted', 'bad-answer');
}
