// Reduces the cluster's status to the condition that alarms report, and decides when a change has lasted long enough.

import { crc32 } from 'node:zlib';
import { hasProblem, wrongClocks } from '../../../client/admin/node-problems.ts';
import {
  isHealthySmallCluster,
  overdueBackupText,
  statusBannerOf,
  unreachableBanner,
} from '../../../console/api/status-banner.ts';
import { overdueStandbysOf } from '../../../model/backup.ts';
import type { ClusterStatus } from '../../../protocol/status-api.ts';
import { headlineOf } from '../../../shell/reports/health-text.ts';
import type { AlarmMessage } from './deliver.ts';

export interface Observation {
  /** Equal for as long as no new message is due. It leaves out sizes, which change during a repair. */
  readonly condition: string;
  readonly message: AlarmMessage;
}

const titles: Readonly<Record<string, string>> = {
  DEGRADED: 'Storage needs attention',
  CHECKING: 'Storage needs attention',
  'NO LEADER': 'Storage is offline',
  'NOT ALL READABLE': 'Some files are unavailable',
  'DATA LOST': 'Data was lost',
  RESTORING: 'Files are being restored',
  FULL: 'Storage is full',
};

/** `status` is undefined if no tracker responds. Returns undefined while the cluster is only verifying its disks. */
export function observe(status: ClusterStatus | undefined): Observation | undefined {
  if (status === undefined)
    return {
      condition: 'NO LEADER',
      message: { severity: 'critical', title: 'Storage is offline', text: unreachableBanner.text },
    };
  const verdict = headlineOf(status);
  const { word } = verdict;
  const banner = statusBannerOf(status, verdict);
  const text = `${banner.text}\n\n${word}: ${verdict.text}`;
  const isHealthy = word === 'OK' || isHealthySmallCluster(status, verdict);
  const overdue =
    (overdueBackupText(status) && status.backups?.flatMap(({ name, isOverdue }) => (isOverdue ? [name] : [])).join()) ??
    '';
  const domain = status.domain?.needsAttention ? ` ${status.domain.name}` : '';
  const standbys = overdueStandbysOf(status.backups).map(({ name }) => ` standby ${name}`);
  const others = domain + standbys.join('');
  if (isHealthy && overdue !== '')
    return {
      condition: `BACKUP OVERDUE ${crc32(overdue + others)}`,
      message: { severity: 'warning', title: 'A backup is overdue', text: banner.text },
    };
  if (isHealthy && standbys.length > 0)
    return {
      condition: `STANDBY OVERDUE ${crc32(others)}`,
      message: { severity: 'warning', title: 'A standby is overdue', text: banner.text },
    };
  if (isHealthy && domain !== '')
    return {
      condition: `DOMAIN ${crc32(domain)}`,
      message: { severity: 'warning', title: 'The domain needs attention', text: banner.text },
    };
  if (isHealthy)
    return { condition: 'OK', message: { severity: 'resolved', title: 'Storage is healthy again', text: banner.text } };
  if (word === 'CHECKING' && verdict.exit === 0) return undefined;
  const message = {
    severity: banner.alarm === 'act' ? 'critical' : 'warning',
    title: titles[word] ?? 'New files cannot be stored',
    text,
  } as const;
  if (word === 'NO LEADER') return { condition: word, message };
  const failed = [
    ...status.trackers.filter(hasProblem),
    ...[...wrongClocks(status).keys()].map((name) => ({ name: `clock of ${name}` })),
    ...status.seeders.filter(
      ({ state, condition }) => state === 'suspect' || state === 'down' || condition === 'closed',
    ),
  ];
  const names = failed
    .map(({ name }) => name)
    .sort()
    .join();
  return { condition: `${word === 'CHECKING' ? 'DEGRADED' : word} ${crc32(names + overdue + others)}`, message };
}

export class ConditionTimer {
  #current: { readonly condition: string | undefined; readonly sinceMs: number } | undefined;
  #healthyAtMs: number | undefined;

  record(condition: string | undefined, nowMs: number): void {
    if (this.#current === undefined || this.#current.condition !== condition)
      this.#current = { condition, sinceMs: nowMs };
    if (condition === undefined || condition === 'OK' || this.#healthyAtMs === undefined) this.#healthyAtMs = nowMs;
  }

  /** Trouble that keeps changing its form is reported too, after three times the delay. */
  isDue({
    reported,
    delayMs,
    nowMs,
  }: {
    readonly reported: string;
    readonly delayMs: number;
    readonly nowMs: number;
  }): boolean {
    if (this.#current?.condition === undefined || this.#current.condition === reported) return false;
    return (
      nowMs - this.#current.sinceMs >= delayMs ||
      (reported === 'OK' && nowMs - (this.#healthyAtMs ?? nowMs) >= 3 * delayMs)
    );
  }
}
