// What is mounted on this machine, as the kernel says it, and the programs that mount(2) and umount2(2) need, because Node has neither.

import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { OffshoreError } from '../base/errors.ts';

/** How mounts of ours are told from others. */
export const mountType = 'fuse.offshore';

/** Mounts and unmounts for users other than root. */
export const userMountTool = 'fusermount3';

export interface MountRow {
  readonly path: string;
  readonly type: string;
  /** Equal for a file system and its bind mounts. */
  readonly device: string;
  /** The directory of the file system that is mounted. */
  readonly root: string;
  /** What is mounted, such as a block device. */
  readonly source: string;
  readonly flags: readonly string[];
}

/** Oldest first. */
export function listMounts(): readonly MountRow[] {
  const unescaped = (text: string): string => text.replace(/\\([0-7]{3})/g, (_, digits: string) => String.fromCharCode(Number.parseInt(digits, 8)));
  return readFileSync('/proc/self/mountinfo', 'utf8').trimEnd().split('\n').map((line) => {
    const [, , device = '', root = '', path = '', flags = '', ...rest] = line.split(' ');
    return { path: unescaped(path), type: rest[rest.indexOf('-') + 1] ?? '', device, root: unescaped(root), source: unescaped(rest[rest.indexOf('-') + 2] ?? ''), flags: flags.split(',') };
  });
}

/** Type of the newest file system at exactly this directory. */
export function mountedAt(directory: string): string | undefined {
  // The kernel writes the bytes of names.
  return listMounts().findLast(({ path }) => path === directory || Buffer.from(path, 'latin1').toString() === directory)?.type;
}

/** Mounts with an open /dev/fuse; `options` as mount(8) takes them. */
export async function mountDevice(device: number, directory: string, options: readonly string[]): Promise<void> {
  const all = ['fd=3', 'rootmode=40000', ...options];
  await runTool('mount', ['-i', '-t', mountType, '-o', all.join(','), 'offshore', directory], device);
}

/** `detach`: hidden at once, and gone when it is no longer in use. `abort`: its users get errors from now on, but only root can do that; for others it is `detach`. */
export async function unmount(directory: string, how: 'idle' | 'detach' | 'abort'): Promise<void> {
  await runTool(...unmountCommand(directory, how));
}

/** For the last moment of a process. */
export function unmountNow(directory: string): void {
  spawnSync(...unmountCommand(directory, 'abort'), { stdio: 'ignore' });
}

export function isLocalRoot(): boolean {
  return process.getuid?.() === 0;
}

function unmountCommand(directory: string, how: 'idle' | 'detach' | 'abort'): [string, string[]] {
  if (!isLocalRoot()) return [userMountTool, [how === 'idle' ? '-u' : '-uz', '--', directory]];
  return ['umount', ['-i', ...(how === 'idle' ? [] : how === 'detach' ? ['-l'] : ['-f', '-l']), directory]];
}

/** `device` becomes descriptor 3 of the program. */
export async function runTool(tool: string, args: readonly string[], device?: number): Promise<void> {
  const child = spawn(tool, args, { stdio: ['ignore', 'ignore', 'pipe', ...(device === undefined ? [] : [device])], env: { ...process.env, LC_ALL: 'C', _FUSE_COMMFD: '3' } });
  let said = '';
  child.stderr?.on('data', (part: Buffer) => { said += part.toString(); });
  const ended = await once(child, 'close').catch((cause: unknown) => {
    throw new OffshoreError('local-io', { tool }, { cause, message: `cannot run ${tool}: install ${tool === userMountTool ? 'fuse3' : 'util-linux'}` });
  });
  if (ended[0] === 0) return;
  const reason = said.trim().split('\n')[0] ?? '';
  throw new OffshoreError(/busy/.test(reason) ? 'busy' : 'local-io', {}, { message: reason === '' ? `${tool} failed` : reason });
}
