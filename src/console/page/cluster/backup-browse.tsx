// `/cluster/backups?name=…`: the points of one backup by date, the folders of a point, and the user's restores.

import { countText, sizeText } from '../../../base/human-format.ts';
import { systemPath } from '../../../model/console.ts';
import type { BackupEntry, BackupPath, RestoreStatus } from '../../api/backup-browser.ts';
import { kindOf } from '../files/kinds.ts';
import { Form, showConfirmation } from '../parts/dialog.tsx';
import { Field } from '../parts/fields.tsx';
import { FileIcon, Icon } from '../parts/icon.tsx';
import { Button, Card, Page, Table } from '../parts/page.tsx';
import { exactText, Time } from '../parts/time.tsx';
import { call } from '../state/api.ts';
import { attempt } from '../state/notice.ts';
import { childPath, href, nameOf, navigate, parentOf, route } from '../state/router.ts';
import { currentUser } from '../state/session.ts';
import { useQuery } from '../state/use-query.ts';

export function browseHref(name: string, query: Readonly<Record<string, string | number>> = {}): string {
  const texts = Object.entries(query).map(([key, value]) => [key, String(value)]);
  return href('cluster', '/backups', { name, ...Object.fromEntries(texts) });
}

export function BackupBrowse({ name }: { readonly name: string }) {
  const { query } = route.value;
  return query.has('point') ? (
    <Folder name={name} point={Number(query.get('point'))} path={query.get('path') ?? '/'} />
  ) : (
    <Points name={name} />
  );
}

function Points({ name }: { readonly name: string }) {
  const { query } = route.value;
  const day = query.get('day') ?? '';
  const from = query.has('from')
    ? ({ kind: 'number', number: Number(query.get('from')) } as const)
    : ({ kind: 'time', wallMs: Date.parse(`${day}T23:59:59.999`) } as const);
  const points = useQuery('backupPoints', { name, ...((query.has('from') || day !== '') && { from }) });
  const older = points.item?.older;
  return (
    <>
      <Crumbs links={[]} />
      <Page title={name} description="Select a time to see the files as they were backed up.">
        <Restores />
        <Form
          isInline
          submitLabel="Show"
          onSubmit={async (field) => navigate(browseHref(name, { day: field('day') }), 'replace')}
        >
          <div class="fields">
            <Field label="On or before" name="day" type="date" value={day} isOptional />
          </div>
        </Form>
        <Table
          query={points}
          rows={points.item?.points}
          icon="clock"
          empty={day === '' ? 'Nothing has been backed up here yet.' : 'There is no backup from this day or earlier.'}
          columns={[
            {
              head: 'Time',
              kind: 'main',
              cell: ({ number, wallMs }) => (
                <a class="named" href={browseHref(name, { point: number })}>
                  <Icon name="clock" class="badge" />
                  <span>{exactText(wallMs)}</span>
                </a>
              ),
            },
            {
              head: 'State',
              cell: ({ missingBytes }) => (missingBytes === 0 ? 'Complete' : `${sizeText(missingBytes)} missing`),
            },
          ]}
        />
        {older !== undefined && <More to={browseHref(name, { from: older })} text="Older" />}
      </Page>
    </>
  );
}

function Folder({ name, point, path }: BackupPath) {
  const after = route.value.query.get('after');
  const folder = useQuery('backupFolder', { name, point, path, ...(after !== null && { after }) });
  const { item } = folder;
  const hrefOf = (each: string): string => browseHref(name, { point, path: each });
  const parents: string[] = [];
  for (let each = path; each.lastIndexOf('/') >= 0 && each !== '/'; each = parentOf(each))
    parents.unshift(parentOf(each));
  const entryName = (entry: BackupEntry) => (
    <>
      <FileIcon kind={kindOf(entry)} />
      <bdi>{entry.name}</bdi>
    </>
  );
  return (
    <>
      <Crumbs links={[[browseHref(name), name], ...parents.map((each) => [hrefOf(each), nameOf(each)] as const)]} />
      <Page
        title={nameOf(path)}
        description={
          item === undefined
            ? !folder.isDone && 'Opening a large backup can take several minutes.'
            : `As backed up on ${exactText(item.point.wallMs)}.${currentUser.value?.rank === 'root' ? '' : ' You can open what you were allowed to read then.'}`
        }
        actions={
          path !== '/' &&
          item !== undefined && (
            <Button variant="primary" onClick={() => confirmRestore({ name, point, path })}>
              Restore this folder
            </Button>
          )
        }
      >
        <Restores />
        {item !== undefined && item.point.missingBytes > 0 && (
          <p class="callout is-look">
            <Icon name="warning" />
            <span>This backup is incomplete, so some files may fail to restore.</span>
          </p>
        )}
        <Table
          query={folder}
          rows={item?.entries.filter((entry) => childPath(path, entry.name) !== systemPath)}
          icon="folder"
          empty="This folder was empty."
          columns={[
            {
              head: 'Name',
              kind: 'main',
              cell: (entry) =>
                entry.kind === 'directory' ? (
                  <a class="named" href={hrefOf(childPath(path, entry.name))}>
                    {entryName(entry)}
                  </a>
                ) : (
                  <span class="named">{entryName(entry)}</span>
                ),
            },
            { head: 'Modified', cell: ({ mtimeMs }) => <Time ms={mtimeMs} /> },
            { head: 'Size', kind: 'number', cell: ({ kind, bytes }) => (kind === 'file' ? sizeText(bytes) : '') },
            {
              head: 'Actions',
              kind: 'actions',
              cell: (entry) => (
                <Button
                  label={`Restore ${entry.name}`}
                  onClick={() => confirmRestore({ name, point, path: childPath(path, entry.name) })}
                >
                  Restore
                </Button>
              ),
            },
          ]}
        />
        {item?.hasMore && (
          <More to={browseHref(name, { point, path, after: item.entries.at(-1)?.name ?? '' })} text="Next page" />
        )}
      </Page>
    </>
  );
}

function confirmRestore(source: BackupPath): Promise<void> {
  return showConfirmation({
    title: `Restore “${nameOf(source.path)}”?`,
    text: 'It returns to its original folder. Nothing is overwritten: if the name is taken, “(restored)” is added to it. You can close this page while it runs.',
    label: 'Restore',
    run: () => call('restoreFromBackup', source).then(() => scrollTo(0, 0)),
  });
}

export function Restores() {
  const restores = useQuery('backupRestores', {}, 1500).item ?? [];
  return (
    <div role="status">
      {restores.length > 0 && (
        <Card title="Your restores">
          {restores.slice(0, 3).map((restore) => (
            <Restore key={restore.id} {...restore} />
          ))}
        </Card>
      )}
    </div>
  );
}

function Restore({ id, path, state, to, files, bytes, failed, problems }: RestoreStatus) {
  const isGood = state === 'done' && failed === 0;
  const verbs = { running: 'Restoring', done: 'Restored', stopped: 'Stopped restoring', failed: 'Could not restore' };
  const stop = () => attempt('Could not stop the restore', () => call('stopRestore', { id }));
  return (
    <>
      <p class={state === 'running' || isGood ? 'callout' : 'callout is-look'}>
        <Icon name={state === 'running' ? 'clock' : isGood ? 'check' : 'warning'} />
        <span class="location">
          {verbs[state]} “<bdi>{nameOf(path)}</bdi>”
          {to !== undefined && to !== path && (
            <>
              {' '}
              as “<bdi>{nameOf(to)}</bdi>”
            </>
          )}
          <span aria-hidden={state === 'running'}>
            : {countText(files, 'file')}, {sizeText(bytes)}
            {failed > 0 && `; ${failed} failed`}.
          </span>
        </span>
        {state === 'running' && <Button onClick={stop}>Stop</Button>}
        {to !== undefined && (
          <a class="button" href={href('browse', to)}>
            Open
          </a>
        )}
      </p>
      {problems.map((text) => (
        <p key={text} class="muted location">
          {text}
        </p>
      ))}
    </>
  );
}

function Crumbs({ links }: { readonly links: readonly (readonly [string, string])[] }) {
  return (
    <nav class="crumbs" aria-label="Breadcrumb">
      <a href={href('cluster', '/backups')}>Backups</a>
      {links.map(([to, text]) => (
        <a key={to} href={to}>
          <bdi>{text}</bdi>
        </a>
      ))}
    </nav>
  );
}

function More({ to, text }: { readonly to: string; readonly text: string }) {
  return (
    <p>
      <a class="button" href={to}>
        {text}
      </a>
    </p>
  );
}
