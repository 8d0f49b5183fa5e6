// A mount point and the client process that serves it.

import { spawnSync } from 'node:child_process';
import { mkdir, readFile, rm } from 'node:fs/promises';
import { Service, type ServiceOptions } from './service.ts';

export interface MountOptions extends Omit<ServiceOptions, 'log' | 'isReady'> {
  readonly point: string;
  /** An additional readiness check on the client's log, for clients that mount before they are ready. */
  readonly isReady?: (log: string) => boolean;
}

/** A client may still have a lot of data to flush after it is unmounted. */
const flushMsMax = 600_000;

export class Mount implements AsyncDisposable {
  readonly point: string;
  readonly service: Service;

  static async start({ point, isReady = () => true, ...program }: MountOptions): Promise<Mount> {
    const log = `${point}.log`;
    await mkdir(point, { recursive: true });
    // The log of an earlier client must not satisfy the readiness check.
    await rm(log, { force: true });
    const isMounted = async (): Promise<boolean> =>
      (await readFile('/proc/mounts', 'utf8')).includes(` ${point} `) && isReady(await readFile(log, 'utf8'));
    try {
      return new Mount(point, await Service.start({ ...program, log, isReady: isMounted }));
    } catch (error) {
      unmountLazily(point);
      throw error;
    }
  }

  private constructor(point: string, service: Service) {
    this.point = point;
    this.service = service;
  }

  /** Resolves once the client has flushed its data and exited. Throws if the mount is busy. */
  async unmount(): Promise<void> {
    const { status, stderr } = spawnSync('umount', [this.point], { encoding: 'utf8' });
    if (status !== 0) throw new Error(`umount ${this.point}: ${stderr.trim()}`);
    await this.service.untilEnded(flushMsMax);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    unmountLazily(this.point);
    await this.service.stop();
  }
}

/** Detaches the mount even if it is busy, because a leftover mount would prevent the removal of its directory. */
function unmountLazily(point: string): void {
  spawnSync('umount', ['-l', point], { stdio: 'ignore' });
}
