// Keeps a machine in touch with the others when addresses change. It responds to multicast queries, searches for trackers
// that are absent, and says when the roles must start again with other addresses.

import { sleep } from '../../async/sleep.ts';
import type { NodeName, ClusterId } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import { toBaseUrl } from '../../config/core/address.ts';
import type { Trust } from '../../model/access.ts';
import { machineNameOf } from '../../model/machine-name.ts';
import type { Logger } from '../../observe/log.ts';
import { announce, canMulticastFrom } from '../../platform/multicast.ts';
import { nodeClock } from '../../platform/node-clock.ts';
import type { TrackerAddress } from '../../raft/driver/members/members.ts';
import { findTrackers, type FoundTracker, clusterTag } from '../access/find-trackers.ts';
import { newestTrustOf, orUndefined } from '../access/node-files.ts';
import { readSeederDisk } from '../recovery/disk-contents.ts';
import type { LocalTracker } from '../role.ts';
import { interfaceOf, successorAddress } from './machine-address.ts';
import { seederDirectoryOf } from './machine-directory.ts';
import type { MachineLayout } from './machine-roles.ts';
import { type ServeOptions, peerOptionUrls } from './serve-options.ts';

type Whereabouts = Pick<MachineLayout, 'name' | 'disks' | 'address'>;

export function listedTrackersOf(trust: Trust | undefined): readonly TrackerAddress[] {
  return (trust?.nodes ?? []).flatMap(({ role, state, name, url }) =>
    role === 'tracker' && state !== 'removed' ? [{ name: name as NodeName, url }] : [],
  );
}

/** Asks by multicast only if one of the `wanted` trackers is at none of the known addresses. */
export async function findPeers(
  machine: Whereabouts & { readonly trust: Trust | undefined; readonly urls: readonly string[] },
  options: ServeOptions,
  wanted: readonly { readonly name: string }[] | 'any',
): Promise<readonly FoundTracker[]> {
  const search = {
    trust: machine.trust,
    cluster: clusterOf(machine),
    urls: [...peerOptionUrls(options), ...machine.urls],
  };
  if (search.trust === undefined) return [];
  const known = wanted === 'any' ? [] : await findTrackers(search);
  const isComplete = wanted !== 'any' && wanted.every(({ name }) => known.some((each) => each.name === name));
  const urls = wanted === 'any' ? search.urls : known.map(({ url }) => url);
  const found =
    isComplete || (wanted !== 'any' && !canMulticastFrom(machine.address))
      ? known
      : await findTrackers({ ...search, urls, askFrom: [machine.address] });
  const ownUrl = toBaseUrl({ host: machine.address, port: options['base-port'] + 1 });
  return found.filter(({ name, url }) => name !== machine.name && url !== ownUrl);
}

/**
 * Adds the trackers that were seen before a restart, newest first, unless their name or address is taken. Such a tracker
 * may be restarting too, and if each machine forgot the other, they would keep restarting each other.
 */
export function withEarlierPeers(
  current: readonly TrackerAddress[],
  earlier: readonly TrackerAddress[],
): readonly TrackerAddress[] {
  const all = [...current, ...earlier];
  return all.filter(({ name, url }, at) => all.findIndex((other) => other.name === name || other.url === url) === at);
}

/** Resolves with the trackers that were found, when the roles must restart. Rejects when `signal` aborts. */
export async function watchNetwork(
  machine: MachineLayout,
  {
    options,
    tracker,
    log,
  }: { readonly options: ServeOptions; readonly tracker: LocalTracker | undefined; readonly log: Logger },
  signal: AbortSignal,
): Promise<readonly FoundTracker[]> {
  const { name, home, address } = machine;
  const own = { address, interface: interfaceOf(address) };
  const url = toBaseUrl({ host: address, port: options['base-port'] + 1 });
  let tag = '';
  const describe = () => {
    const cluster = tag === '' ? clusterOf(machine) : undefined;
    tag = cluster === undefined ? tag : clusterTag(cluster);
    return { name, url, cluster: tag };
  };
  const stopAnnouncing = tracker && announce(address, describe, nodeClock);
  const readTrust = () => newestTrustOf([`${home}/tracker`, `${home}/gateway`]);
  let [movedMs, absentSinceMs, searchedMs] = [Infinity, Infinity, -Infinity];
  let found: readonly FoundTracker[] = [];
  try {
    for (; ; await sleep(limits.networkCheckMs, nodeClock, signal)) {
      const nowMs = nodeClock.monotonicMs();
      const successor = canMulticastFrom(address) || address.includes(':') ? successorAddress(own) : undefined;
      movedMs = successor === undefined ? Infinity : Math.min(movedMs, nowMs);
      if (nowMs - movedMs >= limits.addressSettleMs) {
        log.warn('machine.restarting', { reason: `this machine's address is now ${successor}` });
        return found;
      }
      // Without a running tracker, only a search tells whether the peers are still there.
      const members = tracker?.absentMembers();
      const absent = members ?? machine.peers;
      const isFirst = searchedMs === -Infinity;
      absentSinceMs = absent.length === 0 ? Infinity : Math.min(absentSinceMs, nowMs);
      const isUrgent = tracker !== undefined && nowMs - absentSinceMs < 2 * limits.discoveryMs;
      const isDue = absent.length > 0 && (isUrgent || nowMs - searchedMs >= limits.discoveryMs);
      if (successor !== undefined || !(isDue || isFirst)) continue;
      searchedMs = nowMs;
      const trust = readTrust();
      if (
        !trust?.nodes.some((node) => node.state !== 'removed' && machineNameOf(node.name) !== name) &&
        absent.length === 0
      )
        continue;
      const urls = [...absent, ...machine.peers, ...listedTrackersOf(trust)].map((each) => each.url);
      // A survivor that has recovered the cluster may be anywhere, and may not be among the members.
      found = await findPeers({ ...machine, trust, urls }, options, isFirst ? 'any' : absent);
      await tracker?.stopIfSuperseded(found.map((each) => each.url));
      const still = tracker?.absentMembers() ?? absent;
      const moved = found.find((each) => still.some((peer) => peer.name === each.name && peer.url !== each.url));
      const isStranded =
        members === undefined &&
        found.length > 0 &&
        !found.some((each) => machine.peers.some((peer) => peer.url === each.url));
      if (moved === undefined && !isStranded) continue;
      const { name: peer, url: peerUrl } = moved ?? found[0] ?? {};
      log.warn('machine.restarting', { reason: `${peer} is now at ${peerUrl}` });
      return found;
    }
  } finally {
    stopAnnouncing?.();
  }
}

function clusterOf({ disks }: Whereabouts): ClusterId | undefined {
  return disks.map((disk) => orUndefined(() => readSeederDisk(seederDirectoryOf(disk))?.cluster)).find(Boolean);
}
