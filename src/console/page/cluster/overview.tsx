// The overview: problems that need attention, machines, space, and running jobs.

import type { ComponentChildren } from 'preact';
import { countText, durationText, sizeText } from '../../../base/human-format.ts';
import { encryptionText } from '../../../model/encryption.ts';
import { PersonLabel } from '../parts/avatar.tsx';
import { Icon } from '../parts/icon.tsx';
import { Button, Card, ErrorMessage, Loading, Meter, Page, Table } from '../parts/page.tsx';
import { Time } from '../parts/time.tsx';
import { call, type Item } from '../state/api.ts';
import { status, statusBanner } from '../state/change-feed.ts';
import { attempt } from '../state/notice.ts';
import { allPeople } from '../state/people.ts';
import { href } from '../state/router.ts';
import { mayAdminister } from '../state/session.ts';
import { useQuery } from '../state/use-query.ts';
import { BackupSummary } from './backups.tsx';
import { showReplaceDialog } from './disk-dialog.tsx';
import { MachineCard } from './machine-card.tsx';
import { useMachines } from './machine-list.ts';
import { usageText, useUsageCount } from './people.tsx';
import { showFilesAtRisk } from './what-if.tsx';

type Status = NonNullable<typeof status.value>;
type Job = Item<'overview'>['jobs'][number];

export function Overview() {
  const clusterStatus = status.value;
  const overview = useQuery('overview', {}, 3000);
  const { item } = overview;
  const machines = useMachines();
  const banner = statusBanner.value;
  if (clusterStatus === undefined)
    return (
      <Page title="Overview">
        <Loading />
      </Page>
    );
  const problems = problemsOf(clusterStatus);
  const { chunks, bytes, remainingMs } = clusterStatus.repair;
  const level =
    banner?.alarm === 'act'
      ? 'act'
      : banner?.alarm === 'look' || problems.length > 0 || banner?.isSingleCopy
        ? 'look'
        : 'good';
  const usedBytes = clusterStatus.bytes + (item?.historyBytes ?? 0);
  return (
    <Page
      title="Overview"
      actions={
        mayAdminister() && (
          <a class="button" href={href('cluster', '/setup')}>
            Setup checklist
          </a>
        )
      }
    >
      <div class="cards halves">
        <section class="card health">
          <Icon name={level === 'good' ? 'shield' : 'warning'} class={`badge is-${level}`} />
          <div>
            <h2>
              {level === 'good'
                ? 'Healthy'
                : problems.length === 0 && banner?.isSingleCopy
                  ? 'Not protected'
                  : 'Needs attention'}
            </h2>
            <p class="muted">
              {banner?.alarm === 'none' && banner.text} {countText(machines.length, 'machine')},{' '}
              {countText(machines.flatMap(({ disks }) => disks).length, 'disk')}.
            </p>
          </div>
        </section>
        <Card title={item === undefined ? 'Storage' : `${sizeText(item.freeBytes)} available`}>
          {item === undefined ? (
            <ErrorMessage failure={overview.failure} />
          ) : (
            <>
              <Meter label="Storage used" used={usedBytes} total={usedBytes + item.freeBytes} />
              <p class="muted">
                {sizeText(clusterStatus.bytes)} used by {countText(clusterStatus.inodes, 'item')}.
                {item.historyBytes > 0 && ` Old versions and the trash use at least ${sizeText(item.historyBytes)}.`}
              </p>
            </>
          )}
        </Card>
      </div>
      {problems.map(([text, button]) => (
        <p key={text} class="callout is-look">
          <Icon name="warning" />
          <span>{text}</span>
          {button}
        </p>
      ))}
      <div class="cards">
        {machines.map((machine) => (
          <MachineCard key={machine.name} machine={machine} />
        ))}
      </div>
      {clusterStatus.backups !== undefined && (
        <Card
          title="Backups"
          description={clusterStatus.backups.length === 0 && 'There is no copy outside the building.'}
          actions={
            mayAdminister() && (
              <a class="button" href={href('cluster', '/backups')}>
                {clusterStatus.backups.length === 0 ? 'Set up a backup' : 'Details'}
              </a>
            )
          }
        >
          {clusterStatus.backups.map((health) => (
            <BackupSummary key={health.name} health={health} />
          ))}
        </Card>
      )}
      <Card title="Encryption" description={encryptionText(clusterStatus.encryption)}>
        {clusterStatus.encryption?.notes.map((note) => (
          <p key={note}>{note}</p>
        ))}
      </Card>
      {allPeople().length > 0 && <SpaceByPerson totalBytes={usedBytes + (item?.freeBytes ?? 0)} />}
      <Card title="Background tasks">
        <p class="muted">
          {chunks === 0
            ? 'No repairs are pending.'
            : `Copying ${sizeText(bytes)} to other disks${remainingMs === undefined ? '' : `, about ${durationText(remainingMs)} left`}.`}
        </p>
        {item !== undefined && item.jobs.length > 0 && (
          <Table
            query={overview}
            rows={item.jobs.toReversed()}
            empty=""
            columns={[
              { head: 'Job', kind: 'main', cell: ({ about }) => <bdi>{about}</bdi> },
              { head: 'Status', cell: stateText },
              {
                head: 'Started',
                cell: ({ startedMs, user }) => (
                  <span>
                    <Time ms={startedMs} /> by {user}
                  </span>
                ),
              },
              {
                head: 'Actions',
                kind: 'actions',
                cell: (job) => (job.state === 'running' || job.state === 'paused') && <JobControls job={job} />,
              },
            ]}
          />
        )}
      </Card>
    </Page>
  );
}

function SpaceByPerson({ totalBytes }: { readonly totalBytes: number }) {
  useUsageCount();
  const largest = allPeople()
    .toSorted((one, other) => (other.usedBytes ?? 0) - (one.usedBytes ?? 0))
    .slice(0, 10);
  return (
    <Card title="Space by person">
      <ul class="rows usage">
        {largest.map((person) => (
          <li key={person.name}>
            <PersonLabel name={person.name} />
            <Meter
              label={`Space used by ${person.name}`}
              used={person.usedBytes ?? 0}
              total={person.quotaBytes ?? totalBytes}
            />
            <span class="muted">{usageText(person)}</span>
          </li>
        ))}
      </ul>
    </Card>
  );
}

function problemsOf({
  seeders,
  trackers,
  classes,
  secret,
  access,
  restoring,
}: Status): readonly (readonly [string, ComponentChildren?])[] {
  const machinesLink = (
    <a class="button" href={href('cluster', '/machines')}>
      View machines
    </a>
  );
  const addDiskLink = (
    <a class="button" href={href('cluster', '/add')}>
      Add a disk
    </a>
  );
  const problems: (readonly [string, ComponentChildren?])[] = [];
  if (!restoring && classes.some(({ survival }) => survival.some(({ state, bytes }) => state === 'lost' && bytes > 0)))
    problems.push([
      'Some data has no remaining copies. Bring all available disks back online.',
      <Button key="files" onClick={() => showFilesAtRisk([])}>
        Show affected files
      </Button>,
    ]);
  for (const { name, state, condition, wiped } of seeders) {
    if (wiped === true)
      problems.push([
        `${name} is running with an empty disk. If the disk was swapped, replace the seeder. If the disk is not mounted, mount it and restart the seeder.`,
        <Button key="replace" onClick={() => showReplaceDialog(name)}>
          Replace {name}
        </Button>,
      ]);
    else if (state === 'suspect' || state === 'down')
      problems.push([`${name} is not responding. Start it, or remove it if its disk has failed.`, machinesLink]);
    else if (state === 'maintenance') problems.push([`${name} was stopped. Start it again.`, machinesLink]);
    else if (state === 'cordoned')
      problems.push([`${name} is in maintenance. Return it to service when the work is complete.`, machinesLink]);
    else if (condition === 'full') problems.push([`${name} is full.`, addDiskLink]);
    else if (condition === 'closed')
      problems.push([`${name} could not write to its disk. Check the disk, then restart the seeder.`, machinesLink]);
  }
  for (const { name, role } of trackers)
    if (role === 'unreachable')
      problems.push([`${name} is not responding. Start it, or replace it if it has failed.`, machinesLink]);
  if (secret?.copy === 'unsaved')
    problems.push([
      'The cluster secret has not been saved. You need it to log in as root, and to restore a backup.',
      <a key="secret" class="button" href={href('cluster', '/setup')}>
        Save the secret
      </a>,
    ]);
  if (access !== 'closed')
    problems.push([
      'This cluster is open: anyone who can connect can read and modify every file. Run “offshore secure” to see how to require authentication.',
    ]);
  return problems;
}

function stateText({ state, done, total, startedMs, problem }: Job): string {
  if (state !== 'running' || done === 0 || total === 0) return problem === undefined ? state : `${state}: ${problem}`;
  return `${Math.floor((100 * done) / total)}%, about ${durationText(((Date.now() - startedMs) * (total - done)) / done)} left`;
}

function JobControls({ job: { id, state } }: { readonly job: Job }) {
  const setJobState = (to: 'running' | 'paused' | 'cancelled') => () =>
    attempt('Could not update the job', () => call('steerJob', { request: { job: id, to } }));
  return (
    <>
      <Button onClick={setJobState(state === 'paused' ? 'running' : 'paused')}>
        {state === 'paused' ? 'Resume' : 'Pause'}
      </Button>{' '}
      <Button onClick={setJobState('cancelled')}>Cancel</Button>
    </>
  );
}
