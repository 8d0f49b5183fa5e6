// Brings one tracker's disk in line with the encryption that the list of nodes announces: key shares, then the disk key,
// the secrets and the stores. Every step can be repeated, and an old disk key is dropped only when nothing needs it.

import { ConditionWaiters } from '../../../async/condition-waiters.ts';
import { sleep } from '../../../async/sleep.ts';
import { AssertionError, mustExist } from '../../../base/assert.ts';
import { toHex } from '../../../base/bytes.ts';
import { ignoreOffshoreError, isOffshoreError, messageOf } from '../../../base/errors.ts';
import { limits } from '../../../base/limits.ts';
import type { Encryption, TrackerKeyReport } from '../../../model/encryption.ts';
import { errorFields, type Logger } from '../../../observe/log.ts';
import { isLaterState } from '../../../raft/driver/snapshots/snapshot-receiver.ts';
import type { ClusterSecret } from '../../../security/cluster-secret.ts';
import type { IsPublicRow } from '../../../storage/encryption/encrypted-kv.ts';
import { EncryptedStores } from '../../../storage/encryption/encrypted-stores.ts';
import type { FileIo } from '../../../storage/file-io.ts';
import type { OpenKv } from '../../../storage/kv/kv.ts';
import { isPublicStateRow } from '../../../storage/meta/core/records/public-rows.ts';
import { recoveryKeyOf, retiringKeyOf } from '../../access/lasting-keys.ts';
import { metaMachine, type TrackerRaft } from '../tracker-raft.ts';
import { diskKeysOf, type TrackerKeys } from './key-shares.ts';
import { ShareDistributor, type ShareDistributorDeps } from './share-distributor.ts';

export interface TrackerEncryptionDeps extends ShareDistributorDeps {
  readonly files: FileIo;
  readonly openKv: OpenKv;
  readonly log: Logger;
}

/** The checksums of the guards, the Raft log's records other than entries, and the public rows of the state. */
export const isPublicTrackerRow: IsPublicRow = (key, value) => {
  const kind = String.fromCharCode(key[0] ?? 0);
  if (key[1] === 0x2f && (kind === 'm' || kind === 'q')) return true;
  return kind === 'm' ? isPublicStateRow(key, value) : kind === '\0';
};

export class TrackerEncryption {
  readonly stores: EncryptedStores;
  readonly #data: string;
  readonly #deps: TrackerEncryptionDeps;
  readonly #distributor: ShareDistributor;
  readonly #waiters: ConditionWaiters;
  #report: TrackerKeyReport = { generation: 0, secretNumber: 0, isSecretExposed: false, hasUnlockFile: false };

  constructor({ data }: { readonly data: string }, deps: TrackerEncryptionDeps) {
    const { lock, identity } = deps;
    this.#data = data;
    this.#deps = deps;
    this.#distributor = new ShareDistributor(deps);
    this.#waiters = new ConditionWaiters(deps);
    this.stores = new EncryptedStores({
      open: deps.openKv,
      io: deps.files,
      isPublic: isPublicTrackerRow,
      keys: () => (lock.keys === undefined ? [] : diskKeysOf(lock.keys)),
    });
    identity.node.list.onChange(() => this.#waiters.notify());
  }

  get report(): TrackerKeyReport {
    return this.#report;
  }

  /** Runs until `signal` aborts. Throws if a store is damaged. */
  async run(raft: TrackerRaft, signal: AbortSignal): Promise<void> {
    const { identity, log, clock } = this.#deps;
    const { list } = identity.node;
    let resendMs = clock.monotonicMs() + limits.quietSafetyMs;
    for (let attempt = 1; !signal.aborted; attempt += 1) {
      const { trust } = list;
      const errors: unknown[] = [];
      const onError = (error: unknown): void => {
        if (error instanceof AssertionError || isOffshoreError(error, 'state-damaged')) throw error;
        errors.push(error);
      };
      await this.#step(raft, onError, signal).catch(onError);
      if (signal.aborted) return;
      const { problem: previous, ...report } = this.#report;
      const problem = errors.length === 0 ? undefined : messageOf(errors.at(-1));
      this.#report = { ...report, ...(problem !== undefined && { problem }) };
      if (problem !== undefined && problem !== previous && !isOffshoreError(errors.at(-1), 'unreachable'))
        log.warn('duty.failed', { duty: 'disk-key', ...errorFields(errors.at(-1)) });
      const isSettled =
        problem === undefined &&
        (trust.encryption === undefined ||
          (report.generation >= trust.encryption.generation && report.secretNumber === trust.authority.number));
      if (isSettled) attempt = 0;
      const isRetrySoon = !isSettled && !errors.some((error) => isOffshoreError(error, 'disk-full'));
      const pauseMs = isRetrySoon
        ? Math.min(attempt * limits.diskKeyRetryMs, limits.diskKeyRetryMsMax)
        : limits.dutySafetyMs;
      await this.#waiters.wait(pauseMs, () => list.trust !== trust, signal).catch(ignoreOffshoreError);
      if (clock.monotonicMs() < resendMs) continue;
      this.#distributor.forgetConfirmations();
      resendMs = clock.monotonicMs() + limits.quietSafetyMs;
    }
  }

  /** A tracker that joins an encrypted cluster must not store the secret or any entry before this resolves. */
  async prepare(signal: AbortSignal): Promise<void> {
    const { identity, lock, files, clock, log } = this.#deps;
    if ((await files.list(this.#data)).includes('raft-log')) return;
    while (identity.isJoining()) await this.#waiters.wait(limits.dutySafetyMs, () => !identity.isJoining(), signal);
    const { encryption } = identity.node.list.trust;
    if (encryption === undefined) return;
    for (let attempt = 1; lock.keys === undefined; attempt += 1) {
      await this.#distributor
        .distribute(encryption.generation, { members: [], voters: [] }, signal)
        .catch(async (error: unknown) => {
          if (!isOffshoreError(error)) throw error;
          if (attempt % 100 === 5) log.warn('duty.failed', { duty: 'disk-key', ...errorFields(error) });
          await sleep(limits.diskKeyRetryMs, clock, signal);
        });
    }
    await this.#protectSecrets(lock.keys, encryption);
  }

  async #step(raft: TrackerRaft, onError: (error: unknown) => void, signal: AbortSignal): Promise<void> {
    const { lock, identity, drawSecret } = this.#deps;
    const { encryption } = identity.node.list.trust;
    const hasUnlockFile = (await lock.unlockFile().catch(onError)) !== undefined;
    this.#report = { ...this.#report, hasUnlockFile };
    if (encryption === undefined) return;
    const { generation } = encryption;
    await lock.heldShares.dropRemoved(identity.node.list.peers, signal);
    if (lock.keys !== undefined) await this.#protectSecrets(lock.keys, encryption);
    // A new disk key waits for the new shares, so that no old share ever opens it.
    const addKey = async (): Promise<void> => {
      if (lock.keys !== undefined && lock.keys.generation < generation)
        await lock.save({ ...lock.keys, generation, diskKeys: [...lock.keys.diskKeys, drawSecret()] });
    };
    await this.#distributor.distribute(generation, raft.status(), signal).then(addKey, onError);
    if (lock.keys === undefined || lock.keys.generation === this.#report.generation) return;
    await this.#protectSecrets(lock.keys, encryption);
    if (!(await this.#convertStores(raft, signal))) return;
    await lock.save({ ...lock.keys, diskKeys: lock.keys.diskKeys.slice(-1) });
    this.#report = { ...this.#report, generation: lock.keys.generation };
  }

  /** Free blocks may keep an exposed secret. While it is about to be replaced, it must not wrap the new disk key. */
  async #protectSecrets(keys: TrackerKeys, { phase }: Encryption): Promise<void> {
    const {
      lock,
      identity: { secrets, node },
    } = this.#deps;
    const idOf = (secret: ClusterSecret | undefined): string | undefined =>
      secret && retiringKeyOf(secret.lastingKey()).id;
    const [secret, exposedId] = [secrets.newest, idOf(secrets.exposed) ?? keys.exposedId];
    const isSecretExposed = exposedId !== undefined && exposedId === idOf(secret);
    const isUsable = secret !== undefined && !(isSecretExposed && (phase === 'trackers' || phase === 'secret'));
    await lock.save({
      ...keys,
      exposedId,
      recoveryKey: isUsable ? toHex(recoveryKeyOf(secret, node.key).bytes) : undefined,
    });
    secrets.encryptWith(mustExist(diskKeysOf(keys).at(-1), 'disk.key has a key'));
    this.#report = { ...this.#report, isSecretExposed, secretNumber: secret?.authority.number ?? 0 };
  }

  async #convertStores(raft: TrackerRaft, signal: AbortSignal): Promise<boolean> {
    const { files } = this.#deps;
    const states = `${this.#data}/states`;
    const results: boolean[] = [];
    // A pin from before a conversion keeps the old store open.
    metaMachine(raft).releaseIdlePin();
    for (const name of ['raft-log', 'witness'])
      results.push(await this.stores.convert(`${this.#data}/${name}`, signal));
    for (const name of await files.list(states)) {
      const { phase, applied } = raft.status();
      // An abandoned snapshot transfer would otherwise stay until the next start.
      const isAbandoned =
        phase === 'running' && !this.stores.isOpen(`${states}/${name}`) && !isLaterState(name, applied);
      if (isAbandoned) await files.removeFolder(`${states}/${name}`);
      else results.push(await this.stores.convert(`${states}/${name}`, signal));
    }
    return results.every(Boolean);
  }
}
