// The mount client. It makes system calls on a FUSE mount that uses one account's key.

import * as fs from 'node:fs/promises';
import type { LiveCluster } from '../../cluster/live-cluster.ts';
import { type Client, Refused, type Upload } from './client.ts';

const refusalCodes = 'EACCES EPERM ENOENT ENOTDIR EISDIR EEXIST ENOTEMPTY ELOOP EINVAL EDQUOT EXDEV'.split(' ');

export class MountClient implements Client {
  readonly name = 'mount';
  readonly #mountPoint: string;
  readonly #mountProcess: ReturnType<LiveCluster['start']>;

  /** By default disables kernel caching, because the model reads through each interface immediately after a change. */
  static async mount(
    cluster: Pick<LiveCluster, 'path' | 'start'>,
    name: string,
    env: Readonly<Record<string, string>>,
    options = ['-o', 'cache=0'],
  ): Promise<MountClient> {
    const mountPoint = cluster.path(`mount-${name}`);
    await fs.mkdir(mountPoint, { recursive: true });
    const mountProcess = cluster.start(['mount', ...options, mountPoint], { env, timeoutMs: 2 ** 31 - 1 });
    await new Promise<void>((done, fail) => {
      mountProcess.child.stderr?.on('data', (part: Buffer) => part.includes('is mounted at') && done());
      void mountProcess.done.then(({ stderr }) => fail(new Error(`mount exited: ${stderr}`)));
    });
    return new MountClient(mountPoint, mountProcess);
  }

  private constructor(mountPoint: string, mountProcess: ReturnType<LiveCluster['start']>) {
    this.#mountPoint = mountPoint;
    this.#mountProcess = mountProcess;
  }

  read(path: string): Promise<string> {
    return translateErrors(fs.readFile(this.#mountPoint + path, 'utf8'));
  }

  list(path: string): Promise<readonly string[]> {
    return translateErrors(fs.readdir(this.#mountPoint + path));
  }

  async write(path: string, { content, mode = 0o644 }: Upload): Promise<void> {
    const file = await translateErrors(fs.open(this.#mountPoint + path, 'w', mode));
    await translateErrors(
      file
        .writeFile(content)
        .then(() => file.sync())
        .finally(() => file.close()),
    );
  }

  /** Not recursive, like `rm -d`, because no system call removes a whole tree. */
  async remove(path: string): Promise<void> {
    const isDirectory = (await translateErrors(fs.lstat(this.#mountPoint + path))).isDirectory();
    await translateErrors(isDirectory ? fs.rmdir(this.#mountPoint + path) : fs.unlink(this.#mountPoint + path));
  }

  async mkdir(path: string): Promise<void> {
    await translateErrors(fs.mkdir(this.#mountPoint + path, 0o755));
  }

  rename(from: string, to: string): Promise<void> {
    return translateErrors(fs.rename(this.#mountPoint + from, this.#mountPoint + to));
  }

  link(from: string, to: string): Promise<void> {
    return translateErrors(fs.link(this.#mountPoint + from, this.#mountPoint + to));
  }

  symlink(target: string, path: string): Promise<void> {
    return translateErrors(fs.symlink(target, this.#mountPoint + path));
  }

  chmod(path: string, mode: number): Promise<void> {
    return translateErrors(fs.chmod(this.#mountPoint + path, mode));
  }

  touch(path: string, mtimeMs: number): Promise<void> {
    return translateErrors(fs.utimes(this.#mountPoint + path, new Date(mtimeMs), new Date(mtimeMs)));
  }

  async close(): Promise<void> {
    this.#mountProcess.child.kill('SIGTERM');
    await this.#mountProcess.done;
  }
}

function translateErrors<Value>(pending: Promise<Value>): Promise<Value> {
  return pending.catch((error: NodeJS.ErrnoException) => {
    // Node.js has no name for EDQUOT.
    const code = error.errno === -122 ? 'EDQUOT' : error.code;
    throw refusalCodes.includes(code ?? '') ? new Refused(code) : error;
  });
}
