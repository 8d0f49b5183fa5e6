// The reasons for which a recovery is refused. None of them changes anything.

import { mustExist } from '../../base/assert.ts';
import { OffshoreError } from '../../base/errors.ts';
import { listText } from '../../base/human-format.ts';
import type { NodeId } from '../../base/ids.ts';
import { shellWord } from '../../base/shell-word.ts';
import { listPrivate, readPrivate } from '../../platform/private-files.ts';
import { decodeClusterConfig } from '../../raft/driver/members/cluster-config.ts';
import { ClusterSecret } from '../../security/cluster-secret.ts';
import { trustOf } from '../../storage/meta/access/lists.ts';
import { accessFact } from '../../storage/meta/core/access/records.ts';
import { foundedFact } from '../../storage/meta/core/records/records-facts.ts';
import type { FindTrackers } from '../access/find-trackers.ts';
import { orUndefined } from '../access/node-files.ts';
import { readTrustFile } from '../access/node-identity.ts';
import { majorityOf } from '../tracker/core/voting.ts';
import type { DiskContents } from './disk-contents.ts';
import type { FoundState } from './newest-state.ts';

/** Returns the cluster's current secret, or undefined if it has none. The given one may precede a planned rotation. */
export async function mustHaveSecret(
  { machine: { rows }, secrets }: FoundState,
  { seeders, trackers }: DiskContents,
  askSecret: () => Promise<ClusterSecret>,
): Promise<ClusterSecret | undefined> {
  const recorded = rows.get(accessFact, 'only')?.authority;
  if (recorded === undefined) return undefined;
  // A copy of the names may be older than the last rotation.
  const authorities = [...seeders.map(({ data }) => data), ...trackers]
    .flatMap((data) => orUndefined(() => readTrustFile(`${data}/trust.json`))?.trust.authority ?? [])
    .filter(({ number }) => number > recorded.number);
  const given = await askSecret();
  const related = [given, ...secrets.filter((each) => each.lastingKey().equals(given.lastingKey()))];
  for (const { key, number } of [...authorities, recorded]) {
    const found = related.find(({ authority }) => authority.key === key);
    if (found !== undefined) return ClusterSecret.parse(number, found.reveal());
  }
  throw new OffshoreError(
    'key-refused',
    { hint: `${secretFileHint(trackers, recorded.number)}Nothing was changed.` },
    { message: `This is not the cluster's secret, or it is older than secret number ${recorded.number}` },
  );
}

/** An unencrypted tracker has the secret on its disk. */
export function secretFileHint(trackers: readonly string[], number?: number): string {
  const path = trackers
    .flatMap((data) => listPrivate(`${data}/secrets`).map((name) => ({ name, path: `${data}/secrets/${name}` })))
    .findLast(
      ({ name, path }) => /^\d+$/.test(name) && Number(name) >= (number ?? 0) && readPrivate(path)?.startsWith('OFS'),
    )?.path;
  return path === undefined ? '' : `If you have no copy, set OFFSHORE_SECRET_FILE=${shellWord(path)}. `;
}

/**
 * Throws if the cluster needs no recovery: a majority of its voters could form, or another survivor has continued it.
 * `ownId` is set if this tracker could still vote. Returns the names of the trackers that respond nevertheless.
 */
export async function mustBeWithoutMajority(
  { machine }: FoundState,
  { ownId, find }: { readonly ownId: NodeId | undefined; readonly find: FindTrackers },
): Promise<readonly string[]> {
  const { members, confState, nextId } = decodeClusterConfig(machine.progress().confState);
  const fact = machine.rows.get(accessFact, 'only');
  const trust = fact && trustOf(machine.rows, fact);
  const cluster = mustExist(machine.rows.get(foundedFact, 'only'), 'a state that was found is founded').cluster;
  const listed = trust?.nodes.filter(({ role, state }) => role === 'tracker' && state !== 'removed') ?? [];
  const found = await find({ trust, cluster, urls: [...listed, ...members].map(({ url }) => url) });
  const newer = found.find(({ firstId = 0 }) => firstId >= nextId);
  const names = found.map(({ name }) => name);
  const others = members.filter(({ id }) => id !== ownId && confState.voters.includes(id));
  // A tracker that this state does not know may have replaced a voter.
  const responding = found.filter(({ name }) => !members.some((each) => each.name === name && !others.includes(each)));
  const votes = responding.length + (confState.voters.some((id) => id === ownId) ? 1 : 0);
  if (newer === undefined && votes < majorityOf(confState.voters.length)) return names;
  const message =
    newer === undefined
      ? `The cluster is still alive: ${listText(names)} ${names.length === 1 ? 'responds' : 'respond'}`
      : `The cluster has already been recovered, and ${newer.name} belongs to it`;
  const hint =
    newer === undefined && ownId !== undefined
      ? 'Start without --recover. Nothing was changed.'
      : 'Join it instead, with an invitation and --join. Nothing was changed.';
  throw new OffshoreError('unsafe-change', { hint }, { message });
}
