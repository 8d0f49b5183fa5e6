// Keeps a tracker's key shares current and on every other tracker. Whenever the power fails, disk.key has a wrapping
// whose share the others hold: the first share is sent before disk.key exists, and an old pair is dropped only after
// every tracker has confirmed the new one.

import { toHex } from '../../../base/bytes.ts';
import { ignoreOffshoreError, OffshoreError } from '../../../base/errors.ts';
import { limits } from '../../../base/limits.ts';
import type { TrustedNode } from '../../../model/access.ts';
import type { StoreKeyShareRequest } from '../../../protocol/encryption-api.ts';
import { headerNames, jsonType } from '../../../protocol/headers.ts';
import { encodeJson } from '../../../protocol/json-body.ts';
import { pathTo } from '../../../protocol/routes.ts';
import type { RaftStatus } from '../../../raft/driver/raft-status.ts';
import { sendWithin } from '../../../rpc/send-within.ts';
import type { RoleDeps } from '../../role.ts';
import type { TrackerIdentity } from '../access/tracker-identity.ts';
import { type SharePair, type UnlockFile, wrappingKeyOf } from './key-shares.ts';
import { otherTrackersOf, type TrackerLock } from './tracker-lock.ts';

export interface ShareDistributorDeps extends Pick<RoleDeps, 'send' | 'clock'> {
  readonly lock: TrackerLock;
  readonly identity: TrackerIdentity;
  readonly drawSecret: () => string;
}

export const lacksSecondPartText =
  'A single tracker needs --unlock-file, or it cannot start without a person. Add that option, or another tracker';

export class ShareDistributor {
  readonly #deps: ShareDistributorDeps;
  /** By holder: the last request that it confirmed. */
  readonly #confirmed = new Map<string, string>();
  /** The pair that is distributed before disk.key exists. */
  #firstPair: SharePair | undefined;

  constructor(deps: ShareDistributorDeps) {
    this.#deps = deps;
  }

  /** Makes the next round send every share again, in case a holder has lost its file. */
  forgetConfirmations(): void {
    this.#confirmed.clear();
  }

  /** Creates disk.key if there is none. Throws if a tracker still lacks the share. `members` is empty for a new tracker. */
  async distribute(
    generation: number,
    { id, members, voters }: Pick<RaftStatus, 'id' | 'members' | 'voters'>,
    signal: AbortSignal,
  ): Promise<void> {
    const { lock, identity, drawSecret } = this.#deps;
    const file = await lock.unlockFile();
    const isSelfSufficient = file !== undefined && voters.length === 1 && voters[0] === id;
    const holders = isSelfSufficient ? [] : otherTrackersOf(identity.node);
    if (holders.length === 0 && voters.length > 1) throw unconfirmedError([]);
    if (holders.length === 0 && !isSelfSufficient)
      throw new OffshoreError('disk-key-missing', {}, { message: lacksSecondPartText });
    const pair = await this.#currentPair(generation, file, isSelfSufficient ? 'alone' : 'shared');
    const unconfirmed = await this.#send(pair, holders, signal);
    if (lock.keys === undefined) {
      const isHeldBy = ({ incarnation }: { readonly incarnation: string }): boolean =>
        holders.some((holder) => holder.incarnation === incarnation && !unconfirmed.includes(holder));
      // A new tracker may be replacing one that will never respond.
      const isSafe =
        isSelfSufficient || (holders.some(isHeldBy) && members.every((member) => member.id === id || isHeldBy(member)));
      if (!isSafe) throw unconfirmedError(unconfirmed);
      await lock.save({
        generation,
        diskKeys: [drawSecret()],
        pairs: [pair],
        exposedId: undefined,
        recoveryKey: undefined,
      });
    } else if (unconfirmed.length === 0 && lock.keys.pairs.length > 1) {
      await lock.save({ ...lock.keys, pairs: [pair] });
      unconfirmed.push(...(await this.#send(pair, holders, signal)));
    }
    if (unconfirmed.length > 0) throw unconfirmedError(unconfirmed);
  }

  /** Removing a tracker replaces the pair, so that two disks which leave at different times do not fit together. */
  async #currentPair(generation: number, file: UnlockFile | undefined, mode: 'alone' | 'shared'): Promise<SharePair> {
    const { lock, identity, drawSecret } = this.#deps;
    const removed = identity.node.list.trust.nodes.filter(
      ({ role, state }) => role === 'tracker' && state === 'removed',
    );
    const unlockFile = file && { id: file.key.id, path: file.path };
    const purpose = JSON.stringify([generation, mode, unlockFile, removed.map(({ key }) => key.slice(0, 16))]);
    const last = lock.keys?.pairs.at(-1) ?? this.#firstPair;
    if (last?.purpose === purpose) return last;
    const shares = { ownShare: drawSecret(), peerShare: mode === 'alone' ? '' : drawSecret() };
    const pair = {
      ...shares,
      serial: (lock.keys?.pairs.at(-1)?.serial ?? 0) + 1,
      purpose,
      unlockFile,
      wrappingKey: toHex(wrappingKeyOf(shares, file).bytes),
    };
    if (lock.keys === undefined) this.#firstPair = pair;
    else await lock.save({ ...lock.keys, pairs: [...lock.keys.pairs, pair] });
    return pair;
  }

  /** Returns the holders that have not confirmed it. */
  async #send(
    { serial, peerShare: share }: SharePair,
    holders: readonly TrustedNode[],
    signal: AbortSignal,
  ): Promise<TrustedNode[]> {
    const keepFrom = this.#deps.lock.keys?.pairs[0]?.serial ?? serial;
    const isUnconfirmed = ({ key }: TrustedNode): boolean => this.#confirmed.get(key) !== `${share} ${keepFrom}`;
    await Promise.all(
      holders.filter(isUnconfirmed).map(async ({ key: holder, url: to }) => {
        const body = [encodeJson({ holder, serial, share, keepFrom } satisfies StoreKeyShareRequest)];
        const message = {
          to,
          method: 'POST',
          path: pathTo('storeKeyShare'),
          headers: { [headerNames.contentType]: jsonType },
          body,
        } as const;
        const response =
          to === ''
            ? undefined
            : await sendWithin(message, limits.trackerReadMs, this.#deps, signal).catch(ignoreOffshoreError);
        if (response?.status === 200) this.#confirmed.set(holder, `${share} ${keepFrom}`);
      }),
    );
    return holders.filter(isUnconfirmed);
  }
}

function unconfirmedError(holders: readonly TrustedNode[]): OffshoreError {
  return new OffshoreError(
    'unreachable',
    {},
    { message: `Its key share has not reached ${holders.map(({ name }) => name).join(' and ') || 'every tracker'}` },
  );
}
