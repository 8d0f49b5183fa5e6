// Maintains the credentials of every tracker, leader or not: loads the list of nodes from the state, registers the
// tracker's key, fetches a missing secret, renews the certificate, and reports used keys and links to the leader.

import { orAborted } from '../../../async/abort.ts';
import { ConditionWaiters } from '../../../async/condition-waiters.ts';
import { sleep } from '../../../async/sleep.ts';
import type { Clock } from '../../../base/clock.ts';
import { isOffshoreError } from '../../../base/errors.ts';
import { limits } from '../../../base/limits.ts';
import type { TrackerOptions } from '../../../config/core/role-options.ts';
import { type Requester, requesterName } from '../../../model/access.ts';
import { healthy, type Health, unhealthy } from '../../../observe/health.ts';
import { errorFields, type Logger } from '../../../observe/log.ts';
import { type JoinRequest, joinAnswer, secretsAnswer } from '../../../protocol/access-api.ts';
import { empty } from '../../../protocol/schema/values.ts';
import type { TrackerClient } from '../../../rpc/tracker-client.ts';
import { ClusterSecret } from '../../../security/cluster-secret.ts';
import { trustOf } from '../../../storage/meta/access/lists.ts';
import type { AccessFact } from '../../../storage/meta/core/access/records.ts';
import { metaMachine, type TrackerRaft } from '../tracker-raft.ts';
import { issueTrackerCertificate, type TrackerIdentity, missingSecretError } from './tracker-identity.ts';

export interface CredentialManagerDeps {
  readonly raft: TrackerRaft;
  readonly identity: TrackerIdentity | undefined;
  readonly fact: () => AccessFact | undefined;
  /** A client for the trackers that are known now. */
  readonly trackers: () => TrackerClient;
  /** Resolves when secrets may be written to the disk. */
  readonly diskReady: () => Promise<void>;
  readonly clock: Clock;
  readonly log: Logger;
  readonly fail: (error: Error) => void;
}

export class CredentialManager {
  readonly #options: Pick<TrackerOptions, 'id' | 'advertise' | 'data'>;
  readonly #deps: CredentialManagerDeps;
  readonly #sleepers: ConditionWaiters;
  readonly #uses = new Map<string, Requester>();
  #changed = 0;
  #hasJoined = false;

  constructor(options: Pick<TrackerOptions, 'id' | 'advertise' | 'data'>, deps: CredentialManagerDeps) {
    this.#options = options;
    this.#deps = deps;
    this.#sleepers = new ConditionWaiters(deps);
  }

  /**
   * Called after entries are applied. It is synchronous, so that the next request is authorized against the new state.
   */
  refresh(): void {
    const { raft, identity, fail } = this.#deps;
    const fact = this.#deps.fact();
    if (fact === undefined || fact.changed === this.#changed || identity?.isJoining() === true) return;
    this.#changed = fact.changed;
    if (identity === undefined) {
      if (fact.access === 'closed') fail(missingSecretError(this.#options.data, fact.authority.number));
      return;
    }
    identity.node.list.update(trustOf(metaMachine(raft).rows, fact));
    this.#activateSecret(identity);
    this.#sleepers.notify();
  }

  recordUse(credential: Requester): void {
    if (this.#uses.size < limits.queuedUsesMax) this.#uses.set(requesterName(credential), credential);
    this.#sleepers.notify();
  }

  /** Backups are read from followers, but only the leader writes audit records. */
  async auditBackup({ id }: Requester, signal: AbortSignal): Promise<void> {
    await this.#deps.trackers().ask('noteUse', { kind: 'backup', id }, empty, signal);
  }

  /** A tracker of a closed cluster serves clients once its key is listed and it has the secret. */
  health(): Health {
    const { identity } = this.#deps;
    if (identity?.node.isClosed !== true) return healthy;
    if (!identity.node.isListed) return unhealthy('its key is not on the list of nodes yet');
    return this.#lacksSecret(identity) ? unhealthy('it has not fetched the newest secret yet') : healthy;
  }

  async run(signal: AbortSignal): Promise<void> {
    const { identity, clock, log } = this.#deps;
    this.refresh();
    if (identity === undefined) return;
    const isDue = (): boolean =>
      this.#needsRegistration(identity) ||
      (identity.node.isListed && (this.#lacksSecret(identity) || this.#uses.size > 0));
    for (let failures = 0; !signal.aborted; ) {
      try {
        if (isDue()) await this.#step(identity, signal);
        else await this.#sleepers.wait(limits.dutySafetyMs, isDue, signal);
        failures = 0;
        this.refresh();
      } catch (error) {
        if (signal.aborted) return;
        if (!isOffshoreError(error) || this.#isFatal(error.code, identity)) throw error;
        failures += 1;
        if (failures % 20 === 5) log.warn('duty.failed', { duty: 'keys', ...errorFields(error) });
        await sleep(limits.trackerKeyRetryMs * Math.min(failures, 8), clock, signal).catch(() => undefined);
      }
    }
  }

  /** Stores another tracker's secrets as candidates. Only the log decides which is current. */
  async fetchSecrets(from: TrackerClient, signal: AbortSignal): Promise<void> {
    const { identity } = this.#deps;
    if (identity === undefined) return;
    await orAborted(this.#deps.diskReady(), signal);
    const { secrets } = await from.read('secrets', {}, secretsAnswer, signal, 'lead');
    for (const { number, secret: text } of secrets) {
      const secret = ClusterSecret.parse(number, text);
      if (secret !== undefined && number >= identity.node.list.trust.authority.number)
        identity.secrets.addCandidate(secret);
    }
    this.#activateSecret(identity);
  }

  async #step(identity: TrackerIdentity, signal: AbortSignal): Promise<void> {
    const trackers = this.#deps.trackers();
    if (this.#needsRegistration(identity)) return this.#join(identity, trackers, signal);
    if (this.#lacksSecret(identity)) {
      await this.fetchSecrets(trackers, signal);
      if (this.#lacksSecret(identity))
        throw missingSecretError(this.#options.data, identity.node.list.trust.authority.number);
      return;
    }
    for (const [name, { kind, id }] of this.#uses) {
      await trackers.ask('noteUse', { kind, id }, empty, signal);
      // Waits until this tracker has applied the entry; otherwise it would report the use again.
      await this.#deps.raft.readBarrier(signal);
      this.#uses.delete(name);
    }
  }

  async #join({ node }: TrackerIdentity, trackers: TrackerClient, signal: AbortSignal): Promise<void> {
    const token = node.invitation()?.token;
    const { id: name, advertise: url } = this.#options;
    await node.mustNotRunElsewhere(url);
    const request: JoinRequest = {
      role: 'tracker',
      name,
      incarnation: this.#deps.raft.status().incarnation,
      url,
      ...(token === undefined ? {} : { token }),
    };
    node.list.update((await trackers.ask('joinNode', request, joinAnswer, signal)).trust);
    node.deleteInvitation();
    this.#hasJoined = true;
  }

  /**
   * An initial tracker waits until the first secret is committed. A new address is reported once per process, because
   * below format level 5 the row keeps the old address.
   */
  #needsRegistration({ node, isJoining }: TrackerIdentity): boolean {
    if (!this.#hasJoined && node.hasMovedTo(this.#options.advertise)) return true;
    return node.list.peers.findByKey(node.key).standing === 'unknown' && (isJoining() || node.list.trust.changed > 0);
  }

  #lacksSecret({ node }: TrackerIdentity): boolean {
    return node.issuerSecretNumber !== node.list.trust.authority.number;
  }

  #isFatal(code: string, { node }: TrackerIdentity): boolean {
    return (
      code === 'member-removed' ||
      code === 'already-running' ||
      code === 'unsafe-change' ||
      (code === 'invitation-refused' && node.invitation() !== undefined)
    );
  }

  #activateSecret(identity: TrackerIdentity): void {
    const { node, secrets } = identity;
    const secret = secrets.of(node.list.trust.authority);
    if (secret === undefined) return;
    const fact = this.#deps.fact();
    const endorsements = fact?.authority.key === secret.authority.key ? fact.endorsements : [];
    // A new tracker gets the secret before its state has the rotation, so its first chain lacks the endorsements.
    if (!this.#lacksSecret(identity) && node.endorsements.length >= endorsements.length) return;
    try {
      secrets.commit(secret);
    } catch (error) {
      this.#deps.log.warn('access.not-saved', errorFields(error));
    }
    issueTrackerCertificate(node, secret, endorsements);
  }
}
