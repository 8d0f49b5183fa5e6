// The overview: problems that need attention, space, and running jobs.

import type { ComponentChildren } from 'preact';
import { countText, durationText, numberText, sizeText } from '../../../base/words.ts';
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
      <h2>Needs you</h2>
      {needs.length === 0 ? (
        <p>
          Nothing. {countText(now.seeders.filter(({ state }) => state !== 'removed').length, 'disk')} and{' '}
          {countText(now.trackers.length, 'tracker')} are working.
        </p>
      ) : (
        needs.map(([text, button]) => (
          <div key={text} class="need">
            <span>{text}</span>
            {button}
          </div>
        ))
      )}
      <h2>Space</h2>
      {item === undefined ? (
        <Trouble failure={overview.failure} />
      ) : (
        <>
          <p>
            {sizeText(now.bytes)} in {numberText(now.inodes)} files and folders. There is room for{' '}
            {sizeText(item.freeBytes)} more.
            {item.historyBytes > 0 && ` Old versions and the trash take at least ${sizeText(item.historyBytes)}.`}
          </p>
          <progress
            class="space"
            aria-label="Space used"
            max={now.bytes + item.historyBytes + item.freeBytes}
            value={now.bytes + item.historyBytes}
          />
        </>
      )}
      <h2>Work</h2>
      <p>
        {chunks === 0
          ? 'No copy is waiting to be made.'
          : `${sizeText(bytes)} are being copied to other disks${remainingMs === undefined ? '' : `, about ${durationText(remainingMs)} left`}.`}
      </p>
      {item !== undefined && item.jobs.length > 0 && (
        <Table
          of={overview}
          rows={item.jobs.toReversed()}
          empty=""
          columns={[
            { head: 'Job', kind: 'main', cell: ({ about }) => <bdi>{about}</bdi> },
            { head: 'State', cell: stateText },
            {
              head: 'Begun',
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
      Show the machines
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
      'Some data has no copy left. Start every disk that you still have.',
      <Button key="files" does={() => showFilesAtRisk([])}>
        Which files?
      </Button>,
    ]);
  for (const { name, state, condition, wiped } of seeders) {
    if (wiped === true)
      needs.push([
        `${name} is running with an empty disk. If the disk was exchanged, replace the seeder. If it is only not mounted, mount it and restart the seeder.`,
        <Button key="replace" does={() => attempt(`${name} was not replaced`, () => askReplace(name))}>
          Replace {name}
        </Button>,
      ]);
    else if (state === 'suspect' || state === 'down')
      needs.push([`${name} does not answer. Start it, or give it up if its disk is dead.`, toMachines]);
    else if (state === 'maintenance') needs.push([`${name} was stopped. Start it again.`, toMachines]);
    else if (state === 'cordoned') needs.push([`${name} is in maintenance. End that when it is back.`, toMachines]);
    else if (condition === 'full') needs.push([`${name} is full.`, toAdd]);
    else if (condition === 'closed')
      needs.push([`${name} could not write to its disk. Check the disk, then restart it.`, toMachines]);
  }
  for (const { name, role } of trackers)
    if (role === 'unreachable')
      needs.push([`${name} does not answer. Start it, or replace it with “offshore tracker replace”.`, toMachines]);
  if (secret?.copy === 'unsaved')
    needs.push([
      'The cluster’s secret is not saved yet. Keep the output of “offshore secret show” in a safe place, then run “offshore secret check”.',
    ]);
  if (access !== 'closed')
    needs.push([
      'This cluster is open: all who reach it can read and change every file. “offshore secure” says how to close it.',
    ]);
  return needs;
}

function stateText({ state, done, total, startedMs, problem }: Job): string {
  if (state !== 'running' || done === 0 || total === 0) return problem === undefined ? state : `${state}: ${problem}`;
  return `${Math.floor((100 * done) / total)} %, about ${durationText(((Date.now() - startedMs) * (total - done)) / done)} left`;
}

function Steering({ job: { id, state } }: { readonly job: Job }) {
  const steer = (to: 'running' | 'paused' | 'cancelled') => () =>
    attempt('The job goes on as before', () => call('steerJob', { request: { job: id, to } }));
  return (
    <>
      <Button does={steer(state === 'paused' ? 'running' : 'paused')}>{state === 'paused' ? 'Go on' : 'Pause'}</Button>{' '}
      <Button does={steer('cancelled')}>Cancel</Button>
    </>
  );
}
