// Applies changes to backup targets, their reports and the skipped directories. Only root's routes propose them.

import { unreachable } from '../../../../base/assert.ts';
import { limits } from '../../../../base/limits.ts';
import type { BackupRisk, BackupSettings } from '../../../../model/backup.ts';
import { leaderTimeOf } from '../access/fact.ts';
import { vaultTable } from '../accounts/records.ts';
import { type Context, refusal } from '../context.ts';
import { closeUploads, discardVersion, loseSeeders } from './lost-seeders.ts';
import {
  type BackupChange,
  backupReportTable,
  backupRisksFact,
  backupsFact,
  backupsOf,
  restoringFact,
  standbysFact,
  standbysOf,
} from './records.ts';

export function applyBackupChange(context: Context, change: BackupChange): void {
  const { draft } = context;
  const { targets, skipped } = backupsOf(draft);
  switch (change.kind) {
    case 'set-target':
      setTarget(context, change.settings);
      return;
    case 'remove-target':
      draft.put(backupsFact, 'only', { skipped, targets: targets.filter(({ name }) => name !== change.name) });
      draft.remove(backupReportTable, change.name);
      draft.remove(vaultTable, `backup ${change.name}`);
      removeRisks(context, change.name);
      removeStandbys(context, change.name);
      return;
    case 'skip':
      if (skipped.length >= limits.backupSkippedMax)
        throw refusal('too-many', { hint: `No more than ${limits.backupSkippedMax} directories can be skipped.` });
      draft.put(backupsFact, 'only', { targets, skipped: [...new Set([...skipped, change.path])] });
      return;
    case 'unskip':
      draft.put(backupsFact, 'only', { targets, skipped: skipped.filter((path) => path !== change.path) });
      return;
    case 'report':
      if (draft.get(backupReportTable, change.name) !== undefined)
        draft.update(backupReportTable, change.name, (report) => ({ ...report, ...change.report }));
      return;
    case 'risk': {
      const { name, risk } = change;
      removeRisks(context, name, risk);
      if (change.state === 'found' && targets.some((each) => each.name === name))
        draft.put(backupRisksFact, 'only', [...(draft.get(backupRisksFact, 'only') ?? []), { name, risk }]);
      return;
    }
    case 'standby': {
      const { name: target, standby } = change;
      const others = standbysOf(draft).filter((each) => each.target !== target || each.id !== standby.id);
      const hasRoom = others.filter((each) => each.target === target).length < limits.standbyReceiptsMax;
      if (hasRoom && targets.some(({ name }) => name === target))
        draft.put(standbysFact, 'only', [...others, { target, ...standby }]);
      return;
    }
    case 'forget-standby': {
      const standbys = standbysOf(draft).map((each) =>
        each.name === change.name && each.state === 'following' ? { ...each, state: 'forgotten' as const } : each,
      );
      if (standbys.length > 0) draft.put(standbysFact, 'only', standbys);
      return;
    }
    case 'finish-restore':
      draft.remove(restoringFact, 'only');
      return;
    case 'lose-seeders':
      loseSeeders(context, change.discardedJournals);
      return;
    case 'close-uploads':
      closeUploads(context, change.uploads);
      return;
    case 'discard-versions':
      for (const version of change.versions) discardVersion(context, version);
      return;
    default:
      unreachable(change);
  }
}

function setTarget(context: Context, settings: BackupSettings): void {
  const { draft } = context;
  const { targets, skipped } = backupsOf(draft);
  const old = targets.find(({ name }) => name === settings.name);
  if (settings.state === 'active' && draft.get(restoringFact, 'only') !== undefined)
    throw refusal('unsafe-change', { hint: 'The restore must finish first: offshore backup refill' });
  if (old === undefined && targets.length >= limits.backupTargetsMax)
    throw refusal('too-many', { hint: `A cluster cannot have more than ${limits.backupTargetsMax} backup targets.` });
  const next = old === undefined ? [...targets, settings] : targets.map((each) => (each === old ? settings : each));
  draft.put(backupsFact, 'only', { skipped, targets: next });
  const report = old?.url === settings.url ? draft.get(backupReportTable, settings.name) : undefined;
  if (report === undefined) for (const remove of [removeRisks, removeStandbys]) remove(context, settings.name);
  const { wallMs } = leaderTimeOf(context);
  draft.put(backupReportTable, settings.name, { addedMs: wallMs, ...report, dueMs: wallMs });
}

/** Without `risk`, all of the target's. Below level 6 there are none, so nothing is written. */
function removeRisks({ draft }: Context, name: string, risk?: BackupRisk): void {
  const rest = draft
    .get(backupRisksFact, 'only')
    ?.filter((each) => each.name !== name || each.risk !== (risk ?? each.risk));
  if (rest?.length === 0) draft.remove(backupRisksFact, 'only');
  else if (rest !== undefined) draft.put(backupRisksFact, 'only', rest);
}

function removeStandbys({ draft }: Context, name: string): void {
  const rest = draft.get(standbysFact, 'only')?.filter(({ target }) => target !== name);
  if (rest?.length === 0) draft.remove(standbysFact, 'only');
  else if (rest !== undefined) draft.put(standbysFact, 'only', rest);
}
