// Groups the cluster's nodes into machines, by their addresses.

import { machineNameOf } from '../../../model/machine-name.ts';
import type { Item } from '../state/api.ts';
import { status } from '../state/change-feed.ts';
import { currentUser } from '../state/session.ts';
import { useQuery } from '../state/use-query.ts';

type Status = NonNullable<typeof status.value>;
export type DiskRow = Item<'seeders'>[number];

export interface MachineInfo {
  readonly name: string;
  readonly host: string;
  readonly trackers: Status['trackers'];
  /** `row` is absent while there is no leader. */
  readonly disks: readonly (Status['seeders'][number] & {
    readonly row: DiskRow | undefined;
    readonly isHealthy: boolean;
  })[];
  readonly roles: readonly string[];
  readonly health: 'Healthy' | 'Needs attention' | 'Offline';
}

export function useMachines(): readonly MachineInfo[] {
  const rows = useQuery('seeders', {}, 2000).item;
  const nodes = useQuery('nodes', currentUser.value?.key === undefined ? undefined : {}, 10_000).item?.filter(
    ({ state, url }) => state !== 'removed' && url !== '',
  );
  const { trackers = [], seeders = [] } = status.value ?? {};
  const disks = seeders
    .filter(({ state }) => state !== 'removed')
    .sort((one, other) => one.name.localeCompare(other.name, 'en', { numeric: true }))
    .map((seeder) => ({
      ...seeder,
      row: rows?.find(({ name, state }) => name === seeder.name && state !== 'removed'),
      isHealthy:
        seeder.state === 'up' && seeder.wiped !== true && seeder.condition !== 'full' && seeder.condition !== 'closed',
    }));
  const served = new Set(disks.flatMap(({ name }) => (machineNameOf(name) === name ? [] : [machineNameOf(name)])));
  const machineOf = ({ name, url }: { readonly name: string; readonly url: string }): string =>
    served.has(machineNameOf(name)) ? machineNameOf(name) : new URL(url).hostname;
  const hosts = new Map([...disks, ...trackers].map((node) => [machineOf(node), new URL(node.url).hostname]));
  return [...hosts].map(([name, host]) => {
    const own = {
      trackers: trackers.filter((each) => machineOf(each) === name),
      disks: disks.filter((each) => machineOf(each) === name),
    };
    const has = (role: string): boolean =>
      nodes?.some((node) => node.role === role && machineOf(node) === name) === true;
    const roles = [own.trackers.length > 0 && 'Tracker', has('gateway') && 'Console', has('s3') && 'S3'].filter(
      (role) => role !== false,
    );
    const responding = [
      ...own.trackers.map(({ role }) => role !== 'unreachable'),
      ...own.disks.map(({ state }) => !['suspect', 'down', 'maintenance'].includes(state)),
    ];
    const isHealthy = responding.every(Boolean) && own.disks.every((disk) => disk.isHealthy);
    return {
      name,
      host,
      ...own,
      roles,
      health: isHealthy ? 'Healthy' : responding.some(Boolean) ? 'Needs attention' : 'Offline',
    };
  });
}
