// The card of one machine: its health, its roles, and a capacity bar for each disk.

import type { ComponentChildren } from 'preact';
import { durationText, sizeText } from '../../../base/human-format.ts';
import { Icon } from '../parts/icon.tsx';
import { MenuButton } from '../parts/menu.tsx';
import { Button, Meter } from '../parts/page.tsx';
import { href } from '../state/router.ts';
import { diskActions, showReplaceDialog } from './disk-dialog.tsx';
import { machineActions } from './machine-dialog.tsx';
import type { DiskRow, MachineInfo } from './machine-list.ts';

/** With `checkbox`, which selects nodes for a simulated loss, the card also has its buttons. */
export function MachineCard({
  machine,
  checkbox,
}: {
  readonly machine: MachineInfo;
  readonly checkbox?: (label: string, nodes: readonly string[]) => ComponentChildren;
}) {
  const { name, host, trackers, disks, roles, health } = machine;
  const zones = new Set(disks.flatMap(({ zone }) => (zone === 'default' ? [] : [zone])));
  const notes = [...(host === name ? [] : [host]), ...zones];
  return (
    <section class="card machine">
      <div class="head">
        <span class="named">
          {checkbox?.(`Machine ${name}`, [...new Set([...trackers, ...disks].map((node) => node.name))]) ?? (
            <Icon name="machine" class="badge" />
          )}
          <span>
            <strong>{name}</strong>{' '}
            <small>
              <bdi>{notes.join(', ')}</bdi>
            </small>
          </span>
        </span>
        <span class={`pill is-${health === 'Healthy' ? 'good' : health === 'Offline' ? 'act' : 'look'}`}>{health}</span>
      </div>
      <p class="buttons">
        {roles.map((role) => (
          <span key={role} class="pill">
            {role}
          </span>
        ))}
      </p>
      {disks.map(({ name: disk, state, row, isHealthy }) => (
        <div key={disk} class="part">
          <span class="named">
            {checkbox?.(disk, [disk])}
            {disk}
          </span>
          <span class={isHealthy ? 'muted' : 'warning'}>{row === undefined ? state : diskStatusText(row)}</span>
          <Meter label={`Space used on ${disk}`} used={row?.usedBytes ?? 0} total={row?.capacityBytes ?? 0} />
          {checkbox && row && (
            <div class="buttons">
              <Button label={`Replace disk ${disk}`} onClick={() => showReplaceDialog(disk)}>
                Replace disk
              </Button>
              <MenuButton label={`More actions for ${disk}`} actions={() => diskActions(row)} />
            </div>
          )}
        </div>
      ))}
      {checkbox &&
        trackers.map(({ name: tracker, role, seat }) => (
          <div key={tracker} class="part">
            <span class="named">
              {checkbox(`Tracker ${tracker}`, [tracker])}
              {tracker === name ? 'Tracker' : tracker}
            </span>
            {role === 'unreachable' ? (
              <span class="warning">not responding</span>
            ) : (
              <span class="muted">
                {seat === 'learner' ? 'not voting yet' : role === 'leader' ? 'leader' : 'follower'}
              </span>
            )}
          </div>
        ))}
      {checkbox && host !== name && (
        <div class="buttons">
          {health === 'Offline' && (
            <a class="button" href={href('cluster', '/add', { name })}>
              Replace machine
            </a>
          )}
          <MenuButton label={`More actions for machine ${name}`} actions={() => machineActions(name)} />
        </div>
      )}
    </section>
  );
}

function diskStatusText({
  state,
  condition,
  usedBytes = 0,
  capacityBytes,
  wantedBytes = 0,
  silentMs,
}: DiskRow): string {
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
