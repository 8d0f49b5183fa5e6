// `/trash`: deleted entries that can be restored, newest first.

import { durationText, sizeText } from '../../../base/words.ts';
import { Icon } from '../parts/icon.tsx';
import { Button, Page, Table } from '../parts/page.tsx';
import { Time } from '../parts/time.tsx';
import { call, type Item } from '../state/api.ts';
import { change } from '../state/notice.ts';
import { below, nameOf, parentOf } from '../state/place.ts';
import { useAnswer } from '../state/use-answer.ts';
import { freeNames } from './actions.tsx';
import { kindOf } from './kinds.ts';

export function Trash() {
  const trash = useAnswer('trash', {});
  const keptMs = useAnswer('past', { path: '/' }).item?.keptMs;
  return (
    <Page
      title="Trash"
      about={
        keptMs !== undefined &&
        `Deleted files are kept for ${durationText(keptMs)}, unless their folder has its own retention policy.`
      }
    >
      <Table
        of={trash}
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
          { head: 'Actions', kind: 'actions', cell: (node) => <Button does={() => putBack(node)}>Restore</Button> },
        ]}
      />
    </Page>
  );
}

/** Restores under a numbered name if the original name is taken. */
function putBack({ ino, path }: Item<'trash'>): Promise<boolean> {
  const folder = parentOf(path);
  let name = nameOf(path);
  const work = async () => {
    name = (await freeNames(folder, [name])).get(name) ?? name;
    return call('putBack', { ino, to: below(folder, name) });
  };
  return change(
    `Could not restore “${name}”`,
    work,
    (_, extent) => `Restored ${extent === 'all' ? '' : 'part of '}“${name}” to “${nameOf(folder)}”.`,
  );
}
