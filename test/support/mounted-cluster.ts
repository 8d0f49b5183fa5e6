// Mounts a cluster through the real kernel, for tests that run ordinary programs on it. Requires root and /dev/fuse.

import { type ChildProcess, execFile } from 'node:child_process';
import { accessSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import * as assert from 'uvu/assert';
import { type ClusterOptions, LiveCluster, type Ran, type RunOptions } from '../cluster/live-cluster.ts';
import type { MissingRequirement } from './skip.ts';

/** The reason why this machine cannot mount, or undefined if it can. */
export function whyNoMount(): string | undefined {
  return missingForMount()?.reason;
}

export function missingForMount(): MissingRequirement | undefined {
  if (process.getuid?.() !== 0) return { kind: 'privilege', reason: 'mounting requires root' };
  try {
    accessSync('/dev/fuse');
    return undefined;
  } catch {
    return { kind: 'kernel feature', reason: '/dev/fuse does not exist' };
  }
}

/** The longest possible timeout: a mount runs until its test stops it. */
const noTimeoutMs = 2 ** 31 - 1;

export interface RunningMount {
  readonly child: ChildProcess;
  readonly done: Promise<Ran>;
}

/** A cluster with two scratch directories: the mount point `mnt`, and `local`, the reference for its behaviour. */
export class MountedCluster {
  readonly cluster: LiveCluster;
  readonly mnt: string;
  readonly local: string;

  private constructor(cluster: LiveCluster) {
    this.cluster = cluster;
    this.mnt = cluster.path('mnt');
    this.local = cluster.path('local');
  }

  static async up(options: ClusterOptions = { trackers: 1, seeders: 2 }): Promise<MountedCluster> {
    const mounted = new MountedCluster(await LiveCluster.up(options));
    await mkdir(mounted.mnt);
    await mkdir(mounted.local);
    return mounted;
  }

  async down(): Promise<void> {
    await this.cluster.down();
  }

  /**
   * Resolves when the mount process reports that it is ready. The kernel's mount table is not enough, because it also
   * lists stale mounts of killed processes.
   */
  async mount(
    options: readonly string[] = [],
    {
      directory = this.mnt,
      ...runOptions
    }: { readonly directory?: string } & Pick<RunOptions, 'timeoutMs' | 'env' | 'group'> = {},
  ): Promise<RunningMount> {
    const started = this.cluster.start(['mount', ...options, directory], { timeoutMs: noTimeoutMs, ...runOptions });
    const isReady = new Promise<boolean>((resolve) => {
      started.child.stderr?.on('data', (part: Buffer) => {
        if (part.includes('The cluster is mounted at')) resolve(true);
      });
      void started.done.then(() => resolve(false));
    });
    if (!(await isReady)) throw new Error(`mount exited: ${(await started.done).stderr}`);
    return started;
  }

  /** Mounts, runs `use`, and unmounts even if `use` fails. Returns the standard error of the mount process. */
  async whileMounted(options: readonly string[], use: (mnt: string) => Promise<void>): Promise<string> {
    const { child, done } = await this.mount(options);
    try {
      await use(this.mnt);
    } catch (error) {
      // Use a signal, because files that the test left open would make `umount` fail.
      child.kill('SIGTERM');
      process.stderr.write((await done).stderr);
      throw error;
    }
    await this.cluster.must(['umount', this.mnt]);
    const { code, stderr } = await done;
    assert.is(code, 0, stderr);
    return stderr;
  }

  /** Runs a bash script on the mount and in the local directory, asserts equal output, and returns its stdout. */
  async sameAsLocal(script: string): Promise<string> {
    const local = await bash(script, this.local);
    const mounted = await bash(script, this.mnt);
    assert.is(`${mounted.stdout}${mounted.stderr}`, `${local.stdout}${local.stderr}`);
    return local.stdout;
  }
}

export function bash(script: string, cwd: string): Promise<{ readonly stdout: string; readonly stderr: string }> {
  return new Promise((resolve, reject) => {
    const env = { ...process.env, LC_ALL: 'C' };
    execFile('bash', ['-c', script], { cwd, env, timeout: 240_000, maxBuffer: 1 << 26 }, (error, stdout, stderr) =>
      error?.killed ? reject(new Error(`timed out: ${script}`)) : resolve({ stdout, stderr }),
    );
  });
}
