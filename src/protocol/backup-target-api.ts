// The routes by which root manages off-site backup targets, and runners report on them.

import * as v from 'valibot';
import { day, KiB, second } from '../base/limits/measures.ts';
import { backupRisks, type BackupSettings, type KeepPolicy, type RemoteCredentials } from '../model/backup.ts';
import { type StandbyRecord, standbyStates } from '../model/standby.ts';
import { secretAnswer } from './access-api.ts';
import { objectOf, type TypeOf } from './schema/typed.ts';
import { flag, hex, path, printable, text, whole } from './schema/values.ts';

const optional = v.exactOptional;

export const targetName = v.pipe(
  v.string(),
  v.regex(/^[A-Za-z0-9_][\w-]{0,31}$/, 'must be 1 to 32 letters, digits, "_" or "-"'),
);

const interval = v.pipe(
  whole,
  v.check((ms) => ms >= second && ms <= 366 * day, 'must be from 1 second to 366 days'),
);

export const backupSettings = objectOf<BackupSettings>({
  name: targetName,
  url: printable(2048),
  machine: optional(printable(255)),
  everyMs: interval,
  overdueMs: interval,
  keep: optional(objectOf<KeepPolicy>({ hourly: whole, daily: whole, monthly: whole })),
  state: v.picklist(['active', 'paused']),
});

const headerText = (lengthMax: number) =>
  v.pipe(printable(lengthMax), v.regex(/^[!-~]+$/, 'must consist of ASCII characters without spaces'));

export const remoteCredentials = objectOf<RemoteCredentials>({
  accessKey: headerText(256),
  secretKey: printable(256),
  sessionToken: optional(headerText(8192)),
  region: optional(headerText(64)),
  ca: optional(v.pipe(text, v.maxLength(512 * KiB))),
});

const reportUpdate = v.object({
  completeMs: optional(whole),
  activeMs: optional(whole),
  dueMs: optional(whole),
  verifiedMs: optional(whole),
  prunedMs: optional(whole),
  storedBytes: optional(whole),
  missingBytes: optional(whole),
  damagedPoints: optional(whole),
  failure: optional(v.pipe(text, v.maxLength(4096))),
});
export type BackupReportUpdate = TypeOf<typeof reportUpdate>;

const standbyRecord = objectOf<StandbyRecord>({
  id: hex(16),
  name: printable(255),
  receiptMs: whole,
  provedMs: whole,
  pointMs: whole,
  state: v.picklist(standbyStates),
});

export const backupOverview = v.object({
  nowMs: whole,
  /** Points after this time are not pruned, and do not count, because the clock may have leapt. */
  safeMs: v.exactOptional(whole),
  targets: v.array(
    v.object({
      settings: backupSettings,
      report: v.object({ ...reportUpdate.entries, addedMs: whole }),
      risks: optional(v.array(v.picklist(backupRisks))),
      standbys: optional(v.array(standbyRecord)),
    }),
  ),
  skipped: v.array(v.string()),
  isRestoring: flag,
  /** The format level. Trackers that know only level 5 omit it. */
  level: optional(whole),
});
export type BackupOverview = TypeOf<typeof backupOverview>;

/** Stored in the vault. */
const targetSecrets = v.object({ key: hex(64), credentials: optional(remoteCredentials) });
export type TargetSecrets = TypeOf<typeof targetSecrets>;

export const backupChangeRequest = v.variant('kind', [
  /** Without `secrets`, the target must exist at the same URL. */
  v.object({ kind: v.literal('set-target'), settings: backupSettings, secrets: optional(targetSecrets) }),
  v.object({ kind: v.literal('remove-target'), name: targetName }),
  v.object({ kind: v.literal('skip'), path }),
  v.object({ kind: v.literal('unskip'), path }),
  v.object({ kind: v.literal('report'), name: targetName, report: reportUpdate }),
  v.object({ kind: v.literal('finish-restore') }),
  /** These require format level 6. */
  v.object({ kind: v.literal('standby'), name: targetName, standby: standbyRecord }),
  v.object({ kind: v.literal('forget-standby'), name: printable(255) }),
  v.object({
    kind: v.literal('risk'),
    name: targetName,
    risk: v.picklist(backupRisks),
    state: v.picklist(['found', 'gone']),
  }),
]);
export type BackupChangeRequest = TypeOf<typeof backupChangeRequest>;

export const backupAccessRequest = v.object({ name: targetName });

export const backupAccess = v.object({ ...targetSecrets.entries, url: v.string(), secret: secretAnswer });
export type BackupAccess = TypeOf<typeof backupAccess>;
