// The effect of losing some nodes: immediately in bytes, and on request as a list of files.

import { countText, durationText, listText, sizeText } from '../../../base/human-format.ts';
import { CloseButton, showDialog } from '../parts/dialog.tsx';
import { Button, Table, ErrorMessage } from '../parts/page.tsx';
import type { Item } from '../state/api.ts';
import { useQuery } from '../state/use-query.ts';

export function WhatIf({ lose }: { readonly lose: readonly string[] }) {
  const { item, failure } = useQuery('whatIf', { lose: [...lose] });
  if (item === undefined) return <ErrorMessage failure={failure} />;
  const isCritical = item.lostBytes > 0 || item.voters.lossesSurvived < 0;
  return (
    <p>
      <strong class={isCritical ? 'error' : 'success'}>
        Without {listText(lose)}:{' '}
        {item.lostBytes > 0
          ? `${sizeText(item.lostBytes)} would be lost.`
          : item.unknownBytes > 0
            ? `${sizeText(item.unknownBytes)} is still being verified; no other data would be lost.`
            : item.voters.left === 0
              ? 'all file metadata would be lost, unless you have a tracker backup.'
              : 'no files would be lost.'}
      </strong>{' '}
      {consequences(item)}{' '}
      {item.lostBytes > 0 && <Button onClick={() => showFilesAtRisk(lose)}>Show affected files</Button>}
    </p>
  );
}

function consequences({ losses, lostBytes, voters, repair }: Item<'whatIf'>): string {
  const disks =
    losses === undefined || lostBytes > 0
      ? ''
      : losses === 0
        ? 'One more disk failure could cause data loss.'
        : `Files would survive the loss of ${countText(losses, 'more disk')}.`;
  const copies =
    repair.seedersNeeded > 0
      ? `To restore full redundancy, you would need to add ${countText(repair.seedersNeeded, 'disk')}.`
      : repair.bytes > 0 && repair.ms !== undefined
        ? `Repair would take about ${durationText(repair.ms)}.`
        : '';
  const trackers =
    voters.left === voters.of
      ? ''
      : voters.lossesSurvived < 0
        ? 'Files would be unavailable until a majority of the trackers is back online.'
        : `The remaining trackers would keep running, and could tolerate ${voters.lossesSurvived === 0 ? 'no further failures' : countText(voters.lossesSurvived, 'more failure')}.`;
  return [disks, lostBytes > 0 ? '' : copies, trackers].filter(Boolean).join(' ');
}

/** Closing the dialog stops the walk through the tree. */
export function showFilesAtRisk(lose: readonly string[]): Promise<void> {
  return showDialog(
    lose.length === 0 ? 'Files with lost data' : `Files that would be lost without ${listText(lose)}`,
    <FilesAtRisk lose={lose} />,
  );
}

function FilesAtRisk({ lose }: { readonly lose: readonly string[] }) {
  const files = useQuery('filesAtRisk', { lose: [...lose] });
  return (
    <>
      <CloseButton />
      <p class="muted">
        {countText(files.items.length, 'file')}
        {files.isDone ? '' : ' so far'}.{files.items.length > 200 && ' Showing the first 200.'}
      </p>
      <Table
        query={files}
        rows={files.items.slice(0, 200)}
        empty="Only old versions and the trash would be lost."
        columns={[
          { head: 'File', kind: 'main', cell: ({ path }) => <bdi>{path}</bdi> },
          { head: 'Size', kind: 'number', cell: ({ bytes }) => sizeText(bytes) },
        ]}
      />
    </>
  );
}
