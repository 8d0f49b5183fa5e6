// Duty of the leader: commits the first secret once every tracker has it, revokes the keys of trackers that have left,
// rotates a secret that such a tracker knows, and deletes expired and revoked links. A new secret is on a majority of
// the trackers' disks before the log refers to it.

import { resolve } from 'node:path';
import { Mutex } from '../../../async/mutex.ts';
import { sleep } from '../../../async/sleep.ts';
import type { Clock } from '../../../base/clock.ts';
import { OffshoreError } from '../../../base/errors.ts';
import { limits } from '../../../base/limits.ts';
import { type Requester, type ChunkTransport, isLoopbackUrl } from '../../../model/access.ts';
import { domainNameOf } from '../../../model/domain.ts';
import type { Member } from '../../../raft/driver/members/members.ts';
import { pathTo } from '../../../protocol/routes.ts';
import { sendWithin } from '../../../rpc/send-within.ts';
import { ClusterSecret } from '../../../security/cluster-secret.ts';
import { createDeviceAuthority, type DeviceAuthority } from '../../../security/device-authority.ts';
import { hashOfSecret } from '../../../security/key-pair.ts';
import { linksToSweep } from '../../../storage/meta/access/lists.ts';
import type { AccessChange, HashedKey } from '../../../storage/meta/core/access/change.ts';
import { type AccessFact, accessFact, nodesFact } from '../../../storage/meta/core/access/records.ts';
import type { VaultName } from '../../../storage/meta/core/accounts/records.ts';
import { backupsFact, backupsOf } from '../../../storage/meta/core/backup/records.ts';
import { encryptionFact } from '../../../storage/meta/core/encryption/records.ts';
import { foundedFact, settingsFact } from '../../../storage/meta/core/records/records-facts.ts';
import { noGateway } from '../../../storage/meta/core/settings.ts';
import { retireLastingKey } from '../../access/lasting-keys.ts';
import type { Duty } from '../duties/duty.ts';
import type { Proposer } from '../proposer.ts';
import { metaMachine, readLocal } from '../tracker-raft.ts';
import { levelOf, seeTrackers, type TrackerViewDeps } from '../tracker-view.ts';
import type { TrackerIdentity } from './tracker-identity.ts';
import { proposeAccessChanges } from './route-helpers.ts';
import type { Vault } from './vault.ts';

export interface SecretManagerDeps extends TrackerViewDeps {
  readonly proposer: Pick<Proposer, 'one' | 'propose' | 'time'>;
  readonly vault: Vault;
  readonly drawSecret: () => string;
  readonly identity: TrackerIdentity | undefined;
  readonly clock: Clock;
}

const accessLevel = 4;
const vaultLevel = 5;

export class SecretManager implements Duty {
  readonly name = 'keys';
  readonly restMs = limits.foundRestMs;
  readonly wokenBy = [foundedFact, accessFact, nodesFact];
  /** Where this tracker would read its first secret; undefined when it has one. */
  readonly secretFile?: string | undefined;
  readonly #chunks: ChunkTransport;
  readonly #deps: SecretManagerDeps;
  readonly #mutex = new Mutex({ waitersMax: limits.changeWaitersMax });
  /** Where and when the sweep for expired and revoked links resumes. */
  #sweep: { readonly after?: string; readonly atMs: number } = { atMs: 0 };
  /** The format level and the revocations that the last sweep began with. */
  #lastSweepCause = '';
  #keysRemoved = 0;

  /** `chunks`: the initial transport setting, used when the cluster gets its first secret. */
  constructor({ chunks, data }: { readonly chunks: ChunkTransport; readonly data: string }, deps: SecretManagerDeps) {
    this.secretFile = deps.identity?.secrets.newest === undefined ? resolve(data, 'secrets/1') : undefined;
    this.#chunks = chunks;
    this.#deps = deps;
  }

  async round(_: unknown, signal: AbortSignal): Promise<number | undefined> {
    const secret = this.#deps.identity?.secrets.newest;
    if (secret === undefined || this.#rows().get(foundedFact, 'only') === undefined) return undefined;
    if (this.#fact() === undefined) return (await this.#initialize(secret, signal)) ? this.restMs : limits.heartbeatMs;
    await this.reconcile(signal);
    return this.#sweepLinks(signal);
  }

  /** The key's links stop counting against its user at the next round. */
  onKeyRemoved(): void {
    this.#keysRemoved += 1;
  }

  isInitialized(): boolean {
    return this.#fact() !== undefined;
  }

  /** Reconciles the list of nodes and the secret with the Raft membership. */
  reconcile(signal: AbortSignal): Promise<void> {
    return this.#mutex.run(signal, async () => {
      const { raft, identity } = this.#deps;
      const members = new Set<string>(raft.status().members.map(({ incarnation }) => incarnation));
      for (const { role, state, incarnation } of this.#rows().get(nodesFact, 'only') ?? []) {
        if (role !== 'tracker' || state === 'removed' || (state === 'joined') !== members.has(incarnation)) continue;
        await this.#propose(
          { kind: 'mark-tracker', incarnation, state: state === 'joined' ? 'seated' : 'removed' },
          signal,
        );
      }
      const fact = this.#fact();
      const newest = identity?.secrets.newest;
      if (fact === undefined || newest === undefined) return;
      // Trackers restored from a backup may have a later secret than the backup records.
      if (newest.authority.number > fact.authority.number)
        await this.#commitRotation(newest, { fact, why: 'planned' }, signal);
      else if (fact.secret === 'exposed') await this.#rotate({ fact, why: 'planned' }, signal);
    });
  }

  /**
   * Returns the secret in effect afterwards. If `replaces` is no longer current, an earlier request has already rotated
   * it.
   */
  rotate(
    {
      replaces,
      why,
      by,
    }: { readonly replaces: number; readonly why: 'planned' | 'stolen'; readonly by: Requester | undefined },
    signal: AbortSignal,
  ): Promise<ClusterSecret> {
    return this.#mutex.run(signal, async () => {
      const fact = this.#fact();
      if (fact === undefined) throw new OffshoreError('no-secret');
      // After a theft, an earlier rotation is not enough, because it revoked no keys.
      return fact.authority.number === replaces || why === 'stolen'
        ? this.#rotate({ fact, why, by }, signal)
        : this.mustSecret();
    });
  }

  /** Replaces both parts of a secret that was stored unencrypted. Keys and links stay valid. */
  renew(replaces: number, signal: AbortSignal): Promise<void> {
    return this.#mutex.run(signal, async () => {
      const fact = this.#fact();
      if (fact?.authority.number === replaces) await this.#rotate({ fact, why: 'planned' }, signal, 'replace');
    });
  }

  /** The change that stores a value in the vault, or removes it if it is undefined. */
  async secretChange(name: VaultName, value: unknown, signal: AbortSignal): Promise<AccessChange> {
    if (value === undefined) return { kind: 'set-secret', name };
    return { kind: 'set-secret', name, sealed: await this.seal(name, JSON.stringify(value), signal) };
  }

  /** Encrypts a secret with the vault's key. The first call generates the encryption key. */
  seal(id: string, secret: string, signal: AbortSignal): Promise<string> {
    return this.#mutex.run(signal, () => this.#seal(id, secret, signal));
  }

  /** The CA that devices install. It is in the vault, so only a rotation after a theft discards it. */
  deviceAuthority(): DeviceAuthority | undefined {
    return this.#deps.vault.read<DeviceAuthority>(this.#rows(), 'device authority');
  }

  /** Holds the mutex throughout, or the key of a secret that has just been reported stolen could enter the new vault. */
  async ensureDeviceAuthority(signal: AbortSignal): Promise<void> {
    const { raft, clock } = this.#deps;
    if (this.deviceAuthority() !== undefined || metaMachine(raft).level() < vaultLevel) return;
    // The CA's names are final, and a cluster's first gateway sets the URL of links while it asks for its first pass.
    const linkUrl = (): string => this.#rows().get(settingsFact, 'only')?.gateway ?? noGateway;
    const hasGateway = this.#rows()
      .get(nodesFact, 'only')
      ?.some(({ role, state }) => role === 'gateway' && state !== 'removed');
    const untilMs = clock.monotonicMs() + limits.gatewayUrlWaitMs;
    while (hasGateway && linkUrl() === noGateway && clock.monotonicMs() < untilMs) await sleep(20, clock, signal);
    await this.#mutex.run(signal, async () => {
      await raft.readBarrier(signal);
      if (this.deviceAuthority() !== undefined) return;
      const name = 'device authority';
      const devices = createDeviceAuthority(this.mustSecret(), domainNameOf(linkUrl()));
      const sealed = await this.#seal(name, JSON.stringify(devices), signal);
      await this.#propose({ kind: 'set-secret', name, sealed }, signal);
    });
  }

  /** Throws `starting` while this tracker is still fetching the secret. */
  mustSecret(): ClusterSecret {
    const fact = this.#fact();
    if (fact === undefined)
      throw new OffshoreError(this.#deps.identity?.node.isClosed === true ? 'starting' : 'no-secret');
    const secret = this.#deps.identity?.secrets.of(fact.authority);
    if (secret === undefined)
      throw new OffshoreError('starting', { reason: 'the leader does not have the secret yet' });
    return secret;
  }

  async #seal(id: string, secret: string, signal: AbortSignal): Promise<string> {
    const { vault, drawSecret } = this.#deps;
    const keyChange =
      vault.seal(this.#rows(), id, secret) === undefined
        ? vault.wrapKey(this.#rows(), this.mustSecret(), drawSecret())
        : undefined;
    if (keyChange !== undefined) await this.#propose(keyChange, signal);
    const sealed = vault.seal(this.#rows(), id, secret);
    if (sealed === undefined) throw new OffshoreError('starting', { reason: 'the secret has just changed' });
    return sealed;
  }

  /** False while a tracker lacks the secret, or runs an older program. */
  async #initialize(secret: ClusterSecret, signal: AbortSignal): Promise<boolean> {
    const { raft, proposer, identity } = this.#deps;
    const { authority } = secret;
    const access = identity?.node.isClosed === true ? 'closed' : 'open';
    const trackers = await seeTrackers(this.#deps, signal);
    // The initial trackers of a closed cluster have already proved to each other that they have the secret.
    const isReady =
      access === 'closed' ||
      trackers.every(
        (each) =>
          (each.member.id === raft.status().id || each.self?.authority === authority.key) &&
          (levelOf(each) ?? 0) >= accessLevel,
      );
    if (!isReady) return false;
    if (metaMachine(raft).level() < accessLevel)
      await proposer.one({ kind: 'raise-level', level: accessLevel }, signal, 'frees');
    const chunks = trackers.every(({ member }) => isLoopbackUrl(member.url)) ? this.#chunks : 'tls';
    await this.#propose({ kind: 'begin', access, chunks, authority, firstKey: firstKeyOf(secret) }, signal);
    return true;
  }

  async #rotate(
    rotation: SecretRotation,
    signal: AbortSignal,
    lasting: 'keep' | 'replace' = rotation.why === 'planned' ? 'keep' : 'replace',
  ): Promise<ClusterSecret> {
    const { raft, identity } = this.#deps;
    const old = this.mustSecret();
    const number = old.authority.number + 1;
    // Reuses the secret of a failed attempt, unless it may be compromised.
    const candidate =
      lasting === 'keep' && rotation.fact.secret !== 'exposed'
        ? identity?.secrets.all.find(({ authority }) => authority.number === number)
        : undefined;
    // Older programs cannot parse a secret with a lasting key, so only clusters with backups or encryption get one.
    const needsLastingKey =
      old.hasOwnLastingKey ||
      (this.#rows().get(backupsFact, 'only') ?? this.#rows().get(encryptionFact, 'only')) !== undefined;
    const lastingKey = lasting === 'keep' ? old.lastingKey() : Buffer.from(this.#deps.drawSecret(), 'hex');
    const isReusable = !needsLastingKey || candidate?.lastingKey().equals(lastingKey);
    const next = (isReusable && candidate) || ClusterSecret.generate(number, needsLastingKey ? lastingKey : undefined);
    identity?.secrets.addCandidate(next);
    const { members, voters, id } = raft.status();
    const acknowledged = await Promise.all(
      members.map(
        async (member) =>
          (member.id === id || (await this.#requestFetch(member, signal))) && voters.includes(member.id),
      ),
    );
    if (acknowledged.filter(Boolean).length <= voters.length / 2)
      throw new OffshoreError(
        'no-leader',
        {},
        { message: 'The new secret could not be stored on a majority of the trackers' },
      );
    await this.#commitRotation(
      next,
      { ...rotation, ...(rotation.why === 'planned' ? { endorsement: old.endorse(next).toString('base64') } : {}) },
      signal,
    );
    return next;
  }

  /** The vault survives the rotation only if the old secret endorses the new one. */
  async #commitRotation(
    next: ClusterSecret,
    { fact, by, ...rest }: SecretRotation & { readonly endorsement?: string },
    signal: AbortSignal,
  ): Promise<void> {
    const { proposer, vault } = this.#deps;
    const change: AccessChange = {
      kind: 'rotate',
      replaces: fact.authority.number,
      authority: next.authority,
      firstKey: firstKeyOf(next),
      ...rest,
    };
    const resealedKey = rest.endorsement === undefined ? undefined : vault.wrapKey(this.#rows(), next);
    // Seeders that have not wrapped their disk keys again still need the old lasting key.
    const old = this.#deps.identity?.secrets.of(fact.authority);
    const isRetired =
      old !== undefined &&
      next.hasOwnLastingKey &&
      !next.lastingKey().equals(old.lastingKey()) &&
      metaMachine(this.#deps.raft).level() >= 5;
    const along = isRetired
      ? [{ kind: 'encryption', change: { kind: 'retire-key', key: retireLastingKey({ old, next }) } } as const]
      : [];
    const outdated = isRetired && metaMachine(this.#deps.raft).level() >= 6 ? backupsOf(this.#rows()).targets : [];
    const risks = outdated.map(
      ({ name }) => ({ kind: 'backup', change: { kind: 'risk', name, risk: 'old-secret', state: 'found' } }) as const,
    );
    await proposeAccessChanges(
      proposer,
      { by, along: [...along, ...risks], changes: resealedKey === undefined ? [change] : [change, resealedKey] },
      signal,
    );
  }

  /** The tracker fetches the secret itself, so that only a listed key can obtain it. */
  async #requestFetch({ url }: Member, signal: AbortSignal): Promise<boolean> {
    const message = { to: url, method: 'POST', path: pathTo('fetchSecrets'), headers: {}, body: [] } as const;
    return sendWithin(message, limits.trackerReadMs, this.#deps, signal).then(
      ({ status }) => status === 200,
      () => false,
    );
  }

  async #sweepLinks(signal: AbortSignal): Promise<number | undefined> {
    const { raft, proposer, clock } = this.#deps;
    const cause = [this.#rows().get(foundedFact, 'only')?.level, this.#fact()?.linksFrom, this.#keysRemoved].join();
    if (clock.monotonicMs() < this.#sweep.atMs && cause === this.#lastSweepCause) return undefined;
    if (this.#sweep.after === undefined) this.#lastSweepCause = cause;
    const now = await proposer.time.safeTime(signal);
    const { ids, next } = await readLocal(raft, (queries) =>
      queries.pinned((view) => linksToSweep(view, this.#sweep.after, now)),
    );
    if (ids.length > 0) await this.#propose({ kind: 'forget-links', ids }, signal);
    this.#sweep = next === undefined ? { atMs: clock.monotonicMs() + limits.linkSweepMs } : { after: next, atMs: 0 };
    return next === undefined ? undefined : limits.heartbeatMs;
  }

  async #propose(change: AccessChange, signal: AbortSignal): Promise<void> {
    await this.#deps.proposer.one({ kind: 'access', change }, signal, 'frees');
  }

  #fact(): AccessFact | undefined {
    return this.#rows().get(accessFact, 'only');
  }

  #rows(): ReturnType<typeof metaMachine>['rows'] {
    return metaMachine(this.#deps.raft).rows;
  }
}

interface SecretRotation {
  readonly fact: AccessFact;
  readonly why: 'planned' | 'stolen';
  readonly by?: Requester | undefined;
}

function firstKeyOf(secret: ClusterSecret): HashedKey {
  const { id, secret: text } = secret.firstKey();
  return { id, hash: hashOfSecret(text) };
}
