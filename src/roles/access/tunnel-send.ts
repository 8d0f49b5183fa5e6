// The TLS connections of a client that may be away from the cluster's network: direct, or through its gateway.

import type { SecureContext } from 'node:tls';
import type { Clock } from '../../base/clock.ts';
import { OffshoreError } from '../../base/errors.ts';
import { isFrontendRole } from '../../model/access.ts';
import type { Secured } from '../../platform/http-connection.ts';
import { type HttpSend, httpSend } from '../../platform/http-send.ts';
import { localNetworkAddresses } from '../../platform/local-address.ts';
import { silenceText, tunnelDial, TunnelError } from '../../platform/tunnel/tunnel-dial.ts';
import type { Headers, Send } from '../../protocol/send.ts';
import { anyTracker } from '../../protocol/tunnel.ts';
import type { KnownGateway } from './known-gateway.ts';
import type { PeerList } from './peer-list.ts';
import { RouteChoice, type RouteErrors } from './route-choice.ts';

export interface TunnelSendDeps {
  readonly gateway: KnownGateway;
  readonly list: PeerList;
  readonly direct: Secured;
  readonly context: () => SecureContext;
  readonly clock: Clock;
  /** Whether the error says that the peer is not the expected node. */
  readonly isUntrusted: (error: OffshoreError) => boolean;
}

export function tunnelSend(deps: TunnelSendDeps): HttpSend {
  const { gateway, list, direct, clock, isUntrusted } = deps;
  const roleOf = (url: string) => list.peers.findByUrl(url)?.role ?? 'tracker';
  // A key may have addresses that the trackers have left.
  const targetOf = (url: string) => ({ gateway: lastUrl, to: roleOf(url) === 'tracker' ? [url, anyTracker] : [url] });
  /** A pass may withdraw the gateway while requests are under way. */
  let lastUrl = '';
  const explain = (node: string, errors: RouteErrors): OffshoreError => {
    if (isUntrusted(errors.tunnel)) return errors.tunnel;
    if (choice.isNearby) return errors.direct;
    // On another network, a stranger may have the node's address. That says nothing about the key.
    const reason = isUntrusted(errors.direct) ? 'EHOSTUNREACH' : errors.direct.details['reason'];
    const { cause, details } = errors.tunnel;
    const problem = cause instanceof TunnelError ? cause.message : silenceText(String(details['reason']));
    return new OffshoreError('unreachable', { node, reason, hint: `The gateway ${lastUrl} ${problem}.` }, { cause });
  };
  const choice: RouteChoice = new RouteChoice({
    clock,
    connect: (route, url, onAdmitted) => {
      const admit: Secured['admit'] = (peer, message) => {
        const headers = direct.admit(peer, message);
        const admitted = (given: Headers): Headers => {
          onAdmitted(message);
          return given;
        };
        return headers instanceof Promise ? headers.then(admitted) : admitted(headers);
      };
      const dial = route === 'direct' ? direct.dial : tunnelDial(() => targetOf(url), deps);
      return httpSend({}, { clock, secured: { dial, admit } });
    },
    ownAddresses: localNetworkAddresses,
    usualRoute: () => gateway.route,
    onChosen: (route, url) => roleOf(url) === 'tracker' && gateway.noteRoute(route),
    explain,
  });
  const plainly = httpSend({}, { clock, secured: direct });
  const send: Send = (message, signal) => {
    lastUrl = gateway.url ?? lastUrl;
    return (gateway.url === undefined || isFrontendRole(roleOf(message.to)) ? plainly : choice.send)(message, signal);
  };
  const close = (): void => {
    choice.close();
    plainly.close();
  };
  return Object.assign(send, { close });
}
