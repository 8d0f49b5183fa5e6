// Makes one key equal to the source's. Versions are matched by ETag, size and date, so an import can be repeated. What a
// program has written in this cluster since is never replaced or deleted.

import { attributeText, s3Attributes } from '../../model/s3.ts';
import type { RemoteVersion } from '../client/remote-listing.ts';
import { bytesOf, etagOf, modifiedMsOf, type ObjectVersion } from '../core/key-state.ts';
import { isFolderMarker, namesOf } from '../core/keys.ts';
import { asDeleteMarker, isDeleteMarker, sortKeyOf } from '../core/versions.ts';
import { formatIsoTime } from '../core/xml.ts';
import { changedAtSource, importError, type ImportJob } from './import-job.ts';
import { LocalKey } from './local-key.ts';
import { confirmVersions } from './source-keys.ts';
import { type MatchedVersion, type SourceObject, withSourceObject } from './source-object.ts';

/** `remotes` are ordered newest first, and are empty for a key that the source does not have. */
export async function importKey(job: ImportJob, key: string, remotes: readonly RemoteVersion[]): Promise<void> {
  namesOf(key);
  if (remotes.some(({ modifiedMs }) => modifiedMs === 0))
    throw importError('The source lists it without a date', 'bad-answer');
  // Without the newest version, an older one would become current.
  if (remotes[0]?.isLatest === false) throw changedAtSource();
  const target = new LocalKey(job, key);
  const locals = await target.versions();
  // A directory has no versions.
  const wanted = isFolderMarker(key) ? remotes.slice(0, 1).filter((each) => !each.isDeleteMarker) : remotes;
  const { matches, surplus } = matchVersions(wanted, locals);
  if (job.mode === 'check') return checkKey(job, target, matches, surplus);

  const firstKept = matches.findIndex(({ local }) => local !== undefined);
  const newer = matches.slice(0, firstKept < 0 ? undefined : firstKept).map(({ remote }) => remote);
  const [newest] = locals;
  const isOwnWork = newest?.node.kind === 'file' && surplus.includes(newest) && !isImported(newest);
  if (newer[0] !== undefined && isOwnWork && modifiedMsOf(newest) > newer[0].modifiedMs)
    throw importError('It is newer in this cluster, and was left as it is');
  for (const { remote, local } of matches) if (local !== undefined) await refresh(job, target, remote, local);
  const copy = async (remote: RemoteVersion, olderName?: string): Promise<void> => {
    await target.copy(remote, olderName);
    job.tally.copied += 1;
    job.tally.bytes += remote.bytes;
  };
  // An earlier import without `--versions` has left gaps.
  let name = '';
  for (const { remote, local } of matches.slice(newer.length)) {
    name = local?.name ?? nextOlderName(name, remote);
    if (local === undefined) await copy(remote, name);
  }
  for (const remote of newer.toReversed()) await copy(remote);

  const wasReplaced = newer.length > 0 && (job.versions === 'current' || isFolderMarker(key));
  if (!wasReplaced && job.surplus === 'delete' && surplus.some(isImported)) await confirmVersions(job, key, remotes);
  for (const version of wasReplaced ? [] : surplus.toReversed()) {
    const deletes = job.surplus === 'delete' && isImported(version);
    if (deletes) await target.delete(version);
    job.tally[deletes ? 'deleted' : 'surplus'] += 1;
  }
  if (target.gap !== undefined) throw target.gap;
}

function matchVersions(
  remotes: readonly RemoteVersion[],
  locals: readonly ObjectVersion[],
): { readonly matches: readonly MatchedVersion[]; readonly surplus: readonly ObjectVersion[] } {
  const unmatched = new Map<string, ObjectVersion[]>();
  for (const local of locals) {
    const identity = `${modifiedMsOf(local)} ${isDeleteMarker(local.name) ? '' : [etagOf(local), bytesOf(local)]}`;
    unmatched.set(identity, [...(unmatched.get(identity) ?? []), local]);
  }
  // Of equal versions, the oldest were imported first.
  const matches = remotes.toReversed().map((remote) => ({
    remote,
    local: unmatched.get(`${remote.modifiedMs} ${remote.isDeleteMarker ? '' : [remote.etag, remote.bytes]}`)?.pop(),
  }));
  const matched = new Set(matches.map(({ local }) => local));
  return { matches: matches.reverse(), surplus: locals.filter((local) => !matched.has(local)) };
}

/** An imported delete marker is older than its file. */
function isImported({ name, node, record }: ObjectVersion): boolean {
  return isDeleteMarker(name) ? node.mtimeMs !== node.ctimeMs : record.origin === 'Import';
}

function nextOlderName(name: string, { isDeleteMarker: isMarker }: RemoteVersion): string {
  const next = (BigInt(`0x${sortKeyOf(name)}`) + 1n).toString(16).padStart(20, '0');
  return isMarker ? asDeleteMarker(next) : next;
}

/** Tags and locks change without a trace in the listing. */
async function refresh(job: ImportJob, target: LocalKey, remote: RemoteVersion, local: ObjectVersion): Promise<void> {
  const read = () => withSourceObject(job, 'HEAD', { remote, local }, async (each) => each);
  const object = job.mode === 'refresh' && !remote.isDeleteMarker ? await read() : undefined;
  const differs = object !== undefined && !hasSameMetadata(local, object);
  target.gap ??= object?.gap;
  if (differs) {
    // A proxy may have removed headers or answered from its cache, and an update overwrites what was imported.
    const again = await read();
    if (JSON.stringify([again.record, again.lock]) !== JSON.stringify([object.record, object.lock]))
      throw changedAtSource();
    await target.update(local, object);
  }
  job.tally[differs ? 'updated' : 'unchanged'] += 1;
}

async function checkKey(
  job: ImportJob,
  target: LocalKey,
  matches: readonly MatchedVersion[],
  surplus: readonly ObjectVersion[],
): Promise<void> {
  for (const { remote, local } of matches) {
    if (local === undefined)
      throw importError(`The version of ${formatIsoTime(remote.modifiedMs)} is missing in this cluster`);
    const compare = async (object: SourceObject): Promise<void> => {
      if (!(await target.hasBytes(local, object.body))) throw importError('Its bytes differ');
      if (object.gap !== undefined) throw object.gap;
      if (!hasSameMetadata(local, object))
        throw importError('Its metadata, tags or lock differ. Import it with --metadata');
    };
    if (!remote.isDeleteMarker) await withSourceObject(job, 'GET', { remote, local }, compare);
    job.listener.onProgress(remote.bytes);
    job.tally.unchanged += 1;
    job.tally.bytes += remote.bytes;
  }
  if (surplus.length > 0)
    throw importError(
      matches.length === 0 ? 'It is only in this cluster' : 'It has a version that is only in this cluster',
    );
}

function hasSameMetadata({ node, record }: ObjectVersion, source: SourceObject): boolean {
  const hasSameLock = node.kind !== 'file' || attributeText(node, s3Attributes.lock) === source.lock;
  return (
    hasSameLock &&
    JSON.stringify([record.headers, record.tags]) === JSON.stringify([source.record.headers, source.record.tags])
  );
}
