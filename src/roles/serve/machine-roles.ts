// Derives the options of a machine's roles: their names, ports and data directories.

import { existsSync } from 'node:fs';
import type { NodeName } from '../../base/ids.ts';
import { publicUrlOf, toBaseUrl } from '../../config/core/address.ts';
import type { RoleOptions, TrackerOptions } from '../../config/core/role-options.ts';
import { isLocalUrl } from '../../model/access.ts';
import { listedNameOf } from '../access/node-files.ts';
import { type Disk, seederDirectoryOf } from './machine-directory.ts';
import { pendingRestoreOf } from './machine-restore.ts';
import type { ServeOptions } from './serve-options.ts';

export interface MachineLayout {
  readonly name: string;
  readonly home: string;
  readonly disks: readonly Disk[];
  readonly address: string;
  /** The trackers of the other machines. */
  readonly peers: TrackerOptions['peers'];
  /** Those of them that have shown their keys at these addresses. */
  readonly found?: TrackerOptions['peers'];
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
  const trackers = [...(start === 'none' ? [] : [own]), ...peers].flatMap(({ url }) => url || []);
  // A node learns its new name from the cluster, so one that was off during a rename starts once more with the old one.
  const idOf = (data: string, usual: string): NodeName => (listedNameOf(data) ?? usual) as NodeName;
  // People also come through a VPN, and a proxy or a shell on this machine uses 127.0.0.1.
  const publicHost =
    options.address !== undefined || isLocalUrl(own.url) || address.includes(':') ? address : '0.0.0.0';
  const frontend = { id, trackers, ...(certificate && { certificate }) };
  const restore =
    existsSync(pendingRestoreOf(home)) && ({ restore: pendingRestoreOf(home), restoredSeeders: 'lost' } as const);
  // The CA for devices covers only a name that links have when it is created, which may be before the gateway has joined.
  const named = domain === undefined ? [] : [{ name: 'gateway', value: machinePublicUrl(layout, options) } as const];
  const membership =
    start === 'join'
      ? ({ start, peers, requestsSeat: true } as const)
      : ({
          start: 'found',
          peers: [own],
          requiresSecret: true,
          expectedSeeders: disks.length,
          settings: [{ name: 'degraded-writes', value: 'on' }, ...named],
          ...restore,
        } as const);
  return [
    ...(start === 'none'
      ? []
      : [
          {
            role: 'tracker',
            options: {
              id: idOf(`${home}/tracker`, id),
              found: layout.found ?? [],
              nameCopyDirectories: disks.map(seederDirectoryOf),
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
          id: idOf(seederDirectoryOf({ directory, number }), `${id}-disk${number}`),
          ...at(100 + number),
          trackers,
          data: seederDirectoryOf({ directory, number }),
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
      options: {
        ...frontend,
        id: idOf(`${home}/s3`, id),
        ...at(100, publicHost),
        data: `${home}/s3`,
        ...(domain !== undefined && { domain }),
      },
    },
  ];
}
