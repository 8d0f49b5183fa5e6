// The overview: problems that need attention, space, and running jobs.

import type { ComponentChildren } from 'preact';
import { countText, durationText, sizeText } from '../../../base/human-format.ts';
import { Button, Loading, Page, Table, ErrorMessage } from '../parts/page.tsx';
import { Time } from '../parts/time.tsx';
import { call, type Item } from '../state/api.ts';
import { status } from '../state/change-feed.ts';
import { attempt } from '../state/notice.ts';
import { href } from '../state/router.ts';
import { useQuery } from '../state/use-query.ts';
import { showReplaceDialog } from './disk-dialog.tsx';
import { showFilesAtRisk } from './what-if.tsx';

type Status = NonNullable<typeof status.value>;
type Job = Item<'overview'>['jobs'][number];

export function Overview() {
  const clusterStatus = status.value;
  const overview = useQuery('overview', {}, 3000);
  const { item } = overview;
  if (clusterStatus === undefined)
    return (
      <Page title="Overview">
        <Loading />
      </Page>
    );
  const problems = problemsOf(clusterStatus);
  const { chunks, bytes, remainingMs } = clusterStatus.repair;
  return (
    <Page title="Overview">
      <h2>Needs attention</h2>
      {problems.length === 0 ? (
        <p>
          No problems. {countText(clusterStatus.seeders.filter(({ state }) => state !== 'removed').length, 'disk')} and{' '}
          {countText(clusterStatus.trackers.length, 'tracker')} are running.
        </p>
      ) : (
        problems.map(([text, button]) => (
          <div key={text} class="problem">
            <span>{text}</span>
            {button}
          </div>
        ))
      )}
      <h2>Storage</h2>
      {item === undefined ? (
        <ErrorMessage failure={overview.failure} />
      ) : (
        <>
          <p>
            {sizeText(clusterStatus.bytes)} used by {countText(clusterStatus.inodes, 'item')},{' '}
            {sizeText(item.freeBytes)} available.
            {item.historyBytes > 0 && ` Old versions and the trash use at least ${sizeText(item.historyBytes)}.`}
          </p>
          <progress
            class="space"
            aria-label="Storage used"
            max={clusterStatus.bytes + item.historyBytes + item.freeBytes}
            value={clusterStatus.bytes + item.historyBytes}
          />
        </>
      )}
      <h2>Background tasks</h2>
      <p>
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
    </Page>
  );
}

function problemsOf({
  seeders,
  trackers,
  classes,
  secret,
  access,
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
  if (classes.some(({ survival }) => survival.some(({ state, bytes }) => state === 'lost' && bytes > 0)))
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
        <Button key="replace" onClick={() => attempt(`Could not replace ${name}`, () => showReplaceDialog(name))}>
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
      problems.push([
        `${name} is not responding. Start it, or replace it with “offshore tracker replace”.`,
        machinesLink,
      ]);
  if (secret?.copy === 'unsaved')
    problems.push([
      'The cluster secret has not been backed up. Store the output of “offshore secret show” in a safe place, then run “offshore secret check”.',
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
