// Bits of one seeder's segments flip while the cluster is in use: no reader gets a wrong byte, every damaged place is found, and what was lost
// comes back from the others.

import { mkdir, open, readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { randomInt, seededRng } from '../../src/base/rng.ts';
import { fromHex } from '../../src/base/bytes.ts';
import { headerBytes } from '../../src/storage/chunks/core/record-format.ts';
import { slotOfName } from '../../src/storage/chunks/segment-pool.ts';
import { scanSegment } from '../../src/storage/chunks/segment-scan.ts';
import { untilWhole } from './cluster-status.ts';
import { hashFile, withCluster, writeRandomFile, type LiveCluster } from './live-cluster.ts';

const KiB = 1024;
const flips = 100;
/** Of a record, or the body of a chunk. */
interface Place {
  readonly path: string;
  readonly from: number;
  readonly bytes: number;
  readonly chunk?: string;
}

/** Everything that one of the seeders has written, as two places a chunk: its body, and the record before it. */
async function placesOf(cluster: LiveCluster, seeder: string): Promise<readonly Place[]> {
  const store = join(cluster.dir, seeder, 'store');
  const incarnation = (await readFile(join(store, 'store.identity'), 'utf8')).trim().split(' ').at(-1) ?? '';
  const tag = fromHex(incarnation).subarray(0, 8);
  const places: Place[] = [];
  for (const name of await readdir(join(store, 'segments'))) {
    const path = join(store, 'segments', name);
    const file = await open(path, 'r');
    const read = async (offset: number, length: number): Promise<Uint8Array> => {
      const { bytesRead, buffer } = await file.read(Buffer.alloc(length), 0, length, offset);
      return buffer.subarray(0, bytesRead);
    };
    const { size } = await file.stat();
    for await (const { record, header } of scanSegment(read, { slot: slotOfName(name) ?? 0, from: 0, end: size, tag, generation: 0 })) {
      if (record.kind !== 'put') continue;
      const bodyAt = header.at.offset + headerBytes + header.metaBytes;
      places.push({ path, from: header.at.offset, bytes: bodyAt - header.at.offset }, { path, from: bodyAt, bytes: record.bytes, chunk: record.key.chunk });
    }
    await file.close();
  }
  return places;
}

async function flipBit({ path, from, bytes }: Place, rng: () => number): Promise<void> {
  const file = await open(path, 'r+');
  const at = from + randomInt(rng, 0, bytes - 1);
  const { buffer } = await file.read(Buffer.alloc(1), 0, 1, at);
  await file.write(Buffer.of((buffer[0] ?? 0) ^ (1 << randomInt(rng, 0, 7))), 0, 1, at);
  await file.close();
}

async function mustReadBack(cluster: LiveCluster, hashes: ReadonlyMap<string, string>, folder: string): Promise<void> {
  await mkdir(cluster.path(folder));
  await cluster.must(['get', ...[...hashes.keys()].map((name) => `/${name}`), cluster.path(folder)]);
  for (const [name, hash] of hashes) assert.is(await hashFile(cluster.path(`${folder}/${name}`)), hash, `${name} ${folder}`);
}

test(`${flips} flipped bits of one seeder: none is served, all are found and mended`, async () => {
  await withCluster({ trackers: 1, shell: 'in-process' }, async (cluster) => {
    const names = [...Array.from({ length: 90 }, (_, i) => [`small-${i}`, (20 + i) * KiB] as const), ...Array.from({ length: 4 }, (_, i) => [`large-${i}`, 5000 * KiB] as const)];
    const hashes = new Map<string, string>();
    for (const [name, bytes] of names) hashes.set(name, await writeRandomFile(cluster.path(name), bytes));
    await cluster.must(['put', ...names.map(([name]) => cluster.path(name)), '/']);
    await untilWhole(cluster);

    // Two flips may meet in one place, but not in a chunk and its own record: then it could not be told which was found.
    const rng = seededRng(Number(process.env['OFFSHORE_TEST_SEED'] ?? 1));
    const places = await placesOf(cluster, 'seeder-2');
    const bodies = places.filter((place, i) => place.chunk !== undefined && i % 8 !== 1);
    const records = places.filter((_, i) => i % 8 === 0);
    const hit = new Set<Place>();
    for (let flip = 0; flip < flips; flip += 1) {
      const among = flip % 10 === 0 ? records : bodies;
      const place = among[randomInt(rng, 0, among.length - 1)] as Place;
      hit.add(place);
      await flipBit(place, rng);
    }

    const scrub = cluster.start(['scrub', 'start'], { timeoutMs: 170_000 });
    await mustReadBack(cluster, hashes, 'while-damaged');
    const scrubbed = await scrub.done;
    process.stderr.write(scrubbed.stderr);
    assert.is(scrubbed.code, 1, 'damage was found');

    const log = await readFile(`${cluster.dir}/logs/seeder-2.log`, 'utf8');
    const events = log.split('\n').filter((line) => line.includes('"chunk.corrupt"') || line.includes('"store.records-damaged"')).map((line) => JSON.parse(line) as { event: string; chunk?: string; records?: number });
    const found = new Set(events.flatMap(({ chunk }) => chunk ?? []));
    for (const { chunk } of hit) if (chunk !== undefined) assert.ok(found.has(chunk), `${chunk} was found`);
    const broken = [...hit].filter(({ chunk }) => chunk === undefined).length;
    const told = events.reduce((sum, { records = 0 }) => sum + records, 0);
    // The seeder's own steady pass may have met some of them before the job did.
    assert.ok(told >= broken && told <= 2 * broken, `${told} damaged records were told, and there are ${broken}`);

    await untilWhole(cluster);
    // A damaged record stays until the seeder moves what else is in its segment.
    await cluster.comesToSay(['scrub', 'start', '--json'], 0, /"failed":0,/);
    await cluster.cluster('kill', 'seeder-1', 'seeder-3');
    await mustReadBack(cluster, hashes, 'from-the-mended-seeder-alone');
  });
});

test.run();
