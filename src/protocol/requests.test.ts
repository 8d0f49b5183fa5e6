import { test } from 'uvu';
import * as assert from 'uvu/assert';
import * as v from 'valibot';
import { limits } from '../base/limits.ts';
import { backupEndRequest, backupPageQuery } from './backup-api.ts';
import { batchRequest, closeSessionRequest } from './batch-api.ts';
import { collectionQuery, collectNowRequest, straysRequest, verdictsRequest } from './collection-api.ts';
import { findQuery } from './find-api.ts';
import { heartbeatRequest, registerRequest, signOutRequest } from './heartbeat-api.ts';
import { logQuery, momentQuery, removedQuery, undoQuery, versionsQuery } from './history-api.ts';
import { feedQuery, inventoryQuery, liveQuery, slicesQuery } from './inventory-api.ts';
import { startJobRequest, steerJobRequest } from './job-api.ts';
import { layoutQuery, openClassRequest } from './layout-api.ts';
import { logsQuery } from './log-api.ts';
import { changeRequest, compactRequest, transferRequest } from './membership-api.ts';
import {
  contentsQuery,
  listQuery,
  manifestQuery,
  manifestsQuery,
  maybePathQuery,
  nodeQuery,
  usageQuery,
} from './namespace-api.ts';
import type { Schema } from './schema/typed.ts';
import { seederChangeRequest } from './seeder-admin-api.ts';
import {
  convertRequest,
  doubtRequest,
  findHeldRequest,
  heldQuery,
  readChunksRequest,
  touchRequest,
} from './seeder-api.ts';
import { settingChangeRequest } from './settings-api.ts';
import { makeShareRequest, openShareRequest } from './share-api.ts';
import { statusQuery } from './status-api.ts';
import { watchQuery } from './watch-api.ts';

const loneSurrogate = 'z\ud800';
const hash = 'ab'.repeat(32);
const id = 'cd'.repeat(16);
const seeder = { name: 's1', incarnation: id, url: 'http://s1:1', zone: 'z', host: 'h', capacityBytes: 1 };
const report = { classCode: 3, partition: 0, of: 1, index: 5, count: 0, digest: id, others: 0, deletionsPending: 0 };
const question = (test: object): string => JSON.stringify({ test, shownAs: '/' });
const plan = { mode: 'plan', danger: 'refuse' };

/** For each schema: a valid request, followed by field overrides that make it invalid. */
const requests: Readonly<Record<string, readonly [schema: Schema, message: object, ...invalid: object[]]>> = {
  closeSession: [closeSessionRequest, { session: 5 }, { session: -1 }],
  batch: [
    batchRequest,
    {
      operationId: id,
      session: { id: 1, firstSequence: 1, firstUnacked: 1 },
      operations: [{ kind: 'drop-lock', path: '/a', owner: id }],
    },
    { operationId: 'x' },
    { operations: [] },
    { operations: [{ kind: 'format' }] },
    { operations: [{ kind: 'make-directory', path: '/a', mode: 0o10000, parents: 'make' }] },
    { operations: [{ kind: 'together', operations: [{ kind: 'together', operations: [] }] }] },
    { session: { id: 1 } },
  ],
  register: [
    registerRequest,
    seeder,
    { name: '-s' },
    { url: 'http://s1:1/' },
    { zone: 'z'.repeat(256) },
    { incarnation: hash },
  ],
  signOut: [signOutRequest, { seeder: 1, incarnation: id }, { incarnation: 'x' }],
  heartbeat: [
    heartbeatRequest,
    {
      ...{
        seeder: 1,
        incarnation: id,
        freeBytes: 1,
        totalBytes: 1,
        chunkBytes: 1,
        chunks: 1,
        condition: 'open',
        cursor: 5,
      },
      inventory: [report, { ...report, wanted: { chunks: 1, bytes: 1, sum: id } }],
      upkeep: {
        ...{ wantedChunks: 0, wantedBytes: 0, fetchedChunks: 0, fetchedBytes: 0, freshChunks: 0, condemnedChunks: 0 },
        ...{ quarantinedChunks: 0, quarantinedBytes: 0, purgedThrough: 0, collectedThrough: 0 },
        ...{ scrubbedChunks: 0, damagedChunks: 0, scrub: 'steady' },
      },
    },
    { condition: 'broken' },
    { upkeep: {} },
    { inventory: [{ ...report, partition: limits.partitionsMax }] },
    { inventory: [{ ...report, classCode: 0x10000 }] },
    { inventory: Array.from({ length: limits.reportsPerHeartbeat + 1 }, () => report) },
  ],
  verdicts: [verdictsRequest, { classCode: 3, chunks: [] }, { chunks: ['a'] }, { classCode: 0x10000 }],
  strays: [
    straysRequest,
    { seeder: 1, incarnation: id, cursor: 5, classCode: 3, chunks: [{ chunk: hash, bytes: 0, stamp: 1 }] },
    { chunks: [] },
    { chunks: [{ chunk: hash, bytes: limits.chunkBytesMax + 1, stamp: 1 }] },
  ],
  collectNow: [collectNowRequest, { what: 'history' }, { what: 'all' }],
  changeSetting: [
    settingChangeRequest,
    { name: 'history', value: '7d', mode: 'run' },
    { value: loneSurrogate },
    { mode: 'try' },
  ],
  makeShare: [
    makeShareRequest,
    { share: { kind: 'read', path: '/a', contentId: hash }, lastsMs: 1 },
    { lastsMs: 0 },
    { lastsMs: limits.shareMsMax + 1 },
    { share: { kind: 'write', path: '/a', replaces: 0 } },
  ],
  openShare: [openShareRequest, { token: 't' }, { token: 't'.repeat(limits.headersBytesMax + 1) }],
  changeTrackers: [
    changeRequest,
    { change: { kind: 'replace', old: 1, name: 't1', url: 'https://t1:1' }, mode: 'run', thinner: 'accept' },
    { change: { kind: 'remove', id: 0 } },
    { change: { kind: 'add', name: 't1', url: 't1:1' } },
  ],
  transfer: [transferRequest, { from: 1 }, { from: 0 }, { to: 0 }],
  compact: [compactRequest, { where: 'here' }, { where: 'there' }],
  changeSeeder: [
    seederChangeRequest,
    { change: { kind: 'label', seeder: 1, label: 'rack' }, ...plan },
    { change: { kind: 'label', seeder: 1, label: '' } },
    { change: { kind: 'remove', seeder: 1 } },
  ],
  startJob: [
    startJobRequest,
    { spec: { kind: 'convert', path: '/a', storageClass: 'copies=2' } },
    { spec: { kind: 'convert', path: `/${loneSurrogate}`, storageClass: 'copies=2' } },
    { spec: { kind: 'drain' } },
  ],
  steerJob: [steerJobRequest, { job: 1, to: 'paused' }, { to: 'done' }],
  openClass: [openClassRequest, { class: 'copies=2' }, { class: 2 }],
  endBackup: [backupEndRequest, { id: 'a' }, { id: 1 }],
  touch: [
    touchRequest,
    { storageClass: 'ec=4+2', stamp: 5, chunks: [hash], counts: 'proved' },
    { storageClass: 'copies=0' },
    { chunks: [] },
    { chunks: ['a'] },
    { counts: 'all' },
  ],
  readChunks: [readChunksRequest, { storageClass: 'copies=3', chunks: [hash] }, { chunks: [] }, { chunks: [hash, ''] }],
  findHeld: [findHeldRequest, { storageClass: 'copies=3', chunks: [hash], verify: 'bytes' }, { verify: 'all' }],
  doubt: [doubtRequest, { storageClass: 'copies=3', chunk: hash }, { storageClass: 'x' }, { chunk: 'x' }],
  convertChunk: [
    convertRequest,
    { chunk: hash, bytes: 1, from: 'copies=3', to: 'ec=4+2' },
    { bytes: 0 },
    { to: 'ec=1+1' },
  ],
  'query of node': [
    nodeQuery,
    { path: '/a', at: '5', follow: 'never' },
    { follow: 'all' },
    { at: '-1' },
    { path: loneSurrogate },
  ],
  'query of list': [listQuery, { path: '/a', limit: '9999', follow: 'none' }, { limit: 'many' }, { follow: 'never' }],
  'query of find': [
    findQuery,
    { path: '/a', question: question({ kind: 'and', tests: [{ kind: 'not', test: { kind: 'empty' } }] }) },
    { question: '{' },
    { question: question({ kind: 'size', compare: 'more', units: 1, unitBytes: 0 }) },
    { question: question({ kind: 'type', kinds: ['pipe'] }) },
  ],
  'query of manifest': [manifestQuery, { path: '/a', version: '5', page: '0', pages: '1' }, { page: '1.5' }],
  'query of manifests': [manifestsQuery, { inos: '5,6', inline: 'too' }, { inos: '5,,6' }, { inline: 'no' }],
  'query of contents': [contentsQuery, { prefix: 'abcde' }, { prefix: 'AB' }, { prefix: `${hash}a` }],
  'query of quotas': [maybePathQuery, { path: '/a' }, { path: loneSurrogate }],
  'query of usage': [usageQuery, { path: '/a' }, { path: '/'.repeat(4 * limits.pathBytesMax + 1) }],
  'query of moment': [momentQuery, { index: '5', time: '1', snapshot: 's' }, { time: '99999999999999999' }],
  'query of log': [
    logQuery,
    { path: '/a', operation: id, each: 'change', before: '5.0', limit: '1000' },
    { before: '5' },
    { limit: '0' },
    { limit: '1001' },
  ],
  'query of versions': [versionsQuery, { path: '/a', before: '5' }, { before: 'a' }],
  'query of removed': [removedQuery, { before: 'ab' }, { before: 'x' }],
  'query of undo': [undoQuery, { index: '5', operation: id }, { operation: 'x' }],
  'query of watch': [watchQuery, { path: '/a', scope: 'itself', after: '5' }, { scope: 'above' }],
  'query of layout': [layoutQuery, { known: '5', class: 'anything' }, { known: '' }],
  'query of feed': [feedQuery, { seeder: '1', after: '0' }, { seeder: 's1' }],
  'query of live': [liveQuery, { class: 'copies=3', partition: '0', after: hash }, { class: 'x' }, { after: 'x' }],
  'query of slices': [slicesQuery, { class: 'copies=3', partition: '0' }, { class: 'copies=99' }],
  'query of inventory': [inventoryQuery, { class: 'anything' }, { class: 5 }],
  'query of held': [
    heldQuery,
    { class: 'copies=3', after: hash, verify: 'bytes' },
    { verify: 'all' },
    { through: 'x' },
  ],
  'query of status': [statusQuery, { ask: 'here' }, { ask: 'all' }],
  'query of collection': [collectionQuery, { age: '1', index: '5' }, { age: '1s' }],
  'query of logs': [
    logsQuery,
    { level: 'warn', after: '5' },
    { level: 'loud' },
    { limit: String(limits.logRecordsKept + 1) },
  ],
  'query of a backup': [backupPageQuery, { after: 'ab' }, { after: 'abc' }],
};

for (const [name, [schema, message, ...invalid]] of Object.entries(requests)) {
  test(`request validation (${name}) strips unknown fields and rejects invalid values`, () => {
    assert.ok(v.is(schema, message));
    assert.equal(
      v.parse(schema, { ...message, fieldOfTomorrow: 5 }),
      v.parse(schema, message),
      'other fields go no further',
    );
    for (const change of invalid)
      assert.not(v.is(schema, { ...message, ...change }), JSON.stringify(change).slice(0, 200));
  });
}

function accepts(operation: object): boolean {
  return v.is(batchRequest, { operationId: '0f'.repeat(16), operations: [operation] });
}

test('a seeder registration with a lone surrogate is rejected before it reaches the log', () => {
  assert.ok(v.is(registerRequest, seeder));
  assert.ok(v.is(registerRequest, { ...seeder, zone: 'zóna 😀' }));
  for (const field of ['zone', 'host', 'url', 'name'])
    assert.not(
      v.is(registerRequest, { ...seeder, [field]: field === 'url' ? `http://${loneSurrogate}` : loneSurrogate }),
      field,
    );
});

test('paths, link targets and storage classes with a lone surrogate are rejected', () => {
  const directory = { kind: 'make-directory', path: '/d', mode: 0o755, parents: 'make' };
  assert.ok(accepts(directory));
  assert.not(accepts({ ...directory, path: `/${loneSurrogate}` }));
  assert.not(accepts({ kind: 'symlink', path: '/l', target: loneSurrogate }));
  assert.not(accepts({ kind: 'set-policy', path: '/d', storageClass: loneSurrogate }));
});

test('a hole cannot be longer than a chunk', () => {
  const stage = (bytes: number) => ({
    kind: 'stage',
    upload: 'ab'.repeat(16),
    storageClass: 'copies=3',
    stamp: 0,
    entries: [{ kind: 'hole', bytes }],
  });
  assert.ok(accepts(stage(4096)));
  assert.not(accepts(stage(Number.MAX_SAFE_INTEGER)));
});

test.run();
