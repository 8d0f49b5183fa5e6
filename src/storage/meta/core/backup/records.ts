// The rows and log commands of off-site backups, which require format level 5. Credentials and keys are in the vault.

import { mustExist } from '../../../../base/assert.ts';
import type { Ino, LogIndex } from '../../../../base/ids.ts';
import { count, hexOf, kinds, listOf, maybe, oneOf, struct, text } from '../../../../base/shape.ts';
import {
  type BackupReport,
  type BackupRisk,
  backupRisks,
  type BackupSettings,
  type ConfiguredTarget,
  type KeepPolicy,
} from '../../../../model/backup.ts';
import { type StandbyRecord, standbyStates } from '../../../../model/standby.ts';
import { fact, table } from '../access/records.ts';
import { utf8 } from '../records/key.ts';
import type { Since } from '../records/record-parts.ts';
import { historyTable, type Inode, inodeTable } from '../records/records-names.ts';
import { type Rows, tableNumbers } from '../records/tables.ts';

export interface BackupsFact {
  readonly targets: readonly BackupSettings[];
  /** The paths of directories whose file contents are not backed up. */
  readonly skipped: readonly string[];
}

/** Without `until`, the last version of a removed file. */
export interface FileVersionName {
  readonly ino: Ino;
  readonly until?: Since;
}

export type BackupChange =
  | { readonly kind: 'set-target'; readonly settings: BackupSettings }
  | { readonly kind: 'remove-target'; readonly name: string }
  | { readonly kind: 'skip'; readonly path: string }
  | { readonly kind: 'unskip'; readonly path: string }
  /** Absent fields are unchanged. */
  | { readonly kind: 'report'; readonly name: string; readonly report: Omit<BackupReport, 'addedMs'> }
  | { readonly kind: 'finish-restore' }
  /** These three require format level 6. `name` is the target's, except in `forget-standby`. */
  | { readonly kind: 'standby'; readonly name: string; readonly standby: StandbyRecord }
  | { readonly kind: 'forget-standby'; readonly name: string }
  | { readonly kind: 'risk'; readonly name: string; readonly risk: BackupRisk; readonly state: 'found' | 'gone' }
  /** This and the following changes are never proposed: trackers apply them while they load a backup. */
  | { readonly kind: 'lose-seeders'; readonly discardedJournals: readonly Ino[] }
  | { readonly kind: 'close-uploads'; readonly uploads: readonly string[] }
  | { readonly kind: 'discard-versions'; readonly versions: readonly FileVersionName[] };

const settingsShape = struct<BackupSettings>({
  name: text,
  url: text,
  machine: maybe(text),
  everyMs: count(),
  overdueMs: count(),
  keep: maybe(struct<KeepPolicy>({ hourly: count(), daily: count(), monthly: count() })),
  state: oneOf(['active', 'paused']),
});

const reportFields = {
  completeMs: maybe(count()),
  activeMs: maybe(count()),
  dueMs: maybe(count()),
  verifiedMs: maybe(count()),
  prunedMs: maybe(count()),
  storedBytes: maybe(count()),
  missingBytes: maybe(count()),
  damagedPoints: maybe(count()),
  failure: maybe(text),
};

const standbyFields = {
  id: hexOf(8),
  name: text,
  receiptMs: count(),
  provedMs: count(),
  pointMs: count(),
  state: oneOf(standbyStates),
};

export const backupChangeShape = kinds<BackupChange>({
  'set-target': { settings: settingsShape },
  'remove-target': { name: text },
  skip: { path: text },
  unskip: { path: text },
  report: { name: text, report: struct<Omit<BackupReport, 'addedMs'>>(reportFields) },
  'finish-restore': {},
  'lose-seeders': { discardedJournals: listOf(count<Ino>()) },
  'close-uploads': { uploads: listOf(hexOf(16)) },
  'discard-versions': {
    versions: listOf(
      struct<FileVersionName>({ ino: count(), until: maybe(struct<Since>({ index: count(), position: count() })) }),
    ),
  },
  risk: { name: text, risk: oneOf(backupRisks), state: oneOf(['found', 'gone']) },
  standby: { name: text, standby: struct<StandbyRecord>(standbyFields) },
  'forget-standby': { name: text },
});

/** Once it exists, rotation keeps the lasting key. */
export const backupsFact = fact(23, struct<BackupsFact>({ targets: listOf(settingsShape), skipped: listOf(text) }));

/** The entry that removed the lost seeders. It exists until `backup refill` has finished. */
export const restoringFact = fact(24, count<LogIndex>());

/** Absent while there are none. */
export const backupRisksFact = fact(
  30,
  listOf(struct<{ readonly name: string; readonly risk: BackupRisk }>({ name: text, risk: oneOf(backupRisks) })),
);

type TargetStandby = StandbyRecord & { readonly target: string };

/** Absent while there are none. */
export const standbysFact = fact(35, listOf(struct<TargetStandby>({ target: text, ...standbyFields })));

/** By the name of the target. */
export const backupReportTable = table<string, BackupReport>(
  tableNumbers.backupReport,
  utf8,
  struct<BackupReport>({ addedMs: count(), ...reportFields }),
);

export function backupsOf(rows: Rows): BackupsFact {
  return rows.get(backupsFact, 'only') ?? { targets: [], skipped: [] };
}

export function standbysOf(rows: Rows): readonly TargetStandby[] {
  return rows.get(standbysFact, 'only') ?? [];
}

export function targetsOf(rows: Rows): readonly ConfiguredTarget[] {
  return backupsOf(rows).targets.map((settings) => {
    const risks = rows
      .get(backupRisksFact, 'only')
      ?.flatMap(({ name, risk }) => (name === settings.name ? [risk] : []));
    const report = mustExist(rows.get(backupReportTable, settings.name), 'a target has a report');
    const standbys = standbysOf(rows).flatMap(({ target, ...standby }) => (target === settings.name ? [standby] : []));
    return { settings, report, ...(risks?.length ? { risks } : {}), ...(standbys.length > 0 && { standbys }) };
  });
}

export function versionNamed(rows: Rows, { ino, until }: FileVersionName): Inode | undefined {
  if (until === undefined) return rows.get(inodeTable, ino);
  const stored = rows.get(historyTable, { of: { kind: 'inode', ino }, until });
  return stored && inodeTable.decode(stored);
}
