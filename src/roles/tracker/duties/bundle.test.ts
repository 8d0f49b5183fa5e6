// A bundle is rewritten when one of its files is permanently deleted, or when most of it is garbage. Small files are
// bundled once they have been unchanged for a while.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { audit } from '../../../../test/meta/state-audit.ts';
import { StateRows } from '../../../../test/meta/state-rows.ts';
import {
  bundled,
  bundledFile,
  chunkedFile,
  chunkNamed,
  copies3,
  entriesOf,
} from '../../../../test/meta/state-world.ts';
import { drive } from '../../../../test/support/fake-client.ts';
import { never } from '../../../../test/support/seeder-world.ts';
import { TrackerWorld } from '../../../../test/support/tracker-world.ts';
import type { ErrorCodeName } from '../../../base/error-codes.ts';
import { OffshoreError } from '../../../base/errors.ts';
import { limits } from '../../../base/limits.ts';
import { decodeUtf8 } from '../../../base/utf8.ts';
import { silentLog } from '../../../observe/log.ts';
import { headerNames } from '../../../protocol/headers.ts';
import { encodeJson } from '../../../protocol/json-body.ts';
import { toProblemAnswer } from '../../../protocol/problem.ts';
import type { BundleRequest } from '../../../protocol/seeder-api.ts';
import type { Send } from '../../../protocol/send.ts';
import { Bundler } from './bundle.ts';
import { Collector } from './collect.ts';
import type { SpacePressure } from './reclaim-space.ts';

interface Fixture {
  readonly world: TrackerWorld;
  readonly duty: Bundler;
  readonly requests: BundleRequest[];
  /** Chunks that no seeder has any more. */
  readonly lost: Set<string>;
  /** The free space status of the seeders. */
  readonly reclaimer: { pressure: SpacePressure };
  /** The first code, if any, fails every request to store a chunk on all its seeders. */
  readonly problems: ErrorCodeName[];
  round(): Promise<void>;
  locationOf(path: string): Promise<string>;
}

async function setUp(): Promise<Fixture> {
  const world = await TrackerWorld.ready(1);
  const requests: BundleRequest[] = [];
  const lost = new Set<string>();
  const problems: ErrorCodeName[] = [];
  const send: Send = async (message) => {
    const text = decodeUtf8(message.body[0] ?? new Uint8Array(0)) ?? '';
    const request = JSON.parse(text) as BundleRequest;
    if (request.chunks.some(({ chunk }) => lost.has(chunk)))
      return toProblemAnswer(new OffshoreError('chunk-unreachable'));
    const [problem] = problems;
    if (problem !== undefined && message.headers[headerNames.reach] === 'everywhere')
      return toProblemAnswer(new OffshoreError(problem));
    requests.push(request);
    const bytes = request.chunks.flatMap(({ parts }) => parts).reduce((sum, part) => sum + part.bytes, 0);
    return { status: 201, headers: {}, body: [encodeJson({ chunk: chunkNamed(text), bytes })] };
  };
  const reclaimer: { pressure: SpacePressure } = { pressure: 'ample' };
  const duty = new Bundler({ ...world, send, log: silentLog, reclaimer });
  const collector = new Collector({ ...world, log: silentLog });
  return {
    world,
    duty,
    reclaimer,
    requests,
    lost,
    problems,
    round: async () => {
      await drive(collector.round(world.mustLead(), never), world.clock);
      await drive(duty.round(world.mustLead(), never), world.clock);
    },
    locationOf: async (path) => {
      const { body } = await world.state.machine.queries.manifest({ kind: 'path', path }, { fromPage: 0, pages: 1 });
      return body.kind === 'bundled' ? body.bundle.chunk : body.kind;
    },
  };
}

async function publish(world: TrackerWorld, bundle: string): Promise<void> {
  await world.state.run(
    Array.from({ length: 10 }, (_, i) => bundledFile(`/${bundle}${i}`, bundled(bundle, i, world.state.index))),
  );
}

async function remove(world: TrackerWorld, ...paths: readonly string[]): Promise<void> {
  for (const path of paths) await world.state.must({ kind: 'remove', path, what: 'file' });
}

test('permanently deleting a file rewrites its bundle, however full it is, and no other bundle', async () => {
  const { world, requests, round, locationOf } = await setUp();
  for (const bundle of ['a', 'b']) await publish(world, bundle);
  await remove(world, '/a0');
  await world.state.command({ kind: 'collect-now', what: 'history' });
  await round();
  assert.is(requests.length, 0);
  await world.state.command({ kind: 'collect-now', what: 'chunks' });
  await round();
  assert.equal(
    requests.map(({ chunks }) => chunks.map(({ chunk, parts }) => [chunk, parts.length])),
    [[[chunkNamed('a'), 9]]],
  );
  assert.is.not(await locationOf('/a5'), chunkNamed('a'));
  assert.is(await locationOf('/b5'), chunkNamed('b'));
  const [verdict] = await world.state.machine.queries.verdicts(copies3, [chunkNamed('a')]);
  assert.is(verdict?.kind, 'condemned');
  assert.not.ok((await world.state.machine.queries.collection()).due.chunks);
  assert.equal(audit(await StateRows.of(world.state.machine)), []);
});

test('when disks are full and history is already pruned, a bundle with little garbage is also rewritten', async () => {
  const { world, reclaimer, requests, round } = await setUp();
  await publish(world, 'a');
  await remove(world, '/a3', '/a7');
  await world.clock.advance(limits.historyAgeMsDefault);
  await round();
  await world.clock.advance(limits.bundleSearchPauseMs);
  await round();
  assert.is(requests.length, 0);
  reclaimer.pressure = 'history-gone';
  await round();
  assert.equal(
    requests.map(({ chunks }) => chunks.map(({ parts }) => parts.length)),
    [[8]],
  );
});

test('while space is short, large bundles are rewritten one at a time, and small files wait', async () => {
  const { world, reclaimer, requests, round, locationOf } = await setUp();
  for (const name of ['a', 'b']) {
    const content = bundled(name, 0, world.state.index);
    const bundle = { ...content.bundle, bytes: limits.bundleSmallBytes };
    await world.state.run([bundledFile(`/${name}`, { ...content, bundle })]);
    await world.state.run([bundledFile(`/${name}1`, { ...bundled(name, 1, world.state.index), bundle })]);
  }
  for (const name of ['c', 'd']) await world.state.run([chunkedFile(`/${name}`, entriesOf(name), world.state.index)]);
  await remove(world, '/a1', '/b1');
  reclaimer.pressure = 'history-gone';
  for (const waitMs of [limits.historyAgeMsDefault, limits.bundleQuietMs, limits.bundleQuietMs]) {
    await world.clock.advance(waitMs);
    await round();
  }
  assert.equal(
    requests.map(({ chunks }) => chunks.length),
    [1, 1],
  );
  reclaimer.pressure = 'ample';
  await round();
  assert.is.not(await locationOf('/c'), 'chunked');
});

test('while clients write many files, merging waits, but the bytes of a rejected file are still dropped', async () => {
  const { world, round, locationOf } = await setUp();
  for (const name of ['a', 'b']) await world.state.run([chunkedFile(`/${name}`, entriesOf(name), world.state.index)]);
  await world.state.run([bundledFile('/kept', bundled('kept', 0, world.state.index))]);
  await round();
  const writeQuickly = async (prefix: string) => {
    for (let i = 0; i < 1100; i += 100)
      await world.state.run(
        Array.from({ length: 100 }, (_, at) =>
          chunkedFile(`/${prefix}${i + at}`, entriesOf(`${prefix}${i + at}`), world.state.index),
        ),
      );
    await world.clock.advance(limits.bundleRateWindowMs);
    await round();
  };
  for (const prefix of ['c', 'd']) {
    await world.clock.advance(limits.bundleQuietMs - limits.bundleRateWindowMs);
    await round();
    await writeQuickly(prefix);
  }
  assert.is(await locationOf('/a'), 'chunked');
  assert.is.not(await locationOf('/kept'), chunkNamed('kept'));
  await world.clock.advance(limits.bundleRateWindowMs);
  await round();
  assert.is.not(await locationOf('/a'), 'chunked');
  assert.equal(audit(await StateRows.of(world.state.machine)), []);
});

test('half-empty bundles are merged, and a fuller bundle is left alone', async () => {
  const { world, requests, round, locationOf } = await setUp();
  for (const bundle of ['a', 'b', 'c']) await publish(world, bundle);
  await remove(world, ...['a', 'b'].flatMap((bundle) => Array.from({ length: 6 }, (_, i) => `/${bundle}${i}`)), '/c0');
  await world.clock.advance(limits.historyAgeMsDefault);
  await round();
  await world.clock.advance(limits.bundleSearchPauseMs);
  await round();
  assert.is(requests.length, 1);
  assert.is(await locationOf('/a9'), await locationOf('/b9'));
  assert.is(await locationOf('/c9'), chunkNamed('c'));
  assert.equal(audit(await StateRows.of(world.state.machine)), []);
});

test('an unreadable bundle blocks neither other rewrites nor garbage collection', async () => {
  const { world, duty, lost, round, locationOf } = await setUp();
  for (const bundle of ['a', 'b']) await publish(world, bundle);
  lost.add(chunkNamed('a'));
  await remove(world, '/a0', '/b0');
  await world.state.command({ kind: 'collect-now', what: 'history' });
  await round();
  await world.state.command({ kind: 'collect-now', what: 'chunks' });
  await round();
  assert.is(await locationOf('/a5'), chunkNamed('a'));
  assert.is.not(await locationOf('/b5'), chunkNamed('b'));
  const { queries } = world.state.machine;
  assert.equal([duty.stuck.size, (await queries.collection()).due.chunks], [1, true]);
  assert.not.ok((await queries.collection(undefined, duty.stuck)).due.chunks);
});

test('a full, hung or stopped seeder does not prevent the removal of a deleted file from its bundle', async () => {
  const { world, problems, round, locationOf } = await setUp();
  const codes = ['disk-full', 'timeout', 'too-few-copies'] as const;
  for (const code of codes) {
    await publish(world, code);
    await remove(world, `/${code}0`);
    await world.state.command({ kind: 'collect-now', what: 'history' });
    await round();
    await world.state.command({ kind: 'collect-now', what: 'chunks' });
    problems.splice(0, 1, code);
    await round();
    assert.is.not(await locationOf(`/${code}5`), chunkNamed(code), code);
  }
});

test('small files that were written individually are bundled once they are old enough', async () => {
  const { world, requests, round, locationOf } = await setUp();
  for (let i = 0; i < 1100; i += 100)
    await world.state.run(
      Array.from({ length: 100 }, (_, at) => chunkedFile(`/${i + at}`, entriesOf(`${i + at}`), world.state.index)),
    );
  await round();
  assert.is(requests.length, 0);
  await world.state.put('/last', 'text');
  await world.clock.advance(limits.bundleQuietMs);
  await round();
  assert.is(requests.length, 2, 'a thousand files a bundle, and the rest of the span');
  assert.is(await locationOf('/5'), await locationOf('/500'));
  assert.is(await locationOf('/1090'), 'chunked', 'its neighbours may still be written');
  await world.clock.advance(limits.bundleQuietMs);
  await round();
  assert.is(await locationOf('/1090'), await locationOf('/1099'));
  assert.equal(audit(await StateRows.of(world.state.machine)), []);
});

test.run();
