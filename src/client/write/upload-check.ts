// Refuses an upload early if it cannot succeed: before the first byte if its length is known, otherwise as soon as it
// exceeds a quota. Short uploads are never checked, and nothing is checked if the leader lacks the route.

import { isOffshoreError, OffshoreError } from '../../base/errors.ts';
import type { Ino } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import { type CheckUploadAnswer, checkUploadAnswer, type CheckUploadRequest } from '../../protocol/upload-api.ts';
import { mustFit } from '../core/chunk-plan.ts';
import type { UploadTarget } from '../remote-files.ts';
import type { UploadContext } from './upload-context.ts';

export interface UploadCheckOptions extends UploadTarget {
  readonly path: string;
  /** `space`: the caller publishes by rules of its own, so only quotas and free space apply. */
  readonly scope: 'all' | 'space';
  /** The growing file. Nothing is refused if the path refers to another file, as it does after a rename. */
  readonly ino?: Ino;
  /** Lengths up to this are allowed without a request. */
  readonly uncheckedBytes?: number;
}

export class UploadCheck {
  readonly #options: UploadCheckOptions;
  readonly #context: Pick<UploadContext, 'trackers' | 'classes'>;
  /** Lengths up to this need no new request. */
  #allowedBytes: number;
  #freeBytes = Number.POSITIVE_INFINITY;

  constructor(options: UploadCheckOptions, context: Pick<UploadContext, 'trackers' | 'classes'>) {
    this.#options = options;
    this.#allowedBytes = options.uncheckedBytes ?? limits.uncheckedBytesMax;
    this.#context = context;
  }

  /** New bytes that the seeders could take, as of the last request. */
  get freeBytes(): number {
    return this.#freeBytes;
  }

  /** For a caller that already knows that this length fits. */
  allow(bytes: number): void {
    this.#allowedBytes = Math.max(this.#allowedBytes, bytes);
  }

  /** Checks without a request. */
  allows(bytes: number): boolean {
    return bytes <= this.#allowedBytes;
  }

  /** Throws what the publish of a file of this length would throw. */
  async mustAllow(bytes: number, signal: AbortSignal): Promise<void> {
    if (this.allows(bytes)) return;
    const { path, scope, ino } = this.#options;
    mustFit(path, bytes, limits.chunkBytesMax);
    const response = await this.#requestCheck(signal);
    const outcome = response?.outcome;
    if (outcome?.ok === false && (scope === 'all' || (outcome.code === 'quota-exceeded' && ino === undefined)))
      throw new OffshoreError(outcome.code, { path, ...outcome.details });
    const quota = ino === undefined || (outcome?.ok === true && outcome.ino === ino) ? response?.quota : undefined;
    if (quota !== undefined && bytes > quota.fileBytesMax) {
      const hint = `${quota.tree} is limited to ${quota.bytes} ${quota.bytes === 1 ? 'byte' : 'bytes'}: see \`${quota.tree.startsWith('/') ? 'quota' : 'user usage'}\`.`;
      throw new OffshoreError('quota-exceeded', { path, bytes: quota.bytes, tree: quota.tree, hint });
    }
    this.#allowedBytes = quota?.fileBytesMax ?? limits.fileBytesMax;
    this.#freeBytes = response?.roomBytes ?? Number.POSITIVE_INFINITY;
  }

  /** Call after `mustAllow`. Throws `disk-full` if the seeders have no space for this many new bytes. */
  mustFit(bytes: number): void {
    if (bytes <= this.#freeBytes) return;
    const message = 'No space left on device: the file is larger than the free space on the seeders';
    throw new OffshoreError('disk-full', { path: this.#options.path, roomBytes: this.#freeBytes }, { message });
  }

  async #requestCheck(signal: AbortSignal): Promise<CheckUploadAnswer | undefined> {
    const { path, parents = 'must-exist', expect, follow } = this.#options;
    const storageClass = this.#options.storageClass ?? (await this.#context.classes.of(path, signal));
    const request: CheckUploadRequest = {
      path,
      parents,
      storageClass,
      ...(expect === undefined ? {} : { expect }),
      ...(follow === undefined ? {} : { follow }),
    };
    try {
      return await this.#context.trackers.ask('checkUpload', request, checkUploadAnswer, signal);
    } catch (error) {
      if (isOffshoreError(error, 'no-such-route')) return undefined;
      throw error;
    }
  }
}
