// Requests about names and what they lead to. Every change is one batch of the namespace, done when it is answered. What the kernel is told about a node that was
// just changed it asks for again: the times are the cluster's.

import { concatBytes, emptyBytes } from '../base/bytes.ts';
import { ignoreOffshoreError, isOffshoreError, OffshoreError } from '../base/errors.ts';
import { joinPath } from '../base/fs-path.ts';
import type { ContentId, Ino } from '../base/ids.ts';
import { limits } from '../base/limits.ts';
import { encodeUtf8, exceedsUtf8 } from '../base/utf8.ts';
import type { NodeInfo } from '../model/node-info.ts';
import { usableSpace } from '../client/admin/usable-space.ts';
import type { Operation, Outcome } from '../model/operation.ts';
import { defaultClass, parseStorageClass } from '../model/storage-class.ts';
import type { AttributeCalls } from './attribute-calls.ts';
import { listed, listedBytes, programKindOf, type Sight, type Space } from './core/answer.ts';
import type { KernelNode, Place } from './core/node-table.ts';
import { type SpecialFile, storedPosixMetadata, withPosixMetadata } from './core/posix-metadata.ts';
import { renameFlags, version } from './core/protocol.ts';
import { setGidBit } from './core/set-ids.ts';
import { spaceOf } from './core/space.ts';
import { DirectoryListing } from './directory-listing.ts';
import { isWithin } from './leased/core/paths.ts';
import { pagesOf } from './leased/leased-files.ts';
import { type FileCalls, withAccessOf } from './file-calls.ts';
import { ignoreNameless } from './locator.ts';
import type { MountContext } from './mount-context.ts';
import type { OpenFile } from './open-file.ts';
import { ErrnoError } from './errno-error.ts';

/** Who asks. */
export interface Caller {
  readonly uid: number;
  readonly gid: number;
  readonly thread: number;
}


type MadeFacts = Partial<NodeInfo> & Pick<NodeInfo, 'mode' | 'uid' | 'gid'>;
type EmptyFile = Extract<Operation, { kind: 'publish' }> & { readonly attributes: MadeFacts };

export class NameCalls {
  readonly #context: MountContext;
  readonly #files: FileCalls;
  readonly #attributes: AttributeCalls;
  /** Files that were made here and are open since, with the content that they began with. */
  readonly #new = new WeakMap<KernelNode, ContentId>();
  readonly #listings = new Map<number, DirectoryListing>();
  #last = 0;

  constructor(context: MountContext, files: FileCalls, attributes: AttributeCalls) {
    this.#context = context;
    this.#files = files;
    this.#attributes = attributes;
  }

  async lookup(parent: KernelNode, name: string, signal: AbortSignal): Promise<Sight> {
    const place = { parent, name };
    const { epoch } = this.#context.attributes;
    try {
      const info = await this.#remote.stat(this.#pathIn(place), 'never', signal, this.#expectedIno(parent));
      const known = this.#context.table.ofIno(info.ino);
      const old = known?.info.kind === 'directory' ? known.expiredAt ?? known.places[0] : undefined;
      const sight = this.#seen(place, known !== undefined && await this.#files.meet(known, info, signal) ? known.info : info, epoch);
      if (old !== undefined && old.parent !== parent) await this.#context.dropOldName(old);
      return sight;
    } catch (error) {
      if (error instanceof OffshoreError && error.code === 'not-found') this.#context.table.leave(place);
      throw error;
    }
  }

  /** True when a lease of this mount shows that the name leads nowhere. False: `lookup` has to find out. */
  isKnownAbsent(place: Place, keptMs: number): boolean {
    return !place.parent.children.has(place.name) && this.#context.held?.isKnownAbsent(this.#pathIn(place), keptMs, this.#expectedIno(place.parent)) === true;
  }

  /** A shortcut of `lookup` for a node that a lease shows to be unchanged. */
  maybeLookupAtOnce(place: Place): Sight | undefined {
    const node = place.parent.children.get(place.name);
    if (node === undefined || node.expiredAt !== undefined || this.#files.of(node) !== undefined) return undefined;
    const info = this.#context.held?.maybeStatAtOnce(this.#pathIn(place));
    return info !== undefined && this.#files.isCurrent(node, info) ? this.#seen(place, info, this.#context.attributes.epoch) : undefined;
  }

  /** A shortcut of `attributes` for a file that is being written, or that a lease shows to be unchanged. */
  maybeAttributesAtOnce(node: KernelNode): Pick<Sight, 'info' | 'attributesMs'> | undefined {
    const open = this.#files.of(node);
    const path = this.#context.table.pathOf(node);
    if (open?.isAhead === true) return node.isOutdated || path === undefined ? undefined : this.#attributesOfWritten(open);
    const info = path === undefined ? undefined : this.#context.held?.maybeStatAtOnce(path);
    if (info === undefined || !this.#files.isCurrent(node, info)) return undefined;
    node.info = info;
    return { info, attributesMs: this.#context.attributesMs(node, this.#context.attributes.epoch) };
  }

  async attributes(node: KernelNode, signal: AbortSignal): Promise<Pick<Sight, 'info' | 'attributesMs'>> {
    const { table, locator, attributes: { epoch } } = this.#context;
    const open = this.#files.of(node);
    const hadName = table.pathOf(node) !== undefined;
    if (open?.isAhead === true && hadName && !node.isOutdated) return this.#attributesOfWritten(open);
    node.isOutdated = false;
    // ESTALE would reach a program that has the directory open, such as in opendir(3).
    const isDenied = (error: unknown): boolean => open === undefined && hadName && isOffshoreError(error, 'permission-denied');
    const info = await locator.at(node, (path) => locator.statAt(node, path, signal), signal).catch((error: unknown) => (isDenied(error) ? Promise.reject(error) : ignoreNameless(error)));
    // Programs may stand in a directory that was removed. If that is news, the kernel may have come by the name, and must look again.
    if (info === undefined && (open !== undefined || !hadName)) return { info: { ...this.#attributes.infoOf(node), links: 0 }, attributesMs: 0 };
    if (info !== undefined && await this.#files.meet(node, info, signal)) {
      return open?.isAhead === true ? this.#attributesOfWritten(open) : { info: this.#attributes.infoOf(node), attributesMs: this.#context.attributesMs(node, epoch) };
    }
    // Whoever has it open keeps what was opened.
    if (open === undefined || info === undefined) throw new OffshoreError('changed', { ino: node.ino });
    return { info: withAccessOf(info, open.info), attributesMs: 0 };
  }

  async makeDirectory(parent: KernelNode, { name, mode }: { readonly name: string; readonly mode: number }, caller: Caller): Promise<Sight> {
    const path = this.#pathIn({ parent, name });
    // The bit goes on to every directory below (mkdir(2)).
    const born = { mode: (mode & 0o7777) | (parent.info.mode & setGidBit), ...ownerIn(parent, caller) };
    return this.#made({ parent, name }, 'directory', born, { kind: 'make-directory', path, mode: born.mode, parents: 'must-exist' });
  }

  async makeSymlink(parent: KernelNode, { name, target }: { readonly name: string; readonly target: string }, caller: Caller): Promise<Sight> {
    const path = this.#pathIn({ parent, name });
    return this.#made({ parent, name }, 'symlink', { mode: 0o777, bytes: encodeUtf8(target).length, target, ...ownerIn(parent, caller) }, { kind: 'symlink', path, target });
  }

  /** Empty, and there for everybody: a name that is taken is taken. The kernel does the work of pipes, sockets and devices. */
  async makeFile(parent: KernelNode, { name, mode, special }: { readonly name: string; readonly mode: number; readonly special?: SpecialFile }, caller: Caller): Promise<Sight> {
    const publish = this.#emptyFile({ parent, name }, mode, caller);
    const { path, attributes } = publish;
    if (special === undefined) return this.#created({ parent, name }, publish, await this.#context.run(publish));
    const extended = withPosixMetadata([], { special });
    const done = await this.#context.run(publish, { kind: 'set-extended', path, follow: 'never', ...storedPosixMetadata(extended) });
    return this.#fresh({ parent, name }, 'file', { ...attributes, extended }, done);
  }

  /** The fast path of `makeFile`, for a regular file under a lease. Undefined means that nothing was changed. */
  maybeMakeFileAtOnce(place: Place, mode: number, caller: Caller): Sight | undefined {
    const publish = this.#emptyFile(place, mode, caller);
    const outcome = this.#context.held?.maybeCreateAtOnce(publish);
    return outcome?.ok === true ? this.#created(place, publish, outcome) : undefined;
  }

  async remove(place: Place, what: 'file' | 'empty-directory', caller: Caller): Promise<void> {
    const path = this.#pathIn(place);
    const node = place.parent.children.get(place.name);
    const links = await this.#beforeUnlink(node, path);
    await this.#runOn(place, caller, { kind: 'remove', path, what }, ...this.#othersChanged(node, place));
    this.#context.table.leave(place);
    this.#gone(node, links);
  }

  /** A shortcut of `remove`, for a node that is closed and has one name. False: nothing was changed. */
  removeAtOnce(place: Place, what: 'file' | 'empty-directory', caller: Caller): boolean {
    const node = place.parent.children.get(place.name);
    if (node === undefined || node.info.links > 1 || this.#files.of(node) !== undefined) return false;
    if (!this.#context.removeAtOnce(caller, { kind: 'remove', path: this.#pathIn(place), what })) return false;
    this.#gone(this.#context.table.leave(place));
    return true;
  }

  async rename(from: Place, to: Place, flags: number, caller: Caller): Promise<void> {
    if (flags === renameFlags.exchange) return this.#exchange(from, to, caller);
    if ((flags & ~renameFlags.never) !== 0) throw new ErrnoError('EINVAL');
    const paths = { from: this.#pathIn(from), to: this.#pathIn(to) };
    const replaced = to.parent.children.get(to.name);
    const moved = from.parent.children.get(from.name);
    const links = replaced === moved ? undefined : await this.#beforeUnlink(replaced, paths.to);
    // What takes the place of another file must be there: the old one is gone afterwards.
    if (replaced !== undefined && moved !== undefined) await this.#files.of(moved)?.publish();
    const operation = { kind: 'rename', ...paths, replace: (flags & renameFlags.never) === 0 ? 'allowed' : 'never' } as const;
    if (from.parent !== to.parent) await this.#publishBelow(paths.from);
    const { ino } = await this.#runOn(from, caller, operation, ...(replaced === moved ? [] : this.#othersChanged(replaced, to)));
    // Two names of one file stay two (rename(2)).
    if (replaced !== undefined && replaced === moved) return;
    const { table } = this.#context;
    if (moved !== undefined) this.#files.of(moved)?.noteRenamed();
    if (moved !== undefined && ino !== undefined && ino !== moved.ino) {
      // It was copied and removed, as between two file systems.
      table.displace(moved);
      table.evict(to);
      if (moved.info.kind === 'directory') moved.expiredAt = to;
    // The change may have been heard of before it was answered: then the node has left already.
    } else if (from.parent.children.get(from.name) === moved) table.move(from, to);
    else if (moved !== undefined && !table.hasSuccessor(moved)) table.enter(to, moved.info);
    this.#gone(replaced, links);
  }

  async link(node: KernelNode, place: Place): Promise<Sight> {
    // What the other name shows must be there.
    await this.#files.of(node)?.publish();
    const path = this.#pathIn(place);
    const { locator } = this.#context;
    const { version } = await locator.at(node, async (from) => {
      await locator.statAt(node, from);
      return this.#context.run({ kind: 'link', from, to: path, replace: 'never' }, changeOf(path));
    });
    return this.#seen(place, { ...node.info, links: node.info.links + 1, version: version ?? node.info.version });
  }

  /** A cluster whose trackers are not all of this version cannot do it yet: programs take that for a file system that cannot (rename(2)). */
  async #exchange(from: Place, to: Place, caller: Caller): Promise<void> {
    const operation = { kind: 'rename', from: this.#pathIn(from), to: this.#pathIn(to), replace: 'exchange' } as const;
    await this.#context.runFor(caller, operation).catch((error: unknown) => {
      throw isOffshoreError(error, 'version-unsupported') ? new ErrnoError('EINVAL') : error;
    });
    this.#context.table.swap(from, to);
  }

  /** Its last writer is gone. A program that could not write the file that it made leaves none behind, unless another one wrote to it meanwhile. */
  async settleNew(node: KernelNode, written: 'well' | 'failed'): Promise<void> {
    const made = this.#new.get(node);
    this.keepNew(node);
    const [place] = node.places;
    const { version, contentId } = node.info;
    if (written === 'well' || made === undefined || contentId !== made || place === undefined) return;
    await this.#context.run({ kind: 'remove', path: this.#pathIn(place), what: 'file', expect: { kind: 'version', version, ino: node.ino } });
    this.#gone(this.#context.table.leave(place));
    await this.#context.forgetName(place);
  }

  /** From now on the file stays, also if a write fails. */
  keepNew(node: KernelNode): void {
    this.#new.delete(node);
  }

  readLink(node: KernelNode): Uint8Array {
    return encodeUtf8(node.info.target ?? '');
  }

  openDirectory(node: KernelNode): number {
    const handle = (this.#last += 1);
    this.#listings.set(handle, new DirectoryListing(() => pagesOf(this.#remote, this.#context.pathOf(node), this.#context.forever), this.#context.attributes.epoch));
    return handle;
  }

  /** As many entries as fit. The first two are the directory itself and the one above. */
  async list(node: KernelNode, { handle, offset, bytes, entries }: { readonly handle: number; readonly offset: number; readonly bytes: number; readonly entries: 'names' | 'nodes' }): Promise<Uint8Array> {
    const parts: Uint8Array[] = [];
    let room = bytes;
    const add = (part: Uint8Array): boolean => {
      if (part.length > room) return false;
      parts.push(part);
      room -= part.length;
      return true;
    };
    const unseen = entries === 'nodes' ? 'unseen' as const : undefined;
    const dots = [{ name: '.', ino: node.ino }, { name: '..', ino: node.places[0]?.parent.ino ?? node.ino }];
    for (const [i, dot] of dots.entries()) if (i >= offset) add(listed({ ...dot, kind: 'directory', next: i + 1 }, unseen));
    let next = Math.max(0, offset - dots.length);
    const listing = this.#listing(handle);
    await listing.visitFrom(next, ({ name, node: info }) => {
      next += 1;
      const entry = { name, ino: info.ino, kind: programKindOf(info), next: next + dots.length };
      // Room first: what the kernel is shown it has to forget one day.
      if (entries === 'names' || !this.#canShow(info)) return add(listed(entry, unseen));
      return listedBytes(name) <= room && add(listed(entry, this.#context.shown(this.#seen({ parent: node, name }, info, listing.epoch))));
    });
    return concatBytes(parts);
  }

  async closeDirectory(handle: number): Promise<void> {
    await this.#listings.get(handle)?.close();
    this.#listings.delete(handle);
  }

  /** As files see it: what a copy of everything costs is taken off. */
  async space(node: KernelNode, signal: AbortSignal): Promise<Space> {
    const { table } = this.#context;
    const path = table.pathOf(node);
    const [status, quotas = []] = await Promise.all([this.#remote.status(signal), path === undefined ? [] : this.#remote.quotas(path, signal).catch(ignoreOffshoreError)]);
    const storageClass = parseStorageClass(node.info.storageClass ?? table.root.info.storageClass ?? '') ?? defaultClass;
    return spaceOf({ ...usableSpace(status, storageClass), inodes: status.inodes }, quotas);
  }

  get #remote(): MountContext['deps']['remote'] {
    return this.#context.deps.remote;
  }

  /** Cached for a moment only, since the publish may change the times. A database asks for the length again and again. */
  #attributesOfWritten({ node, info }: OpenFile): Pick<Sight, 'info' | 'attributesMs'> {
    const { attributes } = this.#context;
    return { info, attributesMs: Math.min(limits.mountWrittenAttributesMs, this.#context.attributesMs(node, attributes.epoch)) };
  }

  #listing(handle: number): DirectoryListing {
    const found = this.#listings.get(handle);
    if (found === undefined) throw new OffshoreError('bad-request', { handle });
    return found;
  }

  /** Of an open file it may be another version than the one that is read. */
  #canShow(info: NodeInfo): boolean {
    const known = this.#context.table.ofIno(info.ino);
    return known === undefined || this.#files.of(known) === undefined;
  }

  #emptyFile({ parent, name }: Place, mode: number, caller: Caller): EmptyFile {
    const path = this.#pathIn({ parent, name });
    const owner = ownerIn(parent, caller);
    // Linux before 6.0 leaves it to file systems that nobody makes a program run as a group that he is not in.
    const bits = this.#context.kernelMinor < version.minorOfSafeModes && caller.uid !== 0 && owner.gid !== caller.gid ? ~setGidBit & 0o7777 : 0o7777;
    const attributes = { mode: mode & bits, uid: owner.uid, gid: owner.gid, mtimeMs: this.#context.nowMs };
    return { kind: 'publish', path, content: { kind: 'inline', bytes: emptyBytes }, attributes, parents: 'must-exist', expect: { kind: 'absent' } };
  }

  async #made(place: Place, kind: NodeInfo['kind'], facts: MadeFacts, operation: Operation & { readonly path: string }): Promise<Sight> {
    const { uid, gid } = facts;
    const owner: Operation[] = (uid === 0 && gid === 0) || !this.#context.namesOwners ? [] : [{ kind: 'set-attributes', path: operation.path, change: { uid, gid }, follow: 'never' }];
    return this.#fresh(place, kind, facts, await this.#context.run(operation, ...owner));
  }

  /** Under a lease the mount knows the times of a new file, so the kernel need not request them. */
  #created(place: Place, { path, attributes }: EmptyFile, done: Extract<Outcome, { ok: true }>): Sight {
    const info = Number.isInteger(done.index) ? undefined : this.#context.held?.maybeStatAtOnce(path);
    const isKnown = info !== undefined && info.ino === done.ino;
    const sight = isKnown ? this.#seen(place, info, this.#context.attributes.epoch) : this.#fresh(place, 'file', attributes, done);
    if (done.contentId !== undefined) this.#new.set(this.#context.nodeOf(sight.node), done.contentId);
    return sight;
  }

  #fresh(place: Place, kind: NodeInfo['kind'], facts: MadeFacts, { ino, index, contentId }: { readonly ino?: NodeInfo['ino']; readonly index: NodeInfo['version']; readonly contentId?: NodeInfo['contentId'] }): Sight {
    if (ino === undefined) throw new OffshoreError('bad-answer', { name: place.name });
    const times = { mtimeMs: this.#context.nowMs, ctimeMs: this.#context.nowMs };
    return this.#seen(place, { bytes: 0, links: 1, ...times, ...facts, ino, kind, version: index, ...(contentId === undefined ? {} : { contentId }) });
  }

  /** The file keeps another name: that it has one less counts as a change of it (unlink(2), rename(2)). */
  #othersChanged(node: KernelNode | undefined, gone: Place): readonly Operation[] {
    if (node === undefined || node.info.links <= 1) return [];
    const other = node.places.find((place) => place.parent !== gone.parent || place.name !== gone.name);
    if (other === undefined || this.#context.table.pathOf(other.parent) === undefined) return [];
    return [{ ...changeOf(this.#pathIn(other)), expect: { kind: 'version', version: node.info.version, ino: node.ino } }];
  }

  /** The kernel may have the name from its cache, while another directory has taken the path. Meeting the known node there rules that out at no cost. */
  async #runOn({ parent, name }: Place, caller: Caller, operation: Extract<Operation, { kind: 'remove' | 'rename' }>, ...others: readonly Operation[]): ReturnType<MountContext['runFor']> {
    const info = parent === this.#context.table.root ? undefined : parent.children.get(name)?.info;
    try {
      return await this.#context.runFor(caller, info === undefined || others.length > 0 ? operation : { ...operation, expect: { kind: 'version', version: info.version, ino: info.ino } }, ...others);
    } catch (error) {
      if (!isOffshoreError(error, 'precondition-failed')) throw error;
      await this.#context.locator.statAt(parent, this.#context.pathOf(parent));
      return this.#context.runFor(caller, operation);
    }
  }

  /** A user's move across a boundary makes a copy (docs/sharing.md), which must have what was written until then. */
  async #publishBelow(path: string): Promise<void> {
    const { table, own, namesOwners } = this.#context;
    if (own === undefined && namesOwners) return;
    const below = [...this.#files.all].filter(({ isAhead, node }) => isAhead && isWithin(table.pathOf(node) ?? '', path));
    await Promise.all(below.map((file) => file.publish().catch(ignoreOffshoreError)));
  }

  /** Returns the number of its names. Writes to a file without one are discarded, so for an open file that is not taken from a cache. */
  async #beforeUnlink(node: KernelNode | undefined, path: string): Promise<number | undefined> {
    const file = node && this.#files.of(node);
    if (file === undefined) return node?.info.links;
    const { links } = await this.#context.locator.statAt(file.node, path);
    if (links <= 1) await file.keepWithoutName();
    return links;
  }

  #gone(node: KernelNode | undefined, links = node?.info.links ?? 0): void {
    if (node === undefined) return;
    node.info = { ...node.info, links: Math.max(0, links - 1) };
    if (links <= 1 && node.places.length > 0) this.#context.table.displace(node);
  }

  /** The kernel holds one answer more about what it sees. It may cache the attributes only if the `epoch` at which they were read is given. */
  #seen(place: Place, info: NodeInfo, epoch?: number): Sight {
    const node = this.#context.table.enter(place, info);
    node.lookups += 1;
    node.expiredAt = undefined;
    const attributesMs = epoch === undefined || this.#files.of(node)?.isAhead === true ? 0 : this.#context.attributesMs(node, epoch);
    return { node: node.id, info: this.#attributes.infoOf(node), nameMs: this.#context.cacheMs, attributesMs };
  }

  /** The mounted directory is whichever has its path. */
  #expectedIno(directory: KernelNode): Ino | undefined {
    return directory === this.#context.table.root ? undefined : directory.ino;
  }

  #pathIn({ parent, name }: Place): string {
    if (exceedsUtf8(name, limits.nameBytesMax)) throw new ErrnoError('ENAMETOOLONG');
    return joinPath(this.#context.pathOf(parent), name);
  }
}

/** What is made in a directory with the set-gid bit gets the group of the directory. */
function ownerIn({ info }: KernelNode, { uid, gid }: Caller): Pick<NodeInfo, 'uid' | 'gid'> {
  return { uid, gid: (info.mode & setGidBit) === 0 ? gid : info.gid };
}

/** Moves the time of the last change, and nothing else. */
function changeOf(path: string): Extract<Operation, { kind: 'set-attributes' }> {
  return { kind: 'set-attributes', path, change: {}, follow: 'never' };
}
