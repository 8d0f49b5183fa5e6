// Finds a cluster's trackers at known addresses and by multicast. An address counts only after TLS has shown a key that
// is listed, or that the cluster's secret vouches for.

import * as v from 'valibot';
import { within } from '../../async/deadline.ts';
import { toHex } from '../../base/bytes.ts';
import { ignoreOffshoreError } from '../../base/errors.ts';
import type { NodeName } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import { encodeUtf8 } from '../../base/utf8.ts';
import type { Trust } from '../../model/access.ts';
import { httpSend } from '../../platform/http-send.ts';
import { nodeClock } from '../../platform/node-clock.ts';
import { sha256Of } from '../../platform/node-crypto.ts';
import { lineageAnswer } from '../../protocol/machine-api.ts';
import { askIdentity } from '../../raft/driver/members/bootstrap.ts';
import { decodeFounding } from '../../raft/driver/members/member-codec.ts';
import { Peers } from '../../security/peers.ts';
import { probeNode } from './probe-node.ts';

export interface FoundTracker {
  readonly name: NodeName;
  readonly url: string;
  /** Absent while it is locked or starting, and from older programs. */
  readonly firstId?: number | undefined;
}

export interface TrackerSearch {
  /** Absent for a cluster without a secret, whose trackers cannot be authenticated. */
  readonly trust: Trust | undefined;
  readonly urls: readonly string[];
  readonly cluster?: string | undefined;
  /** The own addresses from which to ask by multicast. */
  readonly askFrom?: readonly string[];
}

export type FindTrackers = (search: TrackerSearch) => Promise<readonly FoundTracker[]>;

/** One for each name. Of several addresses, the first that was given wins. */
export async function findTrackers({
  trust,
  urls,
  cluster,
  askFrom = [],
}: TrackerSearch): Promise<readonly FoundTracker[]> {
  const peers = trust && new Peers(trust);
  const identify = (url: string) =>
    peers === undefined || trust?.access === 'open' ? askName(url, cluster) : verify(url, peers);
  const known = [...new Set(urls)].filter((url) => url !== '');
  const discover = async (): Promise<readonly (FoundTracker | undefined)[]> => {
    const announced =
      askFrom.length === 0 ? [] : await (await import('../../platform/multicast.ts')).browse(askFrom, nodeClock);
    const isCandidate = (each: (typeof announced)[number]): boolean =>
      !known.includes(each.url) &&
      (cluster === undefined || each.cluster === '' || each.cluster === clusterTag(cluster));
    return Promise.all(announced.filter(isCandidate).map(({ url }) => identify(url)));
  };
  const found = (await Promise.all([...known.map(identify), discover()])).flat().flatMap((each) => each ?? []);
  return found.filter(({ name }, at) => found.findIndex((other) => other.name === name) === at);
}

export function clusterTag(cluster: string): string {
  return toHex(sha256Of([encodeUtf8(`offshore/discovery/1 ${cluster}`)])).slice(0, 16);
}

async function verify(url: string, peers: Peers): Promise<FoundTracker | undefined> {
  const probed = await probeNode(url, 'lineage');
  const peer = probed && peers.authenticate(probed.certificate);
  if ((peer?.standing !== 'listed' && peer?.standing !== 'vouched') || peer.role !== 'tracker') return undefined;
  return {
    name: peer.name as NodeName,
    url,
    firstId: v.is(lineageAnswer, probed?.body) ? probed.body.firstId : undefined,
  };
}

async function askName(url: string, cluster: string | undefined): Promise<FoundTracker | undefined> {
  const send = httpSend({}, { clock: nodeClock });
  const answer = await within(new AbortController().signal, limits.discoveryProbeMs, nodeClock, (signal) =>
    askIdentity(url, send, signal),
  )
    .catch(ignoreOffshoreError)
    .finally(() => send.close());
  if (answer?.kind !== 'member' || answer.cluster !== cluster) return undefined;
  return { name: answer.name, url, firstId: decodeFounding(answer.founding)[0]?.id };
}
