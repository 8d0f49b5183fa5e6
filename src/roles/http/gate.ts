// Route authorization. Each role has a gate that authenticates the caller. The route table lists the allowed callers,
// and this module enforces it for requests and upgraded connections alike.

import { OffshoreError } from '../../base/errors.ts';
import type { Actor, Requester } from '../../model/access.ts';
import type { ConnectionInfo } from '../../platform/tls/shared-port.ts';
import { type Party, type Route, type RouteName, routes } from '../../protocol/routes.ts';
import type { PeerIdentity } from '../../security/peers.ts';

/** The parts of a request that identify its sender. */
export interface Credentials {
  readonly connection: ConnectionInfo;
  readonly header: (name: string) => string | undefined;
}

export interface RouteCaller {
  /** Empty for an unauthenticated caller. */
  readonly parties: readonly Party[];
  /** The user, or the creator of the link in use. Per-user limits are keyed by it. */
  readonly user?: string;
  /** Set only at trackers. */
  readonly by?: Requester;
  readonly actor?: Actor;
  /** Set if the caller is a node. */
  readonly peer?: Exclude<PeerIdentity, { readonly standing: 'unknown' }>;
  /** A gateway or an S3 role acts for the user, and does not reveal bundle ids to that user. */
  readonly isMediated?: boolean;
  /** At seeders: what the ticket allows. */
  readonly chunks?: 'read' | 'write';
}

export interface Gate {
  isClosed(): boolean;
  /** Throws for an invalid, expired or revoked credential. */
  authenticate(credentials: Credentials): RouteCaller | Promise<RouteCaller>;
  /** For the header `offshore-trust`. */
  trustChanged?(): number | undefined;
}

export const unauthenticatedCaller: RouteCaller = { parties: [] };

/** The gate of a keyless node in an open cluster. */
export const openGate: Gate = { isClosed: () => false, authenticate: () => unauthenticatedCaller };

/** Each rank has all rights of the ranks before it. */
export const partiesOf = {
  user: ['user'],
  operator: ['user', 'operator'],
  admin: ['user', 'operator', 'admin'],
  root: ['user', 'operator', 'admin', 'root'],
} as const satisfies Record<string, readonly Party[]>;

/** Throws `permission-denied`, or the gate's error. */
export function authorizeRoute(
  gate: Gate,
  name: RouteName,
  credentials: Credentials,
): RouteCaller | Promise<RouteCaller> {
  const route: Route = routes[name];
  if (route.who.includes('anyone')) return unauthenticatedCaller;
  const authorize = (caller: RouteCaller): RouteCaller => {
    if (caller.parties.length > 0) credentials.connection.prove();
    if (caller.parties.some((party) => route.who.includes(party)) || (route.always === undefined && !gate.isClosed()))
      return caller;
    throw caller.parties.length === 0 ? keyRequired(gate) : notAllowed(route.who);
  };
  const caller = gate.authenticate(credentials);
  return caller instanceof Promise ? caller.then(authorize) : authorize(caller);
}

/** For actions that are more restricted than their route. An open cluster allows them to every caller. */
export function requireParty(party: Party, caller: RouteCaller, gate: Gate): void {
  if (gate.isClosed() && !caller.parties.includes(party)) throw notAllowed([party]);
}

function keyRequired(gate: Gate): OffshoreError {
  const message = gate.isClosed()
    ? 'Permission denied: this cluster is closed, and the request has no key'
    : 'Permission denied: this operation requires a key, even in an open cluster';
  const hint = gate.isClosed()
    ? 'Ask root for an invitation, then run `offshore login`. To invite a node, run `offshore invite seeder NAME`.'
    : 'Run `offshore secure` for instructions on creating the first key.';
  return new OffshoreError('permission-denied', { hint }, { message });
}

function notAllowed(allowed: readonly Party[]): OffshoreError {
  if (allowed.includes('user'))
    return new OffshoreError('permission-denied', { hint: 'This operation requires a user key.' });
  if (allowed.includes('operator'))
    return new OffshoreError('permission-denied', {
      hint: 'Only root and the operators group may do this, and the key must not be restricted with --path.',
    });
  if (allowed.includes('admin'))
    return new OffshoreError('permission-denied', {
      hint: "Only root and administrators may do this. The key must not be restricted with --path, and an administrator's key must not expire.",
    });
  return new OffshoreError('permission-denied', {
    hint: allowed.includes('root')
      ? 'Only root may do this, and the key must not be restricted with --path.'
      : 'Only cluster nodes may do this.',
  });
}
