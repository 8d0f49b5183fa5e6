// Authenticates a tracker's callers: a user by key, a gateway that acts for a link, or a node by certificate. Every
// request is checked against the current state, so a revoked key is refused at once. Credentials are accepted only over
// TLS.

import type { Clock } from '../../../base/clock.ts';
import { isOffshoreError, OffshoreError } from '../../../base/errors.ts';
import type { WallMillis, Ino } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import { LruCache } from '../../../base/lru-cache.ts';
import type { Asker, Moment } from '../../../model/access.ts';
import { isAlmighty, isOperator } from '../../../model/permission.ts';
import { headerNames } from '../../../protocol/headers.ts';
import { isSecretOf, parseBearer } from '../../../security/key-pair.ts';
import { type LinkToken, parseLinkToken } from '../../../security/link-token.ts';
import type { Peer } from '../../../security/peers.ts';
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
import type { MetaMachine } from '../../../storage/meta/machine.ts';
import type { PeerList } from '../../access/peer-list.ts';
import { type Caller, type Gate, type Knock, partiesOf, stranger } from '../../http/gate.ts';
import { metaMachine, type TrackerRaft } from '../tracker-raft.ts';
import { KnownCallers } from './known-callers.ts';
import type { S3Secrets } from './s3-secrets.ts';

export interface TrackerGateDeps {
  readonly raft: Pick<TrackerRaft, 'machine' | 'readBarrier' | 'status'>;
  /** Absent if the tracker has no secret. */
  readonly list: Pick<PeerList, 'peers' | 'trust'> | undefined;
  readonly s3Secrets: Pick<S3Secrets, 'keyOf'>;
  readonly clock: Clock;
  /** Called for a key or link whose last use is not recorded yet. */
  readonly used: (credential: Asker) => void;
}

export class TrackerGate implements Gate {
  readonly #deps: TrackerGateDeps;
  /** The time of each address's last keyless request. */
  readonly #keyless = new LruCache<string, number>(limits.keylessClientsMax);
  /** The keys and the links of each user whose use was queued since `sinceMs`. */
  #uses = { sinceMs: 0, ids: new Map<string, Set<string>>() };
  readonly #signers: KnownCallers;
  readonly #bearers: KnownCallers;

  constructor(deps: TrackerGateDeps) {
    this.#deps = deps;
    this.#signers = new KnownCallers(deps);
    this.#bearers = new KnownCallers(deps);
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

  identify(knock: Knock): Caller | Promise<Caller> {
    return knock.connection.protocol === 'tls' ? (this.#callerOf(knock) ?? this.#identifyNew(knock)) : stranger;
  }

  /** A key or node may be so new that this tracker has not applied its entry yet. */
  async #identifyNew(knock: Knock): Promise<Caller> {
    await this.#deps.raft.readBarrier(new AbortController().signal);
    if (this.fact() === undefined && this.isClosed()) throw new OffshoreError('starting');
    const caller = this.#callerOf(knock);
    if (caller !== undefined) return caller;
    if ((knock.header(headerNames.key) ?? knock.header(headerNames.s3)) !== undefined)
      throw new OffshoreError('key-refused');
    if (knock.header(headerNames.link) !== undefined) throw new OffshoreError('link-over');
    return stranger;
  }

  /** Verifies the token's secret and returns the link's row. Throws `link-over` and `link-refused`. */
  mustLink(rows: Rows, { id, secret }: LinkToken, now: Moment): LinkRow {
    const link = liveLink(rows, id, now);
    if (link === undefined) throw new OffshoreError('link-over');
    if (!isSecretOf(link.hash, secret)) throw new OffshoreError('link-refused');
    this.#noteUse({ kind: 'link', id }, link);
    return link;
  }

  /** Undefined when the credential is unknown here. */
  #callerOf({ connection: { certificate }, header }: Knock): Caller | undefined {
    const bearer = header(headerNames.key);
    const peer = certificate === undefined ? undefined : this.#deps.list?.peers.judge(certificate);
    if (bearer !== undefined) {
      const user = this.#user(bearer, header(headerNames.as));
      return user && peer?.standing === 'listed' && peer.role === 'gateway' ? { ...user, isMediated: true } : user;
    }
    if (peer === undefined) return stranger;
    if (peer.standing === 'unknown') return undefined;
    if (peer.standing === 'removed') throw new OffshoreError('member-removed', { name: peer.name });
    const forS3 = header(headerNames.s3);
    if (forS3 !== undefined) return this.#knownS3(forS3, peer);
    const token = header(headerNames.link);
    return token === undefined ? { parties: [peer.role], peer } : this.#link(parseLinkToken(token), peer);
  }

  #user(bearer: string, as: string | undefined): Caller | undefined {
    const machine = this.#machine();
    const known = machine && as === undefined ? this.#bearers.get(machine, bearer) : undefined;
    if (known !== undefined) return known;
    const key = parseBearer(bearer);
    if (key === undefined) throw new OffshoreError('key-refused');
    if (as !== undefined && !/^\d{1,10}$/.test(as))
      throw new OffshoreError('bad-request', { field: headerNames.as, problem: 'must be a numeric uid' });
    const rows = machine?.rows;
    if (rows?.get(keyTable, key.id) === undefined) return undefined;
    const now = this.#now();
    const row = liveKey(rows, key.id, now);
    if (row === undefined || !isSecretOf(row.hash, key.secret)) throw new OffshoreError('key-refused');
    // The user may just have been re-enabled, in an entry that this tracker has not applied yet.
    if (rows.get(userTable, row.user)?.state !== 'on') return undefined;
    this.#noteUse({ kind: 'key', id: key.id }, row);
    if (row.use === 'metrics') return { parties: ['metrics'] };
    const by: Asker = { kind: 'key', id: key.id, ...(as === undefined ? {} : { as: Number(as) }) };
    const actor = mustActor(rows, by, now);
    const parties = partiesOf[isAlmighty(actor) ? 'root' : isOperator(actor) ? 'operator' : 'user'];
    const caller = { parties, user: actor.name, by, actor };
    // Keys with an expiry are not cached, so that they are refused as soon as they expire.
    if (as === undefined && row.ends === undefined) this.#bearers.set(bearer, caller);
    return caller;
  }

  #link(token: LinkToken | undefined, peer: Exclude<Peer, { readonly standing: 'unknown' }>): Caller | undefined {
    if (token === undefined || peer.role !== 'gateway') throw new OffshoreError('link-refused');
    const rows = this.#rows();
    if (rows?.get(linkTable, token.id) === undefined) return undefined;
    this.mustLink(rows, token, this.#now());
    const by: Asker = { kind: 'link', id: token.id };
    const actor = mustActor(rows, by, this.#now());
    return { parties: ['link'], user: actor.name, by, actor, isMediated: true };
  }

  #knownS3(credential: string, peer: Exclude<Peer, { readonly standing: 'unknown' }>): Caller | undefined {
    const machine = this.#machine();
    if (machine === undefined || peer.role !== 's3' || !/^caller 0 [A-Z2-7]/.test(credential))
      return this.#s3(credential, peer);
    const caller = this.#signers.get(machine, credential) ?? this.#s3(credential, peer);
    if (caller !== undefined) this.#signers.set(credential, caller);
    return caller;
  }

  /** Parses `AS BUCKET PROOF`, where 0 means no bucket and `-` an unsigned request. */
  #s3(credential: string, peer: Exclude<Peer, { readonly standing: 'unknown' }>): Caller | undefined {
    const [, as, bucket, proof = ''] = /^(caller|owner) (\d{1,15}) (\S+)$/.exec(credential) ?? [];
    if ((as !== 'caller' && as !== 'owner') || peer.role !== 's3') throw new OffshoreError('key-refused');
    const [rows, now] = [this.#rows(), this.#now()];
    const id = proof === '-' ? '' : rows && this.#deps.s3Secrets.keyOf(rows, proof, now.wallMs);
    if (rows === undefined || id === undefined) return undefined;
    const by: Asker = { kind: 's3', id, as, ...(bucket === '0' ? {} : { bucket: Number(bucket) as Ino }) };
    try {
      const actor = mustActor(rows, by, now);
      if (id !== '') this.#noteUse({ kind: 'key', id }, rows.get(keyTable, id));
      return { parties: ['s3-user'], user: actor.name, by, actor, isMediated: true };
    } catch (error) {
      // This tracker may not have applied the policy, or the bucket, yet.
      if (isOffshoreError(error) && error.row.status < 500) return undefined;
      throw error;
    }
  }

  /** Each user has a share of the queue, because a browser key expires if its uses are never recorded. */
  #noteUse(credential: Asker, row: Pick<LinkRow, 'user' | 'usedMs'> | undefined): void {
    const { clock, used } = this.#deps;
    if (row === undefined || (row.usedMs !== undefined && Math.abs(clock.wallMs() - row.usedMs) <= limits.useNotedMs))
      return;
    if (clock.monotonicMs() - this.#uses.sinceMs > limits.useWindowMs)
      this.#uses = { sinceMs: clock.monotonicMs(), ids: new Map() };
    const share = `${credential.kind} ${row.user}`;
    const ids = this.#uses.ids.get(share) ?? new Set();
    if (ids.size >= limits.usesPerUserMax) return;
    this.#uses.ids.set(share, ids.add(credential.id));
    used(credential);
  }

  #now(): Moment {
    return { age: metaMachine(this.#deps.raft).clusterAge(), wallMs: this.#deps.clock.wallMs() as WallMillis };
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
