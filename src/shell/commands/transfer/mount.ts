// mount and umount: the cluster as a directory of this machine, for every program there is. The command serves the directory until it is unmounted or stopped.

import { OffshoreError } from '../../../base/errors.ts';
import { limits } from '../../../base/limits.ts';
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
    description: 'Make the cluster a directory of this machine',
    details: `Needs root, Linux and /dev/fuse. Runs until Ctrl-C or umount; with --detach in the background.
-o takes, with commas between them:
ro  nothing can be changed
allow_other  all users may use it, not only root
cache=TIME  how long names and attributes are used without asking the cluster (30s; 0: never)
suid, dev  set-id programs run as their owners, device nodes work; only where you trust every machine that reaches the cluster
locks=here  file locks hold among the programs of this machine only, not between mounts
sync  a program waits until the cluster has each of its changes; otherwise that is so within a second, and after fsync
as=caller  with root's key: the cluster judges each program as the user with its uid, and root as nobody
cache-dir=DIR  keep what was read in a folder of this machine, also for later mounts
cache-size=SIZE  how much that folder takes at most (10G)
With the key of another user, programs act as that user, whose files are shown as the mounter's own.
With --timeout a program that needs the cluster gets an error after that time (30s).`,
    examples: [
      ['in the background', 'mount --detach /mnt/cluster'],
      ['for all users, to read', 'mount -o ro,allow_other /mnt/cluster'],
      ['far from the cluster', 'mount -o cache-dir=/var/cache/sea /mnt/cluster'],
      ['end it', 'umount /mnt/cluster'],
    ],
  } as const;

  directoryOperand = Option.String({ name: 'directory', required: true });
  options = Option.Array('-o,--options', [], { description: 'Options as above, several with commas' });
  detach = Option.Boolean('-d,--detach', false, { description: 'Return when the directory is mounted, and go on in the background' });

  /** It runs for as long as the directory is needed; the time is for each request. */
  override get timeLimit(): undefined {
    return undefined;
  }

  get #words(): readonly string[] {
    return this.options.map((each) => this.literal(each));
  }

  async execute(): Promise<number> {
    const wish = { ...toWish(this.#words, (folder) => this.localPath(folder)), directory: this.localPath(this.literal(this.directoryOperand)) };
    const trackers = await this.session.trackers();
    return this.each([{ typed: this.directoryOperand, path: wish.directory }], 'cannot mount', () => (this.detach ? this.#detach(wish, trackers) : this.#serve(wish, trackers)));
  }

  async #serve(wish: MountWish, trackers: readonly string[]): Promise<void> {
    const { connect, mounts } = this.session.deps;
    const options = { retries: limits.mountRetries, ...(this.timeout === undefined ? {} : { timeoutMs: mustDuration(this.timeout, '--timeout') }) };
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
    if (log === undefined) throw new OffshoreError('local-io', {}, { message: 'HOME is not set, so there is no folder for the log' });
    // `--no-detach`: the profile may say `mount.detach`.
    const words = [`--tracker=${trackers.join(',')}`, `--profile=${this.session.options.configuration.profile}`, 'mount', '--no-detach', ...this.#words.map((each) => `--options=${each}`), ...(wish.kept === undefined ? [] : [`--options=cache-dir=${wish.kept.folder}`]), ...(this.timeout === undefined ? [] : [`--timeout=${this.timeout}`]), '--', wish.directory];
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
    description: 'End a mount of the cluster',
    details: `Refused while a program uses the directory. With --lazy the directory disappears at once, and the mount ends with the last program that uses it.`,
  } as const;

  operands = Option.Rest({ name: 'directory', required: 1 });
  lazy = Option.Boolean('-l,--lazy', false, { description: 'Also while a program uses it' });

  async execute(): Promise<number> {
    const operands = await this.localOperands(this.operands);
    return this.each(operands, 'cannot unmount', ({ path }) => this.session.deps.mounts.unmount(path, this.lazy ? 'detach' : 'idle'));
  }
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
    else if (name === 'cache' && value !== undefined) wish = { ...wish, cacheMs: value === '0' ? 0 : mustDuration(value, '-o cache') };
    else if (name === 'cache-dir' && value !== undefined && value !== '') folder = localPath(value);
    else if (name === 'cache-size' && value !== undefined) bytesMax = mustCacheSize(value);
    else throw new UsageProblem(`-o takes ro, rw, allow_other, suid, dev, cache=TIME, locks=here, sync, as=caller, cache-dir=DIR and cache-size=SIZE, not ${quoteName(option)}`);
  }
  if (folder !== undefined) return { ...wish, kept: { folder, bytesMax: bytesMax ?? limits.diskCacheBytesDefault } };
  if (bytesMax !== undefined) throw new UsageProblem('-o cache-size needs cache-dir=DIR');
  return wish;
}

function mustCacheSize(text: string): number {
  const bytes = parseSize(text);
  if (bytes === undefined) throw new UsageProblem('-o cache-size is a size such as 500M or 10G');
  if (bytes < limits.diskCacheBytesMin) throw new UsageProblem(`-o cache-size is at least ${formatSize(limits.diskCacheBytesMin, 'binary')}`);
  return bytes;
}

function mustDuration(text: string, option: string): number {
  const ms = parseDuration(text);
  if (ms === undefined) throw new UsageProblem(`${option} is a time such as 30s or 5m`);
  return ms;
}
