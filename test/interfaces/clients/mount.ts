// The mount client. It makes system calls on a FUSE mount that uses one account's key.

import * as fs from 'node:fs/promises';
import type { LiveCluster } from '../../cluster/live-cluster.ts';
import { type Client, Refused, type Upload } from './client.ts';

const refusals = 'EACCES EPERM ENOENT ENOTDIR EISDIR EEXIST ENOTEMPTY ELOOP EINVAL EDQUOT'.split(' ');

export class MountClient implements Client {
  readonly name = 'mount';
  readonly #top: string;
  readonly #serving: ReturnType<LiveCluster['start']>;

  /** Disables kernel caching, because the model reads through each interface immediately after a change. */
  static async mount(cluster: LiveCluster, name: string, env: Readonly<Record<string, string>>): Promise<MountClient> {
    const top = cluster.path(`mount-${name}`);
    await fs.mkdir(top, { recursive: true });
    const serving = cluster.start(['mount', '-o', 'cache=0', top], { env, timeoutMs: 2 ** 31 - 1 });
    await new Promise<void>((done, fail) => {
      serving.child.stderr?.on('data', (part: Buffer) => part.includes('is mounted at') && done());
      void serving.done.then(({ stderr }) => fail(new Error(`mount exited: ${stderr}`)));
    });
    return new MountClient(top, serving);
  }

  private constructor(top: string, serving: ReturnType<LiveCluster['start']>) {
    this.#top = top;
    this.#serving = serving;
  }

  read(path: string): Promise<string> {
    return call(fs.readFile(this.#top + path, 'utf8'));
  }

  list(path: string): Promise<readonly string[]> {
    return call(fs.readdir(this.#top + path));
  }

  async write(path: string, { content, mode = 0o644 }: Upload): Promise<void> {
    const file = await call(fs.open(this.#top + path, 'w', mode));
    await call(
      file
        .writeFile(content)
        .then(() => file.sync())
        .finally(() => file.close()),
    );
  }

  /** Not recursive, like `rm -d`, because no system call removes a whole tree. */
  async remove(path: string): Promise<void> {
    const isDirectory = (await call(fs.lstat(this.#top + path))).isDirectory();
    await call(isDirectory ? fs.rmdir(this.#top + path) : fs.unlink(this.#top + path));
  }

  async mkdir(path: string): Promise<void> {
    await call(fs.mkdir(this.#top + path, 0o755));
  }

  rename(from: string, to: string): Promise<void> {
    return call(fs.rename(this.#top + from, this.#top + to));
  }

  symlink(target: string, path: string): Promise<void> {
    return call(fs.symlink(target, this.#top + path));
  }

  chmod(path: string, mode: number): Promise<void> {
    return call(fs.chmod(this.#top + path, mode));
  }

  touch(path: string, mtimeMs: number): Promise<void> {
    return call(fs.utimes(this.#top + path, new Date(mtimeMs), new Date(mtimeMs)));
  }

  async close(): Promise<void> {
    this.#serving.child.kill('SIGTERM');
    await this.#serving.done;
  }
}

function call<Value>(pending: Promise<Value>): Promise<Value> {
  return pending.catch((error: NodeJS.ErrnoException) => {
    throw refusals.includes(error.code ?? '') ? new Refused(error.code) : error;
  });
}
