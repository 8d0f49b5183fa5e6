// A random row for every table of the state, in the shapes that apply writes.

import * as fc from 'fast-check';
import { errorCodes } from '../../src/base/error-codes.ts';
import { limits } from '../../src/base/limits.ts';
import type { ExtendedAttribute } from '../../src/model/extended-attribute.ts';
import type { Snapshot } from '../../src/model/history.ts';
import type { Job } from '../../src/model/job.ts';
import type { PartitionLists, SeederInfo } from '../../src/model/layout.ts';
import type { Outcome } from '../../src/model/operation.ts';
import { isFormTag, operationTags } from '../../src/storage/meta/core/codec/operation-codec.ts';
import type { Since } from '../../src/storage/meta/core/records/record-parts.ts';
import { type ChangeRow, changeTable, type OperationRow, operationTable } from '../../src/storage/meta/core/records/records-change.ts';
import { type DayMark, dayMarkTable, horizonMarkTable, outcomesTable, seederNameTable, seederTable, type SessionRow, sessionTable } from '../../src/storage/meta/core/records/records-cluster.ts';
import {
  type BundleSpan, bundleTable, type ChunkRow, chunkTable, condemnedTable, type Content, contentCountTable, contentTable, type Gap, gapTable, type PageCount, pageCountTable, unreferencedTable,
} from '../../src/storage/meta/core/records/records-content.ts';
import {
  type ClassRow, classTable, type FeedRow, feedTable, partitionTable, type SliceRow, sliceTable, type StagedPage, stagedTable, type UploadRow, uploadTable,
} from '../../src/storage/meta/core/records/records-data.ts';
import { allocatorsFact, clockFact, collectionFact, type CollectionFact, countsFact, feedFact, foundedFact, horizonFact, layoutFact, lostFact, type LostRange } from '../../src/storage/meta/core/records/records-facts.ts';
import { jobTable } from '../../src/storage/meta/core/records/records-jobs.ts';
import { type InoRange, type TreeLease, treeLeasesFact } from '../../src/storage/meta/core/records/records-leases.ts';
import { lockCountTable, type LockHold, lockTable } from '../../src/storage/meta/core/records/records-locks.ts';
import { hashTable, progressTable } from '../../src/storage/meta/core/records/records-local.ts';
import {
  contentIndexTable, type Detached, detachedTable, type Dirent, type DirentName, direntTable, type FileBodyRef, type Inode, inodeTable, namesTable, quotaTable, retentionTable, type Standing, standingTable, type Tally,
} from '../../src/storage/meta/core/records/records-names.ts';
import { keptTable, snapshotsFact } from '../../src/storage/meta/core/records/records-snapshots.ts';
import { type ShareKey, shareKeyFact } from '../../src/storage/meta/core/shares.ts';
import type { Table } from '../../src/storage/meta/core/records/tables.ts';
import { bytes, hex, list, number, plain, positive, signed, text, u32 } from './arbitraries.ts';
import { classCodes, jobSpec, quota, recordName, retention } from './command-arbitraries.ts';

type Of<Union, Kind> = Extract<Union, { readonly kind: Kind }>;

/** A table with random rows of it. */
export interface TableRows<V = unknown> {
  readonly name: string;
  readonly table: Table<never, V>;
  readonly rows: fc.Arbitrary<V>;
}

const since = plain<Since>({ index: number, position: number });

const detail = fc.oneof(text, signed, list(text, 3));
/** Names of details are words of the code; the last one is there for what it does to a plain object. */
const details = fc.dictionary(fc.constantFrom('path', 'name', 'reason', 'bytes', '__proto__'), detail, { noNullPrototype: true });
export const outcome: fc.Arbitrary<Outcome> = fc.oneof(
  plain<Outcome & { readonly ok: true }>(
    { ok: fc.constant(true), index: number, ino: number, version: number, contentId: hex(32), page: hex(32), removed: number }, 'ino', 'version', 'contentId', 'page', 'removed',
  ),
  plain<Outcome & { readonly ok: false }>({ ok: fc.constant(false), code: fc.constantFrom(...Object.keys(errorCodes)), details }),
);

const body: fc.Arbitrary<FileBodyRef> = fc.oneof(
  fc.constant<FileBodyRef>({ kind: 'empty' }),
  fc.constant<FileBodyRef>({ kind: 'given-up' }),
  plain<Of<FileBodyRef, 'inline'>>({ kind: fc.constant('inline'), content: positive }),
  plain<Omit<Of<FileBodyRef, 'chunked'>, 'holeBytes'>>({ kind: fc.constant('chunked'), content: positive, chunkBytes: number, classCode: classCodes }),
  plain<Of<FileBodyRef, 'chunked'>>({ kind: fc.constant('chunked'), content: positive, chunkBytes: number, classCode: classCodes, holeBytes: positive }),
);
const extended = fc.array(plain<ExtendedAttribute>({ name: text, value: text }), { minLength: 1, maxLength: 3 });
const head = { since, ordinal: number, mode: number, uid: number, gid: number, mtimeMs: signed, ctimeMs: signed, links: number, extended };
const inode: fc.Arbitrary<Inode> = fc.oneof(
  plain<Of<Inode, 'file'>>({ ...head, kind: fc.constant('file'), bytes: number, contentId: hex(32), body }, 'extended'),
  plain<Of<Inode, 'directory'>>({ ...head, kind: fc.constant('directory'), policy: classCodes, quota, retention, origin: number }, 'origin', 'policy', 'quota', 'retention', 'extended'),
  plain<Of<Inode, 'symlink'>>({ ...head, kind: fc.constant('symlink'), target: text }, 'extended'),
);
const tally = plain<Tally>({ children: number, mtimeMs: signed, treeBytes: number, treeInodes: number, changed: number, namesSince: number });
const content: fc.Arbitrary<Content> = fc.oneof(
  plain<Of<Content, 'inline'>>({ kind: fc.constant('inline'), bytes }),
  plain<Of<Content, 'pages'>>({ kind: fc.constant('pages'), classCode: classCodes, pages: list(hex(32)) }),
  plain<Of<Content, 'bundled'>>({ kind: fc.constant('bundled'), classCode: classCodes, page: hex(32), offset: number, bytes: number }),
);
const chunkBytes = fc.nat(limits.chunkBytesMax);
const digest = fc.tuple(u32, u32, u32, u32);
const mark = fc.constant<true>(true);

function rowsOf<V>(name: string, table: Table<never, V>, rows: fc.Arbitrary<V>): TableRows {
  return { name, table, rows } as unknown as TableRows;
}

/** Every table whose rows have one form. Tables of bare bytes (pages, history) have no form of their own. */
export const tables: readonly TableRows[] = [
  rowsOf('directory entry', direntTable, plain<Dirent>({ since, ordinal: number, ino: number, kind: fc.constantFrom('file', 'directory', 'symlink'), movedUnread: fc.constant(true), arrivedMs: signed }, 'movedUnread', 'arrivedMs')),
  rowsOf('inode', inodeTable, inode),
  rowsOf('standing', standingTable, plain<Standing>({ parent: number, name: text, tally, removed: since }, 'tally', 'removed')),
  rowsOf('detached', detachedTable, plain<Detached>({ bytes: number, inodes: number, left: fc.constantFrom('all', 'name') })),
  rowsOf('content index', contentIndexTable, mark),
  rowsOf('quota', quotaTable, mark),
  rowsOf('retention', retentionTable, mark),
  rowsOf('names', namesTable, list(plain<DirentName>({ parent: number, name: text }))),
  rowsOf('lock', lockTable, list(plain<LockHold>({ owner: hex(16), user: text, mode: fc.constantFrom('exclusive', 'shared'), taken: number, renewed: number }))),
  rowsOf('lock count', lockCountTable, number as fc.Arbitrary<never>),
  rowsOf('content', contentTable, content),
  rowsOf('content count', contentCountTable, number),
  rowsOf('page count', pageCountTable, fc.oneof(
    plain<PageCount>({ count: number, bytes: number, files: number, gap: plain<Gap>({ since: fc.nat(2 ** 30), why: fc.constantFrom('aged', 'for-good') }) }, 'gap'),
    plain<Pick<PageCount, 'count' | 'bytes'>>({ count: number, bytes: number }),
  )),
  rowsOf('span of a bundle', bundleTable, plain<BundleSpan>({ files: number, bytes: number })),
  rowsOf('gap', gapTable, mark),
  rowsOf('chunk', chunkTable, plain<ChunkRow>({ count: number, bytes: chunkBytes, feed: fc.constantFrom('live', 'not-live'), idle: fc.nat(2 ** 30), condemned: positive }, 'idle', 'condemned')),
  rowsOf('unreferenced', unreferencedTable, mark),
  rowsOf('condemned', condemnedTable, mark),
  rowsOf('class', classTable, plain<ClassRow>({ partitions: fc.nat(16).map((power) => 2 ** power), chunks: number, bytes: number })),
  rowsOf('partition', partitionTable, plain<PartitionLists>({ now: list(number), since: number, before: list(number) })),
  rowsOf('slice', sliceTable, plain<SliceRow>({ count: number, uncut: number, bytes: number, digests: list(digest, 3) })),
  rowsOf('feed event', feedTable, plain<FeedRow>({ classCode: classCodes, chunk: hex(32), bytes: number, what: fc.constantFrom('live', 'condemned-live', 'condemned-fresh'), age: number })),
  rowsOf('upload', uploadTable, plain<UploadRow>({ state: fc.constantFrom('open', 'closed'), renewed: number, pages: number })),
  rowsOf('staged page', stagedTable, plain<StagedPage>({ classCode: classCodes, page: hex(32) })),
  rowsOf('founding', foundedFact, plain({ cluster: hex(32), level: number })),
  rowsOf('clock', clockFact, number as fc.Arbitrary<never>),
  rowsOf('allocators', allocatorsFact, plain({ ino: number, content: number, seeder: number, job: number })),
  rowsOf('counts', countsFact, plain({ sessions: number, uploads: number, retentions: number })),
  rowsOf('feed', feedFact, plain({ events: number, trimmedThrough: number })),
  rowsOf('layout', layoutFact, plain({ version: number, classes: list(classCodes) })),
  rowsOf('horizon', horizonFact, number),
  rowsOf('lost ranges', lostFact, list(plain<LostRange>({ from: number, to: number }))),
  rowsOf('horizon mark', horizonMarkTable, number as fc.Arbitrary<never>),
  rowsOf('day mark', dayMarkTable, plain<DayMark>({ index: number, wallMs: signed })),
  rowsOf('session', sessionTable, plain<SessionRow>({ user: text, used: number, firstUnacked: number, ranges: list(plain({ first: number, count: number })) })),
  rowsOf('outcomes', outcomesTable, list(outcome)),
  rowsOf('seeder', seederTable, plain<SeederInfo>({
    id: number, name: text, incarnation: hex(16), url: text, zone: text, host: text, capacityBytes: number, state: fc.constantFrom('up', 'down', 'maintenance', 'draining', 'cordoned', 'removed'), label: text,
  }, 'label')),
  rowsOf('seeder name', seederNameTable, number as fc.Arbitrary<never>),
  rowsOf('change', changeTable, plain<ChangeRow>({ operation: hex(16), user: text, key: text, wallMs: signed, age: number, what: fc.constantFrom(...operationTags.filter((tag) => !isFormTag(tag))), exchanged: fc.constant(true), ino: number, paths: list(text, 2), records: list(recordName), undoes: since }, 'undoes', 'exchanged', 'key')
    .map((row) => (row.exchanged === undefined ? row : { ...row, what: 'rename' }))),
  rowsOf('operation', operationTable, plain<OperationRow>({ first: since, last: since, changes: number, pruned: number, undoes: hex(16), undoneBy: hex(16) }, 'undoes', 'undoneBy')),
  rowsOf('job', jobTable, plain<Job>({
    id: number, spec: jobSpec, state: fc.constantFrom('running', 'paused', 'done', 'cancelled', 'failed'), user: text, startedMs: signed, endedMs: signed,
    done: number, total: number, failed: number, cursor: text, problem: text,
  }, 'endedMs', 'problem')),
  rowsOf('collection', collectionFact, plain<CollectionFact>({
    prunedThrough: number, reapedThrough: number, prunedWallMs: signed, dropHistoryThrough: number, dropChunksBefore: plain({ index: number, age: number }), purgeThrough: number,
  })),
  rowsOf('key of links', shareKeyFact, plain<ShareKey>({ number: positive, secret: hex(32) })),
  rowsOf('leases on trees', treeLeasesFact, list(plain<TreeLease>({
    top: number, holder: hex(16), user: text, granted: number, grantedMs: signed, renewed: number, recalled: number, numbers: list(plain<InoRange>({ next: number, end: number }), 3),
  }, 'recalled'))),
  rowsOf('snapshots', snapshotsFact, list(plain<Snapshot>({ name: text, index: number, wallMs: signed, user: text }))),
  rowsOf('kept version', keptTable, mark),
  rowsOf('progress', progressTable, plain({ index: number, term: number, confState: bytes })),
  rowsOf('range hash', hashTable, fc.uint8Array({ minLength: 16, maxLength: 16 })),
];
