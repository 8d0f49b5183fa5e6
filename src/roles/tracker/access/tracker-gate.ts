// Authenticates a tracker's callers: a user by key, a gateway that acts for a link, or a node by certificate. Every
// request is checked against the current state, so a revoked key is refused at once. Credentials are accepted only over
// TLS.

import type { Clock } from '../../../base/clock.ts';
import { isOffshoreError, OffshoreError } from '../../../base/errors.ts';
import type { Ino } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import { LruCache } from '../../../base/lru-cache.ts';
import type { Requester, LeaderTime } from '../../../model/access.ts';
import { isAdmin, isOperator, isUnrestrictedRoot } from '../../../model/permission.ts';
import { headerNames } from '../../../protocol/headers.ts';
import { matchesSecretHash, parseBearer } from '../../../security/key-pair.ts';
import { type LinkToken, parseLinkToken } from '../../../security/link-token.ts';
import type { PeerIdentity } from '../../../security/peers.ts';
import { liveKey, liveLink, mustActor } from '../../../storage/meta/core/access/actor.ts';
import {
  type AccessFact,
  accessFact,
  keyTable,
  type LinkRow,
  linkTable,
  userTable,
} from '../../../storage/meta/core/access/records.ts';
import type { Rows } from '../../../storage/meta/core/records/tables.ts';
import { timeRecordOf } from '../../../storage/meta/core/time/time-record.ts';
import { believedTime } from '../../../storage/meta/core/time/trusted-time.ts';
import type { MetaMachine } from '../../../storage/meta/machine.ts';
import type { PeerList } from '../../access/peer-list.ts';
import { type RouteCaller, type Gate, type Credentials, partiesOf, unauthenticatedCaller } from '../../http/gate.ts';
import { metaMachine, type TrackerRaft } from '../tracker-raft.ts';
import { CallerCache } from './caller-cache.ts';
import type { S3Secrets } from './s3-secrets.ts';

export interface TrackerGateDeps {
  readonly raft: Pick<TrackerRaft, 'machine' | 'readBarrier' | 'status'>;
  /** Absent if the tracker has no secret. */
  readonly list: Pick<PeerList, 'peers' | 'trust'> | undefined;
  readonly s3Secrets: Pick<S3Secrets, 'keyOf'>;
  readonly clock: Clock;
  /** Called for a key or link whose last use is not recorded yet. */
  readonly onUse: (credential: Requester) => void;
}

export class TrackerGate implements Gate {
  readonly #deps: TrackerGateDeps;
  /** The time of each address's last keyless request. */
  readonly #keyless = new LruCache<string, number>(limits.keylessClientsMax);
  /** The keys and the links of each user whose use was queued since `sinceMs`. */
  #uses = { sinceMs: 0, ids: new Map<string, Set<string>>() };
  readonly #s3Cache: CallerCache;
  readonly #bearerCache: CallerCache;

  constructor(deps: TrackerGateDeps) {
    this.#deps = deps;
    this.#s3Cache = new CallerCache(deps);
    this.#bearerCache = new CallerCache(deps);
  }

  /** As of this tracker's applied index; also undefined while it has no state. */
  fact(): AccessFact | undefined {
    return this.#rows()?.get(accessFact, 'only');
  }

  isClosed(): boolean {
    return this.#deps.list?.trust.access === 'closed' || this.fact()?.access === 'closed';
  }

  trustChanged(): number | undefined {
    return this.#deps.list?.trust.changed;
  }

  /** The number of addresses that made keyless file requests within the last hour. */
  keylessClients(): number {
    const sinceMs = this.#deps.clock.monotonicMs() - limits.keylessClientMs;
    return this.#keyless.entries().filter(([, atMs]) => atMs > sinceMs).length;
  }

  noteKeyless(address: string): void {
    this.#keyless.set(address, this.#deps.clock.monotonicMs());
  }

  authenticate(credentials: Credentials): RouteCaller | Promise<RouteCaller> {
    return credentials.connection.protocol === 'tls'
      ? (this.#callerOf(credentials) ?? this.#authenticateAfterBarrier(credentials))
      : unauthenticatedCaller;
  }

  /** A key or node may be so new that this tracker has not applied its entry yet. */
  async #authenticateAfterBarrier(credentials: Credentials): Promise<RouteCaller> {
    await this.#deps.raft.readBarrier(new AbortController().signal);
    if (this.fact() === undefined && this.isClosed()) throw new OffshoreError('starting');
    const caller = this.#callerOf(credentials);
    if (caller !== undefined) return caller;
    if ((credentials.header(headerNames.key) ?? credentials.header(headerNames.s3)) !== undefined)
      throw new OffshoreError('key-refused');
    if (credentials.header(headerNames.link) !== undefined) throw new OffshoreError('link-over');
    return unauthenticatedCaller;
  }

  /** Verifies the token's secret and returns the link's row. Throws `link-over` and `link-refused`. */
  mustLink(rows: Rows, { id, secret }: LinkToken, now: LeaderTime): LinkRow {
    const link = liveLink(rows, id, now);
    if (link === undefined) throw new OffshoreError('link-over');
    if (!matchesSecretHash(link.hash, secret)) throw new OffshoreError('link-refused');
    this.#recordUse({ kind: 'link', id }, link);
    return link;
  }

  /** Undefined when the credential is unknown here. */
  #callerOf({ connection: { certificate }, header }: Credentials): RouteCaller | undefined {
    const bearer = header(headerNames.key);
    const peer = certificate === undefined ? undefined : this.#deps.list?.peers.authenticate(certificate);
    if (bearer !== undefined) {
      const user = this.#authenticateUser(bearer, header(headerNames.as));
      return user && peer?.standing === 'listed' && peer.role === 'gateway' ? { ...user, isMediated: true } : user;
    }
    if (peer === undefined) return unauthenticatedCaller;
    if (peer.standing === 'unknown') return undefined;
    if (peer.standing === 'removed') throw new OffshoreError('member-removed', { name: peer.name });
    const s3Credential = header(headerNames.s3);
    if (s3Credential !== undefined) return this.#cachedS3Caller(s3Credential, peer);
    const token = header(headerNames.link);
    return token === undefined ? { parties: [peer.role], peer } : this.#authenticateLink(parseLinkToken(token), peer);
  }

  #authenticateUser(bearer: string, as: string | undefined): RouteCaller | undefined {
    if (as === 's3') return this.#authenticateImport(bearer);
    const machine = this.#machine();
    const cached = machine && as === undefined ? this.#bearerCache.get(machine, bearer) : undefined;
    if (cached !== undefined) return cached;
    const key = parseBearer(bearer);
    if (key === undefined) throw new OffshoreError('key-refused');
    if (as !== undefined && !/^\d{1,10}$/.test(as))
      throw new OffshoreError('bad-request', { field: headerNames.as, problem: 'must be a numeric uid' });
    const rows = machine?.rows;
    if (rows?.get(keyTable, key.id) === undefined) return undefined;
    const now = this.#now();
    const row = liveKey(rows, key.id, now);
    if (row === undefined || !matchesSecretHash(row.hash, key.secret)) throw new OffshoreError('key-refused');
    // The user may just have been re-enabled, in an entry that this tracker has not applied yet.
    if (rows.get(userTable, row.user)?.state !== 'on') return undefined;
    this.#recordUse({ kind: 'key', id: key.id }, row);
    if (row.use === 'metrics') return { parties: ['metrics'] };
    const by: Requester = { kind: 'key', id: key.id, ...(as === undefined ? {} : { as: Number(as) }) };
    const actor = mustActor(rows, by, now);
    const parties =
      partiesOf[
        isUnrestrictedRoot(actor) ? 'root' : isAdmin(actor) ? 'admin' : isOperator(actor) ? 'operator' : 'user'
      ];
    const caller = { parties, user: actor.name, by, actor };
    // Keys with an expiry are not cached, so that they are refused as soon as they expire.
    if (as === undefined && row.ends === undefined) this.#bearerCache.set(bearer, caller);
    return caller;
  }

  /** `s3 import` manages versions as an S3 role does. That gives root no new power, since root can invite such a role. */
  #authenticateImport(bearer: string): RouteCaller | undefined {
    const [caller, rows] = [this.#authenticateUser(bearer, undefined), this.#rows()];
    if (caller === undefined || rows === undefined) return undefined;
    if (caller.by === undefined || !caller.parties.includes('root'))
      throw new OffshoreError('permission-denied', { hint: 'Only root can import buckets.' });
    const by: Requester = { kind: 's3', id: caller.by.id, as: 'caller' };
    return { ...caller, parties: ['s3-user'], by, actor: mustActor(rows, by, this.#now()), isMediated: true };
  }

  #authenticateLink(
    token: LinkToken | undefined,
    peer: Exclude<PeerIdentity, { readonly standing: 'unknown' }>,
  ): RouteCaller | undefined {
    if (token === undefined || peer.role !== 'gateway') throw new OffshoreError('link-refused');
    const rows = this.#rows();
    if (rows?.get(linkTable, token.id) === undefined) return undefined;
    this.mustLink(rows, token, this.#now());
    const by: Requester = { kind: 'link', id: token.id };
    const actor = mustActor(rows, by, this.#now());
    return { parties: ['link'], user: actor.name, by, actor, isMediated: true };
  }

  #cachedS3Caller(
    credential: string,
    peer: Exclude<PeerIdentity, { readonly standing: 'unknown' }>,
  ): RouteCaller | undefined {
    const machine = this.#machine();
    if (machine === undefined || peer.role !== 's3' || !/^caller 0 [A-Z2-7]/.test(credential))
      return this.#authenticateS3(credential, peer);
    const caller = this.#s3Cache.get(machine, credential) ?? this.#authenticateS3(credential, peer);
    if (caller !== undefined) this.#s3Cache.set(credential, caller);
    return caller;
  }

  /** Parses `AS BUCKET PROOF`, where 0 means no bucket and `-` an unsigned request. */
  #authenticateS3(
    credential: string,
    peer: Exclude<PeerIdentity, { readonly standing: 'unknown' }>,
  ): RouteCaller | undefined {
    const [, as, bucket, proof = ''] = /^(caller|owner) (\d{1,15}) (\S+)$/.exec(credential) ?? [];
    if ((as !== 'caller' && as !== 'owner') || peer.role !== 's3') throw new OffshoreError('key-refused');
    const [rows, now] = [this.#rows(), this.#now()];
    const id = proof === '-' ? '' : rows && this.#deps.s3Secrets.keyOf(rows, proof, now.wallMs);
    if (rows === undefined || id === undefined) return undefined;
    const by: Requester = { kind: 's3', id, as, ...(bucket === '0' ? {} : { bucket: Number(bucket) as Ino }) };
    try {
      const actor = mustActor(rows, by, now);
      if (id !== '') this.#recordUse({ kind: 'key', id }, rows.get(keyTable, id));
      return { parties: ['s3-user'], user: actor.name, by, actor, isMediated: true };
    } catch (error) {
      // This tracker may not have applied the policy, or the bucket, yet.
      if (isOffshoreError(error) && error.row.status < 500) return undefined;
      throw error;
    }
  }

  /** Each user has a share of the queue, because a browser key expires if its uses are never recorded. */
  #recordUse(credential: Requester, row: Pick<LinkRow, 'user' | 'usedMs'> | undefined): void {
    const { clock, onUse } = this.#deps;
    if (
      row === undefined ||
      (row.usedMs !== undefined && Math.abs(clock.wallMs() - row.usedMs) <= limits.lastUseIntervalMs)
    )
      return;
    if (clock.monotonicMs() - this.#uses.sinceMs > limits.useWindowMs)
      this.#uses = { sinceMs: clock.monotonicMs(), ids: new Map() };
    const share = `${credential.kind} ${row.user}`;
    const ids = this.#uses.ids.get(share) ?? new Set();
    if (ids.size >= limits.usesPerUserMax) return;
    this.#uses.ids.set(share, ids.add(credential.id));
    onUse(credential);
  }

  #now(): LeaderTime {
    const machine = metaMachine(this.#deps.raft);
    return believedTime(timeRecordOf(machine.rows), { age: machine.clusterAge(), wallMs: this.#deps.clock.wallMs() });
  }

  #rows(): Rows | undefined {
    return this.#machine()?.rows;
  }

  #machine(): MetaMachine | undefined {
    try {
      return metaMachine(this.#deps.raft);
    } catch (error) {
      if (isOffshoreError(error)) return undefined;
      throw error;
    }
  }
}
