// How safe the data is, in words for somebody who was woken up: one headline that says whether anything is lost, and what each class
// survives now. Everything comes from what seeders proved; what is not known is called so.

import { assert } from '../../base/assert.ts';
import { second } from '../../base/limits.ts';
import { hasProblem, wrongClocks } from '../../client/admin/node-problems.ts';
import { backupAgeText, type BackupHealth, riskTexts } from '../../model/backup.ts';
import { standbyText } from '../../model/standby.ts';
import { parseStorageClass } from '../../model/storage-class.ts';
import { lossesPromised, type Survival } from '../../model/survival.ts';
import type { ClassHealth, ClusterStatus, RepairQueue } from '../../protocol/status-api.ts';
import { counted, formatDuration, formatSize, toTable } from '../core/format.ts';
import { exitStatus } from '../failure.ts';
import { blockedClasses, recoveryHint, tooFewSeedersText, storageShortage } from './seeder-shortage.ts';

export type Alarm = 'none' | 'look' | 'act';

export interface Headline {
  readonly alarm: Alarm;
  readonly word: string;
  readonly text: string;
  readonly exit: number;
}

/** The worst thing there is to say. */
export function headlineOf(status: ClusterStatus): Headline {
  if (status.leader === undefined) {
    return { alarm: 'act', word: 'NO LEADER', text: leaderless(status), exit: exitStatus.unavailable };
  }
  if (status.restoring) return { alarm: 'act', word: 'RESTORING', text: 'files can be read once their contents have arrived from the backup. To start or resume that: offshore backup refill', exit: exitStatus.failed };
  const shortage = storageShortage(status);
  const blocked = shortage === undefined ? listed(blockedClasses(status) ?? [], '. ') : '. New files cannot be stored';
  const lost = bytesIn(status, 'lost');
  if (lost > 0) return { alarm: 'act', word: 'DATA LOST', text: `${size(lost)} of data has no copy left on any seeder. To list the files: fsck${blocked}`, exit: exitStatus.damaged };
  const waiting = bytesIn(status, 'unreadable');
  if (waiting > 0) return { alarm: 'act', word: 'NOT ALL READABLE', text: `${size(waiting)} of data is only on seeders that are down${listed(recoveryHint(stoppedSeeders(status)), ': ')}. Nothing is lost yet${blocked}`, exit: exitStatus.failed };
  const below = status.classes.filter((each) => each.belowClass > 0);
  if (shortage !== undefined) {
    const copies = shortage.word === 'READ-ONLY' && below.length > 0 ? `. Everything can be read; ${below.map(shortfall).join(', ')}` : '';
    return { alarm: 'act', word: shortage.word, text: `${shortage.text}${copies}`, exit: exitStatus.failed };
  }
  const wiped = listed(recoveryHint(status.seeders.filter((each) => each.wiped === true)), '. ');
  if (below.length > 0) return { alarm: 'look', word: 'DEGRADED', text: `everything can be read; ${below.map(shortfall).join(', ')}${listed(tooFewSeedersText(below, status.seeders) ?? [], '. ')}${listed(stoppedSeeders(status).map(({ name }) => name), '. Not up: ')}${wiped}${blocked}`, exit: exitStatus.failed };
  const away = [...new Set([...status.trackers.filter(hasProblem).map(({ name }) => name), ...awaySeeders(status), ...wrongClocks(status).keys()])];
  const exit = away.length > 0 ? exitStatus.failed : exitStatus.ok;
  if (status.classes.some((each) => !isProved(each))) return { alarm: 'look', word: 'CHECKING', text: `${waitingFor(status)}${listed(away, '. Nodes with a problem: ')}`, exit };
  if (away.length > 0) return { alarm: 'look', word: 'DEGRADED', text: `all data is safe, but these nodes have a problem: ${away.join(', ')}${wiped}${blocked}`, exit };
  return { alarm: 'none', word: 'OK', text: 'every file has all its copies', exit: exitStatus.ok };
}

/** Which trackers answer, which do not, and how many are needed. */
function leaderless(status: ClusterStatus): string {
  const voters = status.trackers.filter(({ seat }) => seat !== 'learner');
  const away = awayTrackers(status);
  const here = voters.map(({ name }) => name).filter((name) => !away.includes(name));
  const needed = Math.floor(voters.length / 2) + 1;
  if (here.length >= needed) return `${here.join(', ')} ${here.length === 1 ? 'is' : 'are'} up and electing a leader. This takes a few seconds, and no data is lost`;
  const answering = here.length === 0 ? 'none is responding' : `only ${here.join(', ')} ${here.length === 1 ? 'is' : 'are'} responding`;
  return `${needed} of ${voters.length} trackers must be up, but ${answering}${listed(away, ': start ')}. No data is lost`;
}

function waitingFor({ classes }: ClusterStatus): string {
  const moving = classes.reduce((sum, each) => sum + each.moving, 0);
  if (moving === 0) return 'not every seeder has reported its inventory yet';
  return `${counted(moving, 'partition is', 'partitions are')} moving. The old copies stay until the new ones are verified`;
}

/** One line when all is well; otherwise a small table of what survives how much. */
export function classLines(health: ClassHealth): readonly string[] {
  const total = `${health.partitions} partitions, ${counted(health.liveChunks, 'chunk', 'chunks')}, ${size(health.liveBytes)}`;
  if (isProved(health) && health.belowClass === 0) {
    const moving = health.behind > 0 ? `, ${health.behind} catching up` : '';
    return [`${health.storageClass}: safe, survives ${losses(promisedBy(health))}; ${total}${moving}`];
  }
  const states = (['moving', 'behind', 'damaged', 'stale'] as const).filter((state) => health[state] > 0).map((state) => `${health[state]} ${state}`);
  const verdict = health.belowClass > 0 ? `${counted(health.belowClass, 'partition has', 'partitions have')} too few copies` : 'not checked yet';
  const rows = health.survival.map((row) => ['', tellSurvival(row), counted(row.partitions, 'partition', 'partitions'), size(row.bytes), row.state !== 'unknown' && isShort(health, row) ? 'too few copies' : '']);
  return [`${health.storageClass}: ${verdict}${states.length === 0 ? '' : ` (${states.join(', ')})`}; ${total}`, ...toTable(rows, ['left', 'left', 'right', 'right', 'left'])];
}

export function backupLines({ backups }: ClusterStatus): readonly string[] {
  if (backups?.length === 0) return ['NO BACKUP: a fire or theft would take all copies (offshore backup --help)'];
  return (backups ?? []).flatMap((each) => {
    const state = { ok: '', paused: '; paused', failing: '; the last round failed' }[each.state];
    const line = `${each.isOverdue ? 'BACKUP OVERDUE' : 'backup'} ${each.name}: ${backupAgeText(each)}${state}${each.isOverdue || state !== '' ? ' (offshore backup ls)' : ''}`;
    return [line, ...(each.risks ?? []).map((risk) => `BACKUP AT RISK ${each.name}: ${riskTexts[risk]}`), ...standbyLines(each)];
  });
}

export function standbyLines({ standbys = [] }: BackupHealth): readonly string[] {
  return standbys.map((each) => (each.isOverdue
    ? `STANDBY OVERDUE ${each.name}: ${standbyText(each)}. Run \`offshore standby DIRECTORY\` there. If it is gone: offshore backup forget-standby ${each.name}`
    : `standby ${each.name}: ${standbyText(each)}`));
}

export function repairLine({ chunks, bytes, remainingMs }: RepairQueue): string | undefined {
  if (chunks === 0) return undefined;
  const left = remainingMs === undefined ? 'no progress at the moment' : `about ${formatDuration(Math.max(second, remainingMs))} left`;
  return `repair: ${chunks} ${chunks === 1 ? 'copy' : 'copies'} to make, ${size(bytes)}, ${left}`;
}

function tellSurvival({ state, losses: count }: Survival): string {
  switch (state) {
    case 'readable': return `survives ${losses(count)}`;
    case 'unreadable': return 'cannot be read now';
    case 'lost': return 'lost';
    case 'unknown': return 'not known yet';
  }
}

export function losses(count: number): string {
  return `${count === 0 ? 'no' : count} further ${count === 1 || count === 0 ? 'loss' : 'losses'}`;
}

function shortfall(health: ClassHealth): string {
  const short = health.survival.filter((row) => isShort(health, row));
  const least = Math.min(promisedBy(health), ...short.map((row) => row.losses));
  return `${size(short.reduce((sum, row) => sum + row.bytes, 0))} of data ${least === 0 ? 'has no redundancy left' : `can survive only ${losses(least)}`} (should survive ${counted(promisedBy(health), 'loss', 'losses')})`;
}

function isShort(health: ClassHealth, row: Survival): boolean {
  return row.state !== 'readable' || row.losses < promisedBy(health);
}

/** Every partition was compared, and nothing is in doubt. */
function isProved(health: ClassHealth): boolean {
  return health.whole + health.behind === health.partitions && health.survival.every(({ state }) => state === 'readable');
}

function promisedBy(health: ClassHealth): number {
  const storageClass = parseStorageClass(health.storageClass);
  assert(storageClass !== undefined, 'a class with a layout has a name');
  return lossesPromised(storageClass);
}

function bytesIn(status: ClusterStatus, state: Survival['state']): number {
  return status.classes.flatMap(({ survival }) => survival).reduce((sum, row) => sum + (row.state === state ? row.bytes : 0), 0);
}

function awayTrackers({ trackers }: ClusterStatus): readonly string[] {
  return trackers.filter((each) => each.role === 'unreachable' || each.state === 'differs' || each.disk === 'hung').map(({ name }) => name);
}

function awaySeeders({ seeders }: ClusterStatus): readonly string[] {
  return seeders.filter((each) => each.state === 'suspect' || each.state === 'down' || each.condition === 'closed').map(({ name }) => name);
}

/** Those that do not work, one that signed out among them. */
function stoppedSeeders(status: ClusterStatus): ClusterStatus['seeders'] {
  return status.seeders.filter(({ name, state }) => state === 'maintenance' || awaySeeders(status).includes(name));
}

function listed(names: string | readonly string[], lead: string): string {
  return names.length === 0 ? '' : `${lead}${typeof names === 'string' ? names : names.join(', ')}`;
}

export function size(bytes: number): string {
  return bytes < 1024 ? counted(bytes, 'byte', 'bytes') : formatSize(bytes, 'binary');
}
