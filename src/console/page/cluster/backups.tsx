// `/cluster/backups`: the off-site targets with their age, and the folders that backups skip.

import { durationText, sizeText } from '../../../base/human-format.ts';
import { backupAgeText, type BackupHealth, riskTexts } from '../../../model/backup.ts';
import { standbyText } from '../../../model/standby.ts';
import { showConfirmation } from '../parts/dialog.tsx';
import { Icon } from '../parts/icon.tsx';
import { Button, Card, Empty, ErrorMessage, Page, Table } from '../parts/page.tsx';
import { call, type CallParams, type Item } from '../state/api.ts';
import { attempt } from '../state/notice.ts';
import { href, route } from '../state/router.ts';
import { status } from '../state/change-feed.ts';
import { useQuery } from '../state/use-query.ts';
import { BackupBrowse, browseHref, Restores } from './backup-browse.tsx';
import { showAddBackupDialog, showEditBackupDialog, showSkipDialog } from './backup-dialogs.tsx';

type Target = Item<'backups'>['targets'][number];

const change = (request: CallParams<'changeBackups'>['change']) =>
  attempt('Could not update the backup', () => call('changeBackups', { change: request }));

export function Backups() {
  const name = route.value.query.get('name');
  return name === null ? <Targets /> : <BackupBrowse name={name} />;
}

function Targets() {
  const { item, failure } = useQuery('backups', {}, 3000);
  const isSecretSaved = status.value?.secret?.copy !== 'unsaved';
  const names = item?.targets.map(({ settings }) => settings.name) ?? [];
  return (
    <Page
      title="Backups"
      description="An encrypted copy outside the building. Your saved secret restores it, even if every machine is gone."
      actions={
        <Button
          variant="primary"
          isDisabled={!isSecretSaved || item === undefined}
          onClick={() => showAddBackupDialog(names)}
        >
          <Icon name="plus" /> Add a backup
        </Button>
      }
    >
      <ErrorMessage failure={failure} />
      <Restores />
      {!isSecretSaved && (
        <p class="callout is-look">
          <Icon name="warning" />
          <span>Save the cluster secret first. A backup cannot be read without it.</span>
          <a class="button" href={href('cluster', '/setup')}>
            Save the secret
          </a>
        </p>
      )}
      {item?.targets.length === 0 && (
        <Empty icon="cloud">There is no backup yet. Use any S3 storage, a second OFFSHORE, or a USB disk.</Empty>
      )}
      {item?.targets.map((target) => (
        <TargetCard key={target.settings.name} target={target} nowMs={item.nowMs} />
      ))}
      {item !== undefined && (
        <Card
          title="Skipped folders"
          description="Files in these folders are not backed up."
          actions={<Button onClick={showSkipDialog}>Skip a folder</Button>}
        >
          {item.skipped.length > 0 && (
            <Table
              query={{ isDone: true }}
              rows={item.skipped}
              empty=""
              columns={[
                { head: 'Folder', kind: 'main', cell: (path) => <bdi>{path}</bdi> },
                {
                  head: 'Actions',
                  kind: 'actions',
                  cell: (path) => (
                    <Button label={`Include ${path}`} onClick={() => change({ kind: 'unskip', path })}>
                      Include
                    </Button>
                  ),
                },
              ]}
            />
          )}
        </Card>
      )}
    </Page>
  );
}

export function BackupSummary({ health }: { readonly health: BackupHealth }) {
  const isGood = !health.isOverdue && health.state === 'ok' && health.completeAgeMs !== undefined && !health.risks;
  return (
    <>
      <p class="named">
        <Icon name={isGood ? 'shield' : 'warning'} class={isGood ? 'success' : 'warning'} />
        <span>
          {health.name}
          {health.isOverdue && ' is overdue'}: {backupAgeText(health)}.{' '}
          {health.risks?.map((risk) => riskTexts[risk]).join(' ')}
        </span>
      </p>
      {health.standbys?.map((standby) => (
        <div key={standby.name}>
          <p class="named">
            <Icon name={standby.isOverdue ? 'warning' : 'shield'} class={standby.isOverdue ? 'warning' : 'success'} />
            <span>
              The standby {standby.name} {standby.isOverdue && 'is overdue: it '}
              {standbyText(standby)}.
            </span>
          </p>
        </div>
      ))}
    </>
  );
}

function TargetCard({
  target: { settings, report, health, notices },
  nowMs,
}: {
  readonly target: Target;
  readonly nowMs: number;
}) {
  const { name, url, machine, everyMs, state } = settings;
  const isActive = state === 'active';
  const isDue = (report.dueMs ?? 0) <= nowMs;
  const remove = () =>
    showConfirmation({
      title: `Remove “${name}”?`,
      text: 'Nothing new will be backed up there. The existing backup is not deleted.',
      label: 'Remove',
      run: () => call('changeBackups', { change: { kind: 'remove-target', name } }),
    });
  return (
    <Card
      title={name}
      description={
        <bdi class="location">
          {url}
          {machine !== undefined && ` on ${machine}`}
        </bdi>
      }
      actions={
        <>
          <a class="button" href={browseHref(name)} aria-label={`Browse ${name}`}>
            Browse
          </a>
          {isActive && (
            <Button isDisabled={isDue} onClick={() => change({ kind: 'report', name, report: { dueMs: nowMs } })}>
              {isDue ? 'Pending…' : 'Back up now'}
            </Button>
          )}
          <Button label={`Edit ${name}`} onClick={() => showEditBackupDialog(settings)}>
            Edit
          </Button>
          <Button
            onClick={() =>
              change({ kind: 'set-target', settings: { ...settings, state: isActive ? 'paused' : 'active' } })
            }
          >
            {isActive ? 'Pause' : 'Resume'}
          </Button>
          <Button label={`Remove ${name}`} onClick={remove}>
            Remove
          </Button>
        </>
      }
    >
      <BackupSummary health={health} />
      {notices.map((text) => (
        <p key={text} class="callout is-look">
          <span class="location">{text}</span>
        </p>
      ))}
      <p class="muted">
        {sizeText(report.storedBytes ?? 0)} stored. Changes are backed up every {durationText(everyMs)}.
      </p>
    </Card>
  );
}
