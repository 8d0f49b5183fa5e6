// Routes with which users share directories, manage their own account, and log in with a password.

import type { Context, Hono } from 'hono';
import type * as v from 'valibot';
import { unreachable } from '../../../base/assert.ts';
import { OffshoreError } from '../../../base/errors.ts';
import type { Ino } from '../../../base/ids.ts';
import { limits } from '../../../base/limits.ts';
import { rootUser } from '../../../model/access.ts';
import type { Logger } from '../../../observe/log.ts';
import {
  type AccountChangeRequest,
  accountChangeRequest,
  grantsQuery,
  passwordLoginRequest,
  purgeRequest,
  setGrantRequest,
} from '../../../protocol/account-api.ts';
import type { RouteName } from '../../../protocol/routes.ts';
import type { Schema } from '../../../protocol/schema/typed.ts';
import { empty } from '../../../protocol/schema/values.ts';
import type { AccessChange } from '../../../storage/meta/core/access/change.ts';
import { accountsFact, userTable } from '../../../storage/meta/core/access/records.ts';
import { countedUser } from '../../../storage/meta/core/accounts/owned-bytes.ts';
import { vaultTable } from '../../../storage/meta/core/accounts/records.ts';
import { answerJson, frameOf, mount, readJson, readQuery } from '../../http/exchange.ts';
import type { AddUserDeps } from '../access/add-user.ts';
import {
  mustActorOf,
  mustHaveFullKey,
  nowOf,
  proposeAccessChange,
  queriesForCaller,
  readRows,
} from '../access/route-helpers.ts';
import type { SecretManager } from '../access/secret-manager.ts';
import type { Vault } from '../access/vault.ts';
import { mustLead } from '../must-lead.ts';
import type { Proposer } from '../proposer.ts';
import { mustOwnPurgedTree } from '../sharing/purge-check.ts';
import { metaMachine, readState } from '../tracker-raft.ts';
import type { TreeRecalls } from '../tree-recalls.ts';
import type { PasswordChecker } from './password-checker.ts';
import { rememberAccount } from './removed-users.ts';
import { turnOffSecondFactor, turnOnSecondFactor, useSecondFactor } from './second-factors.ts';

export interface AccountApiDeps extends AddUserDeps {
  readonly recalls: Pick<TreeRecalls, 'read' | 'change'>;
  readonly proposer: Pick<Proposer, 'one' | 'propose' | 'clusterAge'>;
  readonly secretManager: Pick<SecretManager, 'seal' | 'secretChange'>;
  readonly vault: Vault;
  readonly passwords: PasswordChecker;
  readonly log: Logger;
}

export function mountAccountApi(app: Hono, deps: AccountApiDeps): void {
  const mountChange = <Of extends Schema>(
    route: RouteName,
    schema: Of,
    toChange: (request: v.InferOutput<Of>, c: Context, signal: AbortSignal) => Promise<AccessChange | undefined>,
  ): void =>
    mount(app, route, async (c, signal) => {
      const request = await readJson(c, schema, limits.jsonBodyBytesMax, signal);
      mustLead(deps.raft);
      const change = await toChange(request, c, signal);
      if (change !== undefined) await proposeAccessChange(c, deps, change, signal);
      return answerJson(c, {});
    });
  mount(app, 'grants', async (c, signal) => {
    const after = readQuery(c, grantsQuery).after as Ino | undefined;
    return answerJson(
      c,
      (await readState(deps.raft, signal, (queries) => queriesForCaller(c, queries).grants(after))).value,
    );
  });
  mountChange('setGrant', setGrantRequest, async (request, _, signal) => {
    // Mounts flush the directory, and drop the permissions that they have cached with it.
    const looks = [{ path: request.path, follow: 'final-symlink', extent: 'tree' } as const];
    await deps.recalls.read({ holder: undefined, reach: { looks } }, signal, async () => undefined);
    return { kind: 'set-grant', ...request };
  });
  mountChange('changeAccount', accountChangeRequest, async (request, c, signal) => {
    if (request.kind === 'folders') return folderReport(request.folders, nowOf(deps).wallMs);
    const user = mustHaveFullKey(c, deps).name;
    if (request.kind === 'disconnect') await rememberAccount({ user, by: frameOf(c).caller.by }, deps, signal);
    return accountChange(user, request, deps, signal);
  });
  mountChange('purge', purgeRequest, async ({ ino }, c, signal) => {
    await readRows(deps, signal, (view) => mustOwnPurgedTree(view, ino, mustActorOf(c)));
    return { kind: 'purge', ino };
  });
  mountChange('countUsage', empty, async () => {
    const { rows } = metaMachine(deps.raft);
    const isStarted = rows
      .get(accountsFact, 'only')
      ?.users.every(({ id }) => id === 0 || countedUser(rows, id) !== undefined);
    return isStarted ? undefined : { kind: 'count-users' };
  });
  mount(app, 'passwordLogin', (c, signal) => logInWithPassword(c, deps, signal));
}

function folderReport(
  reported: Extract<AccountChangeRequest, { readonly kind: 'folders' }>['folders'],
  wallMs: number,
): AccessChange {
  const folders = reported.map(({ upToDateAgoMs: agoMs, ...folder }) =>
    agoMs === undefined ? folder : { ...folder, upToDateMs: Math.max(0, wallMs - agoMs) },
  );
  return { kind: 'report-folders', report: { wallMs, folders } };
}

async function accountChange(
  user: string,
  request: Exclude<AccountChangeRequest, { readonly kind: 'folders' }>,
  deps: AccountApiDeps,
  signal: AbortSignal,
): Promise<AccessChange | undefined> {
  switch (request.kind) {
    case 'name':
      return { kind: 'set-profile', name: user, displayName: request.displayName };
    case 'password': {
      const { password, user: owner = user } = request;
      if (owner !== user && user !== rootUser.name) throw new OffshoreError('permission-denied');
      const hash = password === undefined ? undefined : await deps.passwords.hash({ user, password }, signal);
      return deps.secretManager.secretChange(`password ${owner}`, hash, signal);
    }
    case 'disconnect':
      return { kind: 'set-identity', name: user, groups: [] };
    case 'second-factor-on':
      return turnOnSecondFactor({ ...request, user }, deps, signal);
    case 'second-factor-off':
      return turnOffSecondFactor({ ...request, user }, deps, signal);
    default:
      return unreachable(request);
  }
}

/** An unknown user, a disabled user and a user without a password all get the response to a wrong password. */
async function logInWithPassword(c: Context, deps: AccountApiDeps, signal: AbortSignal): Promise<Response> {
  const {
    user: typed,
    password,
    code,
    address,
    ...key
  } = await readJson(c, passwordLoginRequest, limits.jsonBodyBytesMax, signal);
  mustLead(deps.raft);
  const user = typed.trim().toLowerCase();
  const account = `password ${user}` as const;
  const { sealed = '', hash } = await readRows(deps, signal, (view) => ({
    sealed: view.get(vaultTable, account),
    hash: view.get(userTable, user)?.state === 'on' ? deps.vault.read<string>(view, account) : undefined,
  }));
  await deps.passwords.verify({ account, user, address, password, hash }, signal);
  const used = await useSecondFactor({ user, code, keyHash: key.key.hash }, deps, signal);
  if (used !== undefined) await proposeAccessChange(c, deps, used, signal);
  await proposeAccessChange(c, deps, { kind: 'log-in', admission: { kind: 'password', sealed }, user, ...key }, signal);
  deps.log.info('access.login', { user, key: key.key.id, address });
  return answerJson(c, {});
}
