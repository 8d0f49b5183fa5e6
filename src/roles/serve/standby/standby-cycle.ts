// The two halves of a standby's cycle: fetching the newest point's metadata, and, once a tracker runs with it, its chunks.
// Only then does the point replace the kept one, and only after that is anything deleted.

import { sleep } from '../../../async/sleep.ts';
import { readPointState, selectPoint } from '../../../backup/restore/read-point.ts';
import { storeLackingChunks } from '../../../backup/restore/refill.ts';
import { writeReceipt } from '../../../backup/standby-receipts.ts';
import { serialOf } from '../../../backup/store/objects.ts';
import type { Point } from '../../../backup/store/points.ts';
import { hintOf, isOffshoreError, OffshoreError } from '../../../base/errors.ts';
import { sizeText } from '../../../base/human-format.ts';
import { limits } from '../../../base/limits.ts';
import type { RemoteFiles } from '../../../client/remote-files.ts';
import { nodeClock } from '../../../platform/node-clock.ts';
import { backupDeps } from '../../backup/targets.ts';
import { deliver } from '../../gateway/alarms/deliver.ts';
import { withRootClient } from '../cluster-connection.ts';
import type { Machine } from '../prepare-machine.ts';
import type { CachedRepository } from './block-cache.ts';
import { isEncryptedPoint } from './open-standby.ts';
import { pointText, type StandbyFiles } from './standby-files.ts';
import { type FirstSite, type StandbyState, withSecret } from './standby-state.ts';

export interface StandbyCycleDeps {
  readonly state: StandbyState;
  readonly repository: CachedRepository;
  readonly files: StandbyFiles;
}

interface RunningPoint {
  readonly point: Point;
  readonly site: FirstSite;
  readonly machine: Machine;
}

export class StandbyCycle {
  readonly #deps: StandbyCycleDeps;
  #startMs = 0;
  #failures = 0;

  constructor(deps: StandbyCycleDeps) {
    this.#deps = deps;
  }

  /** Until the next cycle is due or requested. */
  async pause(signal: AbortSignal): Promise<void> {
    const { files } = this.#deps;
    const retryMs = this.#failures === 0 ? Infinity : limits.backupRetryMs * 2 ** (this.#failures - 1);
    await files.until(() => files.has('update'), Math.min(limits.standbyCycleMs, retryMs), signal);
  }

  /** Undefined after a failure. */
  fetchPoint(signal: AbortSignal): Promise<Point | undefined> {
    const { state, repository, files } = this.#deps;
    files.remove('update');
    this.#startMs = backupDeps.nowMs();
    return this.attempt(signal, async () => {
      const { point: newest } = await selectPoint(repository, { kind: 'time', wallMs: Infinity }, signal);
      const kept = state.keptPoint;
      const point = kept !== undefined && newest.index < kept.index && newest.wallMs < kept.wallMs ? kept : newest;
      if (point.missingBytes > 0)
        throw new OffshoreError('not-found', {}, { message: 'The backup has no complete point yet' });
      // This also verifies the blocks that are cached already.
      for await (const _ of readPointState(repository, point, signal));
      await repository.flush();
      const isEncrypted = await isEncryptedPoint(repository, point, signal);
      await state.save({ isEncrypted, secrets: withSecret(state.contents.secrets, point.secret) });
      return point;
    });
  }

  async complete({ point, site, machine }: RunningPoint, signal: AbortSignal): Promise<void> {
    const { state, repository, files } = this.#deps;
    const refill = async (client: RemoteFiles) => {
      while ((await client.status(signal)).seeders.some(({ starting }) => starting))
        await sleep(limits.standbyPollMs, nodeClock, signal);
      const options = { files: client, repository, onProgress: () => undefined, readable: 'skip' } as const;
      const { storedBytes, missingBytes } = await storeLackingChunks(options, signal);
      if (missingBytes > 0)
        throw new OffshoreError(
          'backup-damaged',
          { hint: 'At the first site, run: offshore backup verify --read' },
          { message: `The backup lacks ${sizeText(missingBytes)} of point ${serialOf(point.name)}` },
        );
      await state.keep(point, site);
      await client.backups.change({ kind: 'finish-restore' }, signal);
      await client.collection.hurry('chunks', signal);
      await repository.removeAllBut(point, signal);
      return { storedBytes, seeders: (await client.status(signal)).seeders };
    };
    const done = await this.attempt(signal, () => withRootClient(machine, refill));
    if (done === undefined) return;
    const proof = { point: serialOf(point.name), pointMs: point.wallMs, provedMs: backupDeps.nowMs() };
    const failed = done.seeders.filter(({ state: seeder, condition }) => seeder !== 'up' || condition === 'closed');
    const warnings = [
      ...machine.warnings,
      ...failed.map(({ name }) => `${name} is not working. Check its disk.`),
      ...(await this.#report({ ...proof, name: machine.name }, signal)),
    ];
    const old = files.readStatus().warnings ?? [];
    this.#failures = 0;
    files.updateStatus({ proof, checkedMs: this.#startMs, failure: undefined, warnings });
    for (const warning of warnings) if (!old.includes(warning)) process.stderr.write(`offshore: warning: ${warning}\n`);
    process.stdout.write(
      `Ready to take over with ${pointText(proof)}, after fetching ${sizeText(done.storedBytes)}.\n`,
    );
  }

  /** Records a failure, after which it returns undefined. Only a wrong option ends the standby. */
  async attempt<Result>(signal: AbortSignal, work: () => Promise<Result>): Promise<Result | undefined> {
    try {
      return await work();
    } catch (error) {
      if (!isOffshoreError(error) || signal.aborted || error.code === 'bad-option') throw error;
      const failure = [error.message, hintOf(error) ?? []].flat().join('. ');
      this.#failures += 1;
      process.stderr.write(`offshore: warning: the cycle failed, and will be repeated: ${failure}\n`);
      this.#deps.files.updateStatus({ checkedMs: this.#startMs, failure });
      return undefined;
    }
  }

  /** Returns warnings. */
  async #report(
    receipt: { readonly name: string; readonly provedMs: number; readonly pointMs: number },
    signal: AbortSignal,
  ): Promise<string[]> {
    const { state, repository } = this.#deps;
    const { id, pingUrl } = state.contents;
    const refusal = await writeReceipt(repository, id, { ...receipt, state: 'following' }, signal).catch(
      (error: unknown) => (isOffshoreError(error) && !signal.aborted ? error : Promise.reject(error)),
    );
    const settings = { name: receipt.name, delayMs: 0, ...(pingUrl !== undefined && { ping: pingUrl }) };
    const failure = await deliver('ping', settings, { severity: 'test', title: '', text: '' }, signal);
    return [
      ...(refusal
        ? [
            `The first site does not see this standby, which must be able to write below standbys/ in the backup: ${refusal.message}`,
          ]
        : []),
      ...(failure ? [`The ping failed: ${failure.reason}`] : []),
      ...(state.startsUnattended
        ? []
        : ['The cluster is encrypted, so each start asks for the secret. To avoid that, add --unlock-file.']),
    ];
  }
}
