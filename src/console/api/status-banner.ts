// The status banner at the top of every page: whether the data is safe, and what to do. It is derived from the
// verdict of `status`, so the two never disagree.

import { hasNamesOnOneDisk } from '../../client/admin/usable-space.ts';
import { overdueStandbysOf } from '../../model/backup.ts';
import { sizeWarnings } from '../../model/cluster-size.ts';
import { domainText } from '../../model/domain.ts';
import { machineNameOf } from '../../model/machine-name.ts';
import type { ClusterStatus } from '../../protocol/status-api.ts';
import { countText, durationText, listText, sizeText } from '../../base/human-format.ts';
import { soleWritingDisk, wrongClocks, hasProblem } from '../../client/admin/node-problems.ts';

export interface HealthVerdict {
  readonly alarm: 'none' | 'look' | 'act';
  /** The word that `status` begins with, such as `OK` or `DEGRADED`. */
  readonly word: string;
  readonly text: string;
}

/** `isSingleCopy`: nothing has failed, but the failure of one disk would lose files. */
export type StatusBanner = Pick<HealthVerdict, 'alarm' | 'text'> & { readonly isSingleCopy?: true };

export const unreachableBanner: StatusBanner = {
  alarm: 'act',
  text: 'Files are unavailable because the trackers are not responding. No data has been lost. Start the trackers.',
};

export function statusBannerOf(status: ClusterStatus, verdict: HealthVerdict): StatusBanner {
  const banner = storageBannerOf(status, verdict);
  const text = [
    ...machineProblemTexts(status),
    overdueBackupText(status) ?? [],
    overdueStandbyTexts(status),
    domainProblemText(status) ?? [],
    sizeWarnings(status),
  ]
    .flat()
    .join(' ');
  if (text === '') return banner;
  return banner.alarm === 'none' ? { alarm: 'look', text } : { ...banner, text: `${banner.text} ${text}` };
}

function machineProblemTexts(status: ClusterStatus): readonly string[] {
  const sole = soleWritingDisk(status);
  return [
    ...(sole === undefined ? [] : [`New files are stored with one copy, on ${sole}.`]),
    ...[...wrongClocks(status).keys()].map((name) => `The clock of ${name} is wrong. Set it.`),
    ...status.trackers.flatMap(({ name, disk, stalled }) => {
      if (disk === 'low' || disk === 'critical')
        return `The first disk of ${name} is nearly full. Free some space on it.`;
      return stalled ? `${name} does not follow the others. Stop it, and choose Replace on the Machines page.` : [];
    }),
  ];
}

export function overdueBackupText({ backups = [], restoring, leader }: ClusterStatus): string | undefined {
  const texts = backups
    .filter(({ isOverdue }) => isOverdue)
    .map(
      ({ name, completeAgeMs }) =>
        `The backup “${name}” ${completeAgeMs === undefined ? 'has not been completed yet' : `is ${durationText(completeAgeMs)} old`}.`,
    );
  return texts.length === 0 || restoring || leader === undefined
    ? undefined
    : `${texts.join(' ')} The Backups page shows why.`;
}

function overdueStandbyTexts({ backups }: ClusterStatus): readonly string[] {
  return overdueStandbysOf(backups).map(
    ({ name, provedAgeMs }) =>
      `The standby “${name}” has not proved for ${durationText(provedAgeMs)} that it can take over. Check that machine. If it is gone, run “offshore backup forget-standby ${name}”.`,
  );
}

function domainProblemText({ domain }: ClusterStatus): string | undefined {
  return domain?.needsAttention ? `The domain ${domain.name} needs attention: ${domainText(domain)}.` : undefined;
}

function storageBannerOf(status: ClusterStatus, verdict: HealthVerdict): StatusBanner {
  const isSmall = isHealthySmallCluster(status, verdict);
  if (hasNamesOnOneDisk(status) && (verdict.alarm === 'none' || isSmall))
    return {
      alarm: 'none',
      text: 'Files have several copies, but their names are only on the first disk.',
      isSingleCopy: true,
    };
  if (isSmall && status.seeders.length === 1)
    return { alarm: 'none', text: 'Every file has only one copy, because there is one disk.', isSingleCopy: true };
  if (isSmall) return { alarm: 'none', text: 'Every file has two copies, because there are two disks.' };
  const { alarm, text } = mainBanner(status, verdict);
  // The verdict may mention this in addition to a more or less severe condition.
  if (!verdict.text.includes('cannot be stored') || text.includes('cannot be stored')) return { alarm, text };
  const subject = verdict.text.includes('New files cannot be stored') ? 'New files' : 'In some folders, new files';
  return { alarm, text: `${text} ${subject} cannot be stored.` };
}

/** Users see only trouble that affects their work. `verdict` is undefined if no tracker responds. */
export function userBannerOf(verdict: HealthVerdict | undefined): StatusBanner {
  const texts: Readonly<Record<string, string>> = {
    'NO LEADER': 'Storage is offline. Nothing is lost.',
    'NOT ALL READABLE': 'Some files are not available right now. Nothing is lost.',
    RESTORING: 'Files are being restored from a backup. Some are not available yet.',
    'DATA LOST': 'Some files are damaged. Contact your administrator.',
    FULL: 'Storage is full. Delete files, or contact your administrator.',
  };
  const text = texts[verdict?.word ?? 'NO LEADER'];
  if (text !== undefined) return { alarm: 'act', text };
  const isReadOnly = verdict?.alarm === 'act' || verdict?.text.includes('cannot be stored');
  return isReadOnly
    ? { alarm: 'act', text: 'New files cannot be stored right now. Nothing is lost.' }
    : { alarm: 'none', text: 'All files are available.' };
}

/** Whether all nodes work, and files lack copies only because the cluster has just one or two disks. */
export function isHealthySmallCluster(status: ClusterStatus, { alarm, text }: HealthVerdict): boolean {
  const { seeders, trackers, classes } = status;
  return (
    alarm !== 'act' &&
    !text.includes('cannot be stored') &&
    (seeders.length === 1 || seeders.length === 2) &&
    seeders.every(({ state, condition, wiped }) => state === 'up' && condition !== 'closed' && wiped !== true) &&
    !trackers.some(hasProblem) &&
    wrongClocks(status).size === 0 &&
    classes.every(({ survival }) =>
      survival.every(
        ({ state, losses, bytes }) =>
          bytes === 0 || state === 'unknown' || (state === 'readable' && losses >= seeders.length - 1),
      ),
    )
  );
}

function mainBanner(status: ClusterStatus, { alarm, word, text }: HealthVerdict): StatusBanner {
  const rows = status.classes.flatMap(({ survival }) => survival).filter(({ bytes }) => bytes > 0);
  const sizeOf = (subset: typeof rows): string => sizeText(subset.reduce((sum, { bytes }) => sum + bytes, 0));
  const readable = rows.filter(({ state }) => state === 'readable');
  const losses = Math.min(...readable.map((row) => row.losses));
  const seeders = status.seeders
    .filter(({ state, wiped }) => ['suspect', 'down', 'maintenance'].includes(state) && wiped !== true)
    .map(({ name }) => name);
  const trackers = status.trackers.filter(({ role }) => role === 'unreachable').map(({ name }) => name);
  const wipedSeeders = status.seeders.filter(({ wiped }) => wiped === true).map(({ name }) => name);
  const failing = status.seeders
    .filter(({ name, condition, wiped }) => condition === 'closed' && wiped !== true && !seeders.includes(name))
    .map(({ name }) => name);
  const advise = (names: readonly string[], singular: string, plural: string): string =>
    names.length === 0 ? '' : ` ${listText(names.toSorted())} ${names.length === 1 ? singular : plural}.`;
  // The disks of `serve` cannot be started separately.
  const trackerOf = (disk: string) => status.trackers.find(({ name }) => name !== disk && name === machineNameOf(disk));
  const failedDisks = seeders.filter((disk) => (trackerOf(disk)?.role ?? 'unreachable') !== 'unreachable');
  const stopped = new Set([...seeders.filter((name) => trackerOf(name) === undefined), ...trackers]);
  const advice =
    advise([...stopped], 'is not responding. Start it', 'are not responding. Start them') +
    advise(
      failedDisks,
      'is not responding. Check the disk, or replace it on the Machines page',
      'are not responding. Check the disks, or replace them on the Machines page',
    ) +
    advise(
      wipedSeeders,
      'has an empty disk. Choose Replace disk on the Machines page',
      'have empty disks. Choose Replace disk on the Machines page',
    ) +
    advise(failing, 'cannot write. Check its disk', 'cannot write. Check their disks');
  const { remainingMs } = status.repair;
  const repair = remainingMs === undefined ? '' : ` Repair is in progress, about ${durationText(remainingMs)} left.`;
  const banner = (message: string, level = alarm): StatusBanner => ({ alarm: level, text: message });
  switch (word) {
    case 'OK':
      if (readable.length === 0) return banner('All files are safe.');
      return banner(
        losses === 0
          ? 'All files are available, but some have only one copy.'
          : `All files are safe, even if ${losses === 1 ? 'a disk fails' : `${losses} disks fail`}.`,
      );
    case 'CHECKING':
      return banner(`Files are available.${advice === '' ? ' The disks are still being verified.' : advice}`);
    case 'DEGRADED': {
      if (status.classes.every(({ belowClass }) => belowClass === 0))
        return banner(`All files are safe.${advice === '' ? ` However, ${text.replace(/^.*but /, '')}.` : advice}`);
      const nextSteps =
        advice + repair === '' && machineProblemTexts(status).length === 0
          ? ' If repair does not start soon, add more disks.'
          : advice + repair;
      if (losses === 0)
        return banner(
          `If one more disk fails, ${sizeOf(readable.filter((row) => row.losses === 0))} could be lost.${nextSteps} Do not shut down any machines.`,
          'act',
        );
      return banner(
        `All files are available${readable.length === 0 ? '' : `, but ${sizeOf(readable.filter((row) => row.losses === losses))} of data has too few copies`}.${nextSteps}`,
      );
    }
    case 'NOT ALL READABLE':
      return banner(
        `${sizeOf(rows.filter(({ state }) => state === 'unreadable'))} of data is currently unavailable. No data has been lost.${advice}`,
      );
    case 'NO LEADER':
      if (2 * trackers.length < status.trackers.length)
        return banner('The trackers are electing a leader, which takes a few seconds. No data has been lost.', 'look');
      return banner(
        `Files are unavailable because ${trackers.length} of ${countText(status.trackers.length, 'tracker')} ${trackers.length === 1 ? 'is' : 'are'} not responding. No data has been lost. Start ${listText(trackers)}. If that is impossible, run “offshore status” on a machine that is left.`,
      );
    case 'DATA LOST':
      return banner(
        `${sizeOf(rows.filter(({ state }) => state === 'lost'))} of data has no remaining copies. ${status.backups?.length ? 'To recover it from the backup, run “offshore backup refill”.' : 'It may still be recoverable from a disk that was removed.'}`,
      );
    case 'RESTORING':
      return banner('Files are being restored from a backup. If that has stopped, run “offshore backup refill”.');
    case 'FULL':
      return banner('The disks are full, so new files cannot be stored. Delete files, or add a disk.');
    default:
      return banner(`New files cannot be stored.${advice === '' ? ' Add a disk.' : advice}`);
  }
}
