// A tracker's disk.key. A tracker that has one is locked until another tracker, its unlock file or `offshore unlock`
// supplies the missing part. A wrong or missing part changes nothing: the tracker says why it is waiting, and tries again.

import { resolve } from 'node:path';
import { ConditionWaiters } from '../../../async/condition-waiters.ts';
import { ignoreOffshoreError, isOffshoreError, messageOf, OffshoreError } from '../../../base/errors.ts';
import { limits } from '../../../base/limits.ts';
import type { TrackerOptions } from '../../../config/core/role-options.ts';
import { mustSucceed } from '../../../rpc/send-within.ts';
import type { TrustedNode } from '../../../model/access.ts';
import { keySharesAnswer } from '../../../protocol/encryption-api.ts';
import { pathTo } from '../../../protocol/routes.ts';
import { mustParse } from '../../../protocol/schema/matches-schema.ts';
import { sendWithin } from '../../../rpc/send-within.ts';
import type { DiskKey } from '../../../storage/encryption/cipher.ts';
import {
  diskKeyFile,
  openWrappings,
  readKeyFile,
  type Wrapping,
  writeKeyFile,
} from '../../../storage/encryption/key-file.ts';
import { recoveryKeyOf } from '../../access/lasting-keys.ts';
import { readFetchedSecret } from '../../access/secret-store.ts';
import type { FileIo } from '../../../storage/file-io.ts';
import type { NodeIdentity } from '../../access/node-identity.ts';
import type { RoleDeps } from '../../role.ts';
import type { TrackerIdentity } from '../access/tracker-identity.ts';
import { HeldShares } from './held-shares.ts';
import {
  diskKeysOf,
  openWithShares,
  readUnlockFile,
  type TrackerKeys,
  type UnlockFile,
  wrappingsOf,
} from './key-shares.ts';

export type TrackerLockOptions = Pick<
  TrackerOptions,
  'data' | 'peers' | 'advertise' | 'unlockFile' | 'restore' | 'found'
>;

export interface TrackerLockDeps extends Pick<RoleDeps, 'send' | 'clock' | 'log' | 'unlockSecret'> {
  readonly files: FileIo;
  readonly identity: TrackerIdentity;
}

const waitingForPeer = 'It needs another tracker to be running';

export class TrackerLock {
  readonly heldShares: HeldShares;
  readonly #options: TrackerLockOptions;
  readonly #deps: TrackerLockDeps;
  readonly #wrappings: readonly Wrapping[] | undefined;
  readonly #waiters: ConditionWaiters;
  #keys: TrackerKeys | undefined;
  /** Cached, so that a USB stick can be removed after the start. */
  #unlockFile: UnlockFile | undefined;
  #reason = waitingForPeer;

  static async open(options: TrackerLockOptions, deps: TrackerLockDeps): Promise<TrackerLock> {
    const { data, unlockFile } = options;
    if (unlockFile !== undefined && resolve(unlockFile).startsWith(`${resolve(data)}/`))
      throw new OffshoreError(
        'bad-option',
        {},
        { message: '--unlock-file cannot be in the data directory. Keep it on another device' },
      );
    const wrappings = await readKeyFile(diskKeyFile, data, deps.files);
    // This throws if the secrets are encrypted.
    if (wrappings === undefined) deps.identity.secrets.unlock([]);
    return new TrackerLock(options, deps, { wrappings, heldShares: await HeldShares.open(data, deps.files) });
  }

  private constructor(
    options: TrackerLockOptions,
    deps: TrackerLockDeps,
    found: { readonly wrappings: readonly Wrapping[] | undefined; readonly heldShares: HeldShares },
  ) {
    this.#options = options;
    this.#deps = deps;
    this.#wrappings = found.wrappings;
    this.heldShares = found.heldShares;
    this.#waiters = new ConditionWaiters(deps);
  }

  /** Undefined while the disk is locked or unencrypted. */
  get keys(): TrackerKeys | undefined {
    return this.#keys;
  }

  get isLocked(): boolean {
    return this.#wrappings !== undefined && this.#keys === undefined;
  }

  /** Why it is locked. */
  get reason(): string {
    return this.#reason;
  }

  /** Undefined without `--unlock-file`. Throws `disk-key-missing`. */
  async unlockFile(): Promise<UnlockFile | undefined> {
    const path = this.#options.unlockFile;
    if (path !== undefined && (this.isLocked || this.#unlockFile === undefined))
      this.#unlockFile = await readUnlockFile(resolve(path), this.#deps.files);
    return this.#unlockFile;
  }

  async waitUntilUnlocked(signal: AbortSignal): Promise<void> {
    const { log, identity } = this.#deps;
    let logged: string | undefined;
    for (let attempt = 1; this.isLocked; attempt += 1) {
      this.#reason = await this.#tryToUnlock(signal);
      // Trackers that start together find each other within a few attempts.
      if (this.isLocked && this.#reason !== logged && (attempt > 3 || this.#reason !== waitingForPeer)) {
        logged = this.#reason;
        log.warn('disk.locked', {
          reason: logged,
          hint: `To unlock it with the saved secret: offshore unlock --tracker ${this.#options.advertise}`,
        });
      }
      await this.#waiters.wait(
        Math.min(attempt * limits.diskKeyRetryMs, limits.diskKeyRetryMsMax),
        () => !this.isLocked,
        signal,
      );
    }
    if (this.#keys === undefined) return;
    identity.secrets.unlock(diskKeysOf(this.#keys));
    log.info('disk.unlocked', {});
  }

  /** Throws `disk-key-wrong`. */
  unlockWith(recoveryKey: DiskKey): void {
    this.#keys ??= openWrappings<TrackerKeys>(this.#wrappings ?? [], [recoveryKey]);
    this.#waiters.notify();
    if (!this.isLocked) return;
    const hint = this.#wrappings?.some(({ ownShare }) => ownShare === undefined)
      ? 'It must be from this cluster. `encrypt on` and `secret rotate --stolen` make earlier secrets invalid.'
      : 'No secret does while a conversion is replacing the secret. Start another tracker, or supply the unlock file.';
    throw new OffshoreError(
      'disk-key-wrong',
      { hint },
      { message: `Wrong key: this secret does not unlock ${this.#deps.identity.node.name}` },
    );
  }

  /** The keys must not be used before this resolves. */
  async save(keys: TrackerKeys): Promise<void> {
    if (JSON.stringify(keys) === JSON.stringify(this.#keys)) return;
    await writeKeyFile(diskKeyFile, { directory: this.#options.data, value: wrappingsOf(keys) }, this.#deps.files);
    this.#keys = keys;
  }

  /** Returns the reason, in case the tracker is still locked. */
  async #tryToUnlock(signal: AbortSignal): Promise<string> {
    const wrappings = this.#wrappings ?? [];
    let fileProblem: string | undefined;
    const file = await this.unlockFile().catch((error: unknown) => {
      fileProblem = messageOf(error);
      return undefined;
    });
    this.#keys ??= openWithShares(wrappings, [], file);
    const { unlockSecret, identity } = this.#deps;
    if (unlockSecret)
      this.#keys ??= openWrappings<TrackerKeys>(wrappings, [recoveryKeyOf(unlockSecret, identity.node.key)]);
    const pairs = wrappings.filter(({ ownShare }) => ownShare !== undefined);
    if (pairs.length === 0) return this.#unlockRestored();
    if (!pairs.some(({ unlockFile }) => unlockFile === undefined || unlockFile.id === file?.key.id))
      return file === undefined
        ? (fileProblem ??
            `The unlock file is missing: start this tracker with --unlock-file ${pairs.at(-1)?.unlockFile?.path}`)
        : `Wrong key: ${file.path} is not the unlock file of this disk`;
    let reason = waitingForPeer;
    const ask = async (url: string): Promise<void> => {
      const shares = await this.#fetchShares(url, signal);
      if (shares === undefined) return;
      this.#keys ??= openWithShares(wrappings, shares, file);
      reason =
        shares.length === 0
          ? `The key share is missing: the tracker at ${url} has none for this disk`
          : `Wrong key: the key share from ${url} does not open disk.key`;
    };
    if (this.isLocked) await Promise.all(this.#peerUrls().map(ask));
    return reason;
  }

  /** A restored tracker has no key shares at first. Its secret is where the owner put it for the restore, if at all. */
  #unlockRestored(): string {
    const [{ restore }, { secrets, node }] = [this.#options, this.#deps.identity];
    const found = [...secrets.all];
    try {
      if (restore !== undefined) found.push(readFetchedSecret(restore));
    } catch (error) {
      ignoreOffshoreError(error);
    }
    this.#keys ??= openWrappings<TrackerKeys>(
      this.#wrappings ?? [],
      found.map((each) => recoveryKeyOf(each, node.key)),
    );
    return 'It was restored, and has not yet run with a second tracker or an unlock file';
  }

  #peerUrls(): readonly string[] {
    const listed = otherTrackersOf(this.#deps.identity.node);
    return [
      ...new Set([...listed, ...this.#options.peers, ...(this.#options.found ?? [])].map(({ url }) => url)),
    ].filter((url) => url !== '' && url !== this.#options.advertise);
  }

  async #fetchShares(to: string, signal: AbortSignal): Promise<readonly string[] | undefined> {
    try {
      const response = await sendWithin(
        { to, method: 'GET', path: pathTo('keyShares'), headers: {}, body: [] },
        limits.trackerReadMs,
        this.#deps,
        signal,
      );
      return mustParse(mustSucceed(response, to), keySharesAnswer, to).shares;
    } catch (error) {
      if (!isOffshoreError(error) || (error.code === 'member-removed' && this.isLocked)) throw error;
      return undefined;
    }
  }
}

export function otherTrackersOf({ list, key: ownKey }: NodeIdentity): readonly TrustedNode[] {
  return list.trust.nodes.filter(({ role, state, key }) => role === 'tracker' && state !== 'removed' && key !== ownKey);
}
