// With fewer than three trackers, keeps a tracker backup on every disk of this machine, so that the names survive the
// disk that holds the tracker. Nothing is written while nothing changes.

import { mustNotBeAborted } from '../../../async/abort.ts';
import { sleep } from '../../../async/sleep.ts';
import { AssertionError } from '../../../base/assert.ts';
import { OffshoreError, isOffshoreError } from '../../../base/errors.ts';
import type { WallMillis } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import { MiB } from '../../../base/limits/measures.ts';
import type { Sha256 } from '../../../model/chunk.ts';
import { errorFields } from '../../../observe/log.ts';
import { type BackupHeader, readBackup, encodeBackupHeader } from '../../../protocol/backup-file.ts';
import { judgeSpace } from '../../../raft/driver/disk/disk-floors.ts';
import { decodeClusterConfig } from '../../../raft/driver/members/cluster-config.ts';
import type { FileIo } from '../../../storage/file-io.ts';
import { accessFact } from '../../../storage/meta/core/access/records.ts';
import { encryptionFact } from '../../../storage/meta/core/encryption/records.ts';
import type { RoleDeps } from '../../role.ts';
import type { SecretManager } from '../access/secret-manager.ts';
import { chunksOf } from '../restored-state.ts';
import { type TrackerRaft, metaMachine } from '../tracker-raft.ts';
import { toBackupFile, pagesOf } from './state-pages.ts';

export interface NameCopiesDeps extends Pick<RoleDeps, 'clock' | 'log'> {
  readonly raft: TrackerRaft;
  readonly files: FileIo;
  readonly sha256: Sha256;
  readonly secretManager: Pick<SecretManager, 'mustSecret'>;
}

/** In a seeder's directory, which does not exist while its disk is not mounted. */
export function nameCopyPath(seederData: string): string {
  return `${seederData}/names.backup`;
}

/** Undefined if the file is missing or does not begin like a backup. The rest of it is not verified. */
export async function readBackupHeader(
  path: string,
  { files, sha256 }: Pick<NameCopiesDeps, 'files' | 'sha256'>,
): Promise<BackupHeader | undefined> {
  try {
    for await (const part of readBackup(chunksOf(path, files), sha256)) if (part.kind === 'header') return part.header;
  } catch (error) {
    if (error instanceof AssertionError) throw error;
  }
  return undefined;
}

/** The duration only counts for a large copy: a small one is slow because a disk was asleep or busy, and costs little. */
export function nameCopyIntervalMs(bytes: number, durationMs: number): number {
  const bySizeMs = Math.max(limits.nameCopyMsMin, (bytes / MiB) * limits.nameCopyMsPerMiB);
  return Math.min(bySizeMs, Math.max(limits.nameCopyMsMax, durationMs / limits.nameCopyTimeShare));
}

export class NameCopies {
  readonly #paths: readonly string[];
  readonly #deps: NameCopiesDeps;
  #count = 0;
  #written: { readonly index: number; readonly protection: string; readonly nextMs: number } | undefined;

  constructor(seederDirectories: readonly string[], deps: NameCopiesDeps) {
    this.#paths = seederDirectories.map(nameCopyPath);
    this.#deps = deps;
  }

  /** The disks that have the latest finished copy. */
  get count(): number {
    return this.#count;
  }

  /** Throws `rolled-back` if a copy is ahead of a log that no other tracker can complete. Call it right after the start. */
  async verify(): Promise<void> {
    const { id, voters, last, cluster } = this.#deps.raft.status();
    for (const path of voters.length === 1 && voters[0] === id ? this.#paths : []) {
      const header = await readBackupHeader(path, this.#deps);
      if (header?.cluster === cluster && header !== undefined && header.index > last)
        throw new OffshoreError('rolled-back', { copy: path });
    }
  }

  async run(signal: AbortSignal): Promise<void> {
    const { clock, log } = this.#deps;
    while (!signal.aborted) {
      await this.#step(signal).catch((error: unknown) => {
        if (error instanceof AssertionError) throw error;
        this.#count = 0;
        if (!signal.aborted && !isOffshoreError(error, 'starting') && !isOffshoreError(error, 'stopping'))
          log.warn('duty.failed', { duty: 'copy-names', ...errorFields(error) });
      });
      const pauseMs = this.#written === undefined ? limits.foundRestMs : limits.networkCheckMs;
      await sleep(pauseMs, clock, signal).catch(() => undefined);
    }
  }

  async #step(signal: AbortSignal): Promise<void> {
    const { raft, clock, files, log, secretManager } = this.#deps;
    const { rows } = metaMachine(raft);
    const { index } = raft.machine().progress();
    if (rows.get(accessFact, 'only') === undefined) return;
    const secret = rows.get(encryptionFact, 'only') && secretManager.mustSecret();
    const isNeeded = raft.status().voters.length < limits.machineTrackersMax;
    // A copy must not stay readable without the secret, or unreadable with it, until the next one is due.
    const protection = `${isNeeded} ${secret !== undefined} ${rows.get(accessFact, 'only')?.authority.number}`;
    const [last, nowMs] = [this.#written, clock.monotonicMs()];
    if (last?.protection === protection && (!isNeeded || last.index === index || nowMs < last.nextMs)) return;
    // If this attempt fails, the next one does not wait for another change.
    this.#written = { index: 0, protection, nextMs: nowMs + limits.nameCopyMsMin };
    if (!isNeeded) {
      this.#count = 0;
      return void (await Promise.allSettled(this.#paths.map((path) => files.removeFile(path))));
    }
    const { pin, cluster, founding } = await raft.holdState();
    const startMs = clock.monotonicMs();
    const { term, confState: config } = pin.progress;
    const header = encodeBackupHeader({
      ...{ cluster, founding, index: pin.progress.index, term, config, nextId: decodeClusterConfig(config).nextId },
      clusterAge: raft.machine().clusterAge(),
      wallMs: Math.max(0, Math.floor(clock.wallMs())) as WallMillis,
    });
    let [bytes, disks] = [0, 0];
    try {
      for (const path of this.#paths) {
        const written = await this.#write(path, toBackupFile(header, pagesOf(pin), secret), signal);
        [bytes, disks] = [Math.max(bytes, written), disks + Math.sign(written)];
      }
    } finally {
      await pin.release();
    }
    const ms = clock.monotonicMs() - startMs;
    const nextMs = startMs + nameCopyIntervalMs(bytes, ms);
    this.#written = { index: disks === this.#paths.length ? index : 0, protection, nextMs };
    this.#count = disks;
    log.info('names.copied', { index, disks, bytes, ms: Math.round(ms) });
  }

  /** Returns the bytes written, or 0 if this disk is absent, full or failing. The previous copy then stays. */
  async #write(path: string, parts: AsyncIterable<Uint8Array>, signal: AbortSignal): Promise<number> {
    const { files } = this.#deps;
    const [partial, directory] = [`${path}.partial`, path.slice(0, path.lastIndexOf('/'))];
    let bytes = 0;
    try {
      await files.removeFile(partial);
      const file = await files.open(partial, 'create');
      try {
        for await (const part of parts) {
          mustNotBeAborted(signal);
          if (judgeSpace(await files.space(directory)) === 'critical') throw new OffshoreError('disk-full');
          await file.write(bytes, [part]);
          bytes += part.length;
        }
        await file.sync();
      } finally {
        await file.close();
      }
      await files.rename(partial, path);
      await files.syncFolder(directory);
      return bytes;
    } catch (error) {
      if (error instanceof AssertionError) throw error;
      await files.removeFile(partial).catch(() => undefined);
      return 0;
    }
  }
}
