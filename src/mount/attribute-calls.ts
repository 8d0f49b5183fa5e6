// FUSE requests that change modes, owners, times and extended attributes. Metadata that the namespace has no field for
// is stored in an extended attribute (`core/posix-metadata.ts`) in the same step.

import { fromBase64, toBase64 } from '../base/base64.ts';
import { isOffshoreError, OffshoreError } from '../base/errors.ts';
import type { LogIndex, WallMillis } from '../base/ids.ts';
import { limits } from '../base/limits.ts';
import { encodeUtf8 } from '../base/utf8.ts';
import type { NodeInfo } from '../model/node-info.ts';
import type { AttributeChange, ExtendedChange } from '../model/operation.ts';
import type { Sight } from './core/answer.ts';
import type { KernelNode } from './core/node-table.ts';
import { posixMetadataAfter, storedPosixMetadata, withPosixMetadata } from './core/posix-metadata.ts';
import { xattrFlags } from './core/protocol.ts';
import type { AttributeWish } from './core/request.ts';
import { withoutSetIds } from '../model/permission.ts';
import type { FileCalls } from './file-calls.ts';
import { ignoreNameless, ignoreRemoved } from './locator.ts';
import type { MountContext } from './mount-context.ts';

type InodeChange =
  | { readonly kind: 'set-attributes'; readonly change: AttributeChange }
  | ({ readonly kind: 'set-extended' } & ExtendedChange);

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
    const valueField = value === undefined ? {} : { value: toBase64(value) };
    const version = (await this.#change(node, { kind: 'set-extended', name, ...valueField })) ?? node.info.version;
    const others = (node.info.extended ?? []).filter((each) => each.name !== name);
    node.info = {
      ...node.info,
      version,
      extended: value === undefined ? others : [...others, { name, value: toBase64(value) }],
    };
  }

  async #extendedOf(node: KernelNode, signal: AbortSignal): Promise<NonNullable<NodeInfo['extended']>> {
    const { locator } = this.#context;
    const info = await locator.at(node, (path) => locator.statAt(node, path, signal), signal).catch(ignoreNameless);
    return (info ?? node.info).extended ?? [];
  }

  /** Returns the new version. */
  async #store(
    node: KernelNode,
    change: AttributeChange,
    extended: NodeInfo['extended'],
  ): Promise<LogIndex | undefined> {
    const version =
      Object.keys(change).length === 0 ? undefined : await this.#change(node, { kind: 'set-attributes', change });
    if (extended === undefined) return version;
    try {
      return await this.#change(node, { kind: 'set-extended', ...storedPosixMetadata(extended) }, version);
    } catch (error) {
      // The user's own attributes use all the space, so times fall back to millisecond precision.
      if (!isOffshoreError(error, 'attributes-full')) throw error;
      return version;
    }
  }

  /**
   * Returns the new version. Stores nothing for a removed node, which only its descriptors can see.
   * The trackers compare the inode number only together with a version.
   */
  async #change(node: KernelNode, change: InodeChange, version = node.info.version): Promise<LogIndex | undefined> {
    const { locator, table } = this.#context;
    const changeAt = async (path: string): Promise<LogIndex | undefined> => {
      for (let conflicts = 0, expected = version; ; conflicts += 1) {
        const expect = { kind: 'version', version: expected, ino: node.ino } as const;
        try {
          return (await this.#context.run({ ...change, path, follow: 'never', expect })).version;
        } catch (error) {
          if (!isOffshoreError(error, 'precondition-failed') || conflicts >= limits.editConflictsMax) throw error;
        }
        expected = (await locator.statAt(node, path)).version;
      }
    };
    // ESTALE makes the kernel apply a call that came by name to the file that has the name now.
    const mayBeByName = this.#files.of(node) === undefined && table.pathOf(node) !== undefined;
    return locator
      .at(node, changeAt)
      .catch((error: unknown) => (mayBeByName ? Promise.reject(error) : ignoreRemoved(error)));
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
