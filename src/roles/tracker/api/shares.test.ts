// Links as trackers make them: one key for all, made when it is needed, and never told.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { concatBytes } from '../../../base/bytes.ts';
import { hour } from '../../../base/limits.ts';
import { decodeUtf8 } from '../../../base/utf8.ts';
import { silentLog } from '../../../observe/log.ts';
import { noMetrics } from '../../../observe/metrics.ts';
import { encodeJson } from '../../../protocol/json-body.ts';
import { makeShareAnswer } from '../../../protocol/share-api.ts';
import { matchesSchema } from '../../../protocol/schema/matches-schema.ts';
import { clusterId } from '../../../../test/meta/state-world.ts';
import { InProcessNetwork } from '../../../../test/support/in-process-send.ts';
import { never } from '../../../../test/support/seeder-world.ts';
import { TrackerWorld } from '../../../../test/support/tracker-world.ts';
import { createApi } from '../../http/api.ts';
import { TrackerGate } from '../access/tracker-gate.ts';
import { mountShareApi, type ShareApiDeps } from './shares.ts';

const share = { kind: 'read', path: '/f' } as const;

async function desk(level?: number) {
  const world = await TrackerWorld.founded(level);
  const network = new InProcessNetwork();
  const app = createApi({ log: silentLog, clock: world.clock, metrics: noMetrics, cluster: () => clusterId, onBug: (error) => { throw error; } });
  const secrets: string[] = [];
  const drawSecret = (): string => {
    secrets.push(String(secrets.length + 1).repeat(64).slice(0, 64));
    return secrets.at(-1) ?? '';
  };
  const gate = new TrackerGate({ raft: world.raft, list: undefined, s3Secrets: { keyOf: () => undefined }, clock: world.clock, onUse: () => undefined });
  mountShareApi(app, { gate, raft: world.raft, proposer: world.proposer, clock: world.clock, drawSecret } as unknown as ShareApiDeps);
  network.connect('http://t1', app);
  const texts: string[] = [];
  const post = async (path: string, body: object): Promise<unknown> => {
    const answer = await network.send({ to: 'http://t1', method: 'POST', path, headers: {}, body: [encodeJson(body)] }, never);
    texts.push(decodeUtf8(concatBytes(answer.body)) ?? '');
    const value = JSON.parse(texts.at(-1) ?? '') as { readonly error?: { readonly code: string } };
    return value.error?.code ?? value;
  };
  const make = async (): Promise<string> => {
    const made = await post('/v1/shares', { share, lastsMs: hour });
    return matchesSchema(made, makeShareAnswer) ? made.token : String(made);
  };
  const keys = (): number => world.entries.flatMap(({ commands }) => commands).filter(({ kind }) => kind === 'renew-share-key').length;
  return { world, post, make, keys, open: (token: string) => post('/v1/shares/open', { token }), secrets, texts };
}

test('the first link has the cluster make a key, in one entry; later ones are signed with it', async () => {
  const { make, open, keys, post } = await desk();
  assert.equal(await post('/v1/shares/revoke', {}), {});
  assert.is(keys(), 0, 'nothing to revoke');
  const token = await make();
  assert.is(keys(), 1);
  assert.equal([await open(await make()), keys()], [{ share }, 1]);
  assert.equal(await open(token), { share });
});

test('links made at once, the first ever, are all good', async () => {
  const { make, open } = await desk();
  for (const token of await Promise.all([make(), make(), make()])) assert.equal(await open(token), { share });
});

test('a link ends with its time, and all of them when they are revoked', async () => {
  const { make, open, post, world } = await desk();
  const first = await make();
  await world.clock.advance(hour);
  assert.is(await open(first), 'link-over');
  const second = await make();
  assert.equal(await open(second), { share });
  await post('/v1/shares/revoke', {});
  assert.is(await open(second), 'link-over');
  assert.equal(await open(await make()), { share });
});

test('no answer has the key, and where links lead is a setting', async () => {
  const { make, open, post, world, secrets, texts } = await desk();
  await open(await make());
  assert.not(texts.some((text) => secrets.some((secret) => text.includes(secret))));
  await world.proposer.one({ kind: 'set-config', setting: { name: 'gateway', value: 'https://files.example.org' } }, never);
  const made = await post('/v1/shares', { share, lastsMs: hour });
  assert.is(matchesSchema(made, makeShareAnswer) && made.gateway, 'https://files.example.org');
  for (const bad of [{ share, lastsMs: 36_600 * 24 * hour }, { share: { kind: 'rule', path: '/' }, lastsMs: 1 }, {}]) assert.is(await post('/v1/shares', bad), 'bad-request');
});

for (const level of [4, 5]) {
  test(`at format level ${level} a signed link does not follow a symbolic link that replaced its directory`, async () => {
    const { post, open, world } = await desk(level);
    await world.state.mkdir('/d');
    const made = await post('/v1/shares', { share: { kind: 'read', path: '/d' }, lastsMs: hour });
    const token = matchesSchema(made, makeShareAnswer) ? made.token : '';
    await world.state.must({ kind: 'rename', from: '/d', to: '/old', replace: 'never' });
    await world.state.must({ kind: 'symlink', path: '/d', target: '/' });
    assert.is(await open(token), 'not-found');
    await world.state.must({ kind: 'remove', path: '/d', what: 'file' });
    await world.state.must({ kind: 'rename', from: '/old', to: '/d', replace: 'never' });
    assert.equal(await open(token), { share: { kind: 'read', path: '/d' } });
  });
}

test.run();
