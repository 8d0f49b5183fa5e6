// `--seeders=lost`: before a restored state is put into use, this removes the old nodes and everything that an off-site
// backup does not contain. Every initial tracker derives the same entries from the same backup.

import { OffshoreError } from '../../../base/errors.ts';
import { joinPath } from '../../../base/fs-path.ts';
import type { LogIndex } from '../../../base/ids.ts';
import type { OperationId } from '../../../model/operation.ts';
import { chunkedVersions } from '../../../storage/meta/backup/chunk-list.ts';
import { isSkippedPath, skipFilter } from '../../../storage/meta/backup/skipped-files.ts';
import { lastPathOf } from '../../../storage/meta/core/access/directory-identity.ts';
import { backupsFact, backupsOf } from '../../../storage/meta/core/backup/records.ts';
import type { Command, Entry } from '../../../storage/meta/core/command.ts';
import { encodeCommand, encodeEntry } from '../../../storage/meta/core/codec/command-codec.ts';
import { lookUp } from '../../../storage/meta/core/leases/tree-footprint.ts';
import { readHex, readUtf8, u64 } from '../../../storage/meta/core/records/key.ts';
import { uploadTable } from '../../../storage/meta/core/records/records-data.ts';
import { direntTable } from '../../../storage/meta/core/records/records-names.ts';
import type { MetaMachine } from '../../../storage/meta/machine.ts';
import { below } from '../../../storage/meta/past-view.ts';
import { type PinnedView, scanPages } from '../../../storage/meta/pinned-view.ts';

type Apply = (command: Command) => Promise<unknown>;

export async function adaptToLostSeeders(
  machine: MetaMachine,
  time: Omit<Entry, 'commands'>,
  operation: OperationId,
): Promise<void> {
  const { queries, rows } = machine;
  if (rows.get(backupsFact, 'only') === undefined)
    throw new OffshoreError(
      'bad-option',
      {},
      { message: '--seeders=lost requires a file from `offshore backup fetch`' },
    );
  const apply: Apply = (command) => applyCommand(machine, time, command);
  const { skipped } = backupsOf(rows);
  const leased = machine.treeLeases().map(({ top }) => top);
  const discardedJournals = leased.filter((top) => isSkippedPath(skipped, lastPathOf(rows, top)));
  await apply({ kind: 'backup', change: { kind: 'lose-seeders', discardedJournals } });
  if (skipped.length > 0) await queries.pinned((view) => removeSkippedFiles(view, apply, operation));

  await queries.pinned(async (view) => {
    for await (const page of scanPages(view, uploadTable, {})) {
      const uploads = page.map(({ body }) => readHex(body, 0, body.length));
      await apply({ kind: 'backup', change: { kind: 'close-uploads', uploads } });
      while (uploads.some((upload) => rows.get(uploadTable, upload) !== undefined))
        await apply({ kind: 'expire-uploads', uploads });
    }
  });
  await apply({ kind: 'collect-now', what: 'chunks' });
}

/** Outside any log. */
export function applyCommand(machine: MetaMachine, time: Omit<Entry, 'commands'>, command: Command): Promise<unknown> {
  const { index, term } = machine.progress();
  return machine.apply([{ index: (index + 1) as LogIndex, term, data: encodeEntry(time, [encodeCommand(command)]) }]);
}

async function removeSkippedFiles(view: PinnedView, apply: Apply, operation: OperationId): Promise<void> {
  const by = { kind: 's3', id: '', as: 'upkeep' } as const;
  for (const path of backupsOf(view).skipped) {
    const found = lookUp(view, { path, follow: 'none' });
    if (found?.kind !== 'entry') continue;
    for await (const page of scanPages(view, direntTable, below(u64(found.dirent.ino)))) {
      const operations = page.map(
        ({ body }) => ({ kind: 'remove', path: joinPath(path, readUtf8(body, 8)), what: 'tree' }) as const,
      );
      await apply({ kind: 'batch', operation, user: 'cluster', by, operations });
    }
  }
  const isSkipped = skipFilter(view);
  for await (const page of chunkedVersions(view)) {
    const versions = page.filter(({ ino }) => isSkipped(ino));
    if (versions.length > 0) await apply({ kind: 'backup', change: { kind: 'discard-versions', versions } });
  }
}
