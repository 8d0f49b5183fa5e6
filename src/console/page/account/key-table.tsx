// The keys of one user, each with its scope, its last use, and a button to revoke it.

import { listText } from '../../../base/human-format.ts';
import { showConfirmation } from '../parts/dialog.tsx';
import { Icon } from '../parts/icon.tsx';
import { Button, Table } from '../parts/page.tsx';
import { Time } from '../parts/time.tsx';
import { call, type Item } from '../state/api.ts';
import { notice } from '../state/notice.ts';
import { currentUser } from '../state/session.ts';
import { useQuery } from '../state/use-query.ts';

type Key = Item<'keys'>[number];

/** Shows the logged-in user's keys if `user` is undefined. */
export function KeyTable({ user }: { readonly user: string | undefined }) {
  const keys = useQuery('keys', { user });
  return (
    <Table
      query={keys}
      rows={keys.item}
      empty="No devices or apps."
      columns={[
        {
          head: 'Name',
          kind: 'main',
          cell: ({ name, id, use }) => (
            <span class="named">
              <Icon name={/iPhone|iPad|Android|Phone/.test(name) ? 'phone' : use === 'browser' ? 'laptop' : 'key'} />
              <bdi>{name}</bdi>
              {id === currentUser.value?.key && <span class="pill">This browser</span>}
            </span>
          ),
        },
        { head: 'Access', cell: (key) => <bdi>{accessText(key)}</bdi> },
        { head: 'Last used', cell: ({ usedMs }) => <Time ms={usedMs} /> },
        { head: 'Expires', cell: ({ endsMs }) => <Time ms={endsMs} /> },
        {
          head: 'Actions',
          kind: 'actions',
          cell: (key) =>
            key.id !== currentUser.value?.key && <Button onClick={() => confirmRevoke(key)}>Revoke</Button>,
        },
      ]}
    />
  );
}

function accessText({ use, scopes }: Key): string {
  if (use === 'metrics') return 'Metrics only';
  return (
    scopes
      .map(({ path = 'Deleted folder', rights }) => `${path}${rights.includes('write') ? '' : ' (read only)'}`)
      .join(', ') || 'Full access'
  );
}

function confirmRevoke({ id, name }: Key): Promise<void> {
  const revoke = async (): Promise<void> => {
    const { made = [] } = await call('endKey', { id });
    const others = listText(made.map((key) => `“${key.name}”`));
    const warning = made.length === 0 ? '' : ` Keys that were created with it are still valid: ${others}.`;
    notice.value = { text: `Revoked the key “${name}”.${warning}`, isError: warning !== '' };
  };
  const text = 'This app or device will lose access. This cannot be undone. No files will be deleted.';
  return showConfirmation({ title: `Revoke “${name}”?`, text, label: 'Revoke key', run: revoke });
}
