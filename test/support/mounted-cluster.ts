// The cluster mounted as a directory by the real kernel, for tests that use it with ordinary programs. Needs root and /dev/fuse.

import { type ChildProcess, execFile } from 'node:child_process';
import { accessSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import * as assert from 'uvu/assert';
import { type ClusterOptions, LiveCluster, type Ran, type RunOptions } from '../cluster/live-cluster.ts';
import type { Missing } from './skip.ts';

/** Why nothing can be mounted here; undefined when it can. */
export function whyNoMount(): string | undefined {
  return missingForMount()?.reason;
}

export function missingForMount(): Missing | undefined {
  if (process.getuid?.() !== 0) return { kind: 'privilege', reason: 'mounting needs root' };
  try {
    accessSync('/dev/fuse');
    return undefined;
  } catch {
    return { kind: 'kernel feature', reason: 'there is no /dev/fuse' };
  }
}

/** A mount ends when its test does. */
const asLongAsItTakes = 2 ** 31 - 1;

export interface Serving {
  readonly child: ChildProcess;
  readonly done: Promise<Ran>;
}

/** A cluster with two directories beside its disks: `mnt` to be mounted on, and `local`, which is the judge of what `mnt` does. */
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

  /** Answers once the mount says that the directory is there: the kernel lists one that a killed process served too. */
  async mount(
    options: readonly string[] = [],
    { directory = this.mnt, ...running }: { readonly directory?: string } & Pick<RunOptions, 'timeoutMs' | 'env'> = {},
  ): Promise<Serving> {
    const serving = this.cluster.start(['mount', ...options, directory], { timeoutMs: asLongAsItTakes, ...running });
    const isThere = new Promise<boolean>((settle) => {
      serving.child.stderr?.on('data', (part: Buffer) => {
        if (part.includes('The cluster is mounted at')) settle(true);
      });
      void serving.done.then(() => settle(false));
    });
    if (!(await isThere)) throw new Error(`mount ended: ${(await serving.done).stderr}`);
    return serving;
  }

  /** Afterwards the directory is not mounted, whatever happened. Answers what the mount printed. */
  async whileMounted(options: readonly string[], use: (mnt: string) => Promise<void>): Promise<string> {
    const { child, done } = await this.mount(options);
    try {
      await use(this.mnt);
    } catch (error) {
      // Files that the test has open must not keep it.
      child.kill('SIGTERM');
      process.stderr.write((await done).stderr);
      throw error;
    }
    await this.cluster.must(['umount', this.mnt]);
    const { code, stderr } = await done;
    assert.is(code, 0, stderr);
    return stderr;
  }

  /** Runs a script of bash in the mounted directory and in the local one; both must print the same. Answers what they printed. */
  async sameAsLocal(script: string): Promise<string> {
    const local = await bash(script, this.local);
    const mounted = await bash(script, this.mnt);
    assert.is(`${mounted.stdout}${mounted.stderr}`, `${local.stdout}${local.stderr}`);
    return local.stdout;
  }
}

export function bash(script: string, cwd: string): Promise<{ readonly stdout: string; readonly stderr: string }> {
  return new Promise((settle) => {
    const env = { ...process.env, LC_ALL: 'C' };
    execFile('bash', ['-c', script], { cwd, env, timeout: 120_000, maxBuffer: 1 << 26 }, (_error, stdout, stderr) =>
      settle({ stdout, stderr }),
    );
  });
}
