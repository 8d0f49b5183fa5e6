// Counts a whole state again from what is counted: every row that only sums up, points back or marks is worked out from the rows it is
// about, and every range hash from its rows. A difference is a bug of apply, whatever was applied.

import { digestSalt } from '../../src/model/inventory-digest.ts';
import { mustExist } from '../../src/base/assert.ts';
import { toHex } from '../../src/base/bytes.ts';
import type { ChunkId } from '../../src/base/ids.ts';
import { limits } from '../../src/base/limits.ts';
import { decodePage, pageBytes } from '../../src/model/manifest.ts';
import type { ClassCode } from '../../src/model/storage-class.ts';
import { spanOf } from '../../src/storage/meta/core/content/bundles.ts';
import { journalRecordTable, journalTable } from '../../src/storage/meta/core/journal/records.ts';
import { bodyAt, readHex, readU16, readU32, readU64, readUtf8, tableAt, u64 } from '../../src/storage/meta/core/records/key.ts';
import type { Since } from '../../src/storage/meta/core/records/record-parts.ts';
import { changeTable, operationTable } from '../../src/storage/meta/core/records/records-change.ts';
import { outcomesTable, sessionTable } from '../../src/storage/meta/core/records/records-cluster.ts';
import {
  bundleTable, chunkTable, condemnedTable, contentCountTable, contentTable, gapPrefix, gapTable, pageCountTable, pageTable, unreferencedTable,
} from '../../src/storage/meta/core/records/records-content.ts';
import { classTable, feedTable, partitionTable, type SliceRow, sliceTable, stagedTable, uploadTable } from '../../src/storage/meta/core/records/records-data.ts';
import { allocatorsFact, collectionFact, countsFact, feedFact, foundedFact } from '../../src/storage/meta/core/records/records-facts.ts';
import { treeLeasesFact } from '../../src/storage/meta/core/records/records-leases.ts';
import { lockCountTable, lockTable } from '../../src/storage/meta/core/records/records-locks.ts';
import { hashTable } from '../../src/storage/meta/core/records/records-local.ts';
import { contentIndexTable, detachedTable, type Dirent, direntTable, hasContent, historyPrefix, historyTable, type Inode, inodeTable, namesTable, quotaTable, retentionTable, standingTable } from '../../src/storage/meta/core/records/records-names.ts';
import { keptTable } from '../../src/storage/meta/core/records/records-snapshots.ts';
import { changeSums, emptySums } from '../../src/storage/meta/core/content/slice-sums.ts';
import { changeRow, emptySums as emptyHashes, rangeCount, sumBytes } from '../../src/storage/meta/core/state-hash.ts';
import { firstHashedTable, type Table } from '../../src/storage/meta/core/records/tables.ts';
import { sha256 } from './state-world.ts';
import type { StateRows, Version } from './state-rows.ts';

type Counted = ReadonlyMap<string, unknown>;

/** What is wrong, one line each; nothing for a sound state. */
export function audit(rows: StateRows): readonly string[] {
  return [...auditHash(rows), ...auditTree(rows), ...auditVersions(rows), ...auditContents(rows), ...auditChunks(rows), ...auditClients(rows), ...auditLocks(rows), ...auditLeases(rows), ...auditJournals(rows), ...auditChanges(rows)];
}

function differences(what: string, found: Counted, expected: Counted): readonly string[] {
  const text = (value: unknown): string => JSON.stringify(value, (_name, inner: unknown) => (inner instanceof Uint8Array ? toHex(inner) : inner)) ?? 'nothing';
  return [...new Set([...found.keys(), ...expected.keys()])]
    .filter((key) => text(found.get(key)) !== text(expected.get(key)))
    .map((key) => `${what} ${JSON.stringify(key)} is ${text(found.get(key))}, should be ${text(expected.get(key))}`);
}

function tally(keys: Iterable<string>): Map<string, number> {
  const counts = new Map<string, number>();
  for (const key of keys) counts.set(key, (counts.get(key) ?? 0) + 1);
  return counts;
}

function auditLocks(rows: StateRows): readonly string[] {
  const locked = rows.all(lockTable).size;
  const counted = rows.all(lockCountTable).get('') ?? 0;
  return locked === counted ? [] : [`${locked} paths are locked, ${counted} are counted`];
}

/** Every journal has a lease, and counts exactly the records that exist. */
function auditJournals(rows: StateRows): readonly string[] {
  const tops = new Set(maybeFact(rows, treeLeasesFact)?.map(({ top }) => u64(top)));
  const journals = [...rows.all(journalTable)];
  const counted = journals.flatMap(([top, { streams }]) => streams.flatMap(({ file, records }) => Array.from({ length: records }, (_, at) => top + u64(file) + u64(at))));
  return [...journals.filter(([top]) => !tops.has(top)).map(() => 'a journal has no lease'), ...differences('journal record', tally(rows.all(journalRecordTable).keys()), tally(counted))];
}

/** No two clients have leases on trees that lie in each other, no number is reserved twice, and none that the trackers may hand out. */
function auditLeases(rows: StateRows): readonly string[] {
  const leases = maybeFact(rows, treeLeasesFact);
  if (leases === undefined) return [];
  const standings = rows.all(standingTable);
  const aboveOf = (ino: number): readonly number[] => {
    const { parent = 0 } = standings.get(u64(ino)) ?? {};
    return parent === 0 ? [ino] : [ino, ...aboveOf(parent)];
  };
  const ranges = leases.flatMap(({ numbers }) => numbers).sort((left, right) => left.next - right.next);
  const { ino: next } = factOf(rows, allocatorsFact);
  return [
    ...(leases.length === 0 || leases.length > limits.treeLeasesMax ? [`there are ${leases.length} leases`] : []),
    ...leases.filter(({ top, holder }, at) => leases.some((other, place) => place !== at && (other.top === top || (other.holder !== holder && aboveOf(other.top).includes(top))))).map(({ top }) => `the lease on ${top} meets another one`),
    ...ranges.filter((range, at) => range.next >= range.end || range.end > (ranges[at + 1]?.next ?? next)).map((range) => `the numbers from ${range.next} to ${range.end} are not reserved`),
  ];
}

function factOf<V>(rows: StateRows, fact: Table<'only', V>): V {
  return mustExist(maybeFact(rows, fact), 'a founded state has its facts');
}

function maybeFact<V>(rows: StateRows, fact: Table<'only', V>): V | undefined {
  const found = rows.entries.find(({ key }) => key[tableAt] === fact.number && key[bodyAt] === fact.key('only').charCodeAt(0));
  return found === undefined ? undefined : fact.decode(found.value);
}

function auditHash(rows: StateRows): readonly string[] {
  const sums = emptyHashes();
  for (const { key, value } of rows.entries) if ((key[tableAt] ?? 0) >= firstHashedTable) changeRow(sums, key, { after: value });
  const computed = Array.from({ length: rangeCount }, (_, range) => [hashTable.key(range), sumBytes(sums, range)] as const);
  return differences('hash of range', rows.all(hashTable), new Map(computed.filter(([, sum]) => sum.some((byte) => byte !== 0))));
}

/** Directory entries say what hangs where; standings, sums, the list of what was removed and the index of contents follow. */
function auditTree(rows: StateRows): readonly string[] {
  const inodes = rows.all(inodeTable);
  const names = new Map<string, { readonly parent: number; readonly name: string; readonly kind: string }[]>();
  const children = new Map<string, string[]>();
  for (const [body, { ino, kind }] of rows.all(direntTable)) {
    const parent = readU64(body, 0);
    names.set(u64(ino), [...(names.get(u64(ino)) ?? []), { parent, name: readUtf8(body, 8), kind }]);
    children.set(u64(parent), [...(children.get(u64(parent)) ?? []), u64(ino)]);
  }
  const weigh = (ino: string): { readonly bytes: number; readonly inodes: number } => {
    const inode = inodes.get(ino);
    const below = (children.get(ino) ?? []).map(weigh);
    return {
      bytes: (inode?.kind === 'file' ? inode.bytes : 0) + below.reduce((sum, each) => sum + each.bytes, 0), inodes: 1 + below.reduce((sum, each) => sum + each.inodes, 0),
    };
  };
  const placed = rows.all(standingTable);
  const standings = [...placed].map(([ino, { parent, tally: sums }]) => [ino, { parent, sums: sums && { children: sums.children, bytes: sums.treeBytes, inodes: sums.treeInodes } }] as const);
  const expected = [...inodes].map(([ino, { kind }]) => {
    const { bytes, inodes: count } = weigh(ino);
    const standing = placed.get(ino);
    const own = names.get(ino) ?? [];
    // Any of several names will do, and none is the node's own when it is the top of a removed tree besides.
    const parent = standing?.removed !== undefined ? 0 : (own.find((each) => each.parent === standing?.parent && each.name === standing.name) ?? own[0])?.parent ?? 0;
    return [ino, { parent, sums: kind === 'directory' ? { children: (children.get(ino) ?? []).length, bytes, inodes: count - 1 } : undefined }] as const;
  });
  const tops = [...inodes.keys()].filter((ino) => (!names.has(ino) || placed.get(ino)?.removed !== undefined) && ino !== u64(1));
  const detached = [...rows.all(detachedTable)].map(([body, row]) => [body.slice(12), { bytes: row.bytes, inodes: row.inodes }] as const);
  const several = [...names].filter(([ino, own]) => own.length + (placed.get(ino)?.removed === undefined ? 0 : 1) > 1);
  const listed = (row: readonly { readonly parent: number; readonly name: string }[]): readonly string[] => row.map(({ parent, name }) => `${parent}/${name}`).sort();
  const bounded = [...inodes].flatMap(([ino, inode]) => (inode.kind === 'directory' && inode.quota !== undefined ? [[ino, true] as const] : []));
  const remembering = [...inodes].flatMap(([ino, inode]) => (inode.kind === 'directory' && inode.retention !== undefined ? [[ino, true] as const] : []));
  const files = [...inodes].flatMap(([ino, inode]) => (inode.kind === 'file' && names.has(ino) ? [`${inode.contentId} ${readU64(ino, 0)}`] : []));
  return [
    ...differences('kind of inode', new Map([...names].flatMap(([ino, own]) => own.map(({ kind }, at) => [`${ino} ${at}`, kind]))), new Map([...names].flatMap(([ino, own]) => own.map((_, at) => [`${ino} ${at}`, inodes.get(ino)?.kind])))),
    ...differences('names of', new Map([...rows.all(namesTable)].map(([ino, row]) => [ino, listed(row)])), new Map(several.map(([ino, own]) => [ino, listed(own)]))),
    ...several.filter(([ino]) => inodes.get(ino)?.links === 1).map(([ino]) => `${JSON.stringify(ino)} has several names, and its inode knows of one`),
    ...differences('standing of', new Map(standings), new Map(expected)),
    ...differences('removal of', removals(rows.all(standingTable), ({ removed }) => removed), new Map([...rows.all(detachedTable).keys()].map((body) => [body.slice(12), { index: readU64(body, 0), position: readU32(body, 8) }]))),
    ...differences('removed tree', new Map(detached), new Map(tops.map((ino) => [ino, weigh(ino)]))),
    ...differences('directory with a quota', rows.all(quotaTable), new Map(bounded)),
    ...differences('directory with a retention', rows.all(retentionTable), new Map(remembering)),
    ...differences('file by content', tally([...rows.all(contentIndexTable).keys()].map((body) => `${readHex(body, 0, 32)} ${readU64(body, 32)}`)), tally(files)),
  ];
}

function removals<Row>(all: ReadonlyMap<string, Row>, removed: (row: Row) => Since | undefined): ReadonlyMap<string, Since> {
  return new Map([...all].flatMap(([body, row]) => {
    const since = removed(row);
    return since === undefined ? [] : [[body, since]];
  }));
}

/** Every change belongs to an operation, which knows how many it has and lies around them. History without a change is there for a snapshot. */
function auditChanges(rows: StateRows): readonly string[] {
  const named = new Set([...rows.all(changeTable)].flatMap(([body, { records }]) => records.map((of) => historyPrefix(of) + body)));
  const kept = [...rows.all(historyTable).keys()].filter((body) => !named.has(body));
  const changes = [...rows.all(changeTable)].map(([body, row]) => ({ row, index: readU64(body, 0) }));
  const operations = [...rows.all(operationTable)].map(([body, row]) => ({ id: readHex(body, 0, 16), row }));
  const outside = operations.filter(({ id, row }) => changes.some((change) => change.row.operation === id && (change.index < row.first.index || change.index > row.last.index)));
  return [
    ...differences('kept version', tally([...rows.all(keptTable).keys()].map((body) => body.slice(8))), tally(kept)),
    ...differences('changes of operation', new Map(operations.map(({ id, row }) => [id, row.changes])), tally(changes.map(({ row }) => row.operation))),
    ...outside.map(({ id }) => `operation ${id} has changes before its first or after its last`),
  ];
}

/** Versions of one record never overlap, and an inode is never without one, as far as nothing was pruned. */
function auditVersions(rows: StateRows): readonly string[] {
  const pruned = maybeFact(rows, collectionFact)?.prunedThrough ?? 0;
  const check = (what: string, all: ReadonlyMap<string, readonly Version<Dirent | Inode>[]>, fits: (since: number, before: number) => boolean): string[] =>
    [...all].flatMap(([body, versions]) => versions.flatMap(({ row: { since }, until }, at) => {
      const before = versions[at - 1]?.until?.index;
      const sound = (before === undefined || fits(since.index, before)) && (until === undefined || until.index > since.index);
      return sound ? [] : [`version ${at} of ${what} ${JSON.stringify(body)} begins at ${since.index}, after ${before}`];
    }));
  return [
    ...check('directory entry', rows.versions(direntTable), (since, before) => since >= before),
    ...[...rows.versions(inodeTable)].flatMap(([body, versions]) => versions.flatMap(({ row }, at) => {
      const before = versions[at - 1];
      const isNext = before?.until?.index === row.since.index ? row.ordinal === before.row.ordinal + 1 : row.ordinal >= (before?.row.ordinal ?? -1) + 1;
      return isNext ? [] : [`version ${at} of inode ${JSON.stringify(body)} has the number ${row.ordinal}`];
    })),
    ...check('inode', rows.versions(inodeTable), (since, before) => since === before || (since > before && before <= pruned)),
  ];
}

/** Versions hold contents, contents and uploads hold pages. */
function auditContents(rows: StateRows): readonly string[] {
  const versions = [...rows.versions(inodeTable).values()].flat();
  const held = tally(versions.flatMap(({ row }) => (row.kind === 'file' && hasContent(row.body) ? [u64(row.body.content)] : [])));
  const contents = rows.all(contentTable);
  const pages = tally([
    ...[...contents.values()].flatMap((content) => (content.kind === 'pages' ? content.pages.map((page) => pageTable.key({ classCode: content.classCode, page })) : [])),
    ...[...contents.values()].flatMap((content) => (content.kind === 'bundled' ? [pageTable.key(content)] : [])),
    ...[...rows.all(stagedTable).values()].map((staged) => pageTable.key(staged)),
  ]);
  const bodies = rows.all(pageTable);
  const lengthOf = (page: string): number => pageBytes(decodePage(mustExist(bodies.get(page), 'a page that is held has a body')));
  return [
    ...differences('content', new Map([...contents.keys()].map((key) => [key, 'there'])), new Map([...held.keys()].map((key) => [key, 'there']))),
    ...differences('versions of content', rows.all(contentCountTable), new Map([...held].filter(([, count]) => count > 1))),
    ...differences('page', new Map([...bodies.keys()].map((key) => [key, 'there'])), new Map([...pages.keys()].map((key) => [key, 'there']))),
    ...differences('holders of page', new Map([...rows.all(pageCountTable)].map(([key, { count, bytes }]) => [key, { count, bytes }])), new Map([...pages].map(([key, count]) => [key, { count, bytes: lengthOf(key) }]))),
    ...auditBundles(rows),
  ];
}

/** Files that share a chunk are counted by their bundle, together and by neighbouring numbers, and a bundle that lost one is listed. */
function auditBundles(rows: StateRows): readonly string[] {
  const files = new Map<string, number>();
  const spans = new Map<string, { readonly files: number; readonly bytes: number }>();
  const outside: string[] = [];
  for (const [body, content] of rows.all(contentTable)) {
    if (content.kind !== 'bundled') continue;
    const page = pageTable.key(content);
    const span = bundleTable.key({ ...content, span: spanOf(readU64(body, 0)) });
    const old = spans.get(span) ?? { files: 0, bytes: 0 };
    files.set(page, (files.get(page) ?? 0) + 1);
    spans.set(span, { files: old.files + 1, bytes: old.bytes + content.bytes });
    if (content.offset + content.bytes > (rows.all(pageCountTable).get(page)?.bytes ?? 0)) outside.push(`content ${readU64(body, 0)} ends behind its bundle`);
  }
  const counts = [...rows.all(pageCountTable)];
  return [
    ...differences('files of bundle', new Map(counts.flatMap(([key, row]) => (row.files === undefined ? [] : [[key, row.files]]))), files),
    ...differences('span of bundle', rows.all(bundleTable), spans),
    ...differences('gap', rows.all(gapTable), new Map(counts.flatMap(([key, { gap }]) => (gap === undefined ? [] : [[gapPrefix(gap.why) + u64(gap.since) + key, true]])))),
    ...outside,
  ];
}

/** Pages refer to chunks; marks, digests and totals follow from the chunks' own rows. */
function auditChunks(rows: StateRows): readonly string[] {
  const chunks = [...rows.all(chunkTable)].map(([body, row]) => ({ body, row, classCode: readU16(body, 0) as ClassCode, chunk: readHex(body, 2, 32) as ChunkId }));
  const references = tally([...rows.all(pageTable)].flatMap(([body, page]) => {
    const named = decodePage(page).flatMap((entry) => (entry.kind === 'chunk' ? [entry.chunk] : []));
    return [...new Set(named)].map((chunk) => chunkTable.key({ classCode: readU16(body, 0) as ClassCode, chunk }));
  }));
  const salt = digestSalt(factOf(rows, foundedFact).cluster);
  const slices = new Map<string, SliceRow>();
  const classes = new Map([...rows.all(classTable).keys()].map((body) => [body, { partitions: 0, chunks: 0, bytes: 0 }]));
  for (const body of rows.all(partitionTable).keys()) mustExist(classes.get(body.slice(0, 2)), 'a partition has a class').partitions += 1;
  const live = chunks.filter(({ row }) => row.feed === 'live');
  for (const { body, row, classCode, chunk } of live) {
    const total = mustExist(classes.get(body.slice(0, 2)), 'a live chunk has a class');
    total.chunks += 1;
    total.bytes += row.bytes;
    const slice = sliceTable.key({ classCode, slice: readU16(body, 2) });
    slices.set(slice, changeSums(slices.get(slice) ?? emptySums(classCode), { classCode, chunk, bytes: row.bytes }, 1, { salt, sha256 }));
  }
  const marked = (name: 'idle' | 'condemned'): Map<string, true> => new Map(chunks.flatMap(({ body, row }) => (row[name] === undefined ? [] : [[u64(row[name]) + body, true as const]])));
  const wrong = chunks.filter(({ row }) => (row.idle !== undefined) !== (row.count === 0 && row.feed === 'live') || (row.count > 0 && row.feed !== 'live'));
  return [
    ...differences('references to chunk', new Map(chunks.filter(({ row }) => row.count > 0).map(({ body, row }) => [body, row.count])), references),
    ...wrong.map(({ chunk, row }) => `chunk ${chunk} contradicts itself: ${JSON.stringify(row)}`),
    ...differences('unreferenced', rows.all(unreferencedTable), marked('idle')),
    ...differences('condemned', rows.all(condemnedTable), marked('condemned')),
    ...differences('class', rows.all(classTable), classes),
    ...differences('slice', rows.all(sliceTable), slices),
  ];
}

/** Sessions list what they remember, uploads count their pages, and no number was handed out that is still to come. */
function auditClients(rows: StateRows): readonly string[] {
  const [sessions, uploads, feed] = [rows.all(sessionTable), rows.all(uploadTable), rows.all(feedTable)];
  const ranges = [...sessions].flatMap(([session, row]) => row.ranges.map(({ first, count }) => [session + u64(first), count] as const));
  const staged = [...uploads].flatMap(([upload, { pages }]) => Array.from({ length: pages }, (_, page) => stagedTable.key({ upload: readHex(upload, 0, 16), page })));
  const next = factOf(rows, allocatorsFact);
  const ahead = [...rows.all(inodeTable).keys()].some((ino) => readU64(ino, 0) >= next.ino) || [...rows.all(contentTable).keys()].some((content) => readU64(content, 0) >= next.content);
  const events = factOf(rows, feedFact);
  const firstEvent = [...feed.keys()][0];
  return [
    ...differences('outcomes', new Map([...rows.all(outcomesTable)].map(([key, all]) => [key, all.length])), new Map(ranges)),
    ...differences('staged page', tally(rows.all(stagedTable).keys()), tally(staged)),
    ...differences('counts', new Map([['all', factOf(rows, countsFact)]]), new Map([['all', { sessions: sessions.size, uploads: uploads.size, retentions: rows.all(retentionTable).size }]])),
    ...(ahead ? ['a number is in use that was not handed out'] : []),
    ...(events.events === feed.size && (firstEvent === undefined || readU64(firstEvent, 0) > events.trimmedThrough) ? [] : [`the feed has ${feed.size} events and says ${JSON.stringify(events)}`]),
  ];
}
