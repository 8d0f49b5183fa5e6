// Runs programs as an ordinary user who can mount. Containers often give /dev/fuse mode 600, so the user gets a private
// mount namespace with a device node of mode 666, as on a laptop. The machine itself is not changed.

import { type ChildProcess, execFile, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, chownSync, cpSync, mkdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { executable, type Ran } from '../cluster/live-cluster.ts';
import { missingForMount } from './mounted-cluster.ts';
import { missingForOtherUser, nobody } from './other-user.ts';
import { type MissingRequirement, missingProgram } from './skip.ts';

const asUser = ['setpriv', `--reuid=${nobody.uid}`, `--regid=${nobody.uid}`, '--clear-groups'];

export function missingForUserMount(): MissingRequirement | undefined {
  const missing = missingForMount() ?? missingForOtherUser() ?? missingProgram('fusermount3');
  if (missing !== undefined) return missing;
  const script = `mount -t tmpfs none /mnt && mknod /mnt/fuse c 10 229 && : < /mnt/fuse && grep -q 'NoNewPrivs:.0' /proc/self/status`;
  return spawnSync('unshare', ['--mount', 'sh', '-c', script]).status === 0
    ? undefined
    : { kind: 'privilege', reason: 'a mount namespace with a device node and set-uid programs is not available' };
}

export class UnprivilegedUser implements AsyncDisposable {
  readonly home: string;
  readonly #folder: string;
  readonly #holder: ChildProcess;

  /**
   * `folder` is an existing directory for the user's home and a copy of the program. `within` is a command prefix, such
   * as `ip netns exec NAME`, that ends by executing its arguments.
   */
  static async start(folder: string, within: readonly string[] = []): Promise<UnprivilegedUser> {
    chmodSync(folder, 0o755);
    for (const name of ['home', 'dev']) mkdirSync(join(folder, name));
    chownSync(join(folder, 'home'), nobody.uid, nobody.uid);
    // The user may be unable to read the project.
    cpSync(dirname(executable), join(folder, 'bin'), { recursive: true });
    const script = `mount -t tmpfs none dev && mknod -m 666 dev/fuse c 10 229 && mount --bind dev/fuse /dev/fuse && echo && exec cat`;
    const [program = '', ...args] = [...within, 'unshare', '--mount', 'sh', '-c', script];
    const holder = spawn(program, args, { cwd: folder, stdio: ['pipe', 'pipe', 'inherit'] });
    await Promise.race([once(holder.stdout, 'data'), once(holder, 'exit')]);
    if (holder.exitCode !== null) throw new Error('cannot create the mount namespace');
    return new UnprivilegedUser(folder, holder);
  }

  private constructor(folder: string, holder: ChildProcess) {
    this.#folder = folder;
    this.home = join(folder, 'home');
    this.#holder = holder;
  }

  /** Runs a bash script in the user's home, with `offshore` on the PATH. */
  bash(script: string, variables: Readonly<Record<string, string>> = {}, timeoutMs?: number): Promise<Ran> {
    return this.#enter([...asUser, 'bash', '-c', `cd && ${script}`], variables, timeoutMs);
  }

  /** Runs a bash script as root, in the user's namespaces. */
  bashAsRoot(script: string, variables: Readonly<Record<string, string>> = {}): Promise<Ran> {
    return this.#enter(['bash', '-c', `cd && ${script}`], variables);
  }

  /** Aborts the mounts that are left, which makes their processes exit. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.bashAsRoot(`findmnt -rn -t fuse.offshore -o TARGET | grep -F "$HOME/" | xargs -r umount -i -f -l`);
    this.#holder.stdin?.end();
    await once(this.#holder, 'exit');
  }

  #enter(command: readonly string[], variables: Readonly<Record<string, string>>, timeout = 240_000): Promise<Ran> {
    const PATH = `${join(this.#folder, 'bin')}:${dirname(process.execPath)}:${process.env['PATH']}`;
    const options = { env: { PATH, HOME: this.home, LC_ALL: 'C', ...variables }, timeout, maxBuffer: 1 << 26 };
    return new Promise((resolve) => {
      const args = [`--target=${this.#holder.pid}`, '--mount', '--net', ...command];
      const child = execFile('nsenter', args, options, (_error, stdout, stderr) =>
        resolve({ code: child.exitCode ?? 143, stdout, stderr }),
      );
    });
  }
}
