import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { backupStart } from './backup-api.ts';
import { batchAnswer, sessionAnswer } from './batch-api.ts';
import { collectionAnswer, verdictsAnswer } from './collection-api.ts';
import { findAnswer } from './find-api.ts';
import { heartbeatAnswer, registerAnswer } from './heartbeat-api.ts';
import { logAnswer, momentAnswer, removedAnswer, snapshotsAnswer, undoAnswer, versionsAnswer } from './history-api.ts';
import { feedPage, inventoryAnswer, liveListing, slicesAnswer } from './inventory-api.ts';
import { jobAnswer, jobsAnswer } from './job-api.ts';
import { layoutAnswer } from './layout-api.ts';
import { logsAnswer } from './log-api.ts';
import { changeAnswer, compactAnswer, leaderAnswer, trackerSelfAnswer, transferAnswer } from './membership-api.ts';
import {
  contentsAnswer,
  listAnswer,
  locksAnswer,
  manifestAnswer,
  manifestsAnswer,
  nodeAnswer,
  quotasAnswer,
  retentionsAnswer,
  usageAnswer,
} from './namespace-api.ts';
import { matchesSchema } from './schema/matches-schema.ts';
import type { Schema } from './schema/typed.ts';
import { empty } from './schema/values.ts';
import { seederChangeAnswer, seedersAnswer } from './seeder-admin-api.ts';
import { heldAnswer, packAnswer, storedChunk, touchAnswer } from './seeder-api.ts';
import { settingChangeAnswer, settingsAnswer } from './settings-api.ts';
import { makeShareAnswer, openShareAnswer } from './share-api.ts';
import { clusterStatus, stateHashAnswer, versionAnswer } from './status-api.ts';
import { watchAnswer } from './watch-api.ts';

const hash = 'ab'.repeat(32);
const node = {
  ...{ ino: 7, kind: 'file', version: 5, bytes: 12, mode: 0o644, uid: 0, gid: 0, mtimeMs: -1.5, ctimeMs: 1, links: 1 },
  ...{ contentId: hash, storageClass: 'copies=3' },
};
const seeder = {
  ...{ id: 1, name: 's1', incarnation: 'i1', url: 'http://s1:1', zone: 'a', host: 'h' },
  ...{ capacityBytes: 1e12, state: 'up' },
};
const change = { index: 5, position: 0, user: 'anyone', wallMs: 1, what: 'publish', ino: 7, paths: ['/a'] };
const setting = { name: 'history', value: '7d', usual: '30d', takes: 'a time', about: 'How long' };
const job = {
  ...{ id: 1, about: 'drain s1', spec: { kind: 'drain', seeder: 1 }, state: 'running', user: 'anyone' },
  ...{ startedMs: 1, done: 0, total: 5, failed: 0, cursor: '' },
};
const waited = { keptMs: 5, due: false };
const chunked = { kind: 'chunked', chunkBytes: 4096, storageClass: 'copies=3', pageCount: 1, firstPage: 0 };
const entries = [
  { kind: 'chunk', chunk: hash, bytes: 12 },
  { kind: 'hole', bytes: 1 },
];
const lists = { now: [1, 2], since: 3, before: [] };

/** For each schema: a valid response, followed by field overrides that make it invalid. */
const responses: Readonly<Record<string, readonly [schema: Schema, message: object, ...invalid: object[]]>> = {
  empty: [empty, {}],
  session: [sessionAnswer, { session: 5, begin: 2 ** 51 }, { session: -1 }, { session: 1.5 }, { begin: null }],
  batch: [
    batchAnswer,
    {
      index: 5,
      outcomes: [
        { ok: true, index: 5, ino: 7 },
        { ok: false, code: 'code-of-tomorrow', details: {} },
      ],
    },
    { outcomes: [{ ok: true }] },
    { outcomes: [{ ok: false, code: 'exists' }] },
    { outcomes: [{ ok: true, index: 5, page: 'x' }] },
  ],
  node: [nodeAnswer, { index: 5, node }, { node: { ...node, kind: 'pipe' } }, { node: { ...node, contentId: 'AB' } }],
  list: [
    listAnswer,
    { index: 5, directory: { ...node, kind: 'directory', children: 1, quota: {} }, entries: [{ name: 'a', node }] },
    { entries: {} },
    { entries: [{ name: 'a' }] },
    { next: 5 },
    { directory: { ...node, quota: [] } },
  ],
  find: [findAnswer, { index: 5, matches: [{ below: '', node }], next: 'a' }, { matches: [{ node }] }],
  manifest: [
    manifestAnswer,
    { index: 5, node, content: { ...chunked, pages: [entries] } },
    { content: { kind: 'inline' } },
    { content: { ...chunked, chunkBytes: 0, pages: [] } },
    { content: { ...chunked, pages: [[{ kind: 'hole', bytes: 0 }]] } },
    { content: { ...chunked, pages: [[{ kind: 'hole', bytes: 1.5 }]] } },
    { content: { ...chunked, pages: [[{ kind: 'chunk', bytes: 1 }]] } },
  ],
  manifests: [
    manifestsAnswer,
    { index: 5, done: 1, files: [{ ino: 7, version: 5, storageClass: '', pageCount: 0, entries, inline: 'QQ==' }] },
    { files: [{ ino: 7 }] },
  ],
  contents: [
    contentsAnswer,
    { index: 5, matches: [{ contentId: hash, path: '/a', node }] },
    { matches: [{ path: '/a' }] },
  ],
  usage: [usageAnswer, { index: 5, bytes: 0, inodes: 2 }, { bytes: 2 ** 53 }],
  quotas: [
    quotasAnswer,
    { index: 5, quotas: [{ path: '/', version: 5, quota: { bytes: 5 }, bytes: 0, inodes: 2 }] },
    { quotas: [{ path: '/', version: 5, quota: { bytes: '5' }, bytes: 0, inodes: 2 }] },
  ],
  retentions: [
    retentionsAnswer,
    {
      index: 5,
      retentions: { usual: { ageMs: 1, versions: 2 }, rules: [{ path: '/a', version: 5, retention: { ageMs: 1 } }] },
    },
    { retentions: { usual: { ageMs: 1 }, rules: [] } },
  ],
  locks: [
    locksAnswer,
    { index: 5, locks: [{ path: '/a', user: 'u', mode: 'shared', taken: 5, leftMs: -0.5 }] },
    { locks: [{ path: '/a', user: 'u', mode: 'mine', taken: 5, leftMs: 1 }] },
    { locks: [{ path: '/a', user: 'u', mode: 'shared', taken: 5, leftMs: Number.POSITIVE_INFINITY }] },
  ],
  moment: [momentAnswer, { index: 5, at: 3 }],
  log: [
    logAnswer,
    { index: 5, changes: [{ ...change, operation: 'o', exchanged: true }], next: { index: 5, position: 0 } },
    { changes: [change] },
    { next: 5 },
  ],
  versions: [versionsAnswer, { index: 5, versions: [{ index: 5, node }], next: 4 }, { versions: [{ node }] }],
  removed: [
    removedAnswer,
    {
      index: 5,
      nodes: [{ ino: 7, kind: 'file', path: '/a', index: 5, wallMs: 1, user: 'u', bytes: 1, inodes: 1 }],
    },
    { nodes: [{ ino: 7 }] },
  ],
  snapshots: [snapshotsAnswer, { index: 5, snapshots: [{ name: 'a', index: 5, wallMs: 1, user: 'u' }] }],
  undo: [
    undoAnswer,
    {
      index: 5,
      plan: {
        ...{ operation: 'o', user: 'u', wallMs: 1, first: 5, last: 5, state: 'done', total: 0, changes: [] },
        ...{ checked: 0, conflicting: 0, conflicts: [{ index: 5, path: '/a', reason: 'r' }] },
      },
    },
    { plan: {} },
  ],
  watch: [watchAnswer, { index: 5, changes: [change] }, { changes: [{ ...change, paths: '/a' }] }],
  layout: [
    layoutAnswer,
    {
      ...{ index: 5, cluster: hash, version: 3 },
      layout: { version: 3, seeders: [seeder], classes: [{ classCode: 3, partitions: [lists] }] },
    },
    { layout: { version: 3, seeders: [{ ...seeder, state: 'lost' }], classes: [] } },
    { layout: { version: 3, seeders: [], classes: [{ classCode: 3, partitions: [] }] } },
  ],
  register: [registerAnswer, { index: 5, cluster: hash, seeder }, { seeder: { ...seeder, id: 'a' } }],
  heartbeat: [
    heartbeatAnswer,
    {
      ...{ index: 5, layout: 3, resend: 'full', doubts: [{ classCode: 3, partition: 1 }] },
      orders: { quarantineMs: 1, purgeThrough: 0, straysBefore: 0, scrubMs: 1, restFactor: 0.5 },
    },
    { resend: 'some' },
    { doubts: [{ classCode: 3 }] },
    { orders: {} },
  ],
  feed: [
    feedPage,
    { after: 1, index: 5, events: [{ index: 5, classCode: 3, chunk: hash, bytes: 1, liveness: 'live' }] },
    { events: [{ index: 5, classCode: 3, chunk: hash, bytes: 1, liveness: 'fresh' }] },
  ],
  live: [liveListing, { classCode: 3, partition: 0, index: 5, chunks: [{ chunk: hash, bytes: 1 }] }, { next: 'a' }],
  slices: [slicesAnswer, { index: 5, slices: [{ slice: 0, slots: [{ count: 1, digest: 'd' }] }] }, { slices: [{}] }],
  inventory: [
    inventoryAnswer,
    { index: 5, layout: 3, restFactor: 1.5, partitions: [{ chunks: 1, cut: 0, bytes: 1, holders: [1], doubtful: [] }] },
    { partitions: [{ chunks: 1 }] },
  ],
  verdicts: [
    verdictsAnswer,
    { index: 5, verdicts: [{ kind: 'live' }, { kind: 'unknown' }, { kind: 'condemned', index: 4 }] },
    { verdicts: [{ kind: 'condemned' }] },
  ],
  collection: [
    collectionAnswer,
    {
      ...{ index: 5, age: 5, history: { ...waited, waitedMs: 1 }, chunks: waited, purgeThrough: 0, quarantineMs: 1 },
      waiting: { changes: 1, trees: 0, inodes: 0, treeBytes: 0, chunks: 0, chunkBytes: 0, more: false },
      seeders: [
        {
          ...{ name: 's1', presence: 'here', freshChunks: 0, condemnedChunks: 0, quarantinedChunks: 0 },
          ...{ quarantinedBytes: 0, purgedThrough: 0, collectedThrough: 0 },
        },
      ],
    },
    { history: { keptMs: 1 } },
    { seeders: [{}] },
  ],
  status: [
    clusterStatus,
    {
      ...{ cluster: hash, index: 5, leader: 't1', classes: [], repair: { chunks: 0, bytes: 0 }, bytes: 0, inodes: 0 },
      trackers: [{ id: 1, name: 't1', url: 'u', role: 'unreachable', seat: 'voter', lag: -1 }],
      seeders: [{ name: 's1', url: 'u', zone: 'z', state: 'suspect', totalBytes: 1.5 }],
    },
    { trackers: [{ id: 1, name: 't1', url: 'u', role: 'king', seat: 'voter' }] },
    { seeders: [{ name: 's1', url: 'u', zone: 'z', state: 'wiped' }] },
    { repair: {} },
  ],
  version: [versionAnswer, { version: '0.1.0', revision: 'abc', protocol: 1 }],
  stateHash: [stateHashAnswer, { marks: [{ index: 5, hash: 'a' }] }, { marks: [{ index: 5 }] }],
  trackerSelf: [
    trackerSelfAnswer,
    { name: 't1', role: 'learner', term: 1, commit: 5, applied: 5, disk: 'ample', marks: [] },
    { disk: 'full' },
    { role: 'unreachable' },
  ],
  leader: [leaderAnswer, { term: 1, leader: 'http://t1:1' }, { leader: null }],
  changeTrackers: [changeAnswer, { state: 'planned', voters: ['t1'], lossesSurvived: -1 }, { voters: [1] }],
  transfer: [transferAnswer, { leader: 't1' }],
  compact: [compactAnswer, { trackers: [{ name: 't1', error: 'away' }] }, { trackers: [{}] }],
  backup: [backupStart, { id: 'a', index: 5, header: 'QQ==' }],
  jobs: [jobsAnswer, { index: 5, jobs: [job, { ...job, spec: { kind: 'scrub' } }] }, { jobs: [{ ...job, spec: {} }] }],
  job: [jobAnswer, { job: { ...job, endedMs: 5 } }, { job: { ...job, spec: { kind: 'convert', path: '/' } } }],
  seeders: [
    seedersAnswer,
    {
      index: 5,
      seeders: [
        {
          ...{ id: 1, name: 's1', url: 'u', state: 'wiped', zone: 'z', zoneFrom: 'label', capacityBytes: 1 },
          ...{ partitions: 1, unsettled: 0, leaving: 0 },
        },
      ],
    },
    { seeders: [{}] },
  ],
  changeSeeder: [
    seederChangeAnswer,
    { state: 'done', moves: 0, bytes: 0, ms: 0, risk: [{ losses: -1, partitions: 1 }], pillars: [] },
    { risk: [{ losses: 1 }] },
  ],
  settings: [settingsAnswer, { index: 5, settings: [setting] }, { settings: [{ ...setting, usual: 5 }] }],
  changeSetting: [settingChangeAnswer, { before: setting, after: setting }],
  makeShare: [makeShareAnswer, { token: 't', endsMs: 1 }, { gateway: 5 }],
  openShare: [
    openShareAnswer,
    { share: { kind: 'write', path: '/a', replaces: 0 } },
    { share: { kind: 'add' } },
    { share: { kind: 'add', path: '/a', contentId: 'x' } },
  ],
  logs: [
    logsAnswer,
    { began: 1, records: [{ number: 1, time: 't', level: 'level-of-tomorrow', node: 's1', event: 'e', chunks: 5 }] },
    { records: [{ number: 1 }] },
  ],
  touch: [touchAnswer, { held: [true, false] }, { held: [1] }],
  storedChunk: [storedChunk, { chunk: hash, seeders: ['s1'] }, { chunk: hash.toUpperCase() }],
  pack: [packAnswer, { stored: [{ chunk: hash, seeders: [] }] }, { stored: [{ chunk: hash }] }],
  held: [
    heldAnswer,
    { damaged: 0, held: [{ chunk: hash, shard: 0, bytes: 1, liveness: 'fresh', verifiedMs: 0 }] },
    { held: [{ chunk: hash, shard: 0, bytes: 1, liveness: 'dead', verifiedMs: 0 }] },
  ],
};

/** The fields above that are optional. */
const optional = [
  ...['session begin', 'find next', 'log next', 'versions next', 'layout layout', 'heartbeat doubts'],
  ...['status leader', 'leader leader'],
];

for (const [name, [schema, message, ...invalid]] of Object.entries(responses)) {
  test(`the ${name} response may have unknown fields, but no missing or invalid fields`, () => {
    assert.ok(matchesSchema(message, schema));
    assert.ok(matchesSchema({ ...message, fieldOfTomorrow: [] }, schema));
    for (const other of [null, undefined, 'text', 5, []])
      assert.not(matchesSchema(other, schema), JSON.stringify(other));
    for (const change of invalid) assert.not(matchesSchema({ ...message, ...change }, schema), JSON.stringify(change));
    for (const field of Object.keys(message)) {
      const { [field]: _, ...rest } = message as Readonly<Record<string, unknown>>;
      assert.is(matchesSchema(rest, schema), optional.includes(`${name} ${field}`), `without ${field}`);
    }
  });
}

test.run();
