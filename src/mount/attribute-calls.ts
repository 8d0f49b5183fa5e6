// FUSE requests that change modes, owners, times and extended attributes. Metadata that the namespace has no field for
// is stored in an extended attribute (`core/posix-metadata.ts`) in the same step.

import { fromBase64, toBase64 } from '../base/base64.ts';
import { isOffshoreError, OffshoreError } from '../base/errors.ts';
import type { WallMillis } from '../base/ids.ts';
import { encodeUtf8 } from '../base/utf8.ts';
import type { NodeInfo } from '../model/node-info.ts';
import type { AttributeChange, Operation } from '../model/operation.ts';
import type { Sight } from './core/answer.ts';
import type { KernelNode } from './core/node-table.ts';
import { posixMetadataAfter, storedPosixMetadata, withPosixMetadata } from './core/posix-metadata.ts';
import { xattrFlags } from './core/protocol.ts';
import type { AttributeWish } from './core/request.ts';
import { withoutSetIds } from '../model/permission.ts';
import type { FileCalls } from './file-calls.ts';
import type { MountContext } from './mount-context.ts';

export class AttributeCalls {
  readonly #context: MountContext;
  readonly #files: FileCalls;

  constructor(context: MountContext, files: FileCalls) {
    this.#context = context;
    this.#files = files;
  }

  /** The node's attributes as this mount sees them, including uncommitted changes. */
  infoOf(node: KernelNode): NodeInfo {
    return this.#files.of(node)?.info ?? node.info;
  }

  async set(
    node: KernelNode,
    request: AttributeWish,
    caller: { readonly thread: number },
  ): Promise<Pick<Sight, 'info' | 'attributesMs'>> {
    if (request.bytes !== undefined) await this.#files.resize(node, request.bytes);
    const info = this.infoOf(node);
    const { nowMs } = this.#context;
    const change = this.#changeOf(request, info, nowMs);
    const extended = this.#extendedAfter(request, info, nowMs);
    const hasChanges = Object.keys(change).length > 0 || extended !== undefined;
    const pending = { ...change, ...(extended === undefined ? {} : { extended }) };
    if (hasChanges && this.#files.of(node)?.hold(pending, caller.thread) !== true) {
      // A later publish would overwrite the time that is set here.
      await this.#files.of(node)?.publishSynced();
      const version = await this.#store(node, change, extended);
      node.info = { ...node.info, ...pending, version: version ?? node.info.version };
    }
    return { info: this.infoOf(node), attributesMs: 0 };
  }

  async extended(node: KernelNode, name: string, signal: AbortSignal): Promise<Uint8Array> {
    const found = (await this.#extendedOf(node, signal)).find((each) => each.name === name);
    const value = found === undefined ? undefined : fromBase64(found.value);
    if (value === undefined) throw new OffshoreError('no-attribute', { name });
    return value;
  }

  async extendedNames(node: KernelNode, signal: AbortSignal): Promise<Uint8Array> {
    const names = (await this.#extendedOf(node, signal)).map(({ name }) => name).filter(isUserAttribute);
    return encodeUtf8(names.map((name) => `${name}\0`).join(''));
  }

  async setExtended(
    node: KernelNode,
    request: { readonly name: string; readonly value: Uint8Array | undefined; readonly flags: number },
    signal: AbortSignal,
  ): Promise<void> {
    const { name, value, flags } = request;
    const exists = flags === 0 || (await this.#extendedOf(node, signal)).some((each) => each.name === name);
    if ((flags & xattrFlags.create) !== 0 && exists) throw new OffshoreError('exists', { name });
    if ((flags & xattrFlags.replace) !== 0 && !exists) throw new OffshoreError('no-attribute', { name });
    const path = this.#context.pathOf(node);
    const valueField = value === undefined ? {} : { value: toBase64(value) };
    await this.#context.run({ kind: 'set-extended', path, name, follow: 'never', ...valueField });
  }

  async #extendedOf(node: KernelNode, signal: AbortSignal): Promise<NonNullable<NodeInfo['extended']>> {
    return (await this.#context.deps.remote.stat(this.#context.pathOf(node), 'never', signal)).extended ?? [];
  }

  /** Returns the new version. Stores nothing for an unlinked node, which only its open handles can see. */
  async #store(
    node: KernelNode,
    change: AttributeChange,
    extended: NodeInfo['extended'],
  ): Promise<NodeInfo['version'] | undefined> {
    const path = this.#context.table.pathOf(node);
    if (path === undefined) return undefined;
    const plain: Operation[] =
      Object.keys(change).length === 0 ? [] : [{ kind: 'set-attributes', path, change, follow: 'never' }];
    const posixMetadata: Operation[] =
      extended === undefined ? [] : [{ kind: 'set-extended', path, follow: 'never', ...storedPosixMetadata(extended) }];
    try {
      return (await this.#context.run(...plain, ...posixMetadata)).version;
    } catch (error) {
      // The user's own attributes use all the space, so times fall back to millisecond precision.
      if (!isOffshoreError(error, 'attributes-full')) throw error;
      return undefined;
    }
  }

  /** Omits values that are unchanged: programs that copy files set every attribute they know. */
  #changeOf(request: AttributeWish, info: NodeInfo, nowMs: WallMillis): AttributeChange {
    const { uid, gid, mtime } = request;
    const mode = request.mode ?? (request.privileges === 'killed' ? withoutSetIds(info.mode) : undefined);
    const differs = (requested: number | undefined, current: number): requested is number =>
      requested !== undefined && (requested !== current || this.#context.cacheMs === 0);
    return {
      ...(differs(mode, info.mode) ? { mode } : {}),
      ...(differs(uid, info.uid) ? { uid } : {}),
      ...(differs(gid, info.gid) ? { gid } : {}),
      ...(mtime === undefined ? {} : { mtimeMs: mtime === 'now' ? nowMs : (mtime.ms as WallMillis) }),
    };
  }

  /** Undefined when nothing changes. */
  #extendedAfter(request: AttributeWish, info: NodeInfo, nowMs: number): NodeInfo['extended'] {
    if (request.atime === undefined && request.mtime === undefined) return undefined;
    const extended = withPosixMetadata(info.extended, posixMetadataAfter(info, request, nowMs));
    return storedPosixMetadata(extended).value === storedPosixMetadata(info.extended).value ? undefined : extended;
  }
}

/** Attributes in other namespaces belong to the kernel and have no meaning here. */
export function isUserAttribute(name: string): boolean {
  return name.startsWith('user.') || name.startsWith('trusted.');
}
