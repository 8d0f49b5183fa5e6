// Why a change of a seeder is refused, in words for the person who asked: what stands against it, and what to do next.

import { OffshoreError } from '../../base/errors.ts';
import { limits, second } from '../../base/limits.ts';
import { countText } from '../../base/human-format.ts';
import type { Job } from '../../model/job.ts';
import type { ClassLayout, SeederInfo } from '../../model/layout.ts';
import { machineNameOf } from '../../model/machine-name.ts';
import { formatStorageClass, fromClassCode } from '../../model/storage-class.ts';
import type { Risk } from './core/seeder-plan.ts';

/** `depends`: so many lists name it; `answers`: it is there, with its data. */
export function refuseNeeded({ name }: SeederInfo, why: number | 'answers'): OffshoreError {
  if (why === 'answers') {
    const noticedS = limits.suspectMs / second;
    return new OffshoreError('busy', { seeder: name, hint: `To remove it safely: offshore seeder drain ${name}. If you have just stopped it, try again in ${noticedS} seconds.` }, {
      message: `${name} is running and has its data, so there is nothing to replace`,
    });
  }
  return new OffshoreError('busy', { seeder: name, hint: `Drain it first: offshore seeder drain ${name}. If its disk is lost: offshore seeder replace ${name}` }, {
    message: `${name} still holds data for ${countText(why, 'partition')}`,
  });
}

/** Without it there are too few seeders for lists as long as the class needs. */
export function refuseStuck({ name }: SeederInfo, classes: readonly ClassLayout[], level: number): OffshoreError {
  const named = classes.map(({ classCode }) => formatStorageClass(fromClassCode(classCode))).join(', ');
  const machine = machineNameOf(name);
  const add = machine === name ? 'Add a seeder first: start one with --role=seeder, an empty disk and, in a closed cluster, an invitation.' : 'Add a disk or a machine first.';
  const shrink = level < 6 ? 'To keep fewer copies instead, first run: offshore config set format-level 6'
    : `To keep fewer copies instead, use --force${machine === name ? '' : `, or retire the whole machine: offshore machine remove ${machine}`}`;
  const hasShards = classes.some(({ classCode }) => fromClassCode(classCode).kind === 'ec');
  return new OffshoreError('unsafe-change', { seeder: name, hint: hasShards ? add : `${add} ${shrink}` }, {
    message: `Without ${name} there would be too few seeders with free space for ${named}`,
  });
}

export function refuseFull({ name }: SeederInfo, full: readonly SeederInfo[]): OffshoreError {
  const names = full.map((each) => each.name);
  return new OffshoreError('unsafe-change', { seeder: name, full: names, hint: 'Add a seeder or remove files first. Use --force to proceed anyway.' }, {
    message: `The data on ${name} does not fit on the other seeders: ${names.join(', ')} would be too full`,
  });
}

export function refuseDraining({ name }: SeederInfo, job: Job): OffshoreError {
  return new OffshoreError('busy', { seeder: name, hint: `To cancel the drain: offshore jobs cancel ${job.id}` }, { message: `${name} is being drained (job ${job.id}, ${job.state})` });
}

/** Something could not be read without it, as far as anybody knows. */
export function refuseRisky({ name }: SeederInfo, how: 'away' | 'lost', risk: Risk): OffshoreError {
  const partitions = risk.rows.filter(({ losses }) => losses < 0).reduce((sum, row) => sum + row.partitions, 0);
  return how === 'away'
    ? new OffshoreError('unsafe-change', { seeder: name, hint: 'Wait until offshore status reports that the data is safe. Use --force to proceed anyway.' }, { message: `Without ${name}, ${countText(partitions, 'partition')} would be unreadable` })
    : new OffshoreError('unsafe-change', { seeder: name, hint: `Start the seeders that are down, and try again in a moment: they may have the data. Use --force to accept the loss of any data stored only on ${name}.` }, {
      message: `No other seeder is known to have a complete copy of ${countText(partitions, 'partition')}`,
    });
}

/**
 * Another machine comes under the name of a seeder that runs. `copy`: with its identity as well, from a disk that was copied. The code is the one
 * that seeders of the first release know: they say why, and go on asking.
 */
export function refuseSecond({ name, url }: SeederInfo, second: { readonly url: string; readonly disk: 'own' | 'copy' }): OffshoreError {
  const hint = second.disk === 'own'
    ? `The seeder at ${second.url} must have a unique name: start it with a different --id.`
    : `The disk of the seeder at ${second.url} is a copy of ${name}'s disk: start it with an empty directory and a different --id.`;
  return new OffshoreError('wiped-seeder', { name, url: second.url, hint }, { message: `${name} is already running at ${url}` });
}

/** The data that the cluster knows under this name is not on its disk, and no other seeder of that name runs. */
export function refuseEmptied({ name, url }: SeederInfo, askingUrl: string): OffshoreError {
  const other = askingUrl === url ? '' : `, if the seeder at ${askingUrl} replaces the one at ${url}. Otherwise, start it with a different name (--id)`;
  return new OffshoreError('wiped-seeder', { name, hint: `Run offshore seeder replace ${name}${other}` });
}
