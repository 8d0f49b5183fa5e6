// A complete seeder on an in-memory disk, with scripted tracker responses.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ManualClock, settle } from '../../../test/support/manual-clock.ts';
import { MemoryFileIo } from '../../../test/support/memory-file-io.ts';
import { plainHasher, seederInfo, sha256 } from '../../../test/support/seeder-world.ts';
import { OffshoreError } from '../../base/errors.ts';
import type { Incarnation, NodeName } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import { seededRng } from '../../base/rng.ts';
import { silentLog } from '../../observe/log.ts';
import { LogMemory } from '../../observe/log-memory.ts';
import { noMetrics } from '../../observe/metrics.ts';
import { toProblemAnswer } from '../../protocol/problem.ts';
import type { Send } from '../../protocol/send.ts';
import { MemoryKvDisk } from '../../../test/doubles/storage/kv-memory.ts';
import { SeederIdentity } from './identity.ts';
import { Seeder } from './seeder.ts';

const generateIncarnation = (): Incarnation => 'a7'.repeat(16) as Incarnation;

/** Opens a seeder whose data directory is in `files`. */
function openSeeder(
  send: Send,
  {
    clock = new ManualClock(),
    files = new MemoryFileIo(),
  }: { readonly clock?: ManualClock; readonly files?: MemoryFileIo } = {},
): Promise<Seeder> {
  const disk = new MemoryKvDisk();
  return Seeder.open(
    {
      id: 's1' as NodeName,
      advertise: 'http://s9',
      trackers: ['http://t1'],
      data: '/data',
      zone: 'z',
      host: 'h',
      sizes: { segmentBytes: 1 << 20, floorBytes: 0, capacityBytes: 1 << 30 },
    },
    {
      files,
      openKv: (directory) => disk.open(directory),
      clock,
      rng: seededRng(1),
      log: silentLog,
      metrics: { ...noMetrics, text: async () => '', contentType: 'text/plain' },
      logs: new LogMemory(),
      program: { version: '0', revision: 'test', runtime: 'test' },
      send,
      hasher: plainHasher,
      sha256,
      drawIncarnation: generateIncarnation,
    },
  );
}

test('a seeder whose registration was rejected does not sign out, because a running seeder has the same identity', async () => {
  const files = new MemoryFileIo();
  const identity = await SeederIdentity.open(
    { folder: '/data', name: 's1' as NodeName },
    { files, drawIncarnation: generateIncarnation },
  );
  await identity.join('c1'.repeat(32) as never, 1 as never);
  const requests: string[] = [];
  const send: Send = async ({ path }) => {
    requests.push(path);
    return toProblemAnswer(
      new OffshoreError('wiped-seeder', { name: 's1' }, { message: 's1 runs at http://s1 already' }),
    );
  };
  const copy = await openSeeder(send, { files });
  copy.begin().catch(() => undefined);
  for (let i = 0; i < 20; i += 1) await settle();
  assert.equal(requests, ['/v1/seeders/register']);

  await copy.signOut();
  await copy.close();

  assert.equal(requests, ['/v1/seeders/register']);
});

test('a seeder with nothing to delete reports its collection progress within seconds', async () => {
  const clock = new ManualClock();
  const cluster = 'c1'.repeat(32);
  const orders = { quarantineMs: 1000, purgeThrough: 0, straysBefore: 0, scrubMs: 1e9, restFactor: 1 };
  let index = 5;
  let collectedThrough = 0;
  const send: Send = async ({ path, body }) => {
    const { pathname, searchParams } = new URL(path, 'http://t1');
    if (pathname === '/v1/feed') await new Promise<void>((resolve) => void clock.schedule(limits.watchMs, resolve));
    if (pathname === '/v1/seeders/heartbeat') {
      ({ collectedThrough } = JSON.parse(Buffer.concat(body).toString()).upkeep);
    }
    const responses: Readonly<Record<string, unknown>> = {
      '/v1/seeders/register': { index, cluster, seeder: seederInfo(1) },
      '/v1/seeders/heartbeat': { index, layout: 1, resend: 'changes', orders, reportSum: '0'.repeat(16) },
      '/v1/layout': { index, cluster, version: 1, layout: { version: 1, seeders: [], classes: [] } },
      '/v1/feed': { after: Number(searchParams.get('after')), index, events: [], layout: 1 },
    };
    const headers = { 'content-type': 'application/json' };
    return { status: 200, headers, body: [Buffer.from(JSON.stringify(responses[pathname]))] };
  };
  const seeder = await openSeeder(send, { clock });
  const started = seeder.begin();
  await clock.advance(limits.seederSafetyMs * 2);
  await started;
  assert.is(collectedThrough, 5);

  index = 20;
  await clock.advance(limits.watchMs + 3 * limits.heartbeatMs);
  assert.is(collectedThrough, 20);

  const closed = seeder.close();
  await clock.advance(limits.watchMs);
  await closed;
});

test.run();
