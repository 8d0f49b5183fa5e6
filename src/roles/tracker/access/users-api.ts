// Routes for users, their keys and the audit log. Changes go through the leader.

import type { Context, Hono } from 'hono';
import { unreachable } from '../../../base/assert.ts';
import { OffshoreError } from '../../../base/errors.ts';
import { limits } from '../../../base/limits.ts';
import { type Actor, type Scope, timeAfter } from '../../../model/access.ts';
import { isOperator, isUnrestrictedRoot } from '../../../model/permission.ts';
import {
  type AddKeyAnswer,
  addKeyRequest,
  type DeedsAnswer,
  deedsQuery,
  type KeyInfo,
  type KeysAnswer,
  keysQuery,
  loginRequest,
  type MeAnswer,
  noteUseRequest,
  type RemoveKeyAnswer,
  removeKeyRequest,
  userChangeRequest,
  type UserChangeRequest,
  type UsersAnswer,
} from '../../../protocol/access-api.ts';
import { listAuditRecords, keysOfUser, scopesWithPaths } from '../../../storage/meta/access/lists.ts';
import {
  accessFact,
  keyTable,
  accountsFact,
  userTable,
  s3SecretTable,
} from '../../../storage/meta/core/access/records.ts';
import { countedUser, usageOf } from '../../../storage/meta/core/accounts/owned-bytes.ts';
import { folderReportTable } from '../../../storage/meta/core/access/folder-reports.ts';
import { profileTable } from '../../../storage/meta/core/accounts/records.ts';
import type { Rows } from '../../../storage/meta/core/records/tables.ts';
import type { PinnedView } from '../../../storage/meta/pinned-view.ts';
import { answerJson, frameOf, mount, readJson, readQuery } from '../../http/exchange.ts';
import { mustAllowUserChange } from '../accounts/admin-limits.ts';
import type { PasswordChecker } from '../accounts/password-checker.ts';
import { secondFactorOf, turnOffSecondFactor } from '../accounts/second-factors.ts';
import { managesKeysOf } from '../../../storage/meta/core/access/users.ts';
import { closeSharedFolders, followHome, rememberAccount } from '../accounts/removed-users.ts';
import { mustLead } from '../must-lead.ts';
import { metaMachine } from '../tracker-raft.ts';
import type { TreeRecalls } from '../tree-recalls.ts';
import { addUser, type AddUserDeps } from './add-user.ts';
import { validateInvitation, type AdmissionDeps, mustBeTls } from './admission.ts';
import {
  proposeAccessChange,
  mustActorOf,
  nowOf,
  readRows,
  queriesForCaller,
  proposeAccessChanges,
} from './route-helpers.ts';
import { matchesSecretHash } from '../../../security/key-pair.ts';
import type { AccessChange } from '../../../storage/meta/core/access/change.ts';
import type { Proposer } from '../proposer.ts';
import { ensureBucketsDirectory } from '../s3/s3-api.ts';
import type { SecretManager } from './secret-manager.ts';
import type { Vault } from './vault.ts';

export interface UsersApiDeps extends AddUserDeps, AdmissionDeps {
  readonly recalls: Pick<TreeRecalls, 'read' | 'change'>;
  readonly proposer: Pick<Proposer, 'one' | 'propose' | 'clusterAge'>;
  readonly secretManager: Pick<SecretManager, 'mustSecret' | 'seal' | 'onKeyRemoved'>;
  readonly drawSecret: () => string;
  readonly vault: Vault;
  readonly passwords: PasswordChecker;
}

export function mountUsersApi(app: Hono, deps: UsersApiDeps): void {
  mount(app, 'me', async (c, signal) => answerJson(c, await readRows(deps, signal, (view) => describeCaller(c, view))));
  mount(app, 'users', async (c, signal) =>
    answerJson(c, await readRows(deps, signal, (view) => listUsers(view, frameOf(c).caller.actor, deps.vault))),
  );
  mount(app, 'changeUser', (c, signal) => changeUser(c, deps, signal));
  mount(app, 'keys', (c, signal) => listUserKeys(c, deps, signal));
  mount(app, 'addKey', (c, signal) => addKey(c, deps, signal));
  mount(app, 'login', (c, signal) => login(c, deps, signal));
  mount(app, 'removeKey', (c, signal) => removeKey(c, deps, signal));
  mount(app, 'noteUse', async (c, signal) => {
    const { kind, id } = await readJson(c, noteUseRequest, limits.jsonBodyBytesMax, signal);
    if (kind !== 'backup') await proposeAccessChange(c, deps, { kind: 'note-use', used: { kind, id } }, signal);
    else
      await deps.proposer.one(
        { kind: 'access', by: { kind: 'key', id }, change: { kind: 'deed', what: 'tracker backup' } },
        signal,
        'frees',
      );
    return answerJson(c, {});
  });
  mount(app, 'deeds', async (c, signal) => {
    const { before } = readQuery(c, deedsQuery);
    return answerJson(c, {
      deeds: await readRows(deps, signal, (view) => listAuditRecords(view, before)),
    } satisfies DeedsAnswer);
  });
}

function describeCaller(c: Context, view: PinnedView): MeAnswer {
  const { actor, by } = frameOf(c).caller;
  if (actor === undefined || by === undefined) return {};
  const { name, uid, gid, groups, scopes } = actor;
  return {
    user: {
      name,
      uid,
      gid,
      groups,
      key: by.id,
      scopes: scopesWithPaths(view, scopes),
      isFirstKey: view.get(accessFact, 'only')?.firstKey === by.id,
      ...(actor.isAdmin && { isAdmin: true }),
      clusterAccess: view.get(accessFact, 'only')?.access ?? 'open',
    },
  };
}

export function listUsers(view: PinnedView, reader: Actor | undefined, vault: Vault): UsersAnswer {
  const { users: all = [], groups = [] } = view.get(accountsFact, 'only') ?? {};
  const groupNames = new Map(groups.map(({ id, name }) => [id, name]));
  return {
    users: all.flatMap(({ name }) => {
      const user = view.get(userTable, name);
      return user === undefined
        ? []
        : [
            {
              name,
              uid: user.uid,
              groups: user.groups.map((gid) => groupNames.get(gid) ?? String(gid)),
              state: user.state,
              keys: user.keys.length,
              ...(user.role !== undefined && { role: user.role }),
              ...describeProfile(view, { name, uid: user.uid, reader }, vault),
            },
          ];
    }),
    groups: groups.map(({ name, id }) => ({ name, gid: id })),
  };
}

function describeProfile(
  rows: Rows,
  { name, uid, reader }: { readonly name: string; readonly uid: number; readonly reader: Actor | undefined },
  vault: Vault,
): Partial<UsersAnswer['users'][number]> {
  const { displayName, quotaBytes, purge, identity } = rows.get(profileTable, name) ?? {};
  const named = displayName === undefined ? {} : { displayName };
  if (reader === undefined || (reader.uid !== uid && !isOperator(reader))) return named;
  const [counted, factor] = [countedUser(rows, uid), secondFactorOf(rows, name, vault)];
  return {
    ...named,
    ...(counted !== undefined && counted.next === undefined && { usedBytes: usageOf(rows, uid).files }),
    ...(quotaBytes !== undefined && { quotaBytes }),
    ...(purge !== undefined && { mayPurge: true }),
    ...(vault.read(rows, `password ${name}`) !== undefined && { hasPassword: true }),
    ...(factor !== undefined && { recoveryCodesLeft: factor.recoveryHashes.length }),
    ...(identity !== undefined && { issuer: identity.issuer }),
  };
}

/** Names are stored in lower case, however they were typed. */
async function changeUser(c: Context, deps: UsersApiDeps, signal: AbortSignal): Promise<Response> {
  const typed = await readJson(c, userChangeRequest, limits.jsonBodyBytesMax, signal);
  const groups = 'groups' in typed && { groups: typed.groups.map((group) => group.toLowerCase()) };
  const request = { ...typed, name: typed.name.toLowerCase(), ...groups };
  await readRows(deps, signal, (view) => mustAllowUserChange(view, mustActorOf(c), request));
  if (request.kind === 'add')
    return answerJson(c, await addUser({ ...mustActorOf(c), by: frameOf(c).caller.by }, request, deps, signal));
  if (request.kind === 'reset' || request.kind === 'remove')
    await rememberAccount({ user: request.name, by: frameOf(c).caller.by }, deps, signal);
  if (request.kind === 'remove') await closeSharedFolders(request, deps, signal);
  const response = request.kind === 'remove' ? await followHome(request, deps, signal) : {};
  for (const change of changesFor(request)) await proposeAccessChange(c, deps, change, signal);
  // After the password, which would otherwise suffice for a moment.
  const factorOff =
    request.kind === 'reset' ? await turnOffSecondFactor({ user: request.name }, deps, signal) : undefined;
  if (factorOff !== undefined) await proposeAccessChange(c, deps, factorOff, signal);
  if (request.kind === 'remove') deps.secretManager.onKeyRemoved();
  return answerJson(c, response);
}

function changesFor(request: Exclude<UserChangeRequest, { readonly kind: 'add' }>): readonly AccessChange[] {
  const { name } = request;
  switch (request.kind) {
    case 'state':
    case 'groups':
      return [{ ...request, kind: 'change-user' }];
    case 'profile':
      return [{ ...request, kind: 'set-profile' }];
    case 'role':
      return [{ ...request, kind: 'set-role' }];
    case 'reset':
      return [
        { kind: 'set-secret', name: `password ${name}` },
        { kind: 'set-identity', name, groups: [] },
      ];
    case 'remove':
      return [{ kind: 'remove-user', name }];
    default:
      return unreachable(request);
  }
}

async function removeKey(c: Context, deps: UsersApiDeps, signal: AbortSignal): Promise<Response> {
  const { id } = await readJson(c, removeKeyRequest, limits.jsonBodyBytesMax, signal);
  const actor = mustActorOf(c);
  await proposeAccessChange(c, deps, { kind: 'remove-key', id }, signal);
  deps.secretManager.onKeyRemoved();
  const createdKeys = await readRows(deps, signal, (view) => {
    const allUsers = view.get(accountsFact, 'only')?.users ?? [];
    const visible = allUsers.filter(
      ({ name }) => managesKeysOf(actor, name) || (name === actor.name && actor.scopes.length === 0),
    );
    return visible
      .flatMap(({ name }) => keysOfUser(view, name, nowOf(deps)))
      .flatMap(([key, { user, name, madeBy }]) => (madeBy === id ? [{ id: key, user, name }] : []));
  });
  return answerJson(c, (createdKeys.length === 0 ? {} : { made: createdKeys }) satisfies RemoveKeyAnswer);
}

async function listUserKeys(c: Context, deps: UsersApiDeps, signal: AbortSignal): Promise<Response> {
  const actor = mustActorOf(c);
  const { user = actor.name } = readQuery(c, keysQuery);
  if (user !== actor.name && !managesKeysOf(actor, user))
    throw new OffshoreError('permission-denied', {
      hint: "Only root can list root's keys, and only administrators those of other users.",
    });
  const callerKeyId = frameOf(c).caller.by?.id;
  const response = await readRows(deps, signal, (view): KeysAnswer => {
    if (view.get(userTable, user) === undefined) throw new OffshoreError('no-such-user', { user });
    const visible = keysOfUser(view, user, nowOf(deps)).filter(
      ([id]) => actor.scopes.length === 0 || id === callerKeyId,
    );
    return {
      keys: visible.map(([id, { name, use, scopes, madeMs, ends, usedMs }]) => ({
        id,
        user,
        name,
        use,
        ...(view.get(s3SecretTable, id) === undefined ? {} : { s3: true }),
        scopes: scopesWithPaths(view, scopes),
        madeMs,
        ...(ends === undefined ? {} : { endsMs: ends.wallMs }),
        ...(usedMs === undefined ? {} : { usedMs }),
        // Administering does not show the names of other people's folders.
        ...(user === actor.name && syncedBy(view, id)),
      })),
    };
  });
  return answerJson(c, response);
}

function syncedBy(rows: Rows, keyId: string): Pick<KeyInfo, 'synced'> {
  const synced = rows.get(folderReportTable, keyId);
  return synced === undefined ? {} : { synced };
}

async function addKey(c: Context, deps: UsersApiDeps, signal: AbortSignal): Promise<Response> {
  const {
    lastsMs,
    user = mustActorOf(c).name,
    scopes: requestedScopes,
    importedSecret,
    s3Secret: ownSecret,
    ...key
  } = await readJson(c, addKeyRequest, limits.jsonBodyBytesMax, signal);
  mustLead(deps.raft);
  if (importedSecret !== undefined && !isUnrestrictedRoot(mustActorOf(c)))
    throw new OffshoreError('permission-denied', { hint: 'Only root can import a key.' });
  const s3Secret = importedSecret ?? ownSecret;
  if (s3Secret !== undefined) await ensureBucketsDirectory(deps, signal);
  const scopes: Scope[] = [];
  for (const { path, rights } of requestedScopes) {
    const reach = { looks: [{ path, follow: 'final-symlink', extent: 'itself' } as const] };
    scopes.push({
      ino: (
        await deps.recalls.read({ holder: undefined, reach }, signal, (queries) =>
          queriesForCaller(c, queries).directoryAt(path, user),
        )
      ).value,
      rights,
    });
  }
  const changes: AccessChange[] = [
    {
      kind: 'add-key',
      ...key,
      user,
      scopes,
      ...(lastsMs === undefined ? {} : { ends: timeAfter(nowOf(deps), lastsMs) }),
    },
  ];
  if (s3Secret !== undefined) {
    if (importedSecret === undefined && !matchesSecretHash(key.key.hash, s3Secret))
      throw new OffshoreError('bad-request', { field: 's3Secret', problem: 'does not match the key' });
    changes.push({
      kind: 'keep-s3-secret',
      key: key.key,
      sealed: await deps.secretManager.seal(key.key.id, s3Secret, signal),
    });
  }
  await proposeAccessChanges(deps.proposer, { by: frameOf(c).caller.by, changes }, signal);
  return answerJson(c, toKeyResponse({ user, id: key.key.id }, deps));
}

async function login(c: Context, deps: UsersApiDeps, signal: AbortSignal): Promise<Response> {
  const connection = mustBeTls(c);
  const { token, ...request } = await readJson(c, loginRequest, limits.unauthenticatedBodyBytesMax, signal);
  const isRetry = metaMachine(deps.raft).rows.get(keyTable, request.key.id)?.hash === request.key.hash;
  const admission = validateInvitation({ role: 'user', name: request.user, token, isRetry }, deps);
  await proposeAccessChange(c, deps, { kind: 'log-in', admission, ...request }, signal);
  deps.log.info('access.login', { user: request.user, key: request.key.id, address: connection.address });
  return answerJson(c, toKeyResponse({ user: request.user, id: request.key.id }, deps));
}

function toKeyResponse(
  { user, id }: { readonly user: string; readonly id: string },
  { raft, secretManager }: UsersApiDeps,
): AddKeyAnswer {
  const endsMs = metaMachine(raft).rows.get(keyTable, id)?.ends?.wallMs;
  return {
    user,
    authority: secretManager.mustSecret().authority,
    trackers: raft.status().members.map(({ url }) => url),
    ...(endsMs === undefined ? {} : { endsMs }),
  };
}
