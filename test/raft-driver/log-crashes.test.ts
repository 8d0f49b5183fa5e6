// Crash images of the log: whatever part of its batches a disk lost, the log opens with all that was acknowledged, or not at all.

import * as fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { mustExist } from '../../src/base/assert.ts';
import { isOffshoreError } from '../../src/base/errors.ts';
import { limits } from '../../src/base/limits.ts';
import type { Entry } from '../../src/raft/core/types.ts';
import { LevelLogStore } from '../../src/raft/driver/log/log-store-level.ts';
import type { LogChange } from '../../src/raft/driver/log/log-store.ts';
import type { Kv, KvWrite } from '../../src/storage/kv/kv.ts';
import { memoryKv } from '../doubles/storage/kv-memory.ts';
import { assertHolds, changed, createdLog, type LogModel, logStep, toChange } from '../contract/log-model.ts';
import { creation } from '../contract/log-store.ts';
import { runs, sequence } from '../support/properties.ts';

type Batch = readonly KvWrite[];

/** A log that was written, as the batches its disk was given and what it held after each. */
interface History {
  readonly batches: readonly Batch[];
  readonly logs: readonly LogModel[];
}

function kvOf(kv: Kv): Kv {
  return {
    get: (key) => kv.get(key), getMany: (keys) => kv.getMany(keys), page: (range, limit) => kv.page(range, limit), pin: () => kv.pin(),
    write: (batch, durability) => kv.write(batch, durability), flush: () => kv.flush(), close: () => kv.close(),
  };
}

async function write(changes: Iterable<(log: LogModel) => LogChange>): Promise<History> {
  const batches: Batch[] = [];
  const kv = memoryKv();
  const recorded: Kv = {
    ...kvOf(kv),
    write: (batch, durability) => {
      assert.is(durability, 'synced');
      batches.push(batch);
      return kv.write(batch, durability);
    },
  };
  const store = await LevelLogStore.open(recorded);
  await store.write(creation);
  const logs = [createdLog];
  for (const next of changes) {
    const log = logs.at(-1) ?? createdLog;
    const change = next(log);
    await store.write(change);
    logs.push(changed(log, change));
  }
  return { batches, logs };
}

/** A disk with only these batches. */
async function diskOf(batches: readonly Batch[]): Promise<Kv> {
  const kv = memoryKv();
  await kv.write(batches.flat(), 'synced');
  return { ...kvOf(kv), close: async () => undefined };
}

/** Undefined when the log is refused. */
async function openOn(kv: Kv): Promise<LevelLogStore | undefined> {
  try {
    return await LevelLogStore.open(kv);
  } catch (error) {
    if (isOffshoreError(error, 'log-damaged')) return undefined;
    throw error;
  }
}

test('batches lost anywhere but at the end are a refusal; without the last ones the log is the one before them, and goes on', async () => {
  /** Batches after the interesting ones, enough to trim the rows of those. */
  const votes = fc.constantFrom(0, 0, limits.logChainRowsKept, 3 * limits.logChainRowsKept).map((length) => Array.from({ length }, () => ({ vote: 1 })));
  const picked = fc.uniqueArray(fc.oneof(fc.nat(20), fc.nat(300)), { maxLength: 5 });
  await fc.assert(fc.asyncProperty(sequence(logStep, 20), votes, picked, fc.nat(200_000), async (steps, later, picks, probe) => {
    const { batches, logs } = await write([...steps, ...later].map((step) => (log: LogModel) => toChange(step, log)));
    const lost = new Set(picks.map((pick) => pick % batches.length));
    const kept = batches.filter((_batch, at) => !lost.has(at));
    const disk = await diskOf(kept);
    const found = await openOn(disk);
    const whole = kept.every((batch, at) => batch === batches[at]);
    assert.is(found !== undefined, whole);
    let log = logs[kept.length - 1];
    if (found === undefined || log === undefined) return;
    assertHolds(found, log, probe);
    for (const step of steps) {
      const change = toChange(step, log);
      await found.write(change);
      log = changed(log, change);
    }
    assertHolds(mustExist(await openOn(disk), 'a log that went on is whole'), log, probe);
  }), runs(100));
});

test('a lost batch is found however many came after it', async () => {
  const entry = (index: number, term: number): Entry => ({ index, term, type: 'normal', data: new Uint8Array(1) });
  // The second write replaces an entry by one of the same size: without it the log looks as whole as with it.
  const changes = [entry(1, 1), entry(1, 2), entry(2, 2)].map((each): LogChange => ({ entries: [each], hardState: { term: each.term, vote: 1, commit: 0 } }));
  const later = Array.from({ length: limits.logChainRowsKept + 10 }, (_, at): LogChange => ({ hardState: { term: 3 + at, vote: 1, commit: 0 } }));
  const { batches } = await write([...changes, ...later].map((change) => () => change));
  assert.ok(await openOn(await diskOf(batches)) !== undefined);
  assert.is(await openOn(await diskOf(batches.filter((_batch, at) => at !== 2))), undefined);
});

test.run();
