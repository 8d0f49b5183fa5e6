// Binds volumes from the node's one mount into pods' directories. The kernel's mount table is its only state. A target
// must never show the host's disk, and nothing here removes a file.

import { chmod, chown, lstat, mkdir, mkdtemp, readFile, realpath, rmdir, statfs } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { messageOf } from '../base/errors.ts';
import { errnoCodeOf } from '../platform/errno-code.ts';
import { listMounts, type MountRow, mountType, runTool, unmount } from '../platform/mount-table.ts';
import { CsiError } from './csi-error.ts';
import { Exclusive } from './exclusive.ts';
import { bindFlags, isValidId } from './requests.ts';

interface Binding {
  readonly id: string;
  readonly target: string;
}

interface PublishRequest extends Binding {
  readonly flags: readonly string[];
  readonly gid: number | undefined;
  /** No other pod may have the volume. */
  readonly isExclusive: boolean;
}

/** Set-gid, and full access for the group. */
const groupBits = 0o2070;

export class BindMounts {
  readonly #source: string;
  readonly #exclusive = new Exclusive();

  /** `source`: where the mounter mounts `/volumes`. */
  constructor(source: string) {
    this.#source = source;
  }

  async publish({ id, flags, gid, isExclusive, ...request }: PublishRequest): Promise<void> {
    const target = await canonical(request.target);
    await this.#exclusive.run(isExclusive ? id : target, async () => {
      const { device, path, info } = await this.#findVolume(id);
      const present = topMount(target);
      const isSame = (row: MountRow): boolean =>
        isBindOf(id, row) && bindFlags.every((each) => row.flags.includes(each) === flags.includes(each));
      if (present !== undefined && !isSame(present))
        throw new CsiError('ALREADY_EXISTS', `${target} is already mounted with another volume or other options`);
      if (present?.device === device) return;
      if (isExclusive && listMounts().some((row) => row.device === device && isBindOf(id, row)))
        throw new CsiError('FAILED_PRECONDITION', `The volume ${id} allows one pod, and is already in use`);
      if (gid !== undefined && !flags.includes('ro') && (info.gid !== gid || (info.mode & groupBits) !== groupBits)) {
        await chown(path, -1, gid);
        await chmod(path, info.mode | groupBits);
      }
      if (present === undefined) await mkdir(target, { recursive: true, mode: 0o500 });
      await bind(path, target, flags);
    });
  }

  /** Works while the mounter is down. */
  async unpublish({ id, ...request }: Binding): Promise<void> {
    const target = await canonical(request.target);
    await this.#exclusive.run(target, async () => {
      for (let row = topMount(target); row !== undefined; row = topMount(target)) {
        if (row.type !== mountType || row.root === '/')
          throw new CsiError('FAILED_PRECONDITION', `${target} is not a mount of the volume ${id}`);
        await unmount(target, 'detach');
      }
      await rmdir(target).catch((error: unknown) => {
        if (errnoCodeOf(error) !== 'ENOENT') throw error;
      });
    });
  }

  async statistics({
    id,
    target,
  }: Binding): Promise<Record<'bsize' | 'blocks' | 'bfree' | 'bavail' | 'files' | 'ffree', number>> {
    if (!isBindOf(id, topMount(await canonical(target))))
      throw new CsiError('NOT_FOUND', `The volume ${id} is not mounted at ${target}`);
    return statfs(target).catch(throwUnavailable);
  }

  /**
   * Binds the volumes of an earlier mounter again, so that restarted containers work. The new mount goes on top of the
   * old one: after an unmount, a container could start on the bare directory.
   */
  async rebind(driver: string, log: (text: string) => void): Promise<void> {
    const source = topMount(await canonical(this.#source));
    if (source?.type !== mountType) return;
    for (const [target, { type, device, flags }] of new Map(listMounts().map((row) => [row.path, row]))) {
      if (type !== mountType || device === source.device) continue;
      await releaseSubPath(driver, target).catch((error: unknown) =>
        log(`Cannot unmount ${target}: ${messageOf(error)}`),
      );
      const id = await publishedVolume(driver, target);
      if (id === undefined) continue;
      const bindAgain = async (): Promise<void> => {
        if (topMount(target)?.device !== device) return;
        await bind((await this.#findVolume(id)).path, target, flags);
        log(`Mounted ${id} again at ${target}. Restart the pod that uses it`);
      };
      await this.#exclusive
        .run(target, bindAgain)
        .catch((error: unknown) => log(`Cannot mount ${id} again: ${messageOf(error)}`));
    }
  }

  async #findVolume(id: string): Promise<{ device: string; path: string; info: Record<'gid' | 'mode', number> }> {
    const source = topMount(await canonical(this.#source));
    if (source?.type !== mountType) throwUnavailable(`nothing is mounted at ${this.#source}`);
    const path = join(source.path, id);
    // The kernel may serve `lstat` from its cache after the mounter has died, but never `statfs`.
    const info = isValidId(id)
      ? await statfs(path)
          .then(() => lstat(path))
          .catch((error: unknown) => (errnoCodeOf(error) === 'ENOENT' ? undefined : throwUnavailable(error)))
      : undefined;
    if (!info?.isDirectory()) throw new CsiError('NOT_FOUND', `The volume ${id} does not exist`);
    return { device: source.device, path, info };
  }
}

/**
 * Prepares the mount in a private directory. Flags that were set at the target would not propagate to the host, and a
 * direct bind would share later mounts with all other binds of the volume.
 */
async function bind(volume: string, target: string, flags: readonly string[]): Promise<void> {
  const staging = await realpath(await mkdtemp(join(tmpdir(), 'offshore-bind-')));
  const mount = (...args: readonly string[]): Promise<void> => runTool('mount', ['-i', '--no-canonicalize', ...args]);
  try {
    await mount(
      '--bind',
      '--make-private',
      '-o',
      ['nosuid', 'nodev', ...bindFlags.filter((each) => flags.includes(each))].join(),
      volume,
      staging,
    );
    if (!isBindOf(basename(volume), topMount(staging))) throwUnavailable('the mounter has just exited');
    await mount('--bind', staging, target);
  } finally {
    if (topMount(staging) !== undefined) await unmount(staging, 'detach');
    await rmdir(staging);
  }
}

/**
 * The kubelet cannot start a container whose subPath mount is dead, and binds a missing one again. That is left to the
 * kubelet, which guards against symbolic links in the volume.
 */
async function releaseSubPath(driver: string, target: string): Promise<void> {
  const [, pod, volume] = /^(.*)\/volume-subpaths\/([^/]+)\/[^/]+\/\d+$/.exec(target) ?? [];
  const id = pod && (await publishedVolume(driver, `${pod}/volumes/kubernetes.io~csi/${volume}/mount`));
  if (id) await unmount(target, 'detach');
}

/** The kubelet records the driver and the volume beside each target. */
async function publishedVolume(driver: string, target: string): Promise<string | undefined> {
  const record: Record<string, unknown> | undefined = await readFile(join(dirname(target), 'vol_data.json'), 'utf8')
    .then(JSON.parse)
    .catch(() => undefined);
  return record?.['driverName'] === driver ? String(record['volumeHandle']) : undefined;
}

function topMount(path: string): MountRow | undefined {
  return listMounts().findLast((row) => row.path === path);
}

/** Before Linux 6.2, invalidating a cached name marks it as deleted, although the bind mount still works. */
function isBindOf(id: string, row: MountRow | undefined): boolean {
  return row?.type === mountType && [`/${id}`, `/${id}//deleted`].includes(row.root);
}

/** As the mount table spells it. The last component is not examined, because it may be a dead mount. */
async function canonical(path: string): Promise<string> {
  return join(await realpath(dirname(path)).catch(() => dirname(path)), basename(path));
}

function throwUnavailable(cause: unknown): never {
  const what =
    errnoCodeOf(cause) === 'EIO' ? 'The OFFSHORE cluster is not responding' : 'The OFFSHORE mount is not available';
  throw new CsiError('UNAVAILABLE', `${what} (${messageOf(cause)}). See the log of the mounter pod on this node`);
}
