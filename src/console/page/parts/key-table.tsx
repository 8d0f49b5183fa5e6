// The keys of one user, each with its scope, its last use, and a button to revoke it.

import { listText } from '../../../base/words.ts';
import { call, type Item } from '../state/api.ts';
import { notice } from '../state/notice.ts';
import { me } from '../state/session.ts';
import { useAnswer } from '../state/use-answer.ts';
import { closeDialog, Form, showDialog } from './dialog.tsx';
import { Button, Table } from './page.tsx';
import { Time } from './time.tsx';

type Key = Item<'keys'>[number];

/** Shows the logged-in user's keys if `user` is undefined. */
export function KeyTable({ user }: { readonly user: string | undefined }) {
  const keys = useAnswer('keys', { user });
  return (
    <Table
      of={keys}
      rows={keys.item}
      empty="No keys."
      columns={[
        {
          head: 'Name',
          kind: 'main',
          cell: ({ name, id }) => (
            <>
              <bdi>{name}</bdi>
              {id === me.value?.key && <span class="muted"> (this browser)</span>}
            </>
          ),
        },
        { head: 'Access', cell: (key) => <bdi>{opens(key)}</bdi> },
        { head: 'Last used', cell: ({ usedMs }) => <Time ms={usedMs} /> },
        { head: 'Expires', cell: ({ endsMs }) => <Time ms={endsMs} /> },
        {
          head: 'Actions',
          kind: 'actions',
          cell: (key) => key.id !== me.value?.key && <Button does={() => askEnd(key)}>Revoke</Button>,
        },
      ]}
    />
  );
}

function opens({ use, scopes }: Key): string {
  if (use === 'metrics') return 'Metrics only';
  return (
    scopes
      .map(({ path = 'Deleted folder', rights }) => `${path}${rights.includes('write') ? '' : ' (read only)'}`)
      .join(', ') || 'Full access'
  );
}

function askEnd({ id, name }: Key): Promise<void> {
  const end = async (): Promise<void> => {
    const { made = [] } = await call('endKey', { id });
    const others = listText(made.map((key) => `“${key.name}”`));
    const rest = made.length === 0 ? '' : ` Keys that were created with it are still valid: ${others}.`;
    notice.value = { text: `Revoked the key “${name}”.${rest}`, isTrouble: rest !== '' };
    closeDialog();
  };
  return showDialog(
    `Revoke “${name}”?`,
    <Form verb="Revoke key" does={end}>
      <p>The app or device that uses this key will lose access. This cannot be undone. No files will be deleted.</p>
    </Form>,
  );
}
