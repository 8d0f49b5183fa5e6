// The API calls for users, their keys, links and grants.

import * as v from 'valibot';
import { OffshoreError } from '../../base/errors.ts';
import { baseName } from '../../base/fs-path.ts';
import { limits } from '../../base/limits.ts';
import { removeUserAndFiles } from '../../client/admin/remove-user.ts';
import { statIfThere } from '../../client/stat-if-there.ts';
import { invitationString } from '../../model/access-strings.ts';
import { nodeRoles, rights } from '../../model/access.ts';
import { toLoginCode } from '../../model/console.ts';
import { reachOfLink } from '../../client/reach-of-link.ts';
import { userChangeRequest } from '../../protocol/access-api.ts';
import { accountChangeRequest, openIdConfiguration, password, setGrantRequest } from '../../protocol/account-api.ts';
import { shareUrl } from '../../protocol/share-api.ts';
import { count, path, streamingCall, takeFirst, text, unaryCall } from './call.ts';

export const accountCalls = {
  me: unaryCall('user', {}, async (_, { me }) => me),
  /** The folder that the console opens first. */
  home: unaryCall('user', {}, async (_, { me, files, signal }) => {
    const home = `/home/${me.name}`;
    return me.uid !== 0 && (await statIfThere(files, home, 'final-symlink', signal)) !== undefined ? home : '/';
  }),

  /** The returned `path` is the link's URL path on a gateway. */
  share: unaryCall(
    'user',
    { path, kind: v.picklist(['read', 'add']), lastsMs: count, password: v.optional(password) },
    async (params, { files, signal }) => {
      const node = await files.stat(params.path, 'final-symlink', signal);
      const { token, endsMs, gateway } = await files.shares.make(
        { kind: params.kind, path: params.path },
        params.lastsMs,
        signal,
        params.password,
      );
      return {
        gateway,
        path: shareUrl({ gateway: '', token }, node.kind === 'directory' ? '' : baseName(params.path)),
        endsMs,
      };
    },
  ),
  links: streamingCall('user', {}, (_, { files, signal }) => files.access.links(signal)),
  /** Undefined for a link whose token was not stored. */
  linkUrl: unaryCall('user', { id: text, path }, async (params, { files, signal }) => {
    const token = await files.accounts.linkToken(params.id, signal);
    if (token === undefined) return undefined;
    const isFolder = (await statIfThere(files, params.path, 'final-symlink', signal))?.kind === 'directory';
    return {
      gateway: await files.accounts.gatewayUrl(signal),
      path: shareUrl({ gateway: '', token }, isFolder ? '' : baseName(params.path)),
    };
  }),
  linkGateway: unaryCall('user', {}, async (_, { files, signal }) => ({
    url: await files.accounts.gatewayUrl(signal),
  })),
  linkReach: unaryCall('user', { origin: text }, ({ origin }, { lookUpHost }) => reachOfLink(origin, lookUpHost)),
  endLink: unaryCall('user', { id: text }, ({ id }, { files, signal }) => files.access.removeLink(id, signal)),
  endAllLinks: unaryCall('root', {}, (_, { files, signal }) => files.shares.revokeAll(signal)),

  keys: unaryCall('user', { user: v.optional(text) }, ({ user }, { files, signal }) => files.access.keys(user, signal)),
  addKey: unaryCall(
    'user',
    { name: text, path, mayWrite: v.boolean(), s3: v.boolean(), user: v.exactOptional(text) },
    async (params, { files, signal, generateKey, s3Urls }) => {
      const { id, secret, hash } = generateKey();
      const scopes = [{ path: params.path, rights: params.mayWrite ? rights : (['read', 'list'] as const) }];
      const { endsMs } = await files.access.addKey(
        {
          key: { id, hash },
          name: params.name,
          use: 'files',
          scopes,
          ...(params.user !== undefined && { user: params.user }),
          ...(params.s3 ? { s3Secret: secret } : {}),
        },
        signal,
      );
      return { id, secret, endsMs, endpoints: params.s3 ? s3Urls() : [] };
    },
  ),
  endKey: unaryCall('user', { id: text }, ({ id }, { files, signal }) => files.access.removeKey(id, signal)),
  addDevice: unaryCall('user', {}, async (_, { files, signal }) =>
    withLoginCode(await files.access.inviteSelf(signal)),
  ),

  users: unaryCall('user', {}, (_, { files, signal }) => files.access.users(signal)),
  changeUser: unaryCall('admin', { change: userChangeRequest }, ({ change }, { files, signal }) =>
    files.access.changeUser(change, signal),
  ),
  invite: unaryCall(
    'admin',
    { role: v.picklist(['user', ...nodeRoles]), name: text },
    async (params, { files, signal }) =>
      withLoginCode(
        await files.access.invite(
          {
            ...params,
            lastsMs: params.role === 'user' ? limits.userInvitationMsDefault : limits.nodeInvitationMsDefault,
          },
          signal,
        ),
      ),
  ),
  removeUser: unaryCall(
    'admin',
    {
      name: text,
      disposal: v.variant('kind', [
        v.object({ kind: v.picklist(['keep', 'trash']) }),
        v.object({ kind: v.literal('transfer'), to: text }),
      ]),
    },
    (params, { files, signal, operationId }) => removeUserAndFiles(files, params, { signal, operationId }),
  ),
  countUsage: unaryCall('operator', {}, (_, { files, signal }) => files.accounts.countUsage(signal)),

  grants: streamingCall('user', {}, (_, { files, signal }) =>
    takeFirst(files.accounts.sharedDirectories(signal), limits.consoleNamesMax),
  ),
  setGrant: unaryCall('user', setGrantRequest.entries, (request, { files, signal }) =>
    files.accounts.setGrant(request, signal),
  ),

  changeAccount: unaryCall('user', { change: accountChangeRequest }, ({ change }, { files, signal }) =>
    files.accounts.changeAccount(change, signal),
  ),
  connectOpenId: unaryCall('user', { redirectUri: text }, ({ redirectUri }, { files, signal }) =>
    files.accounts.beginOpenId(redirectUri, signal),
  ),
  openId: unaryCall('root', {}, (_, { files, signal }) => files.accounts.openId(signal)),
  setOpenId: unaryCall('root', openIdConfiguration.entries, (configuration, { files, signal }) =>
    files.accounts.setOpenId(configuration, signal),
  ),
};

function withLoginCode({ invitation, endsMs }: { readonly invitation: string; readonly endsMs: number }): {
  readonly invitation: string;
  readonly code: string;
  readonly endsMs: number;
} {
  const parsed = invitationString.parse(invitation);
  if (parsed === undefined) throw new OffshoreError('bad-answer');
  return { invitation, code: toLoginCode(parsed), endsMs };
}
