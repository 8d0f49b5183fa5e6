// What a seeder says that it holds: all of it in pages, or of the chunks that somebody names; and that it reads when it is asked to.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { concatBytes } from '../../../base/bytes.ts';
import { limits } from '../../../base/limits.ts';
import { decodeUtf8 } from '../../../base/utf8.ts';
import { silentLog } from '../../../observe/log.ts';
import { noMetrics } from '../../../observe/metrics.ts';
import { encodeJson } from '../../../protocol/json-body.ts';
import { type HeldAnswer, heldAnswer } from '../../../protocol/seeder-api.ts';
import type { Answer } from '../../../protocol/send.ts';
import { matchesSchema } from '../../../protocol/schema/matches-schema.ts';
import { MemoryChunkStore } from '../../../../test/doubles/storage/memory-chunk-store.ts';
import { InProcessNetwork } from '../../../../test/support/in-process-send.ts';
import { ManualClock, settle } from '../../../../test/support/manual-clock.ts';
import { bodyOf, cluster, keyOf, never, sha256, toStore, type Body } from '../../../../test/support/seeder-world.ts';
import { createApi } from '../../http/api.ts';
import type { Gate } from '../../http/gate.ts';
import { mountHeldApi } from './held.ts';

function desk(gate?: Gate) {
  const clock = new ManualClock({ wallMs: 1000 });
  const store = new MemoryChunkStore({ cluster }, { clock, sha256 });
  const app = createApi({ log: silentLog, clock, metrics: noMetrics, cluster: () => cluster, gate, onBug: (error) => { throw error; } });
  mountHeldApi(app, { station: () => ({ store }), clock });
  const network = new InProcessNetwork();
  network.connect('http://s', app);
  const send = (method: 'GET' | 'POST', path: string, body?: object): Promise<Answer> =>
    network.send({ to: 'http://s', method, path, headers: {}, body: body === undefined ? [] : [encodeJson(body)] }, never);
  const ask = async (method: 'GET' | 'POST', path: string, body?: object): Promise<HeldAnswer> => {
    const answer = await send(method, path, body);
    const value: unknown = JSON.parse(decodeUtf8(concatBytes(answer.body)) ?? '');
    if (!matchesSchema(value, heldAnswer)) throw new Error(`${answer.status} ${JSON.stringify(value)}`);
    return value;
  };
  return { clock, store, send, ask };
}

const held = '/v1/chunks/held?class=copies%3D3';

function bodies(count: number): readonly Body[] {
  return Array.from({ length: count }, (_, i) => bodyOf(`body ${i}`)).sort((one, other) => (one.chunk < other.chunk ? -1 : 1));
}

test('everything held comes in order of id, between the ids asked about, live or not', async () => {
  const { store, ask } = desk();
  const all = bodies(9);
  await store.put(all.map((each) => toStore(each, 1)));
  const ids = all.map(({ chunk }) => chunk);
  assert.equal((await ask('GET', held)).held.map(({ chunk }) => chunk), ids);
  assert.equal((await ask('GET', `${held}&after=${ids[2]}&through=${ids[5]}`)).held.map(({ chunk }) => chunk), ids.slice(3, 6));
  assert.equal((await ask('GET', '/v1/chunks/held?class=copies%3D2')).held, []);
});

test('long lists come in pages that fit together', async () => {
  const { store, ask } = desk();
  await store.put(bodies(limits.heldPageMax + 5).map((each) => toStore(each, 1)));
  const first = await ask('GET', held);
  assert.is(first.next, first.held.at(-1)?.chunk);
  const second = await ask('GET', `${held}&after=${first.next}`);
  assert.is(second.next, undefined);
  assert.is(new Set([...first.held, ...second.held].map(({ chunk }) => chunk)).size, limits.heldPageMax + 5);
});

test('of chunks that are named only those held are told; reading them finds damage', async () => {
  const { clock, store, ask } = desk();
  const [good, bad, absent] = bodies(3);
  assert.ok(good && bad && absent);
  await store.put([toStore(good, 1), toStore(bad, 1)]);
  store.flipBit(keyOf(bad), 0);
  await clock.advance(500);
  const find = (verify: 'nothing' | 'bytes') => ask('POST', '/v1/chunks/find', { storageClass: 'copies=3', chunks: [good, bad, absent].map(({ chunk }) => chunk), verify });
  assert.equal((await find('nothing')).held.map(({ chunk, verifiedMs }) => [chunk, verifiedMs]), [[good.chunk, 1000], [bad.chunk, 1000]]);
  const read = await find('bytes');
  assert.equal(read.held.map(({ chunk, verifiedMs }) => [chunk, verifiedMs]), [[good.chunk, 1500]]);
  assert.is(read.damaged, 1);
  assert.is(store.lookup(keyOf(bad)), undefined);
});

test('nonsense is refused', async () => {
  const { send } = desk();
  assert.is((await send('GET', '/v1/chunks/held?class=copies%3D99')).status, 400);
  assert.is((await send('GET', `${held}&after=xyz`)).status, 400);
  assert.is((await send('POST', '/v1/chunks/find', { storageClass: 'copies=3', chunks: [], verify: 'nothing' })).status, 400);
});

test('a copy of the first release is listed as verified when that release checked it, so that no fsck fails after an upgrade', async () => {
  const { store, ask } = desk();
  const body = bodyOf('old');
  await store.put([toStore(body, 3)]);
  const [info] = await store.held({ classCode: keyOf(body).classCode, partition: 0, of: 1 }, undefined, 1);
  store.held = async () => (info === undefined ? [] : [{ ...info, verifiedMs: 0, checksummedMs: 500 }]);

  assert.equal((await ask('GET', held)).held.map(({ verifiedMs, unhashed }) => [verifiedMs, unhashed]), [[500, true]]);
});

test('one user has a seeder read chunks for one request at a time, and the request of another does not wait for them', async () => {
  let user = 'bob';
  const { store, ask } = desk({ isClosed: () => false, authenticate: () => ({ parties: [], user }) });
  const body = bodyOf('read again and again');
  await store.put([toStore(body, 3)]);
  const reads: (() => void)[] = [];
  store.verify = () => new Promise((resolve) => reads.push(() => resolve('intact')));
  const verify = (): Promise<HeldAnswer> => ask('POST', '/v1/chunks/find', { storageClass: 'copies=3', chunks: [body.chunk], verify: 'bytes' });
  const bobs = Array.from({ length: 10 }, verify);
  while (reads.length < 1) await settle();
  user = 'anna';
  const annas = verify();
  while (reads.length < 2) await settle();
  store.verify = async () => 'intact';
  reads[1]?.();

  assert.is((await annas).held.length, 1);
  assert.is(reads.length, 2);
  reads[0]?.();
  await Promise.all(bobs);
});

test.run();
