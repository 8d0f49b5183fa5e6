// Access control for a seeder or gateway in a cluster that has a secret. The node joins with its invitation, renews its
// pass, and authenticates callers by certificates and tickets. It holds only the keys that verify its own tickets.

import { within } from '../../async/deadline.ts';
import { sleep } from '../../async/sleep.ts';
import { isOffshoreError, OffshoreError } from '../../base/errors.ts';
import type { NodeName } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import { isFrontendRole } from '../../model/access.ts';
import { errorFields } from '../../observe/log.ts';
import { type JoinRequest, joinAnswer } from '../../protocol/access-api.ts';
import { headerNames } from '../../protocol/headers.ts';
import { ClusterIdentity } from '../../rpc/cluster-identity.ts';
import { TrackerClient } from '../../rpc/tracker-client.ts';
import { matchesSecretHash, parseBearer } from '../../security/key-pair.ts';
import { readTicket, type Ticket } from '../../security/ticket.ts';
import { type RouteCaller, type Gate, type Credentials, partiesOf, unauthenticatedCaller } from '../http/gate.ts';
import type { RoleDeps } from '../role.ts';
import { Dialer } from './dialer.ts';
import type { NodeIdentity } from './node-identity.ts';
import { Passes } from './passes.ts';

export class NodeAccess implements Gate {
  readonly identity: NodeIdentity;
  readonly dialer: Dialer;
  readonly #deps: RoleDeps;
  readonly #trackers: TrackerClient;
  readonly #passes: Passes;
  readonly #closing = new AbortController();
  /** A cache of the tickets that were verified with the keys of this pass. */
  #verified: { readonly own: object; readonly tickets: Map<string, Ticket> } | undefined;

  constructor(identity: NodeIdentity, { trackers }: { readonly trackers: readonly string[] }, deps: RoleDeps) {
    const { clock } = deps;
    const { list, context } = identity;
    this.identity = identity;
    this.#deps = deps;
    this.dialer = new Dialer(
      { sender: 'seeder', trackers },
      { list, context, passes: () => this.#passes, plain: deps.send, clock },
    );
    this.#trackers = new TrackerClient(
      { trackers, timeoutMs: limits.requestTimeoutMs },
      { ...deps, send: this.dialer.send, identity: new ClusterIdentity() },
    );
    this.#passes = new Passes({
      trackers: this.#trackers,
      list,
      clock,
      // The leader issues a certificate to a node that reports none.
      certified: () => (identity.hasOutdatedCertificate ? 0 : identity.issuerSecretNumber),
      onPass: ({ own }) => own?.certificate !== undefined && identity.setCertificate(own.certificate),
    });
  }

  /**
   * `joined` resolves when the node is on the list, and rejects if it never will be. `failed` resolves with the reason
   * when the process must exit.
   */
  run(node: Pick<JoinRequest, 'incarnation' | 'url'>): {
    readonly joined: Promise<void>;
    readonly failed: Promise<Error>;
  } {
    const joined = this.#ensureJoined(node);
    const failed = new Promise<Error>((resolve) => {
      joined
        .then(() => this.#renewLoop(node))
        .catch((error: unknown) => {
          if (!this.#closing.signal.aborted) resolve(error instanceof Error ? error : new Error(String(error)));
        });
    });
    return { joined, failed };
  }

  close(): void {
    this.#closing.abort(new OffshoreError('stopping'));
    this.#passes.close();
    this.dialer.close();
  }

  async refreshList(signal: AbortSignal): Promise<void> {
    await this.#passes.renew(signal);
  }

  isClosed(): boolean {
    return this.identity.isClosed;
  }

  async authenticate(credentials: Credentials): Promise<RouteCaller> {
    const firstAttempt = this.#callerOf(credentials);
    if (!(firstAttempt instanceof OffshoreError)) return firstAttempt;
    if (!this.isClosed()) return unauthenticatedCaller;
    // The caller may know of a newer list, or of a newer secret.
    await within(this.#closing.signal, limits.connectTimeoutMs, this.#deps.clock, (inner) =>
      this.#passes.renew(inner),
    ).catch(() => undefined);
    const caller = this.#callerOf(credentials);
    if (caller instanceof OffshoreError)
      throw this.#passes.cached === undefined ? new OffshoreError('starting') : caller;
    return caller;
  }

  async #ensureJoined(node: Pick<JoinRequest, 'incarnation' | 'url'>): Promise<void> {
    const { signal } = this.#closing;
    while (!this.identity.isListed) {
      if (this.identity.invitation() === undefined) throw this.#notListedError();
      await this.#tryOrBackOff(() => this.#join(node, signal));
    }
  }

  /** Renews the pass until the node stops. Rejects if the node's key was revoked. */
  async #renewLoop(node: Pick<JoinRequest, 'incarnation' | 'url'>): Promise<void> {
    const { signal } = this.#closing;
    let hasReportedMove = false;
    while (!signal.aborted) {
      try {
        await this.#passes.renew(signal);
        // A seeder's address is updated when it registers.
        if (!hasReportedMove && isFrontendRole(this.identity.role) && this.identity.hasMovedTo(node.url)) {
          await this.identity.mustNotRunElsewhere(node.url);
          await this.#register(node, {}, signal);
          hasReportedMove = true;
          // The next pass brings a certificate for the new address.
          continue;
        }
        if (this.identity.invitation() !== undefined) this.identity.deleteInvitation();
        await sleep(limits.passRenewMs, this.#deps.clock, signal);
      } catch (error) {
        if (signal.aborted) return;
        if (!isOffshoreError(error) || error.code === 'member-removed' || error.code === 'already-running') throw error;
        // Trackers restored from a backup may not know this node.
        if (error.code === 'permission-denied') await this.#join(node, signal).catch(() => undefined);
        await sleep(limits.heartbeatMs, this.#deps.clock, signal).catch(() => undefined);
      }
    }
  }

  #callerOf({ connection, header }: Credentials): RouteCaller | OffshoreError {
    const { peers, trust } = this.identity.list;
    const ticketHeader = header(headerNames.ticket);
    if (ticketHeader !== undefined) {
      const isTransportAllowed =
        connection.protocol === 'tls' || (trust.chunks === 'local' && /^(?:::ffff:)?127\./.test(connection.address));
      const ticket = isTransportAllowed ? this.#verifyTicket(ticketHeader) : undefined;
      return (ticket && this.#callerOfTicket(ticket)) ?? new OffshoreError('ticket-refused');
    }
    if (connection.protocol !== 'tls') return unauthenticatedCaller;
    const bearer = header(headerNames.key);
    if (bearer !== undefined) {
      const key = parseBearer(bearer);
      const row = this.#passes.cached?.own?.metricsKeys.find(({ id }) => id === key?.id);
      return key !== undefined && row !== undefined && matchesSecretHash(row.hash, key.secret)
        ? { parties: ['metrics'] }
        : new OffshoreError('key-refused');
    }
    const peer = connection.certificate === undefined ? undefined : peers.authenticate(connection.certificate);
    if (peer === undefined) return unauthenticatedCaller;
    if (peer.standing === 'listed' || peer.standing === 'vouched') return { parties: [peer.role], peer };
    return new OffshoreError('permission-denied', { hint: 'The key of this certificate is not on the list of nodes.' });
  }

  #verifyTicket(header: string): Ticket | undefined {
    const pass = this.#passes.cached;
    const own = pass?.own;
    if (pass === undefined || own === undefined) return undefined;
    if (this.#verified?.own !== own) this.#verified = { own, tickets: new Map() };
    const { tickets } = this.#verified;
    const ticket =
      tickets.get(header) ??
      readTicket(header, (day) => {
        const key = own.ticketKeys.find((each) => each.day === day)?.key;
        return key === undefined ? undefined : Buffer.from(key, 'hex');
      });
    if (ticket !== undefined && tickets.size < limits.verifiedTicketsMax) tickets.set(header, ticket);
    const age = own.age + Math.min(limits.ageExtrapolatedMsMax, this.#deps.clock.monotonicMs() - pass.requestedMs);
    return ticket !== undefined && age < ticket.ends ? ticket : undefined;
  }

  #callerOfTicket({ party, name, key, chunks }: Ticket): RouteCaller | undefined {
    if (party !== 'seeder') return { parties: party === 'link' ? ['link'] : partiesOf[party], user: name, chunks };
    const peer = this.identity.list.peers.findByKey(key);
    return peer.standing === 'listed' ? { parties: ['seeder'], peer } : undefined;
  }

  async #join(node: Pick<JoinRequest, 'incarnation' | 'url'>, signal: AbortSignal): Promise<void> {
    const { identity } = this;
    const invitation = identity.invitation();
    if (invitation === undefined) return;
    identity.list.adoptAuthority(invitation.authority);
    await this.#register(node, { token: invitation.token }, signal);
    identity.deleteInvitation();
  }

  /** A listed node needs no token, and updates its address this way. */
  async #register(
    { incarnation, url }: Pick<JoinRequest, 'incarnation' | 'url'>,
    admission: Pick<JoinRequest, 'token'>,
    signal: AbortSignal,
  ): Promise<void> {
    const { role, name, list } = this.identity;
    const request: JoinRequest = { role, name: name as NodeName, incarnation, url, ...admission };
    list.update((await this.#trackers.ask('joinNode', request, joinAnswer, signal)).trust);
  }

  async #tryOrBackOff(attempt: () => Promise<void>): Promise<void> {
    const { signal } = this.#closing;
    try {
      await attempt();
    } catch (error) {
      if (
        signal.aborted ||
        !isOffshoreError(error) ||
        (error.row.retry === 'never' && error.code !== 'no-tracker' && error.code !== 'no-secret')
      )
        throw error;
      this.#deps.log.warn('tracker.unreachable', { url: this.#trackers.trackers.join(','), ...errorFields(error) });
      await sleep(limits.heartbeatMs, this.#deps.clock, signal);
    }
  }

  #notListedError(): OffshoreError {
    const { role, name, key, list } = this.identity;
    if (list.peers.findByKey(key).standing === 'removed') return new OffshoreError('member-removed', { name });
    return new OffshoreError(
      'invitation-refused',
      { hint: `Ask root for an invitation: offshore invite ${role} ${name}` },
      { message: 'This node has not joined the cluster and has no invitation' },
    );
  }
}
