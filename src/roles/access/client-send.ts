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
import { Dialer, notTrusted } from './dialer.ts';
import { Passes } from './passes.ts';
import type { PeerList } from './peer-list.ts';

export interface ClientSendDeps {
  readonly list: PeerList;
  readonly plain: Send;
  readonly clock: Clock;
  readonly rng: Rng;
  /** A gateway shows its certificate too. */
  readonly context?: () => SecureContext;
}

export function clientSend(
  { trackers, credential }: { readonly trackers: readonly string[]; readonly credential: Headers },
  deps: ClientSendDeps,
): HttpSend {
  const { list, plain, clock } = deps;
  let anonymous: SecureContext | undefined;
  const context = deps.context ?? (() => (anonymous ??= tlsContext(undefined)));
  const dialer = new Dialer(
    { sender: 'client', trackers, credential },
    { list, context, passes: () => passes, plain, clock },
  );
  const send = withWrongClusterCheck(trackers, dialer.send);
  const passes: Passes = new Passes({
    trackers: new TrackerClient(
      { trackers, timeoutMs: limits.requestTimeoutMs },
      { ...deps, send, identity: new ClusterIdentity() },
    ),
    list,
    clock,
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
      const reason = isOffshoreError(error, 'unreachable') ? String(error.details['reason']) : '';
      if (reason === notTrusted || reason === 'EPROTO' || reason.startsWith('ERR_SSL_')) remaining?.delete(message.to);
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
