// What a seeder asks the trackers for, as a port of this role: the duties depend on it and not on how leaders are found.

import type { ChunkId, Incarnation, LogIndex, SeederId } from '../../base/ids.ts';
import type { ChunkVerdict, LiveListing } from '../../model/feed.ts';
import type { Layout } from '../../model/layout.ts';
import type { StraysRequest, VerdictsRequest } from '../../protocol/collection-api.ts';
import type { WrappingKeysAnswer } from '../../protocol/encryption-api.ts';
import type { HeartbeatAnswer, HeartbeatRequest, RegisterAnswer, RegisterRequest } from '../../protocol/heartbeat-api.ts';
import type { FeedAnswer, SlicesAnswer } from '../../protocol/inventory-api.ts';

/** Every call is linearizable and tries the trackers in turn until `signal` ends it. */
export interface Trackers {
  register(request: RegisterRequest, signal: AbortSignal): Promise<RegisterAnswer>;
  wrappingKeys(signal: AbortSignal): Promise<WrappingKeysAnswer>;
  heartbeat(request: HeartbeatRequest, signal: AbortSignal): Promise<HeartbeatAnswer>;
  signOut(request: { readonly seeder: SeederId; readonly incarnation: Incarnation }, signal: AbortSignal): Promise<void>;
  layout(signal: AbortSignal): Promise<{ readonly index: LogIndex; readonly layout: Layout }>;
  /** How far the log is; `known` is the layout version that need not be sent again. */
  index(known: LogIndex, signal: AbortSignal): Promise<LogIndex>;
  /** Throws `pruned` when events after `after` are gone. With `known`, a version of the layout, the answer waits a while for an event or a newer layout. */
  feed(request: { readonly seeder: SeederId; readonly after: LogIndex; readonly known?: LogIndex }, signal: AbortSignal): Promise<FeedAnswer>;
  /** One a chunk, in order. */
  verdicts(request: VerdictsRequest, signal: AbortSignal): Promise<readonly ChunkVerdict[]>;
  strays(request: StraysRequest, signal: AbortSignal): Promise<void>;
  /** As of one index. */
  slices(request: { readonly storageClass: string; readonly partition: number }, signal: AbortSignal): Promise<SlicesAnswer>;
  live(request: { readonly storageClass: string; readonly partition: number; readonly through: number; readonly of?: number; readonly after?: ChunkId }, signal: AbortSignal): Promise<LiveListing>;
}
