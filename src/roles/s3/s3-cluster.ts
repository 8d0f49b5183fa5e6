// The cluster for an S3 role: its own requests to the trackers, and one client for each user that it acts for.

import { Coalesce } from '../../async/coalesce.ts';
import { withLastResultOf3 } from '../../base/last-result.ts';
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
import type { Acting, S3Client, S3Cluster } from '../../s3/cluster.ts';
import { ClientPool } from '../access/client-pool.ts';
import { clientSend } from '../access/client-send.ts';
import type { NodeAccess } from '../access/node-access.ts';
import type { RoleDeps } from '../role.ts';
import { PlaceCache } from './place-cache.ts';
import { SharedPages } from './shared-pages.ts';
import { SharedPlaces } from './shared-places.ts';

interface S3ClusterDeps extends RoleDeps {
  readonly access: NodeAccess;
  readonly hasher: ChunkHasher;
}

const credentialOf = withLastResultOf3((as: string, bucket: number, proof: string) => `${as} ${bucket} ${proof}`);

export class ClusterForS3 implements S3Cluster {
  readonly #urls: readonly string[];
  readonly #deps: S3ClusterDeps;
  readonly #trackers: TrackerClient;
  readonly #clients = new ClientPool({ make: (credential) => this.#make(credential) });
  readonly #recentBodies: RecentBodies;
  readonly #places = new PlaceCache(limits.s3PlaceCacheBytes);
  readonly #asking = new Coalesce<'users', void>();
  #users = { names: new Map<number, string>(), atMs: Number.NEGATIVE_INFINITY };

  constructor({ trackers }: { readonly trackers: readonly string[] }, deps: S3ClusterDeps) {
    this.#urls = trackers;
    this.#deps = deps;
    this.#recentBodies = new RecentBodies(deps);
    this.#trackers = this.#trackersOn(deps.access.dialer.send);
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
    if (!this.#users.names.has(uid) && clock.monotonicMs() - this.#users.atMs > limits.s3LookMsMax) {
      await this.#asking.run('users', signal, async (inner) => {
        const { users } = await this.#trackers.read('users', {}, usersAnswer, inner);
        this.#users = { names: new Map(users.map((user) => [user.uid, user.name])), atMs: clock.monotonicMs() };
      });
    }
    return this.#users.names.get(uid) ?? String(uid);
  }

  take({ as, bucket, proof, user = '' }: Acting): { readonly client: S3Client; readonly release: () => void } {
    return this.#clients.take(credentialOf(as, bucket ?? 0, proof ?? '-'), user);
  }

  close(): Promise<void> {
    return this.#clients.close();
  }

  #make(credential: string): S3Client & { close(): Promise<void> } {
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
    const own = files.trackerClient;
    const places = new SharedPlaces({ trackers: own, clock, cache: this.#places });
    const pages = new SharedPages({ trackers: own, clock });
    return {
      files,
      place: (query, signal) => places.find(query, signal),
      keys: (query, signal) => pages.list(query, signal),
      close: () => files.close().finally(() => send.close()),
    };
  }

  #trackersOn(send: Send): TrackerClient {
    return new TrackerClient(
      { trackers: this.#urls, timeoutMs: limits.requestTimeoutMs },
      { ...this.#deps, send, identity: new ClusterIdentity() },
    );
  }
}
