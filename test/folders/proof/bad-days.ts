// Synced folders while their processes are killed, and when the cluster goes back in time.

import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { chownSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { MiB } from '../../../src/base/limits.ts';
import { randomInt, seededRng } from '../../../src/base/rng.ts';
import { system } from '../../bad-days/host.ts';
import { pause } from '../../cluster/live-cluster.ts';
import { nobody } from '../../support/other-user.ts';
import { summaryOf, treeOf } from '../sync-machine.ts';
import type { Home, Laptop } from './home.ts';

/** Each laptop works in a directory of its own, so the end state is known: what its user has last saved there. */
export async function proveKills(home: Home, kills: number): Promise<string> {
  await home.addFolders();
  const rng = seededRng(kills);
  const saved = new Map<string, string>();
  const versions = new Set<string>();
  let [isOver, busyKills, changes] = [false, 0, 0];
  const work = async ({ top }: Laptop, own: string): Promise<void> => {
    const place = (path: string): string => {
      for (const directory of [own, dirname(path)]) {
        mkdirSync(`${top}/${directory}`, { recursive: true });
        chownSync(`${top}/${directory}`, nobody.uid, nobody.uid);
      }
      return `${top}/${path}`;
    };
    for (let serial = 0; !isOver; serial += 1, changes += 1) {
      const paths = [...saved.keys()].filter((path) => path.startsWith(own));
      const [old, fresh] = [
        paths[randomInt(rng, 0, Math.max(0, paths.length - 1))],
        `${own}/d${randomInt(rng, 0, 9)}/f${serial}`,
      ];
      const choice = old === undefined ? 0 : rng();
      if (choice < 0.7) {
        const [path, bytes] = [
          choice < 0.35 || old === undefined ? fresh : old,
          randomBytes(rng() < 0.01 ? 12 * MiB : rng() < 0.05 ? MiB : 3000),
        ];
        writeFileSync(place(path), bytes);
        chownSync(`${top}/${path}`, nobody.uid, nobody.uid);
        saved.set(path, summaryOf(bytes));
        versions.add(summaryOf(bytes));
      } else if (old !== undefined) {
        if (choice < 0.85) renameSync(`${top}/${old}`, place(fresh));
        else rmSync(`${top}/${old}`);
        if (choice < 0.85) saved.set(fresh, saved.get(old) ?? '');
        saved.delete(old);
      }
      await pause(25);
    }
  };
  const kill = async (laptop: Laptop): Promise<void> => {
    for (let count = 0; count < kills / 2; count += 1) {
      await pause(300 + rng() * 2500);
      // Half of the kills wait for a moment at which the process is working.
      const [before, endMs] = [laptop.usage().cpuSeconds, Date.now() + 2000];
      while (count % 2 === 0 && laptop.usage().cpuSeconds < before + 0.02 && Date.now() < endMs) await pause(1);
      busyKills += laptop.usage().cpuSeconds > before ? 1 : 0;
      await laptop.kill();
      await laptop.run();
    }
  };
  const [one, two] = home.laptops;
  const working = Promise.all([work(one, 'one'), work(two, 'two')]);
  working.catch(() => (isOver = true));
  await Promise.all(home.laptops.map(kill)).finally(() => (isOver = true));
  await working;
  await pause(2000);
  await home.mustConverge();

  const files = Object.entries(treeOf(one.top)).filter(([, summary]) => summary !== '/');
  assert.deepEqual(
    files.filter(([, summary]) => !versions.has(summary)),
    [],
    'no file is torn',
  );
  const present = new Map(files);
  assert.deepEqual(
    [...saved].filter(([path, summary]) => present.get(path) !== summary),
    [],
    'every saved file has its name and its content',
  );
  // A large download that was not saved before a kill can become a conflict.
  const extra = files.flatMap(([path]) => (saved.has(path) ? [] : path));
  assert.ok(extra.length <= kills / 50, `older versions are left: ${extra.join(', ')}`);
  return `${kills} kills (${busyKills} while working) during ${changes} changes; all ${saved.size} saved files are intact, beside ${extra.length} older versions`;
}

/** `restored`: from an off-site backup onto a new disk. `recovered`: from older names on the same disk. */
export async function proveSetback(home: Home, kind: 'restored' | 'recovered'): Promise<string> {
  const [{ directory }, [one, two]] = [home, home.laptops];
  await home.addFolders();
  await one.sh('cd Documents; mkdir dir; echo kept > kept; echo old > edited; echo old > dir/moved');
  await home.mustConverge();
  const secret = await home.must('secret show');
  if (kind === 'recovered') await home.must('tracker backup names.backup');
  else {
    await home.must('secret check', secret);
    await home.must(`backup add usb ${directory}/usb`);
    await home.must('backup now usb');
  }
  await one.sh('cd Documents; echo later > later; echo new > edited; head -c 9M /dev/urandom > large; mv dir/moved .');
  await home.mustConverge();
  const before = treeOf(one.top);
  await two.kill();
  await home.killServe();
  await one.sh('echo offline > Documents/offline');

  if (kind === 'recovered') {
    system(
      'rm',
      '-rf',
      ...[
        'disk/tracker',
        ...readdirSync(`${directory}/disk`, { recursive: true, encoding: 'utf8' })
          .filter((path) => path.endsWith('names.backup'))
          .map((path) => `disk/${path}`),
      ].map((path) => `${directory}/${path}`),
    );
    await home.serve([`${directory}/disk`, '--recover', '--yes', '--restore=names.backup'], secret);
  } else {
    await home.must(`backup fetch ${directory}/usb cluster.backup`, secret);
    await home.serve([`${directory}/new-disk`, '--restore=cluster.backup']);
    await home.must('login', readFileSync(`${directory}/cluster.backup.secret`, 'utf8'));
    await home.must(`backup refill ${directory}/usb`, secret);
  }
  await two.runAndWait();
  await home.mustConverge();

  const after = treeOf(one.top);
  const conflicts = Object.keys(after).filter((path) => path.includes('(conflict'));
  assert.deepEqual(new Set(conflicts.map((path) => after[path])), new Set(['new\n']));
  for (const path of conflicts) delete after[path];
  const { dir: _empty, ...files } = before;
  assert.deepEqual(after, { ...files, edited: 'old\n', 'dir/moved': 'old\n', offline: 'offline\n' });
  return 'nothing was deleted, and what the cluster had lost came back from the laptops (nextcloud/server#9604)';
}
