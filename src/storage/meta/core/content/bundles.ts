// Bookkeeping for bundles, the chunks that small files share: how to find a bundle's files, and since when it has
// contained unused bytes. Each file references the bundle's page, so reference counts, the feed and stamps work as for
// any other chunk.

import { mustExist } from '../../../../base/assert.ts';
import type { ClusterAge } from '../../../../base/ids.ts';
import type { Context } from '../context.ts';
import type { Draft } from '../draft.ts';
import { bundleTable, type ClassPage, type Gap, gapTable, pageCountTable } from '../records/records-content.ts';
import type { ContentNumber } from '../records/records-names.ts';

/** The number of contents in one span. The contents of a batch have adjacent numbers. */
export const contentsPerSpan = 1024;

export interface BundledFile {
  readonly content: ContentNumber;
  readonly bytes: number;
}

export function spanOf(content: ContentNumber): number {
  return Math.floor(content / contentsPerSpan);
}

/** The file must already reference the bundle's page. */
export function joinBundle(draft: Draft, name: ClassPage, { content, bytes }: BundledFile): void {
  const span = { classCode: name.classCode, page: name.page, span: spanOf(content) };
  const old = draft.get(bundleTable, span) ?? { files: 0, bytes: 0 };
  draft.put(bundleTable, span, { files: old.files + 1, bytes: old.bytes + bytes });
  draft.update(pageCountTable, name, (page) => ({ ...page, files: (page.files ?? 0) + 1 }));
}

/** Call while the file still references the page. */
export function leaveBundle({ draft, age, forGood }: Context, name: ClassPage, { content, bytes }: BundledFile): void {
  const span = { classCode: name.classCode, page: name.page, span: spanOf(content) };
  const old = mustExist(draft.get(bundleTable, span), 'files of a bundle are counted');
  if (old.files === 1) draft.remove(bundleTable, span);
  else draft.put(bundleTable, span, { files: old.files - 1, bytes: old.bytes - bytes });
  const {
    files = 0,
    gap,
    ...page
  } = mustExist(draft.get(pageCountTable, name), 'a referenced page has a reference count');
  if (files === 1) {
    setGap(draft, name, undefined);
    draft.put(pageCountTable, name, page);
    return;
  }
  draft.update(pageCountTable, name, (row) => ({ ...row, files: files - 1 }));
  // If the file was the whole chunk, the remaining files have the same bytes, so there is no gap.
  if (bytes !== page.bytes)
    setGap(draft, name, mergeGaps(gap, { since: age, why: forGood === true ? 'for-good' : 'aged' }));
}

/** Records that the bundle contains unused bytes. Undefined clears the record. */
export function setGap(draft: Draft, name: ClassPage, gap: Gap | undefined): void {
  const { gap: old, ...page } = mustExist(draft.get(pageCountTable, name), 'a referenced page has a reference count');
  if (old?.since === gap?.since && old?.why === gap?.why) return;
  if (old !== undefined) draft.remove(gapTable, { ...name, ...old });
  if (gap !== undefined) draft.put(gapTable, { ...name, ...gap }, true);
  draft.put(pageCountTable, name, { ...page, ...(gap === undefined ? {} : { gap }) });
}

export function mergeGaps(gap: Gap | undefined, lost: Gap): Gap {
  if (gap === undefined) return lost;
  return {
    since: Math.min(lost.since, gap.since) as ClusterAge,
    why: [gap.why, lost.why].includes('for-good') ? 'for-good' : 'aged',
  };
}
