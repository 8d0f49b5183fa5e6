// Volumes and snapshots as directories of the cluster. Each appears in one transaction, together with a record of the
// request that created it, so a call can be repeated after a crash at any point.

import { toBase64 } from '../base/base64.ts';
import { isOffshoreError } from '../base/errors.ts';
import { encodeUtf8 } from '../base/utf8.ts';
import { buildTree } from '../client/history/tree-copy.ts';
import type { RemoteFiles } from '../client/remote-files.ts';
import { statIfThere } from '../client/stat-if-there.ts';
import { mustBeDone } from '../client/wire/session.ts';
import type { NodeInfo } from '../model/node-info.ts';
import type { GroupedOperation, Operation, Outcome } from '../model/operation.ts';
import { attributeText } from '../model/s3.ts';
import { CsiError } from './csi-error.ts';
import { Exclusive } from './exclusive.ts';
import { isValidId, type VolumeSettings } from './requests.ts';

export interface TreeRef {
  readonly kind: 'volume' | 'snapshot';
  readonly id: string;
}

export const volumesPath = '/volumes';
const parents = { volume: volumesPath, snapshot: `${volumesPath}/.snapshots` };
const requestAttribute = 'offshore.csi';

/** Every pod's user can write to a volume, so this mode is what keeps the cluster's other users out. */
export function makeParent(kind: TreeRef['kind']): GroupedOperation {
  return { kind: 'make-directory', path: parents[kind], mode: 0o700, parents: 'make' };
}

export class Volumes {
  readonly #files: RemoteFiles;
  /** Of the process, not of a call: a large copy must outlast the caller's deadline. */
  readonly #signal: AbortSignal;
  readonly #exclusive = new Exclusive();

  constructor(files: RemoteFiles, signal: AbortSignal) {
    this.#files = files;
    this.#signal = signal;
  }

  async mustFind(tree: TreeRef): Promise<NodeInfo> {
    const node = await this.#stat(tree);
    if (node?.kind === 'directory') return node;
    throw new CsiError('NOT_FOUND', `The ${tree.kind} ${tree.id} does not exist in ${parents[tree.kind]}`);
  }

  /** An existing volume is returned with the size that it has. */
  create(
    id: string,
    bytes: number,
    { storageClass, retentionMs }: VolumeSettings,
    source?: TreeRef,
  ): Promise<NodeInfo> {
    const request = { storageClass, retentionMs, source: source && pathOf(source) };
    return this.#createOnce({ kind: 'volume', id }, request, async (path) => [
      source === undefined
        ? { kind: 'make-directory', path, mode: 0o777, parents: 'must-exist' }
        : await this.#copy(source, path, bytes),
      { kind: 'set-quota', path, quota: { bytes } },
      { kind: 'set-policy', path, ...(storageClass && { storageClass }) },
      { kind: 'set-retention', path, retention: { ageMs: retentionMs } },
    ]);
  }

  snapshot(id: string, source: TreeRef): Promise<NodeInfo> {
    return this.#createOnce({ kind: 'snapshot', id }, { source: pathOf(source) }, async (path) => [
      await this.#copy(source, path, Infinity),
      { kind: 'set-quota', path },
    ]);
  }

  /** Returns the size. A volume never shrinks. */
  expand(id: string, bytes: number): Promise<number> {
    const tree = { kind: 'volume', id } as const;
    return this.#exclusive.run(pathOf(tree), async () => {
      const { quota } = await this.mustFind(tree);
      if (quota?.bytes !== undefined && quota.bytes >= bytes) return quota.bytes;
      await this.#run({ kind: 'set-quota', path: pathOf(tree), quota: { ...quota, bytes }, follow: 'none' });
      return bytes;
    });
  }

  async remove(tree: TreeRef): Promise<void> {
    if (!isValidId(tree.id)) return;
    const path = pathOf(tree);
    try {
      await this.#exclusive.run(path, () => this.#run({ kind: 'remove', path, what: 'tree', follow: 'none' }));
    } catch (error) {
      if (!isOffshoreError(error, 'not-found')) throw error;
    }
  }

  #createOnce(
    tree: TreeRef,
    request: object,
    plan: (path: string) => Promise<readonly GroupedOperation[]>,
  ): Promise<NodeInfo> {
    const [path, record] = [pathOf(tree), JSON.stringify(request)];
    return this.#exclusive.run(path, async () => {
      if ((await this.#stat(tree)) === undefined) {
        const value = toBase64(encodeUtf8(record));
        const label = { kind: 'set-extended', path, name: requestAttribute, value, follow: 'none' } as const;
        await this.#run({ kind: 'together', operations: [makeParent(tree.kind), ...(await plan(path)), label] }).catch(
          (error: unknown) => {
            // The request of a killed controller may arrive late.
            if (!isOffshoreError(error, 'exists')) throw error;
          },
        );
      }
      const node = await this.#files.stat(path, 'none', this.#signal);
      if (attributeText(node, requestAttribute) === record) return node;
      throw new CsiError('ALREADY_EXISTS', `${path} already exists with other parameters or another source`);
    });
  }

  /** Builds a detached copy, and returns the operation that attaches it. */
  async #copy(source: TreeRef, target: string, bytesMax: number): Promise<GroupedOperation> {
    const [path, signal] = [pathOf(source), this.#signal];
    const { treeBytes = 0, storageClass } = await this.mustFind(source);
    if (treeBytes > bytesMax)
      throw new CsiError('OUT_OF_RANGE', `The size must be at least ${treeBytes} bytes, to hold ${source.id}`);
    const index =
      source.kind === 'snapshot'
        ? await this.#files.history.indexOf({ kind: 'now' }, signal)
        : // This changes nothing, but commits only while no part of the tree is leased. At any other index, some synced
          // writes could be missing, because they are still in a mount's journal.
          (await this.#run({ kind: 'set-policy', path, ...(storageClass && { storageClass }) })).index;
    const files = await this.#files.asOf({ kind: 'index', index }, signal);
    const run = (operations: readonly Operation[]): Promise<readonly Outcome[]> =>
      this.#files.run(operations, { signal });
    const { ino } = await buildTree(path, { files, run }, { signal, times: 'kept' }).finally(() => files.close());
    return { kind: 'attach', ino, path: target, replace: 'never' };
  }

  async #stat(tree: TreeRef): Promise<NodeInfo | undefined> {
    return isValidId(tree.id) ? statIfThere(this.#files, pathOf(tree), 'none', this.#signal) : undefined;
  }

  async #run(operation: Operation): Promise<Extract<Outcome, { ok: true }>> {
    return mustBeDone((await this.#files.run([operation], { signal: this.#signal }))[0]);
  }
}

function pathOf({ kind, id }: TreeRef): string {
  return `${parents[kind]}/${id}`;
}
