// Queries about bundles: which contain unused bytes, and which files they hold. Also finds small files that still have
// a chunk of their own.

import { assert, mustExist } from '../../base/assert.ts';
import type { ClusterAge, PageId } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import { decodePage } from '../../model/manifest.ts';
import type { BundleChunk } from '../../model/operation.ts';
import type { ClassCode } from '../../model/storage-class.ts';
import { contentsPerSpan } from './core/content/bundles.ts';
import { readHex, readU16, readU64, u64 } from './core/records/key.ts';
import {
  bundleTable,
  chunkTable,
  type ClassPage,
  type Content,
  contentTable,
  type Gap,
  gapPrefix,
  gapTable,
  pageCountTable,
  pageTable,
} from './core/records/records-content.ts';
import { allocatorsFact, collectionFact, noCollection, settingsFact } from './core/records/records-facts.ts';
import type { ContentNumber } from './core/records/records-names.ts';
import { defaultSettings } from './core/settings.ts';
import { below } from './past-view.ts';
import { bodyBehind, clockOf, mustBeFounded, type PinnedView, type ScannedRow } from './pinned-view.ts';

/** The location of a small file's bytes: part of a bundle, or a whole chunk. */
export interface SmallFile extends ClassPage {
  readonly content: ContentNumber;
  readonly chunk: BundleChunk;
  readonly offset: number;
  readonly bytes: number;
}

export interface BundlePage {
  readonly bundles: readonly ClassPage[];
  /** Where the next page begins; absent after the last one. */
  readonly next?: string;
}

export function bundleOf(view: PinnedView, name: ClassPage): BundleChunk {
  const [entry] = decodePage(mustExist(view.get(pageTable, name), 'a referenced page exists'));
  assert(entry?.kind === 'chunk', 'a bundle is one chunk');
  return { chunk: entry.chunk, bytes: entry.bytes };
}

/**
 * Bundles that must be rewritten now to drop the bytes of deleted files. The timing is the same as for unreferenced
 * chunks: immediately after `gc run --now`, and after the grace period if the trash was emptied.
 */
export async function bundlesDue(
  view: PinnedView,
  limit: number,
  age: ClusterAge = clockOf(view),
): Promise<readonly ClassPage[]> {
  mustBeFounded(view);
  const { dropChunksBefore: marked } = view.get(collectionFact, 'only') ?? noCollection;
  if (marked.index > 0) {
    const bundles = [
      ...(await bundlesWithGaps(view, 'for-good', marked.age, limit)),
      ...(await bundlesWithGaps(view, 'aged', marked.age, limit)),
    ];
    if (bundles.length > 0) return bundles;
  }
  const { collectGraceMs } = view.get(settingsFact, 'only') ?? defaultSettings;
  return bundlesWithGaps(view, 'for-good', age - collectGraceMs, limit);
}

async function bundlesWithGaps(
  view: PinnedView,
  why: Gap['why'],
  youngest: number,
  limit: number,
): Promise<readonly ClassPage[]> {
  if (youngest < 0) return [];
  const prefix = gapPrefix(why);
  const rows = await view.scan(gapTable, { from: prefix, to: prefix + u64(youngest + 1) }, limit);
  return rows.map(({ body }) => gapIn(body));
}

function gapIn(body: string): ClassPage {
  return { classCode: readU16(body, 9) as ClassCode, page: readHex(body, 11, 32) as PageId };
}

/** Scans one page of the bundles that have lost files, and returns those whose used fraction is below `inUseMax`. */
export async function sparseBundles(
  view: PinnedView,
  after: string | undefined,
  inUseMax: number,
): Promise<BundlePage> {
  mustBeFounded(view);
  const rows = await view.scan(
    gapTable,
    { from: after === undefined ? '' : bodyBehind(after) },
    limits.outOfTurnPageMax,
  );
  const bundles: ClassPage[] = [];
  for (const { body } of rows) {
    const name = gapIn(body);
    if ((await bytesInUse(view, name)) < (view.get(pageCountTable, name)?.bytes ?? 0) * inUseMax) bundles.push(name);
  }
  const last = rows.length < limits.outOfTurnPageMax ? undefined : rows.at(-1)?.body;
  return { bundles, ...(last === undefined ? {} : { next: last }) };
}

/** Returns at most as many files as one command can move. */
export async function filesOfBundle(view: PinnedView, name: ClassPage): Promise<readonly SmallFile[]> {
  if (view.get(pageTable, name) === undefined) return [];
  const chunk = bundleOf(view, name);
  const spans = await view.scan(bundleTable, below(pageTable.key(name)), limits.bundleFilesMax);
  const files: SmallFile[] = [];
  for (const { body } of spans) {
    for (const { body: key, row } of await contentsIn(view, readU64(body, pageTable.key(name).length))) {
      if (row.kind !== 'bundled' || row.page !== name.page || row.classCode !== name.classCode) continue;
      const { classCode, page, offset, bytes } = row;
      files.push({ classCode, page, content: readU64(key, 0), chunk, offset, bytes });
    }
    if (files.length >= limits.bundleFilesMax) break;
  }
  return files.slice(0, limits.bundleFilesMax);
}

/** The small files of one span that have an unshared chunk of their own. */
export async function unbundledFiles(view: PinnedView, span: number): Promise<readonly SmallFile[]> {
  const found = (await contentsIn(view, span)).flatMap(({ body, row }) => {
    const page = row.kind === 'pages' && row.pages.length === 1 ? row.pages[0] : undefined;
    return row.kind !== 'pages' || page === undefined
      ? []
      : [{ content: readU64(body, 0), classCode: row.classCode, page }];
  });
  const counts = await view.getMany(pageCountTable, found);
  const small = found.filter((_, i) => counts[i]?.count === 1 && counts[i].bytes <= limits.bundledBytesMax);
  const pages = await view.getMany(pageTable, small);
  return small.flatMap((file, i): SmallFile[] => {
    const [entry, ...more] = decodePage(mustExist(pages[i], 'a counted page has a body'));
    if (entry?.kind !== 'chunk' || more.length > 0) return [];
    if (view.get(chunkTable, { classCode: file.classCode, chunk: entry.chunk })?.count !== 1) return [];
    return [{ ...file, chunk: { chunk: entry.chunk, bytes: entry.bytes }, offset: 0, bytes: entry.bytes }];
  });
}

/**
 * The files of one span whose bundles are worth rewriting: small bundles from concurrent requests, and bundles that
 * contain the bytes of a rejected file. `hasOrphans` marks the second kind.
 */
export async function filesToMerge(
  view: PinnedView,
  span: number,
): Promise<readonly (SmallFile & { readonly hasOrphans: boolean })[]> {
  const bundles = new Map<string, Omit<SmallFile, 'chunk'>[]>();
  for (const { body, row } of await contentsIn(view, span)) {
    if (row.kind !== 'bundled') continue;
    const { classCode, page, offset, bytes } = row;
    const name = pageTable.key({ classCode, page });
    const files = bundles.get(name) ?? [];
    bundles.set(name, files);
    files.push({ classCode, page, offset, bytes, content: readU64(body, 0) });
  }
  const found = [];
  for (const files of bundles.values()) {
    const name = mustExist(files[0], 'a listed bundle has at least one file');
    const bundle = { chunk: bundleOf(view, name), hasOrphans: await hasOrphanedBytes(view, name) };
    // A bundle with many files does not count as small, or a span of tiny files would be merged forever.
    const isSmall = bundle.chunk.bytes < limits.bundleSmallBytes && files.length < limits.bundleFilesMax / 2;
    if (isSmall || bundle.hasOrphans) found.push(...files.map((file) => ({ ...file, ...bundle })));
  }
  return found;
}

/** Whether the bundle contains unreferenced bytes although it has lost no file. */
async function hasOrphanedBytes(view: PinnedView, name: ClassPage): Promise<boolean> {
  const { gap, bytes = 0 } = view.get(pageCountTable, name) ?? {};
  return gap === undefined && (await bytesInUse(view, name)) < bytes;
}

async function bytesInUse(view: PinnedView, name: ClassPage): Promise<number> {
  const spans = await view.scan(bundleTable, below(pageTable.key(name)), limits.bundleFilesMax);
  return spans.reduce((sum, { row }) => sum + row.bytes, 0);
}

/** The number that the next content gets. */
export function nextContent(view: PinnedView): ContentNumber {
  return view.get(allocatorsFact, 'only')?.content ?? 1;
}

function contentsIn(view: PinnedView, span: number): Promise<readonly ScannedRow<Content>[]> {
  const from = span * contentsPerSpan;
  return view.scan(contentTable, { from: u64(from), to: u64(from + contentsPerSpan) }, contentsPerSpan);
}
