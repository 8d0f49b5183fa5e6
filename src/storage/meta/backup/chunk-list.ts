// Lists the chunks that a backup needs: the chunks of all file versions, in history and snapshots too, except in skipped
// directories. Each step of a generator does a bounded amount of work, and may yield an empty page.

import { mustExist } from '../../../base/assert.ts';
import type { Ino } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import { partsOf } from '../../../base/parts.ts';
import type { ListedChunk } from '../../../model/backup.ts';
import { decodePage } from '../../../model/manifest.ts';
import { type FileVersionName, versionNamed } from '../core/backup/records.ts';
import { bodyAt, type Key, readU64, tableAt } from '../core/records/key.ts';
import { contentTable, pageTable } from '../core/records/records-content.ts';
import {
  type ContentNumber,
  historyOfInodes,
  historyTable,
  type Inode,
  inodeTable,
} from '../core/records/records-names.ts';
import { below, endOf } from '../past-view.ts';
import { type PinnedView, scanPages } from '../pinned-view.ts';
import { skipFilter } from './skipped-files.ts';

export type ChunkPages = AsyncGenerator<readonly ListedChunk[], void, undefined>;

type ChunkedVersion = FileVersionName & { readonly content: ContentNumber };

/** Current versions come first, in inode order, so that an interrupted upload leaves whole files. */
export async function* listAllChunks(view: PinnedView): ChunkPages {
  const isSkipped = skipFilter(view);
  for await (const versions of chunkedVersions(view))
    yield* chunksOf(
      view,
      versions.flatMap(({ ino, content }) => (isSkipped(ino) ? [] : [content])),
    );
}

/** The chunks that may have become necessary through these changes, unless their extent is `skipping`. */
export async function* listChangedChunks(view: PinnedView, changed: AsyncIterable<readonly Key[]>): ChunkPages {
  const isSkipped = skipFilter(view);
  const [wanted, skipped, rewritten] = [new Set<ContentNumber>(), new Set<ContentNumber>(), new Set<ContentNumber>()];
  for await (const keys of changed) {
    for (const body of bodiesIn(keys, contentTable)) rewritten.add(readU64(body, 0));
    const names = [
      ...bodiesIn(keys, inodeTable).map((body): FileVersionName => ({ ino: readU64(body, 0) as Ino })),
      ...bodiesIn(keys, historyTable).flatMap((body) => (body.startsWith(historyOfInodes) ? [replacedIn(body)] : [])),
    ];
    for (const part of partsOf(names, limits.backupListedRowsMax)) {
      for (const { ino, content } of part.flatMap((name) => ifChunked(name, versionNamed(view, name))))
        (isSkipped(ino) ? skipped : wanted).add(content);
      yield [];
    }
  }
  // Moving a file to another bundle changes only the row of its content.
  for (const content of rewritten) if (!skipped.has(content)) wanted.add(content);
  for (const part of partsOf([...wanted], limits.backupListedRowsMax)) yield* chunksOf(view, part);
}

export async function* chunkedVersions(view: PinnedView): AsyncGenerator<readonly ChunkedVersion[], void, undefined> {
  for await (const rows of scanPages(view, inodeTable, {}))
    yield rows.flatMap(({ body, row }) => ifChunked({ ino: readU64(body, 0) as Ino }, row));
  for await (const rows of scanPages(view, historyTable, below(historyOfInodes)))
    yield rows.flatMap(({ body, row }) => ifChunked(replacedIn(body), inodeTable.decode(row)));
}

async function* chunksOf(view: PinnedView, contents: readonly ContentNumber[]): ChunkPages {
  const seen = new Set<string>();
  let chunks: ListedChunk[] = [];
  for (const content of await view.getMany(contentTable, contents)) {
    if (content === undefined || content.kind === 'inline') continue;
    const { classCode } = content;
    for (const page of content.kind === 'bundled' ? [content.page] : content.pages) {
      if (seen.has(page + classCode)) continue;
      seen.add(page + classCode);
      for (const entry of decodePage(mustExist(view.get(pageTable, { classCode, page }), 'a content has its pages')))
        if (entry.kind === 'chunk') chunks.push({ chunk: entry.chunk, classCode, bytes: entry.bytes });
      if (chunks.length < limits.backupListedRowsMax) continue;
      yield chunks;
      chunks = [];
    }
  }
  yield chunks;
}

export function bodiesIn(keys: readonly Key[], table: { readonly number: number }): readonly string[] {
  return keys.filter((key) => key.charCodeAt(tableAt) === table.number).map((key) => key.slice(bodyAt));
}

function replacedIn(historyBody: string): FileVersionName {
  return { ino: readU64(historyBody, historyOfInodes.length) as Ino, until: endOf(historyBody) };
}

function ifChunked(name: FileVersionName, inode: Inode | undefined): readonly ChunkedVersion[] {
  return inode?.kind === 'file' && inode.body.kind === 'chunked' ? [{ ...name, content: inode.body.content }] : [];
}
