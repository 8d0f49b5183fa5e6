// The Send port of a client that has a key, or of a gateway for one link: TLS to trackers with the credential, and tickets for seeders.

import type { SecureContext } from 'node:tls';
import type { Clock } from '../../base/clock.ts';
import { isOffshoreError, OffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import type { Rng } from '../../base/rng.ts';
import type { HttpSend } from '../../platform/http-send.ts';
import { tlsContext } from '../../platform/tls/settings.ts';
import type { Headers, Send } from '../../protocol/send.ts';
import { ClusterIdentity } from '../../rpc/cluster-identity.ts';
import { TrackerClient } from '../../rpc/tracker-client.ts';
import { Dialer, isUntrusted } from './dialer.ts';
import { type FollowDeps, followTrackers } from './follow-trackers.ts';
import type { KnownGateway } from './known-gateway.ts';
import { Passes } from './passes.ts';
import type { PeerList } from './peer-list.ts';

export interface ClientSendDeps {
  readonly list: PeerList;
  readonly plain: Send;
  readonly clock: Clock;
  readonly rng: Rng;
  /** A gateway shows its certificate too. */
  readonly context?: () => SecureContext;
  /** Finds the trackers when none responds. */
  readonly search?: FollowDeps['search'] | undefined;
  readonly gateway?: KnownGateway | undefined;
}

export function clientSend(
  { trackers, credential }: { readonly trackers: readonly string[]; readonly credential: Headers },
  deps: ClientSendDeps,
): HttpSend {
  const { list, plain, clock, gateway } = deps;
  let anonymous: SecureContext | undefined;
  const context = deps.context ?? (() => (anonymous ??= tlsContext(undefined)));
  const dialer = new Dialer(
    { sender: 'client', trackers, credential },
    { list, context, passes: () => passes, plain, clock, gateway },
  );
  const { search } = deps;
  const isTracker = (url: string): boolean => list.peers.findByUrl(url)?.role === 'tracker';
  const send = withWrongClusterCheck(
    trackers,
    search ? followTrackers(trackers, dialer.send, { clock, isTracker, search }) : dialer.send,
  );
  const passes: Passes = new Passes({
    trackers: new TrackerClient(
      { trackers, timeoutMs: limits.requestTimeoutMs },
      { ...deps, send, identity: new ClusterIdentity() },
    ),
    list,
    clock,
    onPass: (pass) => gateway?.noteReported(pass.gateway),
  });
  const close = (): void => {
    passes.close();
    dialer.close();
  };
  return Object.assign(send, { close });
}

/**
 * If every tracker fails authentication and none has ever passed it, the key is for another cluster. Retrying would
 * only hide that.
 */
function withWrongClusterCheck(trackers: readonly string[], send: Send): Send {
  let remaining: Set<string> | undefined = new Set(trackers);
  const checkedSend: Send = async (message, signal) => {
    try {
      const response = await send(message, signal);
      remaining = undefined;
      return response;
    } catch (error) {
      if (isOffshoreError(error) && 'moved' in error.details) remaining = undefined;
      if (isUntrusted(error)) remaining?.delete(message.to);
      if (remaining?.size !== 0) throw error;
      const hint =
        'Log in with a new invitation: `offshore login`. If this cluster is open, remove the saved key: `offshore logout`.';
      throw new OffshoreError(
        'wrong-cluster',
        { node: message.to, hint },
        { cause: error, message: 'The key does not belong to the cluster at these addresses' },
      );
    }
  };
  return (message, signal) => (remaining === undefined ? send : checkedSend)(message, signal);
}
