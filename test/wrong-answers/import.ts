// The model of an import whose source answers one request wrongly. A seed selects a situation and a way, and each request
// gets that answer in turn. No protection is lifted, nothing imported gets worse, and a check misses no difference.

import assert from 'node:assert/strict';
import { messageOf } from '../../src/base/errors.ts';
import { randomInt, seededRng } from '../../src/base/rng.ts';
import type { ImportOptions } from '../../src/s3/import/import-job.ts';
import { comparableVersions, ImportSite, type Report } from './import-site.ts';
import type { ImportSource } from './import-source.ts';
import { type WayName, ways, waysFor, WrongProxy } from './proxy.ts';

/** Imports through the proxy. */
type Run = (source: ImportSource, options?: Partial<ImportOptions>) => Promise<Report>;
/** Prepares a situation, and returns a function that imports once and checks the result. */
type Situation = (site: ImportSite, pageRows: number, variant: number) => Promise<(run: Run) => Promise<void>>;

export const situations = {
  /** Everything is imported already, so any change is a loss. */
  async repeated(site, pageRows, variant) {
    const source = site.newSource(pageRows);
    await mustComplete(site, source);
    const before = await site.imported(source);
    return async (run) => {
      await run(source, { versions: variant % 3 === 2 ? 'current' : 'all' });
      assert.deepEqual(await site.imported(source), before);
    };
  },

  /** What arrives is right, and the next run brings the rest. */
  async first(site, pageRows) {
    return async (run) => {
      const source = site.newSource(pageRows);
      const { failures } = await run(source);
      const { settings, versions = [] } = (await site.imported(source)) ?? {};
      const expected = comparableVersions(source);
      for (const version of versions) {
        const original = expected.find(({ modifiedMs }) => modifiedMs === version.modifiedMs);
        assert.equal(version.etag, original?.etag);
        if (failures.length === 0) assert.deepEqual(version, original);
      }
      assert.ok(!settings?.policy || settings.publicBlock, 'a public policy came without its block');
      assert.ok(!settings?.lifecycle || settings.lock, 'lifecycle rules came without object lock');
      assert.ok(!settings?.lock || settings.versioning, 'object lock came without versioning');
      await mustComplete(site, source);
    };
  },

  /** The source has something that this cluster lacks. */
  async checked(site, pageRows, variant) {
    const source = site.newSource(pageRows);
    const { versions } = source;
    const lacks = [
      () => versions.slice(0, -1),
      () => versions.filter(({ body }) => body !== 'oldest'),
      () => versions.map(({ hold: _, ...rest }) => rest),
      () => versions.map(({ retainedUntil: _, ...rest }) => rest),
    ];
    source.versions = lacks[variant % lacks.length]?.() ?? [];
    await mustComplete(site, source);
    source.versions = versions;
    const before = await site.imported(source);
    return async (run) => {
      assert.ok((await run(source, { mode: 'check' })).failures.length > 0, 'the check found no difference');
      assert.deepEqual(await site.imported(source), before);
    };
  },
} as const satisfies Record<string, Situation>;

export interface ImportCase {
  readonly situation: keyof typeof situations;
  readonly way: WayName;
  readonly pageRows: number;
  readonly variant: number;
}

/** The function for a seed returns the number of wrong answers that it tried, and throws on a difference. */
export async function withImportModel(
  use: (runSeed: (seed: number) => Promise<number>) => Promise<void>,
): Promise<void> {
  const site = await ImportSite.up();
  await use((seed) => runCase(site, caseOf(seed))).finally(site.close);
}

export async function runCase(site: ImportSite, { situation, way, pageRows, variant }: ImportCase): Promise<number> {
  const play = await situations[situation](site, pageRows, variant);
  const playWith = async (at: number): Promise<WrongProxy['requests']> => {
    let requests: WrongProxy['requests'] = [];
    await play((source, options) => {
      const proxy = new WrongProxy(source.http, { at, way });
      requests = proxy.requests;
      return site.run(source, options, proxy.http);
    }).catch((cause: unknown) => {
      const request = requests[at] === undefined ? 'no request' : `${requests[at].method} ${requests[at].path}`;
      throw new Error(`${situation} import, "${way}" for ${request}: ${messageOf(cause)}`, { cause });
    });
    return requests;
  };
  const fitting = (await playWith(-1)).flatMap((request, at) => (waysFor(request).includes(way) ? [at] : []));
  for (const at of fitting) await playWith(at);
  return fitting.length;
}

/** Consecutive seeds go through every situation with every way. An import requests no ranges. */
function caseOf(seed: number): ImportCase {
  const names = Object.keys(situations) as ImportCase['situation'][];
  const wayNames = (Object.keys(ways) as WayName[]).filter((name) => !name.startsWith('range'));
  const rng = seededRng(seed);
  return {
    situation: names[seed % names.length] as ImportCase['situation'],
    way: wayNames[Math.floor(seed / names.length) % wayNames.length] as WayName,
    pageRows: randomInt(rng, 2, 8),
    variant: randomInt(rng, 0, 11),
  };
}

export async function mustComplete(site: ImportSite, source: ImportSource): Promise<void> {
  assert.deepEqual(await site.run(source), { failures: [], warnings: [] });
  const imported = await site.imported(source);
  assert.deepEqual(imported?.versions, comparableVersions(source));
  for (const setting of ['versioning', 'lock', 'policy', 'lifecycle'] as const)
    assert.ok(imported.settings[setting], `${setting} was not imported`);
}
