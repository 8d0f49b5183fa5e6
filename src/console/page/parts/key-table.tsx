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
              {id === me.value?.key && <span class="soft"> (this browser)</span>}
            </>
          ),
        },
        { head: 'Opens', cell: (key) => <bdi>{opens(key)}</bdi> },
        { head: 'Last used', cell: ({ usedMs }) => <Time ms={usedMs} /> },
        { head: 'Ends', cell: ({ endsMs }) => <Time ms={endsMs} /> },
        {
          head: 'Actions',
          kind: 'actions',
          cell: (key) => key.id !== me.value?.key && <Button does={() => askEnd(key)}>End</Button>,
        },
      ]}
    />
  );
}

function opens({ use, scopes }: Key): string {
  if (use === 'metrics') return 'metrics';
  return (
    scopes
      .map(({ path = 'a deleted folder', rights }) => `${path}${rights.includes('write') ? '' : ' (to read)'}`)
      .join(', ') || 'everything'
  );
}

function askEnd({ id, name }: Key): Promise<void> {
  const end = async (): Promise<void> => {
    const { made = [] } = await call('endKey', { id });
    const others = listText(made.map((key) => `“${key.name}”`));
    const rest = made.length === 0 ? '' : ` The keys that it has created still work: ${others}.`;
    notice.value = { text: `Ended the key “${name}”.${rest}`, isTrouble: rest !== '' };
    closeDialog();
  };
  return showDialog(
    `End “${name}”`,
    <Form verb="End the key" does={end}>
      <p>The program or device with this key is locked out for good. The files stay.</p>
    </Form>,
  );
}
