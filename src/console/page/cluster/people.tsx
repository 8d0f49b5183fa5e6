// The users with their groups, space and devices, and the S3 buckets. Operators can view them; administrators can change them.

import { sizeText } from '../../../base/human-format.ts';
import { KeyTable } from '../account/key-table.tsx';
import { showS3KeyDialog } from '../account/s3-key.tsx';
import { PersonLabel } from '../parts/avatar.tsx';
import { CloseButton, showConfirmation, showDialog } from '../parts/dialog.tsx';
import { FileIcon, Icon } from '../parts/icon.tsx';
import { type Actions, MenuButton } from '../parts/menu.tsx';
import { Button, Empty, Page, Table } from '../parts/page.tsx';
import { call } from '../state/api.ts';
import { attempt } from '../state/notice.ts';
import { accountNameOf, accounts, allPeople, displayNameOf, type Person } from '../state/people.ts';
import { href } from '../state/router.ts';
import { currentUser, mayAdminister } from '../state/session.ts';
import { useQuery } from '../state/use-query.ts';
import { showAddPersonDialog, showEditPersonDialog, showLoginLink, showRemovePersonDialog } from './person-dialogs.tsx';

export function People() {
  useUsageCount();
  if (currentUser.value?.key === undefined)
    return (
      <Page title="People">
        <Empty icon="person">An open cluster has no users.</Empty>
      </Page>
    );
  return (
    <Page
      title="People"
      actions={
        mayAdminister() && (
          <Button variant="primary" onClick={() => showAddPersonDialog('member')}>
            <Icon name="plus" />
            Invite a person
          </Button>
        )
      }
    >
      <Table
        query={{ isDone: accounts.value.users.length > 0 }}
        rows={allPeople()}
        icon="person"
        empty="No people yet."
        columns={[
          {
            head: 'Name',
            kind: 'main',
            cell: ({ name, state, displayName, role, recoveryCodesLeft }) => (
              <PersonLabel
                name={name}
                note={[
                  displayName && name,
                  role === 'admin' && 'administrator',
                  recoveryCodesLeft !== undefined && 'second factor',
                  state === 'off' && 'disabled',
                ]
                  .filter(Boolean)
                  .join(', ')}
              />
            ),
          },
          {
            head: 'Groups',
            cell: ({ groups }) =>
              groups.length > 0 && (
                <span>
                  {groups.map((group) => (
                    <span key={group} class="pill">
                      {group}
                    </span>
                  ))}
                </span>
              ),
          },
          { head: 'Space', cell: usageText },
          { head: 'Devices', kind: 'number', cell: ({ keys }) => keys },
          {
            head: 'Actions',
            kind: 'actions',
            cell: (person) =>
              mayAdminister() && (
                <>
                  <Button label={`Edit ${person.name}`} onClick={() => showEditPersonDialog(person)}>
                    Edit
                  </Button>{' '}
                  <MenuButton label={`More actions for ${person.name}`} actions={() => personActions(person)} />
                </>
              ),
          },
        ]}
      />
      <Buckets />
    </Page>
  );
}

/** The trackers count a user's files only once someone needs the total. */
export function useUsageCount(): void {
  useQuery('countUsage', allPeople().some(({ usedBytes }) => usedBytes === undefined) ? {} : undefined);
}

export function usageText({ usedBytes, quotaBytes }: Person): string {
  return usedBytes === undefined
    ? 'Not counted yet'
    : `${sizeText(usedBytes)}${quotaBytes === undefined ? '' : ` of ${sizeText(quotaBytes)}`}`;
}

function personActions(person: Person): Actions {
  const { name, state, hasPassword, issuer, recoveryCodesLeft } = person;
  const toggle = () =>
    attempt(`Could not update ${name}`, () =>
      call('changeUser', { change: { kind: 'state', name, state: state === 'on' ? 'off' : 'on' } }),
    );
  const reset = () =>
    showConfirmation({
      title: `Reset the login of ${name}?`,
      text: 'This removes the password, the second factor and the connection to the identity provider. Devices stay logged in.',
      label: 'Reset login',
      run: () => call('changeUser', { change: { kind: 'reset', name } }),
    });
  return [
    { text: 'New login link', icon: 'link', run: () => showLoginLink(name) },
    {
      text: 'Devices and apps',
      icon: 'phone',
      run: () =>
        showDialog(
          `Devices and apps of ${displayNameOf(name)}`,
          <>
            <KeyTable user={name} />
            <CloseButton />
          </>,
        ),
    },
    currentUser.value?.rank === 'root' && { text: 'New S3 key', icon: 'key', run: () => showS3KeyDialog(name) },
    (hasPassword === true || (issuer ?? recoveryCodesLeft) !== undefined) && {
      text: 'Reset login',
      icon: 'undo',
      run: reset,
    },
    { text: state === 'on' ? 'Disable' : 'Enable', icon: 'lock', run: toggle },
    { text: 'Remove', icon: 'trash', run: () => showRemovePersonDialog(person) },
  ];
}

function Buckets() {
  const { items, isDone } = useQuery('list', { path: '/s3', limit: 1000 });
  return (
    <>
      <h2>S3 buckets</h2>
      <Table
        query={{ isDone }}
        rows={items.filter(({ kind }) => kind === 'directory')}
        empty="No buckets yet. Programs create them with a person’s S3 key."
        columns={[
          {
            head: 'Bucket',
            kind: 'main',
            cell: ({ name }) => (
              <a class="named" href={href('browse', `/s3/${name}`)}>
                <FileIcon kind="folder" />
                <bdi>{name}</bdi>
              </a>
            ),
          },
          { head: 'Owner', cell: ({ uid }) => <bdi>{displayNameOf(accountNameOf(uid) ?? String(uid))}</bdi> },
          { head: 'Size', kind: 'number', cell: ({ bytes, children }) => children !== undefined && sizeText(bytes) },
        ]}
      />
    </>
  );
}
