// Routes for off-site backup targets. Trackers store the settings, secrets and reports, and never contact a target.

import type { Context, Hono } from 'hono';
import { unreachable } from '../../../base/assert.ts';
import { OffshoreError } from '../../../base/errors.ts';
import { limits } from '../../../base/limits.ts';
import { LruCache } from '../../../base/lru-cache.ts';
import { backupHealthOf, type BackupSettings, mustFindTarget } from '../../../model/backup.ts';
import {
  type BackupAccess,
  backupAccessRequest,
  type BackupChangeRequest,
  backupChangeRequest,
  type BackupOverview,
  type TargetSecrets,
} from '../../../protocol/backup-target-api.ts';
import type { ClusterStatus } from '../../../protocol/status-api.ts';
import { accessFact } from '../../../storage/meta/core/access/records.ts';
import { backupsOf, restoringFact, standbysOf, targetsOf } from '../../../storage/meta/core/backup/records.ts';
import { lookUp } from '../../../storage/meta/core/leases/tree-footprint.ts';
import { foundedFact } from '../../../storage/meta/core/records/records-facts.ts';
import type { Rows } from '../../../storage/meta/core/records/tables.ts';
import { answerJson, frameOf, mount, readJson } from '../../http/exchange.ts';
import type { RoleDeps } from '../../role.ts';
import type { AdmissionDeps } from '../access/admission.ts';
import { auditCommand, nowOf, proposeAccessChange, readRows } from '../access/route-helpers.ts';
import { mustBeTrustedWithSecret, toSecretResponse } from '../access/secret-api.ts';
import type { AccountApiDeps } from '../accounts/account-api.ts';
import { mustLead } from '../must-lead.ts';
import type { Proposer } from '../proposer.ts';
import { metaMachine } from '../tracker-raft.ts';

export function mountBackupTargetApi(
  app: Hono,
  deps: AccountApiDeps & Pick<AdmissionDeps, 'secretManager'> & { readonly proposer: Proposer },
): void {
  mount(app, 'backupTargets', async (c, signal) => {
    // Every runner polls this route, and a read barrier would keep an idle cluster busy.
    mustLead(deps.raft);
    const safeMs = (await deps.proposer.time.safeTime(signal)).wallMs;
    const { rows } = metaMachine(deps.raft);
    return answerJson(c, {
      safeMs,
      nowMs: nowOf(deps).wallMs,
      targets: targetsOf(rows),
      skipped: backupsOf(rows).skipped,
      isRestoring: rows.get(restoringFact, 'only') !== undefined,
      level: metaMachine(deps.raft).level(),
    } satisfies BackupOverview);
  });

  mount(app, 'changeBackups', async (c, signal) => {
    const change = await readJson(c, backupChangeRequest, limits.jsonBodyBytesMax, signal);
    mustLead(deps.raft);
    mustAuthorize(c, change);
    if (change.kind !== 'report' && change.kind !== 'risk' && change.kind !== 'standby')
      await auditCommand(c, deps, await readRows(deps, signal, (rows) => validate(rows, change)), signal);
    await deps.proposer.one({ kind: 'backup', change }, signal, 'frees');
    if (change.kind === 'set-target' && change.secrets !== undefined) {
      const name = `backup ${change.settings.name}` as const;
      await proposeAccessChange(c, deps, await deps.secretManager.secretChange(name, change.secrets, signal), signal);
    }
    return answerJson(c, {});
  });

  // A record for each round would push everything else out of the audit log.
  const audited = new LruCache<string, true>(limits.keysPerUserMax);
  mount(app, 'backupAccess', async (c, signal) => {
    mustBeTrustedWithSecret(c);
    const { name } = await readJson(c, backupAccessRequest, limits.jsonBodyBytesMax, signal);
    mustLead(deps.raft);
    const access = await readRows(deps, signal, (rows) => {
      const { url } = mustTarget(rows, name);
      const secrets = deps.vault.read<TargetSecrets>(rows, `backup ${name}`);
      if (secrets !== undefined) return { url, ...secrets, secret: toSecretResponse(deps.secretManager.mustSecret()) };
      const hint =
        '`secret rotate --stolen` discards the keys of all targets. Add the target again, at an empty location.';
      throw new OffshoreError('precondition-failed', { hint }, { message: `The backup target ${name} has no key` });
    });
    const use = `${frameOf(c).caller.by?.id} ${name} ${access.secret.number}`;
    const what = frameOf(c).caller.isMediated ? 'opened backup' : 'read the secret and the key of backup';
    if (!audited.has(use))
      await auditCommand(c, deps, `${what} ${name}${frameOf(c).caller.isMediated ? ' in the console' : ''}`, signal);
    audited.set(use, true);
    return answerJson(c, access satisfies BackupAccess);
  });
}

export function backupStatusOf(rows: Rows, nowMs: number): Pick<ClusterStatus, 'backups' | 'restoring'> {
  const backups = targetsOf(rows).map((target) => ({
    ...backupHealthOf(target, nowMs),
    ...(target.risks && { risks: target.risks }),
  }));
  const isPossible =
    rows.get(accessFact, 'only')?.access === 'closed' && (rows.get(foundedFact, 'only')?.level ?? 0) >= 5;
  return {
    ...((isPossible || backups.length > 0) && { backups }),
    ...(rows.get(restoringFact, 'only') !== undefined && { restoring: true }),
  };
}

export function measureBackups(rows: Rows, { metrics, clock }: Pick<RoleDeps, 'metrics' | 'clock'>): void {
  metrics.reset?.('offshore_backup_age_seconds');
  for (const { settings, report } of targetsOf(rows)) {
    const ageMs = Math.abs(clock.wallMs() - (report.completeMs ?? report.addedMs));
    metrics.set('offshore_backup_age_seconds', { target: settings.name }, Math.round(ageMs / 1000));
  }
}

/** An administrator who chose a backup's key could read it. One who wrote its reports could hide that it fails. */
function mustAuthorize(c: Context, change: BackupChangeRequest): void {
  if (frameOf(c).caller.parties.includes('root')) return;
  if (change.kind === 'set-target' && change.secrets !== undefined) mustBeTrustedWithSecret(c);
  const isRunners =
    change.kind === 'report'
      ? Object.keys(change.report).some((field) => field !== 'dueMs')
      : change.kind === 'risk' || change.kind === 'standby' || change.kind === 'finish-restore';
  if (isRunners) throw new OffshoreError('permission-denied', { hint: 'Only root can run backups and refills.' });
}

/** Returns the text of the audit record. */
function validate(
  rows: Rows,
  change: Exclude<BackupChangeRequest, { readonly kind: 'report' | 'risk' | 'standby' }>,
): string {
  switch (change.kind) {
    case 'set-target': {
      const { name, url, state } = change.settings;
      if (change.secrets === undefined && mustTarget(rows, name).url !== url)
        throw new OffshoreError('bad-request', { field: 'url', problem: 'cannot be changed' });
      return `backup set ${name} ${url} (${state})`;
    }
    case 'remove-target':
      return `backup remove ${mustTarget(rows, change.name).name}`;
    case 'skip': {
      const found = lookUp(rows, { path: change.path, follow: 'none' });
      if (found?.kind === 'entry' && found.dirent.kind === 'directory') return `backup skip ${change.path}`;
      const message = `${change.path} must be an existing directory other than /, without symbolic links in its path`;
      throw new OffshoreError('not-a-directory', {}, { message });
    }
    case 'unskip':
      if (backupsOf(rows).skipped.includes(change.path)) return `backup unskip ${change.path}`;
      throw new OffshoreError('not-found', {}, { message: `${change.path} is not on the list of skipped directories` });
    case 'forget-standby':
      if (standbysOf(rows).some(({ name, state }) => name === change.name && state === 'following'))
        return `backup forget-standby ${change.name}`;
      throw new OffshoreError('not-found', {}, { message: `There is no standby named ${change.name}` });
    case 'finish-restore':
      return 'backup refill';
    default:
      return unreachable(change);
  }
}

function mustTarget(rows: Rows, name: string): BackupSettings {
  return mustFindTarget(targetsOf(rows), name).settings;
}
