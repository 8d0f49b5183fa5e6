// The overview: problems that need attention, space, and running jobs.

import type { ComponentChildren } from 'preact';
import { countText, durationText, sizeText } from '../../../base/words.ts';
import { Button, Loading, Page, Table, Trouble } from '../parts/page.tsx';
import { Time } from '../parts/time.tsx';
import { call, type Item } from '../state/api.ts';
import { status } from '../state/news.ts';
import { attempt } from '../state/notice.ts';
import { href } from '../state/place.ts';
import { useAnswer } from '../state/use-answer.ts';
import { askReplace } from './disk-dialog.tsx';
import { showFilesAtRisk } from './what-if.tsx';

type Status = NonNullable<typeof status.value>;
type Job = Item<'overview'>['jobs'][number];

export function Overview() {
  const now = status.value;
  const overview = useAnswer('overview', {}, 3000);
  const { item } = overview;
  if (now === undefined)
    return (
      <Page title="Overview">
        <Loading />
      </Page>
    );
  const needs = needsOf(now);
  const { chunks, bytes, remainingMs } = now.repair;
  return (
    <Page title="Overview">
      <h2>Needs attention</h2>
      {needs.length === 0 ? (
        <p>
          No problems. {countText(now.seeders.filter(({ state }) => state !== 'removed').length, 'disk')} and{' '}
          {countText(now.trackers.length, 'tracker')} are running.
        </p>
      ) : (
        needs.map(([text, button]) => (
          <div key={text} class="problem">
            <span>{text}</span>
            {button}
          </div>
        ))
      )}
      <h2>Storage</h2>
      {item === undefined ? (
        <Trouble failure={overview.failure} />
      ) : (
        <>
          <p>
            {sizeText(now.bytes)} used by {countText(now.inodes, 'item')}, {sizeText(item.freeBytes)} available.
            {item.historyBytes > 0 && ` Old versions and the trash use at least ${sizeText(item.historyBytes)}.`}
          </p>
          <progress
            class="space"
            aria-label="Storage used"
            max={now.bytes + item.historyBytes + item.freeBytes}
            value={now.bytes + item.historyBytes}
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
          of={overview}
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
              cell: (job) => (job.state === 'running' || job.state === 'paused') && <Steering job={job} />,
            },
          ]}
        />
      )}
    </Page>
  );
}

function needsOf({
  seeders,
  trackers,
  classes,
  secret,
  access,
}: Status): readonly (readonly [string, ComponentChildren?])[] {
  const toMachines = (
    <a class="button" href={href('cluster', '/machines')}>
      View machines
    </a>
  );
  const toAdd = (
    <a class="button" href={href('cluster', '/add')}>
      Add a disk
    </a>
  );
  const needs: (readonly [string, ComponentChildren?])[] = [];
  if (classes.some(({ survival }) => survival.some(({ state, bytes }) => state === 'lost' && bytes > 0)))
    needs.push([
      'Some data has no remaining copies. Bring all available disks back online.',
      <Button key="files" does={() => showFilesAtRisk([])}>
        Show affected files
      </Button>,
    ]);
  for (const { name, state, condition, wiped } of seeders) {
    if (wiped === true)
      needs.push([
        `${name} is running with an empty disk. If the disk was swapped, replace the seeder. If the disk is not mounted, mount it and restart the seeder.`,
        <Button key="replace" does={() => attempt(`Could not replace ${name}`, () => askReplace(name))}>
          Replace {name}
        </Button>,
      ]);
    else if (state === 'suspect' || state === 'down')
      needs.push([`${name} is not responding. Start it, or remove it if its disk has failed.`, toMachines]);
    else if (state === 'maintenance') needs.push([`${name} was stopped. Start it again.`, toMachines]);
    else if (state === 'cordoned')
      needs.push([`${name} is in maintenance. Return it to service when the work is complete.`, toMachines]);
    else if (condition === 'full') needs.push([`${name} is full.`, toAdd]);
    else if (condition === 'closed')
      needs.push([`${name} could not write to its disk. Check the disk, then restart the seeder.`, toMachines]);
  }
  for (const { name, role } of trackers)
    if (role === 'unreachable')
      needs.push([`${name} is not responding. Start it, or replace it with “offshore tracker replace”.`, toMachines]);
  if (secret?.copy === 'unsaved')
    needs.push([
      'The cluster secret has not been backed up. Store the output of “offshore secret show” in a safe place, then run “offshore secret check”.',
    ]);
  if (access !== 'closed')
    needs.push([
      'This cluster is open: anyone who can connect can read and modify every file. Run “offshore secure” to see how to require authentication.',
    ]);
  return needs;
}

function stateText({ state, done, total, startedMs, problem }: Job): string {
  if (state !== 'running' || done === 0 || total === 0) return problem === undefined ? state : `${state}: ${problem}`;
  return `${Math.floor((100 * done) / total)}%, about ${durationText(((Date.now() - startedMs) * (total - done)) / done)} left`;
}

function Steering({ job: { id, state } }: { readonly job: Job }) {
  const steer = (to: 'running' | 'paused' | 'cancelled') => () =>
    attempt('Could not update the job', () => call('steerJob', { request: { job: id, to } }));
  return (
    <>
      <Button does={steer(state === 'paused' ? 'running' : 'paused')}>{state === 'paused' ? 'Resume' : 'Pause'}</Button>{' '}
      <Button does={steer('cancelled')}>Cancel</Button>
    </>
  );
}
