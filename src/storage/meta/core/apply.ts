// apply(state, entry) → results and writes: pure, so every tracker that applies the same log has the same state (docs/ARCHITECTURE.md, "State").
// Everything it reads is in the draft's view, the entry and the entry's index. New behaviour is keyed on the level in the state.

import { mustExist, unreachable } from '../../../base/assert.ts';
import { emptyBytes } from '../../../base/bytes.ts';
import { OffshoreError } from '../../../base/errors.ts';
import type { LogIndex } from '../../../base/ids.ts';
import type { Sha256 } from '../../../model/chunk.ts';
import { digestSalt } from '../../../model/inventory-digest.ts';
import { applyBackupChange } from './backup/apply.ts';
import { collectNow, condemn, forgetCondemned } from './content/collect.ts';
import type { CommandResult, Entry, SystemCommand } from './command.ts';
import { type Context, Refusal, type Steps } from './context.ts';
import { convert } from './content/convert.ts';
import type { Draft } from './draft.ts';
import { trimFeed } from './content/feed.ts';
import { applyEncryptionChange } from './encryption/apply.ts';
import { found, raiseLevel, setConfig } from './found.ts';
import { giveUp } from './history/give-up.ts';
import { advanceClock, horizonIndex } from './horizon.ts';
import { changeSeederState, noteJob, startJob, steerJob } from './jobs.ts';
import { recoverStream } from './journal/recover.ts';
import { setLayout, settle, split } from './placement/layout.ts';
import { firstLevel, levelOf, supportedLevel } from './levels.ts';
import { expireLocks } from './leases/locks.ts';
import { prune } from './history/prune.ts';
import { reap } from './history/reap.ts';
import { clockFact, foundedFact, settingsFact } from './records/records-facts.ts';
import { relocate } from './content/relocate.ts';
import { restored } from './restored.ts';
import { labelSeeder, registerSeeder, removeSeeder } from './placement/seeders.ts';
import { changeEventQueues } from './s3/event-queues.ts';
import { closeSession, expireSessions, registerSession } from './sessions.ts';
import { defaultSettings } from './settings.ts';
import { renewShareKey } from './shares.ts';
import { forgetKept } from './history/snapshots.ts';
import { thin } from './history/thin.ts';
import { expireLeases, recallLeases } from './leases/tree-leases.ts';
import { expireUploads } from './content/uploads.ts';
import { applyBatch, noTrees } from './whole-batch.ts';
import { followingGroups } from './sharing/former-editors.ts';
import { applyAccess } from './access/apply.ts';
import { timeFact, afterReview, timeRecordOf } from './time/time-record.ts';

/** Ends with one result a command. Throws `version-unsupported` for what this program must not skip; the tracker then exits. */
export function* applyEntry(draft: Draft, input: { readonly index: LogIndex; readonly entry: Entry }, sha256: Sha256): Steps<readonly CommandResult[]> {
  const { index, entry } = input;
  advanceClock(draft, { age: entry.clusterAge, index });
  let context = contextOf(draft, input, sha256);
  const results: CommandResult[] = [];
  for (const [ordinal, command] of entry.commands.entries()) {
    if (ordinal > 0) yield;
    results.push(yield* (command.kind === 'batch' ? applyBatch(context, command) : applyCommand(context, command, ordinal)));
    if (command.kind === 'found' || command.kind === 'set-config' || command.kind === 'raise-level') {
      context = { ...contextOf(draft, input, sha256), position: context.position, feedEvents: context.feedEvents };
    }
  }
  return results;
}

/** With the facts as they are now. Every field is set here: a context that gained one later would slow down all code that reads it. */
export function contextOf(draft: Draft, { index, entry }: { readonly index: LogIndex; readonly entry: Entry }, sha256: Sha256): Context {
  const founded = draft.get(foundedFact, 'only');
  const age = mustExist(draft.get(clockFact, 'only'), 'the clock was advanced');
  return {
    draft, sha256, index, enteredMs: entry.wallMs, wallMs: entry.wallMs, age, horizon: horizonIndex(draft, age),
    level: founded?.level ?? firstLevel,
    salt: founded === undefined ? emptyBytes : digestSalt(founded.cluster),
    settings: draft.get(settingsFact, 'only') ?? defaultSettings,
    position: 0, feedEvents: 0, touched: new Map(), weighed: new Map(), leased: noTrees,
    given: undefined, actor: undefined, moved: undefined, credential: undefined, running: undefined, lastBundle: undefined, gainedOwners: undefined, inspections: undefined,
  };
}

function* applyCommand(context: Context, command: SystemCommand, ordinal: number): Steps<CommandResult> {
  if ((command.kind === 'raise-level' || command.kind === 'found') && command.level > supportedLevel) {
    throw new OffshoreError('version-unsupported', { what: 'level', level: command.level, supported: supportedLevel });
  }
  const founded = context.draft.get(foundedFact, 'only') !== undefined;
  if (!founded && command.kind !== 'found') return { kind: 'refused', code: 'starting', details: {} };
  const { feedEvents } = context;
  context.draft.savepoint();
  const result = yield* attempt(context, command, ordinal);
  if (result.kind === 'refused') {
    context.draft.rollback();
    context.feedEvents = feedEvents;
  }
  return result;
}

function* attempt(context: Context, command: SystemCommand, ordinal: number): Steps<CommandResult> {
  const needed = levelOf(command);
  if (needed > context.level) return { kind: 'refused', code: 'version-unsupported', details: { level: context.level, needed } };
  try {
    const result = command.kind === 'relocate' ? yield* relocate(context, command) : applySystem(context, command, ordinal);
    return context.draft.seal() === 'sealed' ? result : { kind: 'refused', code: 'bad-request', details: { reason: 'the command contains a value that cannot be stored', command: command.kind } };
  } catch (error) {
    if (!(error instanceof Refusal)) throw error;
    return { kind: 'refused', code: error.code, details: error.details };
  }
}

function applySystem(context: Context, command: Exclude<SystemCommand, { kind: 'relocate' }>, ordinal: number): CommandResult {
  switch (command.kind) {
    case 'found': return found(context, command);
    case 'register-session': return registerSession(context, command.user, ordinal);
    case 'close-session': return closeSession(context, command.session);
    case 'expire-sessions': return expireSessions(context, command.sessions);
    case 'register-seeder': return registerSeeder(context, command);
    case 'seeder-state': return changeSeederState(context, command);
    case 'remove-seeder': return removeSeeder(context, command);
    case 'label-seeder': return labelSeeder(context, command);
    case 'set-layout': return setLayout(context, command);
    case 'split': return split(context, command);
    case 'settle': return settle(context, command.items);
    case 'condemn': return condemn(context, command.chunks, command.grace);
    case 'forget-condemned': return forgetCondemned(context, command.chunks);
    case 'expire-uploads': return expireUploads(context, command.uploads);
    case 'trim-feed': return trimFeed(context, command.rows);
    case 'prune': return prune(context, command.changes, command.age);
    case 'reap': return reap(context, command.trees);
    case 'give-up': return giveUp(context, command.versions);
    case 'thin': return thin(context, command);
    case 'forget-kept': return forgetKept(context, command.versions);
    case 'collect-now': return collectNow(context, command.what);
    case 'start-job': return startJob(context, command);
    case 'steer-job': return steerJob(context, command);
    case 'note-job': return noteJob(context, command);
    case 'convert': return convert(context, command);
    case 'expire-locks': return expireLocks(context, command.paths);
    case 'recall-leases': return recallLeases(context, command.tops);
    case 'expire-leases': return expireLeases(context, command.tops);
    case 'recover-stream': return recoverStream(context, command);
    case 'renew-share-key': return renewShareKey(context, command);
    case 'access': return followingGroups(context, command.change, () => applyAccess(context, command));
    case 'backup': applyBackupChange(context, command.change); return { kind: 'done' };
    case 'events': changeEventQueues(context, command.change); return { kind: 'done' };
    case 'encryption': applyEncryptionChange(context, command.change); return { kind: 'done' };
    case 'set-config': return setConfig(context, command.setting);
    case 'raise-level': return raiseLevel(context, command.level);
    case 'clock': context.draft.put(timeFact, 'only', afterReview(timeRecordOf(context.draft), command.review, context)); return { kind: 'done' };
    case 'restored': return restored(context, command.from);
    default: return unreachable(command);
  }
}
