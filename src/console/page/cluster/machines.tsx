// A box for each machine, with its disks and trackers. Selecting one simulates its loss.

import { useState } from 'preact/hooks';
import { durationText, sizeText } from '../../../base/human-format.ts';
import { Button, Loading, Page } from '../parts/page.tsx';
import type { Item } from '../state/api.ts';
import { status } from '../state/change-feed.ts';
import { href } from '../state/router.ts';
import { useQuery } from '../state/use-query.ts';
import { showDiskDialog } from './disk-dialog.tsx';
import { WhatIf } from './what-if.tsx';

type Seeder = Item<'seeders'>[number];

interface MachineNode {
  readonly name: string;
  readonly host: string;
  readonly zone?: string;
  readonly statusText: string;
  readonly isHealthy: boolean;
  readonly seeder?: Seeder | undefined;
}

export function Machines() {
  const clusterStatus = status.value;
  const rows = useQuery('seeders', {}, 2000).item;
  const [lost, setLost] = useState<readonly string[]>([]);
  if (clusterStatus === undefined)
    return (
      <Page title="Machines">
        <Loading />
      </Page>
    );
  const nodes: readonly MachineNode[] = [
    ...clusterStatus.seeders
      .filter(({ state }) => state !== 'removed')
      .map(({ name, url, zone, state, condition = 'open' }) => {
        const seeder = rows?.find((row) => row.name === name && row.state !== 'removed');
        return {
          name,
          host: new URL(url).hostname,
          zone,
          seeder,
          statusText: seeder === undefined ? state : diskStatusText(seeder),
          isHealthy: state === 'up' && seeder?.state !== 'wiped' && condition !== 'full' && condition !== 'closed',
        };
      }),
    ...clusterStatus.trackers.map(({ name, url, role }) => ({
      name,
      host: new URL(url).hostname,
      statusText: role === 'unreachable' ? 'not responding' : role === 'leader' ? 'leader' : 'follower',
      isHealthy: role !== 'unreachable',
    })),
  ];
  const hosts = [...new Set(nodes.map(({ host }) => host))];
  const checkbox = (names: readonly string[]) => {
    const isLost = names.every((name) => lost.includes(name));
    return (
      <input
        type="checkbox"
        checked={isLost}
        onChange={() => setLost([...lost.filter((name) => !names.includes(name)), ...(isLost ? [] : names)])}
      />
    );
  };
  return (
    <Page
      title="Machines"
      description="Select a machine or disk to see what would happen if it failed. This is only a simulation."
      actions={
        <a class="button" href={href('cluster', '/add')}>
          Add a machine
        </a>
      }
    >
      <div class="what-if" role="status">
        {lost.length > 0 && <WhatIf lose={lost} />}
      </div>
      <div class={hosts.length > 50 ? 'machines many' : 'machines'}>
        {hosts.map((host) => {
          const hostNodes = nodes
            .filter((node) => node.host === host)
            .sort((one, other) => one.name.localeCompare(other.name, 'en', { numeric: true }));
          const zones = [...new Set(hostNodes.flatMap(({ zone }) => (zone && zone !== 'default' ? [zone] : [])))];
          return (
            <fieldset key={host}>
              <legend>
                <label>
                  {checkbox(hostNodes.map(({ name }) => name))}
                  <strong>{host}</strong>
                  {zones.length === 1 && (
                    <span class="muted">
                      in <bdi>{zones[0]}</bdi>
                    </span>
                  )}
                </label>
              </legend>
              {hostNodes.map(({ name, statusText, isHealthy, seeder }) => (
                <div key={name} class={lost.includes(name) ? 'part is-lost' : 'part'}>
                  <label>
                    {checkbox([name])}
                    {name}
                  </label>
                  <span class={isHealthy ? 'muted' : 'warning'}>{statusText}</span>
                  {seeder !== undefined && (
                    <Button variant="quiet" label={`Change ${name}`} onClick={() => showDiskDialog(seeder)}>
                      Change
                    </Button>
                  )}
                </div>
              ))}
            </fieldset>
          );
        })}
      </div>
    </Page>
  );
}

function diskStatusText({ state, condition, usedBytes = 0, capacityBytes, wantedBytes = 0, silentMs }: Seeder): string {
  if (state === 'suspect' || state === 'down')
    return silentMs === undefined ? 'not responding' : `no response for ${durationText(silentMs)}`;
  if (state === 'maintenance') return 'stopped';
  if (state === 'wiped') return 'running with an empty disk';
  const notes = [
    state === 'up' ? '' : state === 'cordoned' ? 'in maintenance' : state,
    condition === 'full' ? 'full' : condition === 'closed' ? 'cannot write' : '',
    wantedBytes > 0 ? `${sizeText(wantedBytes)} left to copy` : '',
  ];
  return [`${sizeText(usedBytes)} of ${sizeText(capacityBytes)}`, ...notes.filter(Boolean)].join(', ');
}
