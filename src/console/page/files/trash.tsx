// `/trash`: deleted entries that can be restored, newest first.

import { durationText, sizeText } from '../../../base/human-format.ts';
import { Icon } from '../parts/icon.tsx';
import { Button, Page, Table } from '../parts/page.tsx';
import { Time } from '../parts/time.tsx';
import { call, type Item } from '../state/api.ts';
import { runChange } from '../state/notice.ts';
import { childPath, nameOf, parentOf } from '../state/router.ts';
import { useQuery } from '../state/use-query.ts';
import { freeNames } from './actions.tsx';
import { kindOf } from './kinds.ts';

export function Trash() {
  const trash = useQuery('trash', {});
  const retentionMs = useQuery('past', { path: '/' }).item?.keptMs;
  return (
    <Page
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
        columns={[
          {
            head: 'Name',
            kind: 'main',
            cell: ({ path, kind }) => (
              <span class="named">
                <Icon name={kindOf({ name: path, kind })} />
                <bdi>{nameOf(path)}</bdi>
              </span>
            ),
          },
          { head: 'Original location', cell: ({ path }) => <bdi>{nameOf(parentOf(path))}</bdi> },
          {
            head: 'Deleted',
            cell: ({ wallMs, user }) => (
              <span>
                <Time ms={wallMs} /> by {user}
              </span>
            ),
          },
          { head: 'Size', kind: 'number', cell: ({ bytes }) => sizeText(bytes) },
          {
            head: 'Actions',
            kind: 'actions',
            cell: (node) => <Button onClick={() => restoreFromTrash(node)}>Restore</Button>,
          },
        ]}
      />
    </Page>
  );
}

/** Restores under a numbered name if the original name is taken. */
function restoreFromTrash({ ino, path }: Item<'trash'>): Promise<boolean> {
  const folder = parentOf(path);
  let name = nameOf(path);
  const work = async () => {
    name = (await freeNames(folder, [name])).get(name) ?? name;
    return call('putBack', { ino, to: childPath(folder, name) });
  };
  return runChange(
    `Could not restore “${name}”`,
    work,
    (_, extent) => `Restored ${extent === 'all' ? '' : 'part of '}“${name}” to “${nameOf(folder)}”.`,
  );
}
