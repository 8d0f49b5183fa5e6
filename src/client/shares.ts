// Port: links by which people without this program read or write one path, through a gateway; and the cluster's implementation.

import { OffshoreError } from '../base/errors.ts';
import type { WallMillis } from '../base/ids.ts';
import type { OpenedShare, Share } from '../model/share.ts';
import { makeShareAnswer, type MakeShareRequest, openShareAnswer, type OpenShareRequest } from '../protocol/share-api.ts';
import { empty } from '../protocol/schema/values.ts';
import type { TrackerClient } from '../rpc/tracker-client.ts';

export interface SharedLink {
  /** What gateways take (`shareUrl` makes a URL of it). Whoever has it may do what it allows. */
  readonly token: string;
  /** By which it is listed and ended; absent in an open cluster. */
  readonly id?: string;
  readonly endsMs: WallMillis;
  /** Base URL of a gateway; absent when the cluster knows none. */
  readonly gateway?: string;
}

export interface Shares {
  make(share: Share, lastsMs: number, signal: AbortSignal, password?: string): Promise<SharedLink>;
  /** What the token allows now. Throws `link-refused`, `link-over`, and `not-found` while its path leads elsewhere than it was created for. */
  open(token: string, signal: AbortSignal): Promise<OpenedShare>;
  /** No link works any more. */
  revokeAll(signal: AbortSignal): Promise<void>;
}

export class ClusterShares implements Shares {
  readonly #trackers: TrackerClient;

  constructor(deps: { readonly trackers: TrackerClient }) {
    this.#trackers = deps.trackers;
  }

  async make(share: Share, lastsMs: number, signal: AbortSignal, password?: string): Promise<SharedLink> {
    const request: MakeShareRequest = { share, lastsMs, ...(password === undefined ? {} : { password }) };
    const { hasPassword, ...link } = (await this.#trackers.mutate('makeShare', request, makeShareAnswer, signal)).value;
    if (password !== undefined && hasPassword !== true) throw new OffshoreError('version-unsupported', {}, { message: 'Passwords on links require newer trackers' });
    return link;
  }

  async open(token: string, signal: AbortSignal): Promise<OpenedShare> {
    return (await this.#trackers.mutate('openShare', { token } satisfies OpenShareRequest, openShareAnswer, signal)).value.share;
  }

  async revokeAll(signal: AbortSignal): Promise<void> {
    await this.#trackers.mutate('revokeShares', {}, empty, signal);
  }
}
