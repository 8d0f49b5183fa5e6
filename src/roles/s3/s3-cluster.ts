// The cluster for an S3 role: its own requests to the trackers, and one client for each user that it acts for.

import { orAborted } from '../../async/abort.ts';
import { Coalesce } from '../../async/coalesce.ts';
import { within } from '../../async/deadline.ts';
import type { Clock } from '../../base/clock.ts';
import { memoizeLast3 } from '../../base/memoize-last.ts';
import { limits } from '../../base/limits.ts';
import { explainOldLeader } from '../../client/admin/account-admin.ts';
import { createServingClient } from '../../client/offshore-client.ts';
import type { ServingFiles } from '../../client/shared/serving-files.ts';
import type { ChunkHasher } from '../../erasure/chunk-hasher.ts';
import type { EncryptionCoverage } from '../../model/encryption.ts';
import { sha256Of } from '../../platform/node-crypto.ts';
import { usersAnswer } from '../../protocol/access-api.ts';
import { headerNames } from '../../protocol/headers.ts';
import { type S3Place, type S3Ticket, type S3TicketRequest, s3Place, s3TicketAnswer } from '../../protocol/s3-api.ts';
import type { Send } from '../../protocol/send.ts';
import { webhooksAnswer } from '../../protocol/webhook-api.ts';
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
import { type BatchRoute, batchRoute } from '../../client/shared/shared-batches.ts';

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
  readonly #batches: BatchRoute;
  readonly #lookupCache = new KeyLookupCache(limits.s3LookupCacheBytes);
  readonly #usersFetch = new Coalesce<'users', void>();
  #users = { names: new Map<number, string>(), atMs: Number.NEGATIVE_INFINITY };

  constructor({ trackers }: { readonly trackers: readonly string[] }, deps: S3ClusterDeps) {
    this.#urls = trackers;
    this.#deps = deps;
    this.#trackers = this.#createTrackerClient(deps.access.dialer.send);
    this.#batches = batchRoute('mediatedBatches', { trackers: this.#trackers, clock: deps.clock });
  }

  async ticket(request: S3TicketRequest, signal: AbortSignal): Promise<S3Ticket | undefined> {
    await this.#deps.provisioned;
    return (await this.#trackers.query('s3Ticket', request, s3TicketAnswer, signal)).ticket;
  }

  /** Whether a linearizable read succeeds promptly. Concurrent probes share one. */
  hasLeader(signal: AbortSignal): Promise<boolean> {
    const probe = async (inner: AbortSignal): Promise<void> => {
      await orAborted(Promise.resolve(this.#deps.provisioned), inner);
      await this.#fetchUsers(inner);
    };
    return within(signal, limits.nodeProbeMsMax, this.#deps.clock, probe).then(
      () => true,
      () => false,
    );
  }

  bucket(name: string, signal: AbortSignal): Promise<S3Place> {
    return this.#trackers.read('s3Place', { bucket: name }, s3Place, signal);
  }

  encrypted(): EncryptionCoverage {
    return this.#deps.access.identity.list.trust.encryption?.coverage ?? 'none';
  }

  refreshEncryption(signal: AbortSignal): Promise<void> {
    return this.#deps.access.refreshList(signal);
  }

  async webhookNames(signal: AbortSignal): Promise<readonly string[]> {
    return (
      await this.#trackers.read('webhooks', {}, webhooksAnswer, signal, 'lead').catch(explainOldLeader)
    ).webhooks.map(({ name }) => name);
  }

  /** A user's name and uid never change, so only an unknown uid causes a request. */
  async userName(uid: number, signal: AbortSignal): Promise<string> {
    const { clock } = this.#deps;
    if (!this.#users.names.has(uid) && clock.monotonicMs() - this.#users.atMs > limits.s3InfoCacheMs)
      await this.#fetchUsers(signal);
    return this.#users.names.get(uid) ?? String(uid);
  }

  acquire({ as, bucket, proof, user = '' }: S3Identity): { readonly client: S3Client; readonly release: () => void } {
    return this.#clients.acquire(credentialOf(as, bucket ?? 0, proof ?? '-'), user);
  }

  close(): Promise<void> {
    return this.#clients.close();
  }

  #fetchUsers(signal: AbortSignal): Promise<void> {
    return this.#usersFetch.run('users', signal, async (inner) => {
      const { users } = await this.#trackers.read('users', {}, usersAnswer, inner);
      this.#users = {
        names: new Map(users.map((user) => [user.uid, user.name])),
        atMs: this.#deps.clock.monotonicMs(),
      };
    });
  }

  #createClient(credential: string): S3Client & { close(): Promise<void> } {
    const {
      access: { identity },
      clock,
      rng,
      hasher,
      log,
      localUrls,
    } = this.#deps;
    const trackers = this.#urls;
    const send = clientSend(
      { trackers, credential: { [headerNames.s3]: credential } },
      { list: identity.list, context: identity.context, plain: this.#deps.send, clock, rng },
    );
    const mediation = { route: this.#batches, credential: { header: headerNames.s3, value: credential } };
    const files = createServingClient(
      { trackers },
      { send, clock, rng, hasher, sha256: sha256Of, log, localUrls, mediation },
    );
    return {
      ...s3ClientOf(files, { clock, cache: this.#lookupCache }),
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

export function s3ClientOf(
  files: ServingFiles,
  deps: { readonly clock: Clock; readonly cache: KeyLookupCache },
): S3Client {
  const trackers = files.trackerClient;
  const [lookups, listings] = [new KeyLookupBatcher({ ...deps, trackers }), new ListingBatcher({ ...deps, trackers })];
  return {
    files,
    lookUp: (query, signal) => lookups.find(query, signal),
    listKeys: (query, signal) => listings.list(query, signal),
  };
}
