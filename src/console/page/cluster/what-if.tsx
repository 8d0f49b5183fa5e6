// The effect of losing some nodes: immediately in bytes, and on request as a list of files.

import { countText, durationText, listText, sizeText } from '../../../base/words.ts';
import { Close, showDialog } from '../parts/dialog.tsx';
import { Button, Table, Trouble } from '../parts/page.tsx';
import type { Item } from '../state/api.ts';
import { useAnswer } from '../state/use-answer.ts';

export function WhatIf({ lose }: { readonly lose: readonly string[] }) {
  const { item, failure } = useAnswer('whatIf', { lose: [...lose] });
  if (item === undefined) return <Trouble failure={failure} />;
  const isBad = item.lostBytes > 0 || item.voters.lossesSurvived < 0;
  return (
    <p>
      <strong class={isBad ? 'act' : 'good'}>
        Without {listText(lose)}:{' '}
        {item.lostBytes > 0
          ? `${sizeText(item.lostBytes)} are lost.`
          : item.unknownBytes > 0
            ? `${sizeText(item.unknownBytes)} are still being checked; nothing else is lost.`
            : item.voters.left === 0
              ? 'the list of files is lost, unless you have a backup of it.'
              : 'no file is lost.'}
      </strong>{' '}
      {consequences(item)} {item.lostBytes > 0 && <Button does={() => showFilesAtRisk(lose)}>Which files?</Button>}
    </p>
  );
}

function consequences({ losses, lostBytes, voters, repair }: Item<'whatIf'>): string {
  const disks =
    losses === undefined || lostBytes > 0
      ? ''
      : losses === 0
        ? 'The loss of one more disk would lose files.'
        : `Files would survive the loss of ${countText(losses, 'more disk')}.`;
  const copies =
    repair.seedersNeeded > 0
      ? `To have all copies again, you would add ${countText(repair.seedersNeeded, 'disk')}.`
      : repair.bytes > 0 && repair.ms !== undefined
        ? `Making new copies takes about ${durationText(repair.ms)}.`
        : '';
  const trackers =
    voters.left === voters.of
      ? ''
      : voters.lossesSurvived < 0
        ? 'Too few trackers are left: no file opens until one is back.'
        : `The trackers go on, and survive ${voters.lossesSurvived === 0 ? 'no further loss' : countText(voters.lossesSurvived, 'more loss', 'more losses')}.`;
  return [disks, lostBytes > 0 ? '' : copies, trackers].filter(Boolean).join(' ');
}

/** Closing the dialog stops the walk through the tree. */
export function showFilesAtRisk(lose: readonly string[]): Promise<void> {
  return showDialog(
    lose.length === 0 ? 'Files without a copy' : `Lost without ${listText(lose)}`,
    <FilesAtRisk lose={lose} />,
  );
}

function FilesAtRisk({ lose }: { readonly lose: readonly string[] }) {
  const files = useAnswer('filesAtRisk', { lose: [...lose] });
  return (
    <>
      <Close />
      <p class="soft">
        {countText(files.items.length, 'file')}
        {files.isDone ? '' : ' so far'}.{files.items.length > 200 && ' These are the first 200.'}
      </p>
      <Table
        of={files}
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
