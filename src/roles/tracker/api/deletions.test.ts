// What a seeder is told before it deletes, and what becomes of the strays it reports.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { concatBytes } from '../../../base/bytes.ts';
import type { LogIndex } from '../../../base/ids.ts';
import { decodeUtf8 } from '../../../base/utf8.ts';
import { silentLog } from '../../../observe/log.ts';
import { noMetrics } from '../../../observe/metrics.ts';
import { encodeJson } from '../../../protocol/json-body.ts';
import { verdictsAnswer } from '../../../protocol/collection-api.ts';
import { matchesSchema } from '../../../protocol/schema/matches-schema.ts';
import { chunkedFile, chunkNamed, clusterId, copies3, entriesOf, incarnationOf } from '../../../../test/meta/state-world.ts';
import { InProcessNetwork } from '../../../../test/support/in-process-send.ts';
import { never } from '../../../../test/support/seeder-world.ts';
import { TrackerWorld } from '../../../../test/support/tracker-world.ts';
import { createApi } from '../../http/api.ts';
import { mountDeletionApi } from './deletions.ts';

interface Desk {
  readonly world: TrackerWorld;
  post(path: string, body: object): Promise<{ readonly status: number; readonly value: unknown }>;
  verdicts(...names: readonly string[]): Promise<readonly string[]>;
  /** The code of a refusal, or 'ok'. */
  report(names: readonly string[], change?: object): Promise<unknown>;
}

async function deskOf(): Promise<Desk> {
  const world = await TrackerWorld.ready(1);
  const network = new InProcessNetwork();
  const app = createApi({ log: silentLog, clock: world.clock, metrics: noMetrics, cluster: () => clusterId, onBug: (error) => { throw error; } });
  mountDeletionApi(app, world);
  network.connect('http://t1', app);
  const post: Desk['post'] = async (path, body) => {
    const answer = await network.send({ to: 'http://t1', method: 'POST', path, headers: {}, body: [encodeJson(body)] }, never);
    return { status: answer.status, value: JSON.parse(decodeUtf8(concatBytes(answer.body)) ?? '') as unknown };
  };
  return {
    world, post,
    verdicts: async (...names) => {
      const { value } = await post('/v1/verdicts', { classCode: copies3, chunks: names.map(chunkNamed) });
      return matchesSchema(value, verdictsAnswer) ? value.verdicts.map(({ kind }) => kind) : ['not an answer'];
    },
    report: async (names, change = {}) => {
      const chunks = names.map((name) => ({ chunk: chunkNamed(name), bytes: 100, stamp: 1 }));
      const { status, value } = await post('/v1/seeders/strays', { seeder: 1, incarnation: incarnationOf('s1'), cursor: world.state.index, classCode: copies3, chunks, ...change });
      return status === 200 ? 'ok' : (value as { readonly error: { readonly code: string } }).error.code;
    },
  };
}

test('strays are condemned once they are old enough, and what a file names never is', async () => {
  const { world, report, verdicts } = await deskOf();
  await world.state.must(chunkedFile('/f', entriesOf('named'), world.state.index));
  await report(['stray', 'named']);
  assert.equal(await verdicts('stray', 'named'), ['unknown', 'live']);
  await world.proposer.one({ kind: 'collect-now', what: 'chunks' }, never);
  await report(['stray', 'named']);

  assert.equal(await verdicts('stray', 'named'), ['condemned', 'live']);
});

test('three seeders that report the same strays at once make one condemnation', async () => {
  const { world, report } = await deskOf();
  await world.proposer.one({ kind: 'collect-now', what: 'chunks' }, never);
  const cursor = world.state.index as LogIndex;
  await Promise.all([1, 2, 3].map((seeder) => report(['stray'], { seeder, incarnation: incarnationOf(`s${seeder}`), cursor })));

  assert.is(world.entries.flatMap(({ commands }) => commands).filter(({ kind }) => kind === 'condemn').length, 1);
});

test('a report is taken by the leader only, and only from a seeder of the cluster', async () => {
  const { world, report } = await deskOf();
  assert.is(await report(['stray'], { incarnation: '00'.repeat(16) }), 'wiped-seeder');
  assert.is(await report(['stray'], { seeder: 9 }), 'not-found');
  assert.is(await report([]), 'bad-request');
  world.leadership = undefined;
  assert.is(await report(['stray']), 'no-leader');
});

test.run();
