// Moves small files into another bundle, from a bundle that has lost files, from chunks of their own or from the state.
// Their content is unchanged, so versions, history and snapshots are unaffected. The leader has had the new chunk written.
// Its stamp and each file are validated again here, which makes the command idempotent.

import type { PageId } from '../../../../base/ids.ts';
import { limits } from '../../../../base/limits.ts';
import { decodePage } from '../../../../model/manifest.ts';
import { joinBundle, leaveBundle, setGap, mergeGaps } from './bundles.ts';
import { condemnIdle } from './collect.ts';
import type { Command, CommandResult, RelocatedFile } from '../command.ts';
import { type Context, refusal, type Steps } from '../context.ts';
import { holdPage, releasePage, maybeHoldAgain } from './pages.ts';
import {
  type ClassChunk,
  type Content,
  contentTable,
  type Gap,
  pageCountTable,
  pageTable,
} from '../records/records-content.ts';
import { collectionFact, noCollection } from '../records/records-facts.ts';
import { fromLog, loggedTable, removeLoggedBody } from './logged-bodies.ts';

type Relocate = Extract<Command, { kind: 'relocate' }>;

/** One command lists all files of the new chunk, so that the state knows whether the chunk contains unused bytes. */
export function* relocate(context: Context, command: Relocate): Steps<CommandResult> {
  const { draft, age } = context;
  const { classCode, files } = command;
  const fact = draft.get(collectionFact, 'only') ?? noCollection;
  const { dropChunksBefore: marked } = fact;
  const gaps = new Map(files.map(({ from }) => [from, draft.get(pageCountTable, { classCode, page: from })?.gap]));
  /**
   * Chunks covered by `gc run --now` are condemned immediately. Others are kept for a while, because a backup of the
   * state may reference them for files that still exist.
   */
  const isMarked = (from: PageId): boolean => marked.index > 0 && (gaps.get(from)?.since ?? Infinity) <= marked.age;
  const idle: ClassChunk[] = [];
  const purging: Context = { ...context, idle };
  const skipped: RelocatedFile[] = [];
  const needed = new Set<number>();
  let page: PageId | undefined;
  for (const file of files) {
    const to = relocateOne(context, { ...command, page }, file, isMarked(file.from) ? purging : context);
    if (to === undefined) skipped.push(file);
    else needed.add(file.offset);
    page ??= to;
    yield;
  }
  // The new chunk also contains the bytes of any file that was deleted in the meantime.
  const unneeded = skipped.filter(({ offset }) => !needed.has(offset));
  const gap = unneeded.reduce<Gap | undefined>(
    (all, { from }) =>
      mergeGaps(
        all,
        gaps.get(from) ?? {
          since: from === fromLog && marked.index > command.stamp ? marked.age : age,
          why: 'for-good',
        },
      ),
    undefined,
  );
  if (page !== undefined) setGap(draft, { classCode, page }, gap);
  for (const chunk of idle) condemnIdle(context, chunk);
  if (idle.length > 0) draft.put(collectionFact, 'only', { ...fact, purgeThrough: context.index });
  return { kind: 'counted', accepted: files.length - skipped.length, skipped: skipped.length };
}

/** Returns the page of the new chunk, or undefined if the file is no longer in its old location. */
function relocateOne(
  context: Context,
  { classCode, bundle, stamp, page: held }: Relocate & { readonly page: PageId | undefined },
  file: RelocatedFile,
  releasing: Context,
): PageId | undefined {
  const { draft } = context;
  const { content, from, offset } = file;
  const row = draft.get(contentTable, content);
  const logged = from === fromLog ? draft.get(loggedTable, content) : undefined;
  if (row === undefined || (row.kind === 'inline' ? logged : row)?.classCode !== classCode) return undefined;
  const bytes = row.kind === 'inline' ? row.bytes.length : bytesIn(context, row, from);
  if (bytes === undefined) return undefined;
  if (offset + bytes > bundle.bytes)
    throw refusal('bad-request', { reason: 'a file extends past the end of its bundle', offset, bytes });
  const entries = [{ kind: 'chunk', ...bundle } as const];
  const { page } =
    (held && maybeHoldAgain(context, { classCode, page: held })) ||
    holdPage(context, { classCode, entries, chunkBytes: limits.chunkBytesMax, stamp });
  draft.put(contentTable, content, { kind: 'bundled', classCode, page, offset, bytes });
  joinBundle(draft, { classCode, page }, { content, bytes });
  if (row.kind === 'bundled') leaveBundle(releasing, { classCode, page: from }, { content, bytes });
  if (row.kind === 'inline') removeLoggedBody(context, content);
  else releasePage(releasing, { classCode, page: from });
  return page;
}

/** The length of a content that uses only this page. Undefined if it has moved since, or is not a small file. */
function bytesIn({ draft }: Context, row: Exclude<Content, { kind: 'inline' }>, from: PageId): number | undefined {
  if (row.kind === 'bundled') return row.page === from ? row.bytes : undefined;
  const body =
    row.pages.length === 1 && row.pages[0] === from
      ? draft.get(pageTable, { classCode: row.classCode, page: from })
      : undefined;
  const [entry, ...more] = body === undefined ? [] : decodePage(body);
  return entry?.kind === 'chunk' && more.length === 0 && entry.bytes <= limits.bundledBytesMax
    ? entry.bytes
    : undefined;
}
