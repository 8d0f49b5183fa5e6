// mount and umount: the cluster as a directory of this machine, for every program there is. The command serves the directory until it is unmounted or stopped.

import { posix } from 'node:path';
import { OffshoreError } from '../../../base/errors.ts';
import { limits, second } from '../../../base/limits.ts';
import { Option, ShellCommand } from '../../framework/base-command.ts';
import { formatSize, parseDuration, parseSize } from '../../core/format.ts';
import { ownPath } from '../../core/own-folders.ts';
import { quoteName, UsageProblem } from '../../failure.ts';
import type { MountWish } from '../../shell-io.ts';

export class Mount extends ShellCommand {
  static override readonly names = ['mount'];
  static override readonly side = 'local';
  static readonly help = {
    category: 'Transfer',
    description: 'Mount the cluster on a local directory',
    details: `Requires Linux and /dev/fuse; users other than root also need fusermount3 (package fuse3). Runs until Ctrl-C or umount, in the foreground unless --detach is given.
-o accepts a comma-separated list of these options:
ro  mount read-only
root=PATH  mount only this directory of the cluster; the path must be absolute
allow_other  allow access by other local users
cache=TIME  cache names and attributes for TIME (default: 30s; 0 disables the cache)
suid, dev  enable set-id bits and device nodes; requires root; use only if you trust every machine that can access the cluster
locks=here  keep file locks local to this mount instead of cluster-wide
sync  commit each change before its system call returns; by default, changes are committed within a second, or on fsync
as=caller  authorize each process as the cluster user with its uid, and root as nobody; requires root and root's key, and implies allow_other
cache-dir=DIR  cache file data in a local directory, which persists across mounts
cache-size=SIZE  limit the size of that cache (default: 10G)
With a key other than root's, all processes act as the key's user, whose files appear to belong to the user who ran mount.
--timeout sets how long a system call waits for the cluster before it fails (default: 30s).`,
    examples: [
      ['mount in the background', 'mount --detach /mnt/cluster'],
      ['mount read-only for all users', 'mount -o ro,allow_other /mnt/cluster'],
      ['cache data on the local disk', 'mount -o cache-dir=/var/cache/sea /mnt/cluster'],
      ['unmount', 'umount /mnt/cluster'],
    ],
  } as const;

  directoryOperand = Option.String({ name: 'directory', required: true });
  options = Option.Array('-o,--options', [], { description: 'Comma-separated mount options (see above)' });
  detach = Option.Boolean('-d,--detach', false, { description: 'Continue in the background once the directory is mounted' });

  /** It runs for as long as the directory is needed; the time is for each request. */
  override get timeLimit(): undefined {
    return undefined;
  }

  get #words(): readonly string[] {
    return this.options.map((each) => this.literal(each));
  }

  async execute(): Promise<number> {
    mustBeLinux();
    const wish = { ...toWish(this.#words, (folder) => this.localPath(folder)), directory: this.localPath(this.literal(this.directoryOperand)) };
    const trackers = await this.session.trackers();
    return this.each([{ typed: this.directoryOperand, path: wish.directory }], 'cannot mount', () => (this.detach ? this.#detach(wish, trackers) : this.#serve(wish, trackers)));
  }

  async #serve(wish: MountWish, trackers: readonly string[]): Promise<void> {
    const { connect, mounts } = this.session.deps;
    const timeoutMs = this.timeout === undefined ? limits.requestTimeoutMs : mustDuration(this.timeout, '--timeout');
    // The pauses between retries exceed a second, so these retries outlast a long timeout.
    const options = { timeoutMs, retries: this.retryCount ?? (timeoutMs > limits.requestTimeoutMs ? Math.ceil(timeoutMs / second) : limits.mountRetries) };
    const remote = await connect(trackers, options);
    const connectAs = wish.as === undefined ? undefined : await this.session.deps.connectAs?.(trackers, options);
    const tell = (text: string): void => void this.note(text).catch(() => undefined);
    try {
      await mounts.serve(wish, remote, { mounted: () => tell(`The cluster is mounted at ${wish.directory}`), warn: tell, connectAs }, this.signal);
    } finally {
      await remote.close();
    }
  }

  async #detach(wish: MountWish, trackers: readonly string[]): Promise<void> {
    const { lookup } = this.session;
    const log = ownPath({ XDG_STATE_HOME: lookup('XDG_STATE_HOME'), HOME: lookup('HOME') }, 'state', `mount${wish.directory.replaceAll('/', '-')}.log`);
    if (log === undefined) throw new OffshoreError('local-io', {}, { message: 'Cannot choose a log directory because HOME is not set' });
    // `--no-detach`: the profile may say `mount.detach`.
    const words = [`--tracker=${trackers.join(',')}`, `--profile=${this.session.options.configuration.profile}`, 'mount', '--no-detach', ...this.#words.map((each) => `--options=${each}`), ...(wish.kept === undefined ? [] : [`--options=cache-dir=${wish.kept.folder}`]), ...(this.timeout === undefined ? [] : [`--timeout=${this.timeout}`]), ...(this.retryCount === undefined ? [] : [`--retries=${this.retryCount}`]), '--', wish.directory];
    const { pid } = await this.session.deps.mounts.detach(words, { directory: wish.directory, log }, this.signal);
    if (this.json) await this.jsonLine({ type: 'mount', directory: wish.directory, pid, log });
    else await this.note(`The cluster is mounted at ${wish.directory}`);
  }
}

export class Umount extends ShellCommand {
  static override readonly names = ['umount', 'unmount'];
  static override readonly side = 'local';
  static readonly help = {
    category: 'Transfer',
    description: 'Unmount the cluster',
    details: `Fails if the mount is busy. With --lazy, the mount is detached immediately and shuts down once it is no longer in use.`,
  } as const;

  operands = Option.Rest({ name: 'directory', required: 1 });
  lazy = Option.Boolean('-l,--lazy', false, { description: 'Detach the mount even if it is busy' });

  async execute(): Promise<number> {
    mustBeLinux();
    const operands = await this.localOperands(this.operands);
    return this.each(operands, 'cannot unmount', ({ path }) => this.session.deps.mounts.unmount(path, this.lazy ? 'detach' : 'idle'));
  }
}

function mustBeLinux(): void {
  if (process.platform === 'linux') return;
  throw new OffshoreError('bad-option', { hint: 'Use get, put and sync, or open the cluster in Finder or Explorer with WebDAV.' }, { message: 'Mounts require Linux' });
}

function toWish(given: readonly string[], localPath: (typed: string) => string): Omit<MountWish, 'directory'> {
  let wish: Omit<MountWish, 'directory'> = { access: 'write', users: 'root' };
  let folder: string | undefined;
  let bytesMax: number | undefined;
  for (const option of given.flatMap((each) => each.split(',')).filter((each) => each !== '')) {
    const [, name = option, value] = /^([^=]*)=(.*)$/s.exec(option) ?? [];
    if (option === 'ro') wish = { ...wish, access: 'read' };
    else if (option === 'rw') wish = { ...wish, access: 'write' };
    else if (option === 'allow_other') wish = { ...wish, users: 'all' };
    else if (option === 'locks=here' || option === 'locks=cluster') wish = { ...wish, locks: option === 'locks=here' ? 'here' : 'cluster' };
    else if (option === 'as=caller') wish = { ...wish, as: 'caller', users: 'all' };
    else if (option === 'sync' || option === 'async') wish = { ...wish, writes: option === 'sync' ? 'synced' : 'behind' };
    else if (option === 'suid' || option === 'dev') wish = { ...wish, powers: [...(wish.powers ?? []), option] };
    else if (option === 'nosuid' || option === 'nodev') wish = { ...wish, powers: (wish.powers ?? []).filter((power) => `no${power}` !== option) };
    else if (name === 'root' && value !== undefined) wish = { ...wish, root: mustRootPath(value) };
    else if (name === 'cache' && value !== undefined) wish = { ...wish, cacheMs: value === '0' ? 0 : mustDuration(value, '-o cache') };
    else if (name === 'cache-dir' && value !== undefined && value !== '') folder = localPath(value);
    else if (name === 'cache-size' && value !== undefined) bytesMax = mustCacheSize(value);
    else throw new UsageProblem(`invalid mount option ${quoteName(option)}: valid options are ro, rw, root=PATH, allow_other, suid, dev, cache=TIME, locks=here, sync, as=caller, cache-dir=DIR and cache-size=SIZE`);
  }
  if (folder !== undefined) return { ...wish, kept: { folder, bytesMax: bytesMax ?? limits.diskCacheBytesDefault } };
  if (bytesMax !== undefined) throw new UsageProblem('-o cache-size requires cache-dir=DIR');
  return wish;
}

function mustRootPath(text: string): string {
  if (!text.startsWith('/')) throw new UsageProblem('-o root must be an absolute path, such as /photos');
  return posix.resolve(text);
}

function mustCacheSize(text: string): number {
  const bytes = parseSize(text);
  if (bytes === undefined) throw new UsageProblem('-o cache-size must be a size such as 500M or 10G');
  if (bytes < limits.diskCacheBytesMin) throw new UsageProblem(`-o cache-size must be at least ${formatSize(limits.diskCacheBytesMin, 'binary')}`);
  return bytes;
}

function mustDuration(text: string, option: string): number {
  const ms = parseDuration(text);
  if (ms === undefined) throw new UsageProblem(`${option} must be a duration such as 30s or 5m`);
  return ms;
}
