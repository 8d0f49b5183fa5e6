// The cluster for an S3 role: its own requests to the trackers, and one client for each user that it acts for.

import { Coalesce } from '../../async/coalesce.ts';
import { memoizeLast3 } from '../../base/memoize-last.ts';
import { limits } from '../../base/limits.ts';
import { createServingClient } from '../../client/offshore-client.ts';
import { RecentBodies } from '../../client/shared/recent-bodies.ts';
import type { ChunkHasher } from '../../erasure/chunk-hasher.ts';
import { sha256Of } from '../../platform/node-crypto.ts';
import { usersAnswer } from '../../protocol/access-api.ts';
import { headerNames } from '../../protocol/headers.ts';
import { type S3Place, type S3Ticket, type S3TicketRequest, s3Place, s3TicketAnswer } from '../../protocol/s3-api.ts';
import type { Send } from '../../protocol/send.ts';
import { ClusterIdentity } from '../../rpc/cluster-identity.ts';
import { TrackerClient } from '../../rpc/tracker-client.ts';
import type { S3Identity, S3Client, S3Cluster } from '../../s3/cluster.ts';
import { ClientPool } from '../access/client-pool.ts';
import { clientSend } from '../access/client-send.ts';
import type { NodeAccess } from '../access/node-access.ts';
import type { RoleDeps } from '../role.ts';
import { KeyLookupCache } from './lookup-cache.ts';
import { ListingBatcher } from './listing-batcher.ts';
import { KeyLookupBatcher } from './lookup-batcher.ts';

interface S3ClusterDeps extends RoleDeps {
  readonly access: NodeAccess;
  readonly hasher: ChunkHasher;
}

const credentialOf = memoizeLast3((as: string, bucket: number, proof: string) => `${as} ${bucket} ${proof}`);

export class ClusterForS3 implements S3Cluster {
  readonly #urls: readonly string[];
  readonly #deps: S3ClusterDeps;
  readonly #trackers: TrackerClient;
  readonly #clients = new ClientPool({ create: (credential) => this.#createClient(credential) });
  readonly #recentBodies: RecentBodies;
  readonly #lookupCache = new KeyLookupCache(limits.s3LookupCacheBytes);
  readonly #usersFetch = new Coalesce<'users', void>();
  #users = { names: new Map<number, string>(), atMs: Number.NEGATIVE_INFINITY };

  constructor({ trackers }: { readonly trackers: readonly string[] }, deps: S3ClusterDeps) {
    this.#urls = trackers;
    this.#deps = deps;
    this.#recentBodies = new RecentBodies(deps);
    this.#trackers = this.#createTrackerClient(deps.access.dialer.send);
  }

  async ticket(request: S3TicketRequest, signal: AbortSignal): Promise<S3Ticket | undefined> {
    return (await this.#trackers.ask('s3Ticket', request, s3TicketAnswer, signal)).ticket;
  }

  bucket(name: string, signal: AbortSignal): Promise<S3Place> {
    return this.#trackers.read('s3Place', { bucket: name }, s3Place, signal);
  }

  /** A user's name and uid never change, so only an unknown uid causes a request. */
  async userName(uid: number, signal: AbortSignal): Promise<string> {
    const { clock } = this.#deps;
    if (!this.#users.names.has(uid) && clock.monotonicMs() - this.#users.atMs > limits.s3InfoCacheMs) {
      await this.#usersFetch.run('users', signal, async (inner) => {
        const { users } = await this.#trackers.read('users', {}, usersAnswer, inner);
        this.#users = { names: new Map(users.map((user) => [user.uid, user.name])), atMs: clock.monotonicMs() };
      });
    }
    return this.#users.names.get(uid) ?? String(uid);
  }

  acquire({ as, bucket, proof, user = '' }: S3Identity): { readonly client: S3Client; readonly release: () => void } {
    return this.#clients.acquire(credentialOf(as, bucket ?? 0, proof ?? '-'), user);
  }

  close(): Promise<void> {
    return this.#clients.close();
  }

  #createClient(credential: string): S3Client & { close(): Promise<void> } {
    const {
      access: { identity },
      clock,
      rng,
      hasher,
      log,
    } = this.#deps;
    const trackers = this.#urls;
    const send = clientSend(
      { trackers, credential: { [headerNames.s3]: credential } },
      { list: identity.list, context: identity.context, plain: this.#deps.send, clock, rng },
    );
    const files = createServingClient(
      { trackers },
      { send, clock, rng, hasher, sha256: sha256Of, log, recentBodies: this.#recentBodies },
    );
    const userTrackers = files.trackerClient;
    const lookups = new KeyLookupBatcher({ trackers: userTrackers, clock, cache: this.#lookupCache });
    const listings = new ListingBatcher({ trackers: userTrackers, clock });
    return {
      files,
      lookUp: (query, signal) => lookups.find(query, signal),
      listKeys: (query, signal) => listings.list(query, signal),
      close: () => files.close().finally(() => send.close()),
    };
  }

  #createTrackerClient(send: Send): TrackerClient {
    return new TrackerClient(
      { trackers: this.#urls, timeoutMs: limits.requestTimeoutMs },
      { ...this.#deps, send, identity: new ClusterIdentity() },
    );
  }
}
