// States held still for backups: each as of one index, read page by page by whoever asked for it, and let go when that one falls silent.

import type { CancelTimer, Clock } from '../../base/clock.ts';
import { toBase64 } from '../../base/base64.ts';
import { toHex } from '../../base/bytes.ts';
import { OffshoreError } from '../../base/errors.ts';
import type { LogIndex, WallMillis } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import { encodeBackupHeader } from '../../protocol/backup-file.ts';
import type { BackupRoundStart, BackupStart } from '../../protocol/backup-api.ts';
import { decodeClusterConfig } from '../../raft/driver/members/cluster-config.ts';
import { encodeSnapshotPage } from '../../raft/driver/snapshots/snapshot-page.ts';
import { ClusterSecret } from '../../security/cluster-secret.ts';
import { hasWitnessedStreams } from '../../storage/meta/claims/journal.ts';
import { encryptionFact } from '../../storage/meta/core/encryption/records.ts';
import type { MetaPin } from '../../storage/meta/snapshot-stream.ts';
import type { StatePin } from '../../storage/state-machine.ts';
import { SecretManager } from './access/secret-manager.ts';
import { RoundSource } from './backup/round-source.ts';
import { encryptBackupPage } from './encryption/backup-pages.ts';
import type { StreamRecovery } from './journal/stream-recovery.ts';
import { metaMachine, type TrackerRaft } from './tracker-raft.ts';

interface Held {
  readonly pin: StatePin;
  cancelLease: CancelTimer;
  round?: RoundSource;
  /** Encrypts the pages. */
  readonly secret: ClusterSecret | undefined;
}

export interface BackupPage {
  readonly bytes: Uint8Array;
  /** Key to go on after, in hex; absent at the end. */
  readonly next?: string;
}

export interface BackupsDeps {
  readonly raft: TrackerRaft;
  readonly recovery: Pick<StreamRecovery, 'withAllInLog'>;
  readonly secretManager: Pick<SecretManager, 'mustSecret'>;
  readonly clock: Clock;
}

export class Backups {
  readonly #deps: BackupsDeps;
  readonly #held = new Map<string, Held>();
  #begun = 0;

  constructor(deps: BackupsDeps) {
    this.#deps = deps;
  }

  /** Holds everything that was acknowledged before the call. */
  async begin(signal: AbortSignal): Promise<BackupStart> {
    const { raft, recovery, clock } = this.#deps;
    if (this.#held.size >= limits.backupsMax) throw new OffshoreError('overloaded', { backups: this.#held.size }, { message: 'Too many backups are in progress' });
    await raft.readBarrier(signal);
    const secret = metaMachine(raft).rows.get(encryptionFact, 'only') && this.#deps.secretManager.mustSecret();
    const { pin, founding, cluster } = await (raft.isLeader() ? recovery.withAllInLog(() => this.#hold(), signal) : this.#hold());
    const { index, term, confState: config } = pin.progress;
    const header = encodeBackupHeader({
      cluster, founding, index, term, config, nextId: decodeClusterConfig(config).nextId, clusterAge: raft.machine().clusterAge(), wallMs: Math.floor(clock.wallMs()) as WallMillis,
    });
    this.#begun += 1;
    const id = `${index}-${this.#begun}`;
    this.#held.set(id, { pin, secret, cancelLease: this.#lease(id) });
    return { id, index, header: toBase64(header) };
  }

  /** Like `begin`, for a round of an off-site backup. */
  async beginRound(base: LogIndex | undefined, signal: AbortSignal): Promise<BackupRoundStart> {
    const wallMs = Math.max(0, Math.floor(this.#deps.clock.wallMs()));
    const start = await this.begin(signal);
    const held = this.#held.get(start.id);
    if (held !== undefined) held.round = new RoundSource((held.pin as MetaPin).reader, base);
    return { ...start, wallMs, ...await this.round(start.id).describe() };
  }

  /** Also renews the lease. */
  round(id: string): RoundSource {
    const held = this.#held.get(id);
    if (held?.round === undefined) throw new OffshoreError('snapshot-gone', { id });
    held.cancelLease();
    held.cancelLease = this.#lease(id);
    return held.round;
  }

  async page(id: string, after: Uint8Array | undefined): Promise<BackupPage> {
    const held = this.#held.get(id);
    if (held === undefined) throw new OffshoreError('snapshot-gone', { id });
    held.cancelLease();
    try {
      const entries = await held.pin.page(after, limits.snapshotChunkBytes);
      const last = entries.at(-1)?.key;
      if (last === undefined) return { bytes: new Uint8Array(0) };
      const page = encodeSnapshotPage({ entries, place: 'more' });
      return { bytes: held.secret === undefined ? page : encryptBackupPage(page, held.secret), next: toHex(last) };
    } finally {
      held.cancelLease = this.#lease(id);
    }
  }

  async end(id: string): Promise<void> {
    const held = this.#held.get(id);
    if (held === undefined) return;
    this.#held.delete(id);
    held.cancelLease();
    await held.pin.release();
  }

  async close(): Promise<void> {
    await Promise.all([...this.#held.keys()].map((id) => this.end(id)));
  }

  /** Only the leader can recover records from witnesses. A client asks it after the followers have refused. */
  async #hold(): ReturnType<TrackerRaft['holdState']> {
    const held = await this.#deps.raft.holdState();
    try {
      if (!(await hasWitnessedStreams(held.pin))) return held;
      throw new OffshoreError('busy', {}, { message: 'Only the leader can start a backup while mounts are syncing' });
    } catch (error) {
      await held.pin.release();
      throw error;
    }
  }

  #lease(id: string): CancelTimer {
    return this.#deps.clock.schedule(limits.backupIdleMsMax, () => void this.end(id).catch(() => undefined));
  }
}
