// The users and their keys. Operators can view them; root can invite and disable users.

import { useState } from 'preact/hooks';
import { countText } from '../../../base/human-format.ts';
import { CopyLink, CopyText } from '../parts/copy-text.tsx';
import { CloseButton, closeDialog, Field, Form, showDialog } from '../parts/dialog.tsx';
import { KeyTable } from '../parts/key-table.tsx';
import { Button, Page, Table } from '../parts/page.tsx';
import { timeText } from '../parts/time.tsx';
import { call, type Item } from '../state/api.ts';
import { attempt, notice } from '../state/notice.ts';
import { loginUrl } from '../state/router.ts';
import { currentUser } from '../state/session.ts';
import { useQuery } from '../state/use-query.ts';

type User = Item<'users'>['users'][number];

const groupsLabel = 'Groups, separated by spaces. Members of “operators” can manage the cluster.';
const splitGroups = (text: string): string[] => text.split(/[\s,]+/).filter(Boolean);

export function Users() {
  const users = useQuery('users', {});
  const [selectedUser, setSelectedUser] = useState(currentUser.value?.name);
  const isRoot = currentUser.value?.rank === 'root';
  if (currentUser.value?.key === undefined)
    return (
      <Page title="Users and keys">
        <p class="empty">An open cluster has no users.</p>
      </Page>
    );
  return (
    <Page
      title="Users and keys"
      actions={
        isRoot && (
          <Button variant="primary" onClick={showAddUserDialog}>
            Add user
          </Button>
        )
      }
    >
      <Table
        query={users}
        rows={users.item?.users.filter(({ name }) => name !== 'nobody')}
        empty="No users."
        columns={[
          {
            head: 'Name',
            kind: 'main',
            cell: ({ name, state }) => (
              <>
                {name}
                {state === 'off' && <span class="warning"> (disabled)</span>}
              </>
            ),
          },
          { head: 'Groups', cell: ({ groups, name }) => groups.filter((group) => group !== name).join(', ') || 'None' },
          {
            head: 'Keys',
            cell: ({ name, keys }) =>
              isRoot ? (
                <Button variant="quiet" onClick={() => setSelectedUser(name)}>
                  {countText(keys, 'key')}
                  <span class="sr-only"> for {name}</span>
                </Button>
              ) : (
                countText(keys, 'key')
              ),
          },
          { head: 'Actions', kind: 'actions', cell: (user) => isRoot && user.uid !== 0 && <Actions user={user} /> },
        ]}
      />
      <h2>Keys for {selectedUser}</h2>
      <KeyTable user={selectedUser} />
    </Page>
  );
}

function Actions({ user: { name, state, groups } }: { readonly user: User }) {
  const toggleEnabled = () =>
    attempt(`Could not update ${name}`, () =>
      call('changeUser', { change: { kind: 'state', name, state: state === 'on' ? 'off' : 'on' } }),
    );
  const saveGroups = (text: string): Promise<void> =>
    call('changeUser', { change: { kind: 'groups', name, groups: splitGroups(text) } }).then(closeDialog);
  const form = (
    <Form submitLabel="Save" onSubmit={(field) => saveGroups(field('groups'))}>
      <Field label={groupsLabel} name="groups" value={groups.filter((group) => group !== name).join(' ')} isOptional />
    </Form>
  );
  return (
    <>
      <Button onClick={() => attempt('Could not create a login link', () => invite(name))}>New login link</Button>{' '}
      <Button onClick={() => showDialog(`Edit groups for ${name}`, form)}>Edit groups</Button>{' '}
      <Button onClick={toggleEnabled}>{state === 'on' ? 'Disable' : 'Enable'}</Button>
    </>
  );
}

function showAddUserDialog(): Promise<void> {
  const add = async (field: (name: string) => string): Promise<void> => {
    const name = field('name').toLowerCase();
    const { note, warning } = await call('changeUser', {
      change: { kind: 'add', name, groups: splitGroups(field('groups')) },
    });
    closeDialog();
    const message = warning ?? note;
    if (message !== undefined) notice.value = { text: message, isError: warning !== undefined };
    await attempt(`${name} was added, but has no login link yet`, () => invite(name));
  };
  return showDialog(
    'Add user',
    <Form submitLabel="Add user" onSubmit={add}>
      <Field label="Name" name="name" />
      <Field label={groupsLabel} name="groups" isOptional />
    </Form>,
  );
}

async function invite(name: string): Promise<void> {
  const { code, invitation, endsMs } = await call('invite', { role: 'user', name });
  void showDialog(
    `Login link for ${name}`,
    <>
      <p>
        Share this link only with {name}. It can be used once, and is valid until {timeText(endsMs)}.
      </p>
      <CopyLink url={loginUrl(code)} />
      <details>
        <summary>Log in from a terminal instead</summary>
        <CopyText label="Paste this into “offshore login”" text={invitation} />
      </details>
      <CloseButton />
    </>,
  );
}
