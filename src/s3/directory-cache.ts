// Caches the directories in which a user has just written or deleted a plain object. The next such request there skips
// the lookup of its key: the leader checks that the directories have not changed, which covers everything that
// authorized the request.

import type { Clock } from '../base/clock.ts';
import type { LogIndex } from '../base/ids.ts';
import { limits } from '../base/limits.ts';
import { FairCache } from '../base/fair-cache.ts';
import { isDeny } from '../model/bucket-policy/statements.ts';
import type { GroupedOperation, Outcome } from '../model/operation.ts';
import type { BatchRequest } from '../protocol/batch-api.ts';
import type { S3Client } from './cluster.ts';
import type { KeyState } from './core/key-state.ts';
import { isFolderMarker, namesOf } from './core/keys.ts';
import { statementsOf } from './core/policy.ts';
import type { S3Request } from './core/request.ts';
import type { S3Caller } from './sessions.ts';

interface CallContext {
  readonly request: Pick<S3Request, 'bucket' | 'key' | 'headers'>;
  readonly ticket: S3Caller | undefined;
  readonly id: string;
  readonly signal: AbortSignal;
}

/** The state that authorized an earlier request. */
interface AuthorizedState {
  readonly state: KeyState;
  readonly level: number;
  readonly storageClass: string;
  readonly isOwner: boolean;
  readonly isUnlimited: boolean;
}

export interface CachedS3Directory extends Pick<AuthorizedState, 'storageClass'>, Pick<KeyState, 'settings'> {
  readonly directories: NonNullable<BatchRequest['directories']>;
  readonly untilMs: number;
}

export class S3DirectoryCache {
  readonly #clock: Clock;
  readonly #entries = new FairCache<CachedS3Directory>({ entriesMax: limits.s3CachedDirectoriesMax });

  constructor({ clock }: { readonly clock: Clock }) {
    this.#clock = clock;
  }

  /** An entry expires only for PUT: its storage class can come from outside the directories that the leader checks. */
  find(call: CallContext, method: 'PUT' | 'DELETE'): CachedS3Directory | undefined {
    // A temporary key has its parent's proof, but its policy must see every request.
    if (call.ticket?.session?.policy !== undefined) return undefined;
    const directory = this.#entries.get(cacheKeyOf(call));
    const isUsable = directory !== undefined && (method === 'DELETE' || directory.untilMs > this.#clock.monotonicMs());
    return isUsable && !isFolderMarker(call.request.key) && !call.request.headers.has('x-amz-expected-bucket-owner')
      ? directory
      : undefined;
  }

  /**
   * Call this after a request that was authorized to write there. It is cached if the leader could accept it without a
   * lookup.
   */
  add(call: CallContext, { state, level, storageClass, isOwner, isUnlimited }: AuthorizedState): void {
    const { bucket, key, place, settings } = state;
    if (
      call.ticket === undefined ||
      level < 5 ||
      !isUnlimited ||
      settings.versioning !== undefined ||
      isFolderMarker(key)
    )
      return;
    // A policy may depend on anything in the request, and only a Deny binds the owner.
    if (statementsOf(settings.policy, bucket).some((each) => !isOwner || isDeny(each))) return;
    const depth = namesOf(key).length;
    const nodes = [place.bucket, ...place.way].slice(0, depth);
    if (nodes.length < depth || nodes.some(({ kind }) => kind !== 'directory')) return;
    const directories = nodes.map(({ ino, version }) => ({ ino, version }));
    const untilMs = this.#clock.monotonicMs() + limits.newFileClassMs;
    this.#entries.set(cacheKeyOf(call), { settings, storageClass, directories, untilMs }, call.ticket.user.name);
  }

  /** After a refusal, the request must look up its key to find the reason. */
  async run(
    call: CallContext,
    { client, directory }: { readonly client: S3Client; readonly directory: CachedS3Directory },
    operation: Extract<GroupedOperation, { kind: 'publish' | 'remove' }>,
  ): Promise<Outcome | undefined> {
    const options = { directories: directory.directories, operationId: call.id, signal: call.signal };
    const outcome = await client.files.runPlain({ ...operation, expect: neverTrue }, options);
    if (outcome?.ok !== true) this.#entries.remove(cacheKeyOf(call));
    return outcome;
  }
}

const neverTrue = { kind: 'version', version: 0 as LogIndex } as const;

function cacheKeyOf({ ticket, request: { bucket, key } }: CallContext): string {
  return `${ticket?.proof} ${bucket}/${key.slice(0, key.lastIndexOf('/') + 1)}`;
}
