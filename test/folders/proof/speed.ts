// How fast and how light synced folders are. These figures count only on a quiet machine.

import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { MiB } from '../../../src/base/limits.ts';
import { system } from '../../bad-days/host.ts';
import { pause } from '../../cluster/live-cluster.ts';
import { type Home, type Laptop, remotePath, secondsUntil } from './home.ts';
import { startSyncthing } from './syncthing.ts';

interface FileSet {
  readonly directories: number;
  readonly files: number;
  readonly bytes: (number: number) => number;
}

/** From 100 bytes to 16 KiB. */
const smallBytes = (number: number): number => 100 + ((number * 7919) % 16_284);
export const firstSyncs = {
  small: { directories: 200, files: 100, bytes: smallBytes, floor: 0.7 },
  large: { directories: 1, files: 8, bytes: () => 250_000_000, floor: 0.5 },
} as const;

const median = (values: readonly number[]): number => [...values].sort((a, b) => a - b)[values.length >> 1] ?? NaN;

/** Every call writes other bytes, so the cluster has none of them. */
function fill(top: string, { directories, files, bytes }: FileSet): void {
  for (let directory = 0; directory < directories; directory += 1) {
    mkdirSync(`${top}/d${directory}`, { recursive: true });
    for (let file = 0; file < files; file += 1)
      writeFileSync(`${top}/d${directory}/f${file}`, randomBytes(bytes(directory * files + file)));
  }
  system('sh', '-ec', `chown -R nobody: ${top}; sync`);
}

/** Both programs give a file its name when it is complete. */
function arrivalOf({ top }: Laptop, { directories, files }: FileSet): () => boolean {
  let done = 0;
  const isComplete = (path: string): boolean =>
    existsSync(path) && readdirSync(path).filter((name) => name.startsWith('f')).length === files;
  return () => {
    while (done < directories && isComplete(`${top}/d${done}`)) done += 1;
    return done === directories;
  };
}

/** Both programs are running and connected, and the clock starts when the first laptop's folder is resumed. */
export async function proveFirstSync(home: Home, name: keyof typeof firstSyncs, rounds: number): Promise<string> {
  const [[one, two], set] = [home.laptops, firstSyncs[name]];
  const measure = async (begin: () => Promise<unknown>): Promise<number> => {
    fill(one.top, set);
    await pause(2500);
    const [seconds] = await Promise.all([secondsUntil('the first sync', arrivalOf(two, set), 900), begin()]);
    await one.sh(`diff -r -x '.*' Documents ${two.top}`);
    return seconds;
  };
  const clear = (): void => system('sh', '-ec', `rm -rf ${one.top} ${two.top}; sync`);
  const [ours, theirs] = [[] as number[], [] as number[]];
  for (let round = 0; round < rounds; round += 1) {
    for (const laptop of home.laptops) await laptop.sh(`offshore folder add Documents ${remotePath}${round}`);
    await one.sh('offshore folder pause');
    await Promise.all(home.laptops.map((laptop) => laptop.run()));
    await pause(2000);
    ours.push(await measure(() => one.sh('offshore folder resume')));
    for (const laptop of home.laptops) await laptop.kill().then(() => laptop.sh('offshore folder remove Documents'));
    clear();
    {
      await using syncthing = await startSyncthing(home.laptops);
      theirs.push(await measure(syncthing.begin));
    }
    clear();
  }
  const ratio = median(ours.map((seconds, round) => (theirs[round] ?? 0) / seconds));
  const figures = `${median(ours).toFixed(1)} s, Syncthing ${median(theirs).toFixed(1)} s: ${ratio.toFixed(2)} of its speed`;
  assert.ok(ratio >= set.floor, figures);
  return figures;
}

export async function proveManyFiles(home: Home): Promise<string> {
  const [one, two] = home.laptops;
  const sets = {
    rest: { directories: 900, files: 100, bytes: () => 2000 },
    folder: { directories: 100, files: 100, bytes: () => 16_000 },
  };
  for (const [name, set] of Object.entries(sets)) fill(`${one.top}/${name}`, set);
  system('chown', 'nobody:', one.top);
  await home.addFolders();
  for (const laptop of home.laptops) assert.match(await laptop.sh('offshore folder sync'), /up to date, 100,000 files/);

  const edits: number[] = [];
  for (let round = 0; round < 9; round += 1) {
    await pause(3000 + 300 * round);
    const path = `rest/d${round * 97}/f${round}`;
    writeFileSync(`${one.top}/${path}`, `edit ${round}`);
    edits.push(
      await secondsUntil(
        'the edit',
        () => existsSync(`${two.top}/${path}`) && readFileSync(`${two.top}/${path}`, 'utf8') === `edit ${round}`,
      ),
    );
  }
  const renamed = await traffic(home, async () => {
    await one.sh('mv Documents/folder Documents/renamed');
    await secondsUntil('the rename', () => existsSync(`${two.top}/renamed/d99/f99`));
    await pause(5000);
  });
  assert.doesNotMatch(await one.sh(`offshore log ${remotePath} | head -3`), /renamed\/d/);
  await pause(120_000);
  // It includes one of the periodic scans.
  const [idleSeconds, before] = [900, home.laptops.map((laptop) => laptop.usage())];
  await pause(idleSeconds * 1000);
  const idle = home.laptops.map((laptop, at) => ({
    ...laptop.usage(),
    share: (laptop.usage().cpuSeconds - (before[at]?.cpuSeconds ?? 0)) / idleSeconds,
  }));

  const figures = `an edit arrives in ${median(edits).toFixed(1)} s (at most ${Math.max(...edits).toFixed(1)}); renaming 10,000 files of 153 MiB moves ${renamed.text}; idle for 15 min: ${idle.map(({ share, residentMiB }) => `${(100 * share).toFixed(2)} % of a core and ${residentMiB.toFixed(0)} MiB`).join(', ')}`;
  assert.ok(
    Math.max(...edits) <= 5 &&
      renamed.most < 8 * MiB &&
      idle.every(({ share, residentMiB }) => share < 0.01 && residentMiB < 200),
    figures,
  );
  return figures;
}

export async function proveDelta(home: Home): Promise<string> {
  const [one, two] = home.laptops;
  await one.sh('mkdir Documents; head -c 1G /dev/urandom > Documents/big');
  await home.addFolders();
  for (const laptop of home.laptops) await laptop.sh('offshore folder sync');
  // The changed MiB lies across the boundary of two chunks.
  const { most, text } = await traffic(home, async () => {
    await one.sh(
      'head -c 1M /dev/urandom | dd of=Documents/big bs=512K seek=807 conv=notrunc iflag=fullblock status=none',
    );
    for (const laptop of home.laptops) await laptop.sh('offshore folder sync');
  });
  await one.sh(`cmp Documents/big ${two.top}/big`);
  assert.ok(most <= 10 * MiB, text);
  return `1 MiB changed in 1 GiB moves ${text}`;
}

/** A start of the process, which loads the state and scans, and then the scans of a running one. */
export async function proveScans(home: Home): Promise<string> {
  const [one] = home.laptops;
  await one.sh(`offshore folder add Documents ${remotePath}`);
  const results: { startSeconds: number; scanSeconds: number; peakMiB: number }[] = [];
  for (const [from, to] of [
    [0, 1],
    [1, 10],
  ] as const) {
    for (let part = from as number; part < to; part += 1)
      fill(`${one.top}/part${part}`, { directories: 1000, files: 100, bytes: () => 20 });
    await one.sh('offshore folder sync');
    const timeSync = (): Promise<number> =>
      secondsUntil('the scan', async () => (await one.status('sync')).files === to * 100_000);
    const startMs = performance.now();
    await one.runAndWait();
    await secondsUntil(
      'the start',
      () => pause(250 * to).then(async () => (await one.status()).state === 'up-to-date'),
      900,
    );
    const startSeconds = (performance.now() - startMs) / 1000;
    const scanSeconds = median([
      await timeSync(),
      await timeSync(),
      await timeSync(),
      await timeSync(),
      await timeSync(),
    ]);
    results.push({ startSeconds, scanSeconds, peakMiB: one.usage().peakMiB });
    await one.kill();
  }
  const keys = ['startSeconds', 'scanSeconds', 'peakMiB'] as const;
  const ratios = keys.map((key) => (results[1]?.[key] ?? 0) / (results[0]?.[key] ?? 0));
  const figures = `100,000 and 1,000,000 files: ${keys.map((key, at) => `${key} ${results.map((each) => each[key].toFixed(1)).join(' and ')} (${ratios[at]?.toFixed(1)} times)`).join('; ')}`;
  assert.ok(Math.max(...ratios) <= 12, figures);
  return figures;
}

async function traffic(
  { laptops }: Home,
  work: () => Promise<void>,
): Promise<{ readonly most: number; readonly text: string }> {
  const count = () => Promise.all(laptops.map((laptop) => laptop.bytes()));
  const before = await count();
  await work();
  const bytes = (await count()).map((after, at) => after - (before[at] ?? 0));
  return { most: Math.max(...bytes), text: `${bytes.map((each) => (each / MiB).toFixed(2)).join(' and ')} MiB` };
}
