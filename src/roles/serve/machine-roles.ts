// Derives the options of a machine's roles: their names, ports and data directories.

import { existsSync } from 'node:fs';
import type { NodeName } from '../../base/ids.ts';
import { publicUrlOf, toBaseUrl } from '../../config/core/address.ts';
import type { RoleOptions, TrackerOptions } from '../../config/core/role-options.ts';
import { isLocalUrl } from '../../model/access.ts';
import type { Disk } from './machine-directory.ts';
import { pendingRestoreOf } from './machine-restore.ts';
import type { ServeOptions } from './serve-options.ts';

export interface MachineLayout {
  readonly name: string;
  readonly home: string;
  readonly disks: readonly Disk[];
  readonly address: string;
  /** The trackers of the other machines. */
  readonly peers: TrackerOptions['peers'];
  readonly tracker: TrackerOptions['start'] | 'none';
}

export function machinePublicUrl({ address }: Pick<MachineLayout, 'address'>, options: ServeOptions): string {
  return publicUrlOf({ host: address, port: options['base-port'] + 200 }, options);
}

export function machineRoles(layout: MachineLayout, options: ServeOptions): readonly RoleOptions[] {
  const { home, disks, address, peers, tracker: start } = layout;
  const { capacity, certificate, domain } = options;
  const id = layout.name as NodeName;
  const at = (offset: number, host = address) => {
    const port = options['base-port'] + offset;
    return { listen: { host, port }, advertise: toBaseUrl({ host: address, port }) };
  };
  const own = { name: id, url: at(1).advertise };
  const trackers = [...(start === 'none' ? [] : [own]), ...peers].map(({ url }) => url);
  // People also come through a VPN, and a proxy or a shell on this machine uses 127.0.0.1.
  const publicHost =
    options.address !== undefined || isLocalUrl(own.url) || address.includes(':') ? address : '0.0.0.0';
  const frontend = { id, trackers, ...(certificate && { certificate }) };
  const restore =
    existsSync(pendingRestoreOf(home)) && ({ restore: pendingRestoreOf(home), restoredSeeders: 'lost' } as const);
  const membership =
    start === 'join'
      ? ({ start, peers, requestsSeat: true } as const)
      : ({ start: 'found', peers: [own], requiresSecret: true, expectedSeeders: disks.length, ...restore } as const);
  return [
    ...(start === 'none'
      ? []
      : [
          {
            role: 'tracker',
            options: {
              id,
              ...at(1, publicHost),
              ...membership,
              unlockFile: options['unlock-file'],
              data: `${home}/tracker`,
            },
          } as const,
        ]),
    ...disks.map(
      ({ directory, number }): RoleOptions => ({
        role: 'seeder',
        options: {
          id: `${id}-disk${number}` as NodeName,
          ...at(100 + number),
          trackers,
          data: `${directory}/seeder-${number}`,
          zone: 'default',
          host: id,
          ...(capacity !== undefined && { capacityBytes: capacity }),
        },
      }),
    ),
    {
      role: 'gateway',
      options: {
        ...frontend,
        ...at(200, publicHost),
        data: `${home}/gateway`,
        publicUrl: machinePublicUrl(layout, options),
      },
    },
    {
      role: 's3',
      options: { ...frontend, ...at(100, publicHost), data: `${home}/s3`, ...(domain !== undefined && { domain }) },
    },
  ];
}
