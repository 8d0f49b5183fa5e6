// The scheduling priority of a mount's process.

import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { getPriority } from 'node:os';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { MountedCluster, missingForMount } from '../support/mounted-cluster.ts';
import { type MissingRequirement, skipGroupIf } from '../support/skip.ts';

let mounted: MountedCluster;

skipGroupIf(missingForMount() ?? missingForPriority(), () => {
  test.before(async () => {
    mounted = await MountedCluster.up({ trackers: 1, seeders: 1, shell: 'in-process' });
  });
  test.after(() => mounted.down());

  test('a mount raises its own priority, but not the priority of the session that started it', async () => {
    const before = autogroupOf(process.pid);
    assert.equal(await priorityOfMount(0, 'ours'), { niceness: -5, autogroup: before });
  });

  test('a mount that leads its own session raises the priority of that session', async () => {
    assert.equal(await priorityOfMount(0, 'own'), { niceness: -5, autogroup: -5 });
  });

  test('a mount keeps the niceness that it was started with', async () => {
    assert.equal(await priorityOfMount(1, 'own'), { niceness: 1, autogroup: 0 });
  });
});

test.run();

async function priorityOfMount(niceness: number, group: 'ours' | 'own') {
  const env = { NODE_OPTIONS: `--import=data:text/javascript,(await%20import('os')).setPriority(${niceness})` };
  const { child, done } = await mounted.mount([], { env, group });
  try {
    return { niceness: getPriority(child.pid), autogroup: autogroupOf(child.pid) };
  } finally {
    child.kill('SIGTERM');
    await done;
  }
}

function autogroupOf(pid: number | undefined): number {
  return Number(readFileSync(`/proc/${pid}/autogroup`, 'latin1').split(' ').at(-1));
}

function missingForPriority(): MissingRequirement | undefined {
  if (!existsSync('/proc/self/autogroup')) return { kind: 'kernel feature', reason: 'there are no autogroups' };
  const isAllowed = Number(spawnSync('nice', ['-n', '-39', 'nice']).stdout) === -20;
  return isAllowed ? undefined : { kind: 'privilege', reason: 'raising a priority needs CAP_SYS_NICE' };
}
