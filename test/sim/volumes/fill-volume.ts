// Concurrent programs run into the quota of the volume `v`, and then their mounts are killed. The trackers enforce the
// quota in any case, so a mount that has accepted too much shows as a rejected flush, or as synced bytes that are lost.

import { assert } from '../../../src/base/assert.ts';
import { isOffshoreError } from '../../../src/base/errors.ts';
import { randomInt, type Rng } from '../../../src/base/rng.ts';
import { Volumes } from '../../../src/csi/volumes.ts';
import { metaMachine } from '../../../src/roles/tracker/tracker-raft.ts';
import { openClient, type SimClient } from '../client.ts';
import { SimMount } from '../mounts/sim-mount.ts';
import type { Script } from '../script.ts';

const { signal } = new AbortController();
const path = '/volumes/v';

export async function fillVolume(script: Script, rng: Rng, count: (event: string) => void): Promise<void> {
  const files = script.client();
  const quota = { bytes: randomInt(rng, 6000, 30_000), inodes: randomInt(rng, 8, 30) };
  await script.play(new Volumes(files, signal).create('v', quota.bytes, { retentionMs: 3_600_000 }));
  const directory = { kind: 'make-directory', path: `${path}/d`, mode: 0o755, parents: 'make' } as const;
  await script.play(files.run([{ kind: 'set-quota', path, quota }, directory], { signal }));
  const syncedLengths = new Map<string, number>();
  const fits = (work: Promise<unknown>): Promise<boolean> =>
    work.then(
      () => true,
      (error: unknown) => {
        if (!isOffshoreError(error, 'quota-exceeded')) throw error;
        count('quota-exceeded');
        return false;
      },
    );

  async function writeFile(mount: SimMount, name: string, { process }: SimClient): Promise<void> {
    const file = await mount.create(name);
    let length = 0;
    const grow = async (): Promise<void> => {
      for (let steps = randomInt(rng, 1, 8); steps > 0; steps -= 1) {
        const bytes = randomInt(rng, 1, 1800);
        length += bytes;
        await (rng() < 0.15 ? file.truncate(length) : file.write(length - bytes, Buffer.alloc(bytes, name)));
        if (rng() < 0.6) await file.fsync().then(() => syncedLengths.set(name, length));
        if (rng() < 0.05) await mount.link(name, `${name}-${steps}`);
        await process.wait('works', rng() * (rng() < 0.05 ? 2000 : 30));
        const { tracker } = script.tracker;
        if (tracker && metaMachine(tracker.raft).treeLeases().length > 0) count('write-under-lease');
      }
    };
    const isComplete = await fits(grow());
    if (isComplete && rng() < 0.1) return;
    await fits(file.close());
    if (rng() < 0.4) return;
    syncedLengths.delete(name);
    await mount.remove(name);
  }

  async function runMount(name: string, programs: readonly string[]): Promise<void> {
    const machine = openClient(name, { timeoutMs: 20_000, chunkBytes: 2048 }, script.world);
    await machine.process.wait('starts', 2000 * rng());
    const mount = await SimMount.start('volumes/v/d', machine, rng() * 2 ** 32);
    await Promise.all(
      programs.map(async (program) => {
        for (let at = randomInt(rng, 2, 8); at > 0; at -= 1) await fits(writeFile(mount, `${program}${at}`, machine));
      }),
    );
    // The other warnings are about open files, whose programs got the error.
    const rejected = mount.warnings.filter((text) => !text.startsWith('could not save /'));
    assert(rejected.length === 0, `quotas: the trackers accept what the mount accepted: ${rejected}`);
    machine.process.die();
    script.world.died(machine.process, 'machine');
  }

  await script.play(Promise.all([runMount('m1', ['a', 'b', 'c']), rng() < 0.3 && runMount('m2', ['x'])]));
  const { treeBytes = 0, treeInodes = 0 } = await script.play(files.stat(path, 'never', signal));
  assert(treeBytes <= quota.bytes && treeInodes <= quota.inodes, 'quotas: a volume stays within its quota');
  for (const [name, length] of syncedLengths) {
    const { bytes } = await script.play(files.stat(`${path}/d/${name}`, 'never', signal));
    assert(bytes >= length, `quotas: ${name} has ${bytes} of ${length} synced bytes`);
  }
}
