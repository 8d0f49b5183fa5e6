// `/shared`: the folders that others share with the user, and those that the user shares. Root sees all of them.

import { Form, showDialog } from '../parts/dialog.tsx';
import { Field } from '../parts/fields.tsx';
import { FileIcon, Icon } from '../parts/icon.tsx';
import { Button, type Column, Page, Table } from '../parts/page.tsx';
import { call, type Item } from '../state/api.ts';
import { attempt } from '../state/notice.ts';
import { displayNameOf, folderTitle, homeFolder } from '../state/people.ts';
import { childPath, href, nameOf } from '../state/router.ts';
import { currentUser } from '../state/session.ts';
import { useQuery } from '../state/use-query.ts';
import { levelTexts } from './members.tsx';
import { showShareDialog } from './share-dialog.tsx';

type SharedFolder = Item<'grants'>;

export function Shared() {
  const query = useQuery('grants', {});
  const me = currentUser.value;
  const all = query.items.toSorted((one, other) => nameOf(one.path).localeCompare(nameOf(other.path)));
  const own = all.filter(({ owner }) => me?.uid === 0 || owner === me?.name);
  const name: Column<SharedFolder> = {
    head: 'Name',
    kind: 'main',
    cell: ({ path }) => (
      <a class="named" href={href('browse', path)}>
        <FileIcon kind="folder" />
        <bdi>{nameOf(path)}</bdi>
      </a>
    ),
  };
  const owner: Column<SharedFolder> = { head: 'Owner', cell: (folder) => <bdi>{displayNameOf(folder.owner)}</bdi> };
  const members: Column<SharedFolder> = {
    head: 'Members',
    cell: ({ grants }) => <bdi>{grants.map((grant) => displayNameOf(grant.name)).join(', ')}</bdi>,
  };
  const manage: Column<SharedFolder> = {
    head: 'Actions',
    kind: 'actions',
    cell: ({ path }) => (
      <Button onClick={() => attempt('Could not open the folder', () => showMembers(path))}>Manage</Button>
    ),
  };
  return (
    <Page
      title={me?.uid === 0 ? 'Shared folders' : 'Shared with me'}
      actions={
        <>
          {me?.uid !== 0 && (
            <a class="button" href={href('browse')}>
              All files
            </a>
          )}
          <Button variant="primary" onClick={showNewTeamFolderDialog}>
            <Icon name="plus" />
            New team folder
          </Button>
        </>
      }
    >
      {me?.uid !== 0 && (
        <>
          <Table
            query={query}
            rows={all.filter((folder) => folder.level !== undefined && folder.owner !== me?.name)}
            icon="people"
            empty="Folders that others share with you appear here."
            columns={[
              name,
              owner,
              { head: 'Your access', cell: ({ level }) => level && <span class="pill">{levelTexts[level]}</span> },
            ]}
          />
          {own.length > 0 && <h2>Shared by me</h2>}
        </>
      )}
      {(me?.uid === 0 || own.length > 0) && (
        <Table
          query={query}
          rows={own}
          icon="people"
          empty="No folder is shared yet."
          columns={me?.uid === 0 ? [name, owner, members, manage] : [name, members, manage]}
        />
      )}
    </Page>
  );
}

async function showMembers(path: string): Promise<void> {
  void showShareDialog(path, await call('stat', { path }));
}

function showNewTeamFolderDialog(): Promise<void> {
  const create = async (name: string): Promise<void> => {
    await call('makeFolder', { folder: homeFolder(), name, isTeamFolder: true });
    await showMembers(childPath(homeFolder(), name));
  };
  return showDialog(
    'New team folder',
    <Form submitLabel="Create" onSubmit={(field) => create(field('name'))}>
      <p class="muted">It will be in {folderTitle(homeFolder())}. Only the people that you add next can open it.</p>
      <Field label="Name" name="name" />
    </Form>,
  );
}
