// The folders that each device syncs, as it has last reported them. A report is removed with its key. Format level 6.

import { count, listOf, maybe, oneOf, struct, text } from '../../../../base/shape.ts';
import type { Requester } from '../../../../model/access.ts';
import { type FolderReport, folderStates, type ReportedFolder } from '../../../../model/synced-folder.ts';
import { type Context, refusal } from '../context.ts';
import { utf8 } from '../records/key.ts';

import { tableNumbers } from '../records/tables.ts';
import { table } from './records.ts';

export const folderReportShape = struct<FolderReport>({
  wallMs: count(),
  folders: listOf(
    struct<ReportedFolder>({ local: text, remote: text, state: oneOf(folderStates), upToDateMs: maybe(count()) }),
  ),
});

/** By the id of the key. */
export const folderReportTable = table<string, FolderReport>(tableNumbers.folderReport, utf8, folderReportShape);

export function setFolderReport(context: Context, report: FolderReport, by: Requester | undefined): void {
  if (by?.kind !== 'key') throw refusal('no-such-key', {});
  if (report.folders.length > 0) context.draft.put(folderReportTable, by.id, report);
  else removeFolderReport(context, by.id);
}

export function removeFolderReport({ draft }: Context, keyId: string): void {
  if (draft.get(folderReportTable, keyId) !== undefined) draft.remove(folderReportTable, keyId);
}
