// The folders that the user's devices sync, as each device has last reported them.

import { minute } from '../../../base/limits/measures.ts';
import { syncLimits } from '../../../base/limits/sync.ts';
import { folderStateTexts } from '../../../model/synced-folder.ts';
import { Card, Table } from '../parts/page.tsx';
import { Time } from '../parts/time.tsx';
import { useQuery } from '../state/use-query.ts';

export function SyncedFoldersCard() {
  const keys = useQuery('keys', { user: undefined }, minute);
  const rows = keys.item?.flatMap(({ name: device, synced }) => {
    const isSilent = Date.now() - (synced?.wallMs ?? 0) > 2 * syncLimits.reportMsMax;
    return synced?.folders.map((folder) => ({ ...folder, device, isSilent })) ?? [];
  });
  return (
    <Card title="Synced folders" description="To sync a folder, run “offshore folder add” on the computer.">
      <Table
        query={keys}
        rows={rows}
        empty="No device syncs a folder."
        columns={[
          {
            head: 'Folder',
            kind: 'main',
            cell: ({ local, remote }) => (
              <span>
                <bdi>{local}</bdi> ⇄ <bdi>{remote}</bdi>
              </span>
            ),
          },
          { head: 'Device', cell: ({ device }) => <bdi>{device}</bdi> },
          {
            head: 'State',
            cell: ({ state, isSilent }) => (isSilent && state !== 'paused' ? 'offline' : folderStateTexts[state]),
          },
          { head: 'Last up to date', cell: ({ upToDateMs }) => <Time ms={upToDateMs} /> },
        ]}
      />
    </Card>
  );
}
