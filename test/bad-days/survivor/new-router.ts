// All addresses change, first while the machines run and then during a power cut. No command is given.

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdirSync, readFileSync } from 'node:fs';
import { promisify } from 'node:util';
import { pause } from '../../cluster/live-cluster.ts';
import type { Home } from '../home.ts';
import { system } from '../host.ts';

export async function proveNewRouter(home: Home): Promise<string> {
  const mountPoint = `${home.laptop.home}/cluster`;
  mkdirSync(mountPoint);
  home.laptop.start(['mount', mountPoint]);
  while (!readFileSync('/proc/mounts', 'utf8').includes(mountPoint)) await pause(100);
  let count = 0;
  const writeThroughMount = async (): Promise<void> => {
    const script = () => `dd if=/dev/urandom of=${mountPoint}/${++count} bs=300k count=1 conv=fsync`;
    while (!(await promisify(execFile)('sh', ['-c', script()]).catch(() => undefined))) await pause(500);
  };
  const measure = async (what: string): Promise<string> => {
    const startMs = Date.now();
    const timed = (work: Promise<void>) => work.then(() => Math.round((Date.now() - startMs) / 1000));
    const both = Promise.all([timed(home.waitUntilHealthy()), timed(writeThroughMount())]);
    const [cluster = 61, mount = 61] = (await Promise.race([both, pause(120_000)])) ?? [];
    const text = `${what}, the cluster is healthy after ${cluster} s, and the mount syncs after ${mount} s`;
    assert.ok(cluster <= 60 && mount <= 60, text);
    return text;
  };
  try {
    await writeThroughMount();
    home.replaceRouter();
    const running = await measure('while running');
    await Promise.all(home.machines.map((machine) => machine.stop()));
    home.replaceRouter();
    for (const machine of home.machines) void machine.boot();
    return `${running}; ${await measure('after a power cut')}`;
  } finally {
    system('umount', '--lazy', mountPoint);
  }
}
