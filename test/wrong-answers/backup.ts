// One seed of the backup model: a backup's life, in which every request of every step is answered wrongly in turn. A step
// may fail. It must not report something false, and no point may get worse, then or in the following days.

import { deepStrictEqual, ok } from 'node:assert';
import { hash } from 'node:crypto';
import { listPointNames, readPoints } from '../../src/backup/store/points.ts';
import { Repository } from '../../src/backup/store/repository.ts';
import { fromHex } from '../../src/base/bytes.ts';
import { isOffshoreError } from '../../src/base/errors.ts';
import { limits } from '../../src/base/limits.ts';
import { day, hour } from '../../src/base/limits/measures.ts';
import { randomInt, type Rng, seededRng } from '../../src/base/rng.ts';
import { BackupSite, readFiles } from './backup-site.ts';
import { MemoryBucket } from './memory-bucket.ts';
import { type WayName, WrongProxy, waysFor } from './proxy.ts';

/** Each returns what it reports, which a wrong answer must not change. */
const steps = {
  add: async (site) => site.add(),
  round: async (site) => {
    await site.run('use', (job) => job.backUp());
    deepStrictEqual(await site.copy().restore(), site.history.at(-1), 'a complete round is what a restore selects');
  },
  verify: async (site) => {
    const { points, damagedPoints } = await site.run('drop', (job) => job.verify(1));
    const { bucket } = site;
    const lockedUntilMs = (key: string): number => bucket.objects.get(key)?.[0]?.lockedUntilMs ?? 0;
    const needed = bucket.lockDays ? await neededObjects(site) : [];
    const lapsing = needed.filter((key) => lockedUntilMs(key) < bucket.nowMs + (bucket.lockDays ?? 0) * day);
    return { points, damagedPoints, lapsing, risks: site.risks };
  },
  prune: async (site) => void (await site.run('drop', (job) => job.prune('repack'))),
  restore: (site) => site.restore(),
  refill: (site) => site.refill(),
} as const satisfies Record<string, (site: BackupSite) => Promise<unknown>>;

const smallLimits = { backupPackBytes: 1000, backupSmallObjectBytes: 600, backupSmallObjectsMax: 3 };
const { signal } = new AbortController();

/** `ways`: each request gets one way, which the seed selects, or all in turn. Returns the number of wrong answers. */
export async function runBackupSeed(seed: number, ways: 'one' | 'all'): Promise<number> {
  const usual = { ...limits };
  Object.assign(limits, smallLimits);
  try {
    const rng = seededRng(seed);
    const site = new BackupSite(new MemoryBucket(seed % 3 === 0 ? 30 : undefined), seed * 1e6);
    const select = (all: readonly WayName[]) =>
      ways === 'all' ? all : [all[randomInt(rng, 0, all.length - 1)] as WayName];
    let tried = 0;
    for (const [name, isTried] of life(site, seededRng(~seed))) {
      if (isTried) tried += await tryWrongAnswers(site, name, select);
      await steps[name](site);
    }
    return tried;
  } finally {
    Object.assign(limits, usual);
  }
}

/** Changes the site between the steps that it yields. Each kind of step is tried at least once. */
function* life(site: BackupSite, rng: Rng): Generator<readonly [keyof typeof steps, boolean], void, undefined> {
  const { bucket } = site;
  const draw = (): number => randomInt(rng, 1, 12);
  yield ['add', true];
  const [rounds, tried] = [randomInt(rng, 4, 6), randomInt(rng, 0, 3)];
  for (let round = 0; round < rounds; round += 1) {
    site.change([0, 1, 2, 3].map((at) => (rng() < 0.5 ? site.history.at(-1)?.[at] : undefined) ?? draw()));
    yield ['round', round === tried];
    if (round >= 2 && rng() < 0.5) yield ['prune', false];
    bucket.nowMs += [hour / 4, 2 * hour, day + hour][randomInt(rng, 0, 2)] as number;
  }
  // Real damage, which the other copy makes up for.
  const twins = bucket.keys().filter((key) => key.endsWith('.1'));
  if (rng() < 0.5) bucket.objects.delete(twins[randomInt(rng, 0, twins.length - 1)] as string);
  yield* (['verify', 'prune', 'add'] as const).map((name) => [name, true] as const);
  if (bucket.lockDays && rng() < 0.5) for (const key of bucket.keys()) bucket.write(key);
  yield* (['restore', 'refill'] as const).map((name) => [name, true] as const);
}

async function tryWrongAnswers(
  before: BackupSite,
  name: keyof typeof steps,
  select: (ways: readonly WayName[]) => readonly WayName[],
): Promise<number> {
  const right = before.copy();
  const { requests, http } = new WrongProxy(right.http);
  right.http = http;
  const [report, oldPoints] = [await steps[name](right), pointsIn(before)];
  if (name === 'verify')
    deepStrictEqual(report, { points: oldPoints.length, damagedPoints: [], lapsing: [], risks: [] });
  const kept = pointsIn(right).filter((point) => oldPoints.includes(point));
  const checked = new Set([digestOf(before)]);
  let tried = 0;
  for (const [at, request] of requests.entries())
    for (const way of select(waysFor(request))) {
      const site = before.copy();
      site.http = new WrongProxy(site.http, { at, way }).http;
      try {
        await steps[name](site).then(
          (reported) => name === 'add' || deepStrictEqual(reported, report, 'the report is true'),
          (error: unknown) => ok(isOffshoreError(error) && /^(remote-|not-empty)/.test(error.code), error as Error),
        );
        site.http = site.bucket.http;
        ok(before.key === undefined || site.key === before.key, 'the backup keeps its key');
        ok(
          kept.every((point) => pointsIn(site).includes(point)),
          'no point is forgotten early',
        );
        if (name === 'restore' || name === 'refill') ok(checked.has(digestOf(site)), 'a restore writes nothing');
        else if (checked.size < checked.add(digestOf(site)).size) await checkFuture(site);
      } catch (cause) {
        throw new Error(`${name}, "${way}" to request ${at}, ${request.method} ${request.path}: ${cause}`, { cause });
      }
      tried += 1;
    }
  return tried;
}

/** Wrong records do their harm when packs are deleted, a day later. */
async function checkFuture(site: BackupSite): Promise<void> {
  if (site.key === undefined) await site.add();
  await neededObjects(site);
  await site.run('use', (job) => job.backUp());
  for (let days = 0; days < 2; days += 1) {
    await site.run('drop', (job) => job.prune('repack'));
    site.bucket.nowMs += day;
  }
  await neededObjects(site);
}

/** Restores every point from the current objects, and returns those that were read. */
async function neededObjects(site: BackupSite): Promise<readonly string[]> {
  const [target, read] = [site.copy().openTarget(), new Set<string>()];
  const get: typeof target.get = (name, ...rest) => {
    read.add(name);
    return target.get(name, ...rest);
  };
  const repository = new Repository({ ...target, get }, fromHex(site.key ?? ''), {
    drawSecret: () => '',
    nowMs: () => 0,
  });
  await repository.index.refresh(signal);
  read.clear();
  const restored: string[] = [];
  for await (const point of readPoints(repository, await listPointNames(repository, signal), signal)) {
    deepStrictEqual(await readFiles(repository, point), site.history[point.index], `${point.name} has its files`);
    restored.unshift(point.name);
  }
  deepStrictEqual(restored, pointsIn(site), 'every point can be read');
  return site.bucket.keys().filter((key) => read.has(key) || key.startsWith('keys/'));
}

function pointsIn({ bucket }: BackupSite): readonly string[] {
  return [...new Set(bucket.keys('points/').map((key) => key.slice(0, -2)))];
}

function digestOf({ bucket }: BackupSite): string {
  return hash(
    'md5',
    bucket
      .keys()
      .map((key) => `${key} ${bucket.objects.get(key)?.[0]?.id}`)
      .join(),
  );
}
