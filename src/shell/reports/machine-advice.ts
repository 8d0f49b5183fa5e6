// What `status` says about whole machines, and the commands that put each problem right.

import { listText, durationText } from '../../base/human-format.ts';
import { limits } from '../../base/limits.ts';
import { hasProblem, soleWritingDisk, wrongClocks } from '../../client/admin/node-problems.ts';
import { machineNameOf } from '../../model/machine-name.ts';
import type { ClusterStatus } from '../../protocol/status-api.ts';
import { isWorking, isOnline } from './seeder-shortage.ts';

export interface MachineRow {
  readonly name: string;
  readonly address: string;
  readonly state: 'up' | 'degraded' | 'offline';
  readonly tracker?: 'leader' | 'voter' | 'learner';
  readonly disks: number;
  readonly disksUp: number;
  readonly freeBytes: number;
}

/** The machines of `serve`. Nodes that were placed by hand belong to none. */
export function machinesOf({ trackers, seeders }: Pick<ClusterStatus, 'trackers' | 'seeders'>): readonly MachineRow[] {
  const names = new Set(seeders.flatMap(({ name }) => (machineNameOf(name) === name ? [] : machineNameOf(name))));
  // A machine whose disks have all been removed still has its tracker.
  for (const { name } of names.size > 0 && seeders.every((each) => machineNameOf(each.name) !== each.name)
    ? trackers
    : [])
    names.add(name);
  return [...names].sort().map((name) => {
    const disks = seeders.filter((each) => machineNameOf(each.name) === name);
    const tracker = trackers.findLast((each) => each.name === name);
    const up = disks.filter((each) => isWorking(each) && each.wiped !== true);
    const isRunning =
      tracker === undefined ? disks.some((each) => isOnline(each) || each.wiped) : tracker.role !== 'unreachable';
    return {
      name,
      address: new URL(tracker?.url || disks[0]?.url || 'http://-').hostname,
      state: !isRunning ? 'offline' : up.length < disks.length || (tracker && hasProblem(tracker)) ? 'degraded' : 'up',
      ...(tracker && { tracker: tracker.role === 'leader' ? 'leader' : tracker.seat }),
      disks: disks.length,
      disksUp: up.length,
      freeBytes: up.reduce((sum, { freeBytes = 0 }) => sum + freeBytes, 0),
    };
  });
}

/** Each line names a problem, and then its remedies. Commands are in backquotes. */
export function adviceLines(status: ClusterStatus): readonly string[] {
  return status.leader === undefined ? leaderlessAdvice(status) : [...machineAdvice(status), ...clockAdvice(status)];
}

function leaderlessAdvice(status: ClusterStatus): readonly string[] {
  const voters = status.trackers.filter(({ seat }) => seat === 'voter');
  const absent = voters.filter(({ role }) => role === 'unreachable').map(({ name }) => name);
  // The tracker that has the most entries loses the least.
  const [survivor] = status.trackers
    .filter(({ role }) => role !== 'unreachable')
    .sort((left, right) => (right.commit ?? 0) - (left.commit ?? 0));
  if (survivor === undefined || 2 * absent.length < voters.length) return [];
  const lost = `If ${listText(absent)} will never return, stop`;
  if (machinesOf(status).length === 0) return [`${lost} ${survivor.name}, and start it once with --recover.`];
  return [
    `If ${listText(absent)} ${absent.length === 1 ? 'has a new address' : 'have new addresses'} and the network has no multicast, add \`--peer ${absent.map((name) => `${name}=IP`).join(',')}\` on ${survivor.name}.`,
    `${lost} OFFSHORE on ${survivor.name}, and run \`offshore serve --recover DIRECTORY…\` there (as a service: sudo offshore service add --recover DIRECTORY…).`,
  ];
}

function machineAdvice(status: ClusterStatus): readonly string[] {
  const machines = machinesOf(status);
  const isServed = (name: string): boolean => machines.some((each) => each.name === name);
  const offline = machines.filter(({ state }) => state === 'offline').map(({ name }) => name);
  const disks = status.seeders.filter(
    (each) => isServed(machineNameOf(each.name)) && !offline.includes(machineNameOf(each.name)),
  );
  const sole = soleWritingDisk(status);
  return [
    ...(sole === undefined ? [] : [`ONE COPY: new files are stored only on ${sole}, until another disk is back.`]),
    ...offline.map(
      (name) =>
        `${name} is not responding. Start it. If it will not return, run \`offshore machine replace ${name}\` for a new machine, or \`offshore machine remove ${name}\`.`,
    ),
    ...disks.flatMap(({ name, wiped, ...disk }) => {
      if (wiped)
        return `${name} is empty. If that is a new disk, run \`offshore seeder replace ${name}\`. Otherwise mount its disk, and restart OFFSHORE on ${machineNameOf(name)}.`;
      if (disk.condition === 'full')
        return `${name} is full. Free some space on it, also of other programs, or add a disk.`;
      if (isWorking({ name, ...disk })) return [];
      return disk.starting
        ? `${name} is still starting. Wait for it: a damaged index is rebuilt from the whole disk.`
        : `${name} is not working. Free some space if it is full, or mount its disk, and restart OFFSHORE on ${machineNameOf(name)}. If the disk has failed, mount an empty one and run the machine's setup command again, or run \`offshore seeder remove ${name} --lost\`.`;
    }),
    ...status.trackers.flatMap(({ name, disk, stalled, state, rolledBack }) => [
      ...(disk === 'low' || disk === 'critical'
        ? [`The disk with the names on ${name} is nearly full. Free some space on it, also of other programs.`]
        : []),
      ...((stalled && disk !== 'critical') || state === 'differs'
        ? [
            `The tracker on ${name} does not follow the others. ${isServed(name) ? `Stop OFFSHORE there, and run \`offshore machine replace ${name}\`. It keeps its disks.` : 'Replace it (offshore tracker --help).'}`,
          ]
        : []),
      ...(rolledBack
        ? [
            `${name} was put back to an earlier state, and has fetched what it had lost. Do not restore snapshots or images of a machine.`,
          ]
        : []),
    ]),
  ];
}

export function clockAdvice(status: ClusterStatus): readonly string[] {
  const { clock, leader } = status;
  const lines = [...wrongClocks(status)].map(([name, aheadMs]) => {
    const confirm = clock?.doubted && name === leader ? ' If it is right, run `offshore clock confirm`.' : '';
    return `CLOCK: the clock of ${name} is ${durationText(Math.abs(aheadMs))} ${aheadMs > 0 ? 'ahead of' : 'behind'} the cluster's time. Set it.${confirm}`;
  });
  if (clock === undefined || clock.doubted || clock.leapMs < 2 * limits.clockTrustMs) return lines;
  return [
    ...lines,
    `CLOCK: the clock of ${leader} has advanced by ${durationText(clock.leapMs)} at once. For a day, that lifts no lock and deletes nothing. If the clock is right, you may run \`offshore clock confirm\`.`,
  ];
}
