// The shell clients. They share their commands, and differ in how they run them.

import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { chmod, rm, utimes, writeFile } from 'node:fs/promises';
import type { ShellHost, ShellUser } from '../../access/shell-user.ts';
import { executable } from '../../cluster/live-cluster.ts';
import { type Client, Refused, type TrashEntry, type Upload } from './client.ts';

const statusMarker = /\n@status (\d+)\n$/;

export abstract class ShellCommands implements Client {
  readonly name = 'shell';
  readonly #scratch: string;

  constructor(cluster: ShellHost) {
    this.#scratch = cluster.path(`upload-${randomUUID()}`);
  }

  /** Returns the standard output of the command. */
  abstract run(...args: readonly string[]): Promise<string>;

  async json(...args: readonly string[]): Promise<Record<string, string>[]> {
    const lines = (await this.run(...args, '--json')).split('\n');
    return lines.filter((line) => line !== '').map((line) => JSON.parse(line));
  }

  read(path: string): Promise<string> {
    return this.run('cat', path);
  }

  readAt(path: string, index: number): Promise<string> {
    return this.run('cat', '--at', String(index), path);
  }

  async list(path: string): Promise<readonly string[]> {
    return (await this.json('ls', '-A', `${path}/`)).map(({ name = '' }) => name);
  }

  async write(path: string, { content, mode = 0o644, mtimeMs }: Upload): Promise<void> {
    await rm(this.#scratch, { force: true });
    await writeFile(this.#scratch, content);
    await chmod(this.#scratch, mode);
    if (mtimeMs !== undefined) await utimes(this.#scratch, new Date(mtimeMs), new Date(mtimeMs));
    await this.run('put', '-T', this.#scratch, path);
  }

  async remove(path: string): Promise<void> {
    await this.run('rm', '-r', path);
  }

  async mkdir(path: string): Promise<void> {
    await this.run('mkdir', path);
  }

  async rename(from: string, to: string): Promise<void> {
    await this.run('mv', '-T', from, to);
  }

  async copy(from: string, to: string): Promise<void> {
    await this.run('cp', '-T', from, to);
  }

  async symlink(target: string, path: string): Promise<void> {
    await this.run('ln', '-sT', '--', target, path);
  }

  async chmod(path: string, mode: number): Promise<void> {
    await this.run('chmod', mode.toString(8), path);
  }

  async touch(path: string, mtimeMs: number): Promise<void> {
    await this.run('touch', '-c', '-d', new Date(mtimeMs).toISOString(), path);
  }

  async restore(path: string, index: number, to?: string): Promise<void> {
    await this.run('restore', '--at', String(index), path, ...(to === undefined ? [] : [to]));
  }

  async link(from: string, to: string): Promise<void> {
    await this.run('ln', '-T', from, to);
  }

  async putBack({ index }: TrashEntry, to: string): Promise<void> {
    await this.run('trash', 'restore', String(index), to);
  }

  async purge({ index }: TrashEntry): Promise<void> {
    await this.run('trash', 'purge', '--yes', String(index));
  }

  async undo(operation: string): Promise<void> {
    await this.run('undo', '--yes', operation);
  }

  async grant(path: string, name: string, level = 'remove'): Promise<void> {
    await this.run('grant', level, path, name);
  }

  async share(path: string, kind: 'read' | 'add'): Promise<string> {
    return (await this.run('share', '--expires', '1d', '--method', kind === 'read' ? 'GET' : 'PUT', path)).trim();
  }
}

/** Runs each command as the cluster runs its own, which is in this process if the cluster allows it. */
export class UserShell extends ShellCommands {
  readonly #user: ShellUser;

  constructor(cluster: ShellHost, user: ShellUser) {
    super(cluster);
    this.#user = user;
  }

  async run(...args: readonly string[]): Promise<string> {
    const { code, stdout, stderr } = await this.#user.run(args);
    if (code !== 0) throw failureOf(args.join(' '), code, stderr);
    return stdout;
  }
}

/** One long-running process reads commands from a pipe, which avoids a startup per command. */
export class ShellClient extends ShellCommands {
  readonly #child: ChildProcessWithoutNullStreams;
  readonly #closed: Promise<unknown>;
  #queue: Promise<unknown> = Promise.resolve();
  #stderr = '';

  constructor(cluster: ShellHost & { readonly program?: string }, env: Readonly<Record<string, string>>) {
    super(cluster);
    this.#child = spawn(process.execPath, [cluster.program ?? executable, 'shell'], {
      env: { ...process.env, NO_COLOR: '1', TZ: 'UTC', OFFSHORE_TRACKER: cluster.trackerUrls.join(), ...env },
    });
    this.#closed = once(this.#child, 'close');
    this.#child.stdin.on('error', () => undefined);
    this.#child.stdout.setEncoding('utf8');
    this.#child.stderr.setEncoding('utf8').on('data', (part: string) => {
      this.#stderr += part;
    });
  }

  /** Runs a command after all earlier ones have finished, and returns its standard output. */
  run(...args: readonly string[]): Promise<string> {
    const result = this.#queue.then(() => this.#run(args.map(quoted).join(' ')));
    this.#queue = result.catch(() => undefined);
    return result;
  }

  async close(): Promise<void> {
    this.#child.stdin.end();
    await this.#closed;
  }

  async #run(line: string): Promise<string> {
    const { stdin, stdout } = this.#child;
    this.#stderr = '';
    stdin.write(`${line}; STATUS=$?; echo; echo "@status $STATUS"\n`);
    const output = await new Promise<string>((done, fail) => {
      let text = '';
      const onEnd = (): void => fail(new Error(`the shell exited during ${line}: ${this.#stderr}`));
      const onData = (part: string): void => {
        text += part;
        if (!statusMarker.test(text)) return;
        stdout.off('data', onData).off('end', onEnd);
        done(text);
      };
      stdout.on('data', onData).on('end', onEnd);
    });
    const status = Number(statusMarker.exec(output)?.[1]);
    if (status === 0) return output.replace(statusMarker, '');
    await new Promise(setImmediate);
    throw failureOf(line, status, this.#stderr);
  }
}

function failureOf(line: string, status: number, stderr: string): Error {
  const message = `exit ${status}: ${stderr.trim()}`;
  return /internal error|Try '/i.test(message) ? new Error(`${line}: ${message}`) : new Refused(message);
}

function quoted(word: string): string {
  return `'${word.replaceAll("'", "'\\''")}'`;
}
