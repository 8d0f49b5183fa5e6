// Applies access changes: closing and opening the cluster, the secret, and audit records. Users, nodes and links are
// handled in the neighboring files. A user's change and its audit record are written atomically.

import { unreachable } from '../../../../base/assert.ts';
import type { LogIndex } from '../../../../base/ids.ts';
import { limits } from '../../../../base/limits.ts';
import {
  type Actor,
  type Requester,
  requesterName,
  isLoopbackUrl,
  nobody,
  operators,
  rootUser,
  isFrontendRole,
} from '../../../../model/access.ts';
import { removeUser, setIdentity, setProfile, setRole, setSecondFactor, setSecret } from '../accounts/accounts.ts';
import { countFiles, startCounting } from '../accounts/owned-bytes.ts';
import { purge } from '../accounts/purge.ts';
import type { CommandResult } from '../command.ts';
import { type Context, refusal } from '../context.ts';
import { encryptionFact } from '../encryption/records.ts';
import { shareKeyFact } from '../shares.ts';
import { addFormerEditors } from '../sharing/former-editors.ts';
import { setGrant } from '../sharing/grants.ts';
import { mustActor } from './actor.ts';
import { writeAuditRecord } from './audit-log.ts';
import { type AccessChange, type ChangeOf, levelOfAccessChange } from './change.ts';
import { auditText } from './audit-text.ts';
import { updateAccessFact, leaderTimeOf, mustAccessFact } from './fact.ts';
import { setFolderReport } from './folder-reports.ts';
import { invite, withdraw } from './invitations.ts';
import { addLink, moveLinks, sweepLinks, recordUse, removeLink } from './links.ts';
import { join, markTracker, removeNode, renameMachine } from './nodes.ts';
import { addKey, addUser, changeUser, dropKey, logIn, putFirstKey, removeKey } from './users.ts';
import {
  accessFact,
  invitationsFact,
  nodesFact,
  accountsFact,
  userTable,
  keyTable,
  s3KeyFact,
  s3SecretTable,
} from './records.ts';

export function applyAccess(
  context: Context,
  { by, change }: { readonly by?: Requester; readonly change: AccessChange },
): CommandResult {
  if (change.kind !== 'begin') mustAccessFact(context);
  const actor = by === undefined ? undefined : mustActor(context.draft, by, leaderTimeOf(context));
  const needed = levelOfAccessChange(change);
  if (needed > Math.max(4, context.level)) throw refusal('version-unsupported', { level: context.level, needed });
  const what = auditText(context.draft, change);
  perform(context, change, { actor, by });
  const user = actor?.name ?? (change.kind === 'log-in' ? change.user : undefined);
  if (what !== undefined)
    writeAuditRecord(context, { user, key: by === undefined ? '' : requesterName(by), what, isAdmin: actor?.isAdmin });
  return { kind: 'done' };
}

function perform(
  context: Context,
  change: AccessChange,
  { actor, by }: { readonly actor: Actor | undefined; readonly by: Requester | undefined },
): void {
  switch (change.kind) {
    case 'begin':
      initializeAccess(context, change);
      return;
    case 'set-access':
      setAccess(context, change);
      return;
    case 'set-chunks':
      setChunks(context, change);
      return;
    case 'note-saved':
      markSecretSaved(context, change);
      return;
    case 'rotate':
      rotate(context, change);
      return;
    case 'close-restored':
      closeRestored(context, change);
      return;
    case 'add-user':
      addUser(context, change);
      return;
    case 'reserve-ids':
      context.draft.update(accountsFact, 'only', (accounts) => ({ ...accounts, freeFrom: change.freeFrom }));
      return;
    case 'change-user':
      changeUser(context, change);
      return;
    case 'add-key':
      addKey(context, change, { actor, by });
      return;
    case 'remove-key':
      removeKey(context, change, { actor, by });
      return;
    case 'invite':
      invite(context, change, by);
      return;
    case 'withdraw':
      withdraw(context, change);
      return;
    case 'log-in':
      logIn(context, change);
      return;
    case 'join':
      join(context, change);
      return;
    case 'remove-node':
      removeNode(context, change);
      return;
    case 'mark-tracker':
      markTracker(context, change);
      return;
    case 'add-link':
      addLink(context, change, { actor, by });
      return;
    case 'remove-link':
      removeLink(context, change, { actor, by });
      return;
    case 'end-links':
      updateAccessFact(context, { linksFrom: context.index });
      return;
    case 'forget-links':
      sweepLinks(context, change);
      return;
    case 'rename-machine':
      renameMachine(context, change);
      return;
    case 'move-links':
      moveLinks(context, change);
      return;
    case 'add-former-editors':
      for (const ino of change.inos) addFormerEditors(context, ino, change.uids);
      return;
    case 'note-use':
      recordUse(context, change);
      return;
    case 'deed':
      return;
    case 'keep-s3-key':
      if (change.authority === mustAccessFact(context).authority.key)
        context.draft.put(s3KeyFact, 'only', { authority: change.authority, sealed: change.sealed });
      return;
    case 'keep-s3-secret':
      if (context.draft.get(keyTable, change.key.id)?.hash === change.key.hash)
        context.draft.put(s3SecretTable, change.key.id, change.sealed);
      return;
    case 'set-grant':
      setGrant(context, change, actor);
      return;
    case 'set-profile':
      setProfile(context, change);
      return;
    case 'set-identity':
      setIdentity(context, change);
      return;
    case 'report-folders':
      setFolderReport(context, change.report, by);
      return;
    case 'set-role':
      setRole(context, change);
      return;
    case 'set-second-factor':
      setSecondFactor(context, change);
      return;
    case 'remove-user':
      removeUser(context, change);
      return;
    case 'set-secret':
      setSecret(context, change);
      return;
    case 'count-users':
      startCounting(context, context.draft.get(accountsFact, 'only')?.users.map(({ id }) => id) ?? []);
      return;
    case 'count-files':
      countFiles(context, change);
      return;
    case 'purge':
      purge(context, change, actor);
      return;
    default:
      unreachable(change);
  }
}

function initializeAccess(context: Context, { access, chunks, authority, firstKey }: ChangeOf<'begin'>): void {
  const { draft, index } = context;
  if (draft.get(accessFact, 'only') !== undefined) throw refusal('exists');
  const none = 0 as LogIndex;
  draft.put(accessFact, 'only', {
    access,
    chunks,
    changed: index,
    authority,
    endorsements: [],
    secret: 'unsaved',
    firstKey: firstKey.id,
    keysFrom: none,
    linksFrom: none,
    metricsKeys: [],
  });
  const users = [rootUser, nobody].map(({ name, uid }) => ({ name, id: uid }));
  draft.put(accountsFact, 'only', { users, groups: [...users, { name: operators.name, id: operators.gid }] });
  for (const { name, id } of users)
    draft.put(userTable, name, { uid: id, groups: [], state: 'on', keys: [], links: 0 });
  draft.put(nodesFact, 'only', []);
  draft.put(invitationsFact, 'only', { open: [], spent: [] });
  putFirstKey(context, firstKey);
  if (access === 'closed') revokeAllLinks(context);
}

/** Anyone could create links while the cluster was open, so closing it revokes them. */
function setAccess(context: Context, { access }: ChangeOf<'set-access'>): void {
  if (mustAccessFact(context).access === access) return;
  if (context.draft.get(encryptionFact, 'only') !== undefined)
    throw refusal('unsafe-change', { hint: 'An encrypted cluster cannot be opened.' });
  updateAccessFact(context, { access, changed: context.index });
  if (access === 'closed') revokeAllLinks(context);
}

/**
 * Removing the signing key revokes all signed links. The leader generates a new key only when an open cluster needs
 * one, so backups of a closed cluster contain none.
 */
function revokeAllLinks(context: Context): void {
  updateAccessFact(context, { linksFrom: context.index });
  context.draft.remove(shareKeyFact, 'only');
}

function setChunks(context: Context, { chunks }: ChangeOf<'set-chunks'>): void {
  const remoteNode = context.draft
    .get(nodesFact, 'only')
    ?.find(({ role, state, url }) => !isFrontendRole(role) && state !== 'removed' && url !== '' && !isLoopbackUrl(url));
  if (chunks === 'local' && remoteNode !== undefined)
    throw refusal('unsafe-change', {
      node: remoteNode.name,
      hint: `chunks=local requires all trackers and seeders to be on 127.0.0.1, but ${remoteNode.name} is at ${remoteNode.url}.`,
    });
  updateAccessFact(context, { chunks, changed: context.index });
}

function markSecretSaved(context: Context, { number }: ChangeOf<'note-saved'>): void {
  const { authority, secret } = mustAccessFact(context);
  if (authority.number !== number) throw refusal('precondition-failed', { number: authority.number });
  if (secret === 'unsaved') updateAccessFact(context, { secret: 'saved' });
}

function rotate(context: Context, { replaces, authority, endorsement, firstKey, why }: ChangeOf<'rotate'>): void {
  const { draft, index } = context;
  const fact = mustAccessFact(context);
  if (fact.authority.number !== replaces || authority.number <= replaces)
    throw refusal('precondition-failed', { number: fact.authority.number });
  const endorsements =
    endorsement === undefined ? [] : [endorsement, ...fact.endorsements].slice(0, limits.endorsementsMax);
  dropKey(context, fact.firstKey);
  updateAccessFact(context, { authority, endorsements, secret: 'unsaved', firstKey: firstKey.id, changed: index });
  // The old secret no longer admits anyone, so its spent invitations can be forgotten.
  draft.update(invitationsFact, 'only', (before) => ({ ...(why === 'stolen' ? { open: [] } : before), spent: [] }));
  if (why === 'stolen') updateAccessFact(context, { keysFrom: index, linksFrom: index });
  putFirstKey(context, firstKey);
}

/**
 * Removes the backup's trackers, which no longer exist. Revokes all invitations and links, because it is unknown which
 * were used or revoked after the backup.
 */
function closeRestored(context: Context, { keys }: ChangeOf<'close-restored'>): void {
  const { draft, index } = context;
  draft.update(nodesFact, 'only', (nodes) =>
    nodes.map((node) => (node.role === 'tracker' ? { ...node, state: 'removed' as const } : node)),
  );
  draft.update(invitationsFact, 'only', ({ spent }) => ({ open: [], spent }));
  updateAccessFact(context, { access: 'closed', changed: index, ...(keys === 'root' ? { keysFrom: index } : {}) });
  revokeAllLinks(context);
}
