// `/trash`: deleted entries that can be restored, newest first.

import { countText, durationText, sizeText } from '../../../base/human-format.ts';
import type { FileChangeResult } from '../../api/file-calls.ts';
import { showConfirmation } from '../parts/dialog.tsx';
import { FileIcon } from '../parts/icon.tsx';
import { Button, Page, Table } from '../parts/page.tsx';
import { Time } from '../parts/time.tsx';
import { useSelection } from '../parts/use-selection.tsx';
import { call, generateId, type Item, toApiError } from '../state/api.ts';
import { failureText, notice, runChange } from '../state/notice.ts';
import { displayNameOf, folderTitle, personNamed } from '../state/people.ts';
import { childPath, nameOf, parentOf } from '../state/router.ts';
import { currentUser } from '../state/session.ts';
import { useQuery } from '../state/use-query.ts';
import { describeItems, freeNames } from './actions.tsx';
import { kindOf } from './kinds.ts';

export function Trash() {
  const trash = useQuery('trash', {});
  const retentionMs = useQuery('past', { path: '/' }).item?.keptMs;
  const { selected, column } = useSelection(trash.items, {
    idOf: ({ ino }) => ino,
    labelOf: ({ path }) => nameOf(path),
  });
  const me = personNamed(currentUser.value?.name);
  return (
    <Page
      actions={
        selected.length > 0 && (
          <>
            {(me?.uid === 0 || me?.mayPurge) && <Button onClick={() => confirmPurge(selected)}>Delete forever</Button>}
            <Button variant="primary" onClick={() => restoreFromTrash(selected)}>
              Restore {selected.length} selected
            </Button>
          </>
        )
      }
      title="Trash"
      description={
        retentionMs !== undefined &&
        `Deleted files are kept for ${durationText(retentionMs)}, unless their folder has its own retention policy.`
      }
    >
      <Table
        query={trash}
        rows={trash.items}
        empty="The trash is empty."
        icon="trash"
        columns={[
          column,
          {
            head: 'Name',
            kind: 'main',
            cell: ({ path, kind }) => (
              <span class="named">
                <FileIcon kind={kindOf({ name: path, kind })} />
                <bdi>{nameOf(path)}</bdi>
              </span>
            ),
          },
          { head: 'Original location', cell: ({ path }) => <bdi>{folderTitle(parentOf(path))}</bdi> },
          {
            head: 'Deleted',
            cell: ({ wallMs, user }) => (
              <span>
                <Time ms={wallMs} /> by {displayNameOf(user)}
              </span>
            ),
          },
          { head: 'Size', kind: 'number', cell: ({ bytes }) => sizeText(bytes) },
          {
            head: 'Actions',
            kind: 'actions',
            cell: (node) => <Button onClick={() => restoreFromTrash([node])}>Restore</Button>,
          },
        ]}
      />
    </Page>
  );
}

/** Restores under a numbered name if the original name is taken. Newer entries come first, so folders precede their former contents. */
function restoreFromTrash(entries: readonly Item<'trash'>[]): Promise<boolean> {
  const operation = generateId();
  let to = '';
  const work = async (): Promise<FileChangeResult> => {
    let [done, problem] = [0, undefined as string | undefined];
    for (const { ino, path } of entries) {
      const [folder, name] = [parentOf(path), nameOf(path)];
      try {
        to = childPath(folder, (await freeNames(folder, [name])).get(name) ?? name);
        problem = (await call('putBack', { ino, to, operation })).problem ?? problem;
        done += 1;
      } catch (error) {
        if (entries.length === 1) throw error;
        problem ??= `${name}: ${failureText(toApiError(error))}`;
      }
    }
    return { operation, done, problem };
  };
  return runChange(`Could not restore ${describe(entries)}`, work, (count, extent) =>
    entries.length > 1
      ? `Restored ${countText(count, 'item')}.`
      : `Restored ${extent === 'all' ? '' : 'part of '}“${nameOf(to)}” to “${folderTitle(parentOf(to))}”.`,
  );
}

function confirmPurge(entries: readonly Item<'trash'>[]): Promise<void> {
  const run = async (): Promise<void> => {
    const deleted: Item<'trash'>[] = [];
    let problem: string | undefined;
    for (const entry of entries)
      await call('purge', { ino: entry.ino }).then(
        () => deleted.push(entry),
        (error: unknown) => {
          problem ??= `Could not delete ${describe([entry])}. ${failureText(toApiError(error))}`;
        },
      );
    const summary = deleted.length > 0 && `Permanently deleted ${describe(deleted)}.`;
    notice.value = { text: [summary, problem].filter(Boolean).join(' '), isError: problem !== undefined };
  };
  return showConfirmation({
    title: `Delete ${describe(entries)} forever?`,
    text: 'Older versions are deleted too, except in snapshots. This cannot be undone.',
    label: 'Delete forever',
    run,
  });
}

function describe(entries: readonly Item<'trash'>[]): string {
  return describeItems(entries.map(({ path }) => nameOf(path)));
}
