// Per-user limits on keys, links, invitations, audit records and the queue of last-use updates. In each test one user
// exhausts a resource, and other requests must still succeed.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { mustExist } from '../../src/base/assert.ts';
import { day, limits } from '../../src/base/limits.ts';
import { type Requester, timeAfter } from '../../src/model/access.ts';
import { TrackerGate } from '../../src/roles/tracker/access/tracker-gate.ts';
import { provisionUser } from '../../src/roles/tracker/accounts/provision-user.ts';
import { hashOfSecret } from '../../src/security/key-pair.ts';
import { generateLinkToken, parseLinkToken } from '../../src/security/link-token.ts';
import type { AccessChange } from '../../src/storage/meta/core/access/change.ts';
import { auditTable } from '../../src/storage/meta/core/access/records.ts';
import { AccessWorld, ann, ben, cy, randomHex, generateKey, root } from '../meta/access/access-world.ts';
import { TrackerWorld } from '../support/tracker-world.ts';

/** Submits `count` changes, and returns how many were accepted. */
async function flood(
  world: AccessWorld,
  by: Requester,
  count: number,
  change: (at: number) => AccessChange,
): Promise<number> {
  let accepted = 0;
  for (let first = 0; first < count; first += limits.entryCommandsMax) {
    const length = Math.min(limits.entryCommandsMax, count - first);
    const commands = Array.from({ length }, (_, at) => ({ kind: 'access', by, change: change(first + at) }) as const);
    accepted += (await world.state.entry(commands)).filter(({ kind }) => kind !== 'refused').length;
  }
  return accepted;
}

const newKey = (user: string): AccessChange => ({
  kind: 'add-key',
  key: generateKey(),
  user,
  name: 'key',
  use: 'files',
  scopes: [],
});

test('keys: a user at the limit does not block another user, and revoking a key frees a slot', async () => {
  const world = await AccessWorld.create();
  const spare = await world.key(ann, '/team');
  assert.is(await flood(world, ann, limits.keysPerUserMax, () => newKey('ann')), limits.keysPerUserMax - 2);
  assert.is(await world.change(ben, newKey('ben')), 'ok');
  await world.mustChange(ann, { kind: 'remove-key', id: spare.id });
  assert.is(await world.change(ann, newKey('ann')), 'ok');
});

test('keys: a login at the limit evicts an idle browser session', async () => {
  const world = await AccessWorld.create();
  const [used, idle] = [await world.browser(ann), await world.browser(ann)];
  await flood(world, ann, limits.keysPerUserMax, () => newKey('ann'));
  await world.mustChange(undefined, { kind: 'note-use', used });
  await world.browser(ann);
  assert.equal([await world.read(used, '/nothing'), await world.read(idle, '/nothing')], ['not-found', 'key-refused']);
});

test("links: a scoped key can use only half of its user's limit, and revoking it frees its links", async () => {
  const world = await AccessWorld.create();
  const [key, other] = [await world.key(ann, '/team'), await world.key(ann, '/team')];
  const half = limits.linksPerUserMax / 2;
  assert.is(await flood(world, key, half + 1, () => world.newLink('/team')), half);
  for (const by of [ann, ben]) assert.is(await world.change(by, world.newLink('/team')), 'ok');
  await world.mustChange(ann, { kind: 'remove-key', id: key.id });
  await world.sweepLinks();
  assert.is(await world.change(other, world.newLink('/team')), 'ok');
});

test("invitations: a user's repeated invitations do not accumulate, and user and node invitations have separate limits", async () => {
  const world = await AccessWorld.create();
  const invitation = (role: 'user' | 'seeder', name: string): AccessChange => ({
    kind: 'invite',
    invitation: { hash: randomHex(32), role, name, ends: timeAfter(world.now, day) },
  });
  await flood(world, ann, limits.invitationsMax, () => invitation('user', 'ann'));
  assert.is(
    await flood(world, root, limits.invitationsMax + 1, (at) => invitation('seeder', `s${at}`)),
    limits.invitationsMax,
  );
  assert.is(await world.logIn('ben', await world.invite(ben)), 'ok');
});

test("audit records: a user's flood evicts only that user's records", async () => {
  const world = await AccessWorld.create();
  await world.mustChange(ben, newKey('ben'));
  const users = async (): Promise<readonly string[]> =>
    (await world.state.machine.queries.pinned((view) => view.scan(auditTable, {}, limits.auditRecordsMax))).map(
      ({ row }) => row.user,
    );
  const before = await users();
  await flood(world, ann, 2 * limits.auditRecordsPerUserMax, (at) => ({ kind: 'deed', what: `command ${at}` }));
  const after = await users();
  assert.equal(after.slice(0, before.length), before);
  assert.is(after.length, before.length + limits.auditRecordsPerUserMax);
});

test('audit records: a new user does not evict the records of a removed user of the same name', async () => {
  const world = await AccessWorld.create();
  await world.mustChange(ann, { kind: 'deed', what: 'before the removal' });
  await world.mustChange(root, { kind: 'remove-user', name: 'ann' });
  await world.mustChange(root, { kind: 'add-user', name: 'ann', groups: [] });
  await world.mustChange(root, { ...newKey('ann'), key: generateKey('ann') } as AccessChange);
  await flood(world, ann, limits.auditRecordsPerUserMax, (at) => ({ kind: 'deed', what: `command ${at}` }));
  const records = await world.state.machine.queries.pinned((view) => view.scan(auditTable, {}, limits.auditRecordsMax));
  assert.ok(records.some(({ row }) => row.what === 'before the removal'));
});

test('groups: those of an OpenID provider leave room for users, and a login beyond that keeps its existing groups', async () => {
  const world = await AccessWorld.create();
  const identity = { issuer: 'https://example.org', subject: '1' };
  await world.mustChange(root, { kind: 'set-identity', name: 'cy', identity, groups: [] });
  const groups = Array.from({ length: limits.usersAndGroupsMax / 2 }, (_, at) => `g${at}`);
  await world.mustChange(root, { kind: 'change-user', name: 'ben', groups });
  const login = {
    claims: { iss: identity.issuer, sub: '1', groups: ['new', 'staff'] },
    settings: { groupsClaim: 'groups' },
  };
  const warnings: unknown[] = [];
  const deps = Object.assign(new TrackerWorld(world.state), {
    log: { warn: (...line: unknown[]) => warnings.push(line) },
  });
  await provisionUser(login as never, deps as never, new AbortController().signal);
  assert.equal(world.actor(cy).groups.slice(1), [world.staff]);
  assert.equal(warnings, [['openid.groups-ignored', { user: 'cy', groups: 'new' }]]);
});

test("last-use updates: one user's links can fill only their share of the queue", async () => {
  const world = await AccessWorld.create();
  const { raft, clock } = new TrackerWorld(world.state);
  const queued: string[] = [];
  const gate = new TrackerGate({
    raft,
    clock,
    list: undefined,
    s3Secrets: { keyOf: () => undefined },
    onUse: ({ id }) => queued.push(id),
  });
  const use = async (by: Requester): Promise<string> => {
    const token = mustExist(parseLinkToken(generateLinkToken()), 'a token');
    await world.mustChange(by, { ...world.newLink('/team'), id: token.id, hash: hashOfSecret(token.secret) });
    gate.mustLink(world.state.machine.rows, token, world.now);
    return token.id;
  };
  for (let count = 0; count < 2 * limits.usesPerUserMax; count += 1) await use(ann);
  const bensLink = await use(ben);
  assert.equal(queued.slice(limits.usesPerUserMax), [bensLink]);
});

test.run();
