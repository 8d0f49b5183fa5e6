// The API calls for users, keys and links, and for the cluster's operators.

import * as v from 'valibot';
import { OffshoreError } from '../../base/errors.ts';
import { baseName } from '../../base/fs-path.ts';
import { limits } from '../../base/limits.ts';
import { historyBytes, spaceAt } from '../../client/admin/usable-space.ts';
import { nodeRoles, rights } from '../../model/access.ts';
import { invitationString } from '../../model/access-strings.ts';
import { toLoginCode } from '../../model/console.ts';
import { userChangeRequest } from '../../protocol/access-api.ts';
import { steerJobRequest } from '../../protocol/job-api.ts';
import { seederChangeRequest } from '../../protocol/seeder-admin-api.ts';
import { settingChangeRequest } from '../../protocol/settings-api.ts';
import { shareUrl } from '../../protocol/share-api.ts';
import { count, takeFirst, streamingCall, unaryCall, path, text } from './call.ts';
import { events } from '../../observe/catalogue.ts';
import { suggestedFixFor } from '../core/suggested-fixes.ts';
import { statIfThere } from '../../client/stat-if-there.ts';

const nodes = v.pipe(v.array(text), v.maxLength(limits.nodesMax));

export const clusterCalls = {
  me: unaryCall('user', {}, async (_, { me }) => me),
  /** The folder that the console opens first. */
  home: unaryCall('user', {}, async (_, { me, files, signal }) => {
    const home = `/home/${me.name}`;
    return me.uid !== 0 && (await statIfThere(files, home, 'final-symlink', signal)) !== undefined ? home : '/';
  }),

  /** The returned `path` is the link's URL path on a gateway. */
  share: unaryCall(
    'user',
    { path, kind: v.picklist(['read', 'add']), lastsMs: count },
    async (params, { files, signal }) => {
      const node = await files.stat(params.path, 'final-symlink', signal);
      const { token, endsMs, gateway } = await files.shares.make(
        { kind: params.kind, path: params.path },
        params.lastsMs,
        signal,
      );
      return {
        gateway,
        path: shareUrl({ gateway: '', token }, node.kind === 'directory' ? '' : baseName(params.path)),
        endsMs,
      };
    },
  ),
  links: streamingCall('user', {}, (_, { files, signal }) => files.access.links(signal)),
  endLink: unaryCall('user', { id: text }, ({ id }, { files, signal }) => files.access.removeLink(id, signal)),
  endAllLinks: unaryCall('root', {}, (_, { files, signal }) => files.shares.revokeAll(signal)),

  keys: unaryCall('user', { user: v.optional(text) }, ({ user }, { files, signal }) => files.access.keys(user, signal)),
  addKey: unaryCall(
    'user',
    { name: text, path, mayWrite: v.boolean(), s3: v.boolean() },
    async (params, { files, signal, generateKey }) => {
      const { id, secret, hash } = generateKey();
      const scopes = [{ path: params.path, rights: params.mayWrite ? rights : (['read', 'list'] as const) }];
      const { endsMs } = await files.access.addKey(
        { key: { id, hash }, name: params.name, use: 'files', scopes, ...(params.s3 ? { s3Secret: secret } : {}) },
        signal,
      );
      return { id, secret, endsMs };
    },
  ),
  endKey: unaryCall('user', { id: text }, ({ id }, { files, signal }) => files.access.removeKey(id, signal)),
  addDevice: unaryCall('user', {}, async (_, { files, signal }) =>
    withLoginCode(await files.access.inviteSelf(signal)),
  ),

  users: unaryCall('operator', {}, (_, { files, signal }) => files.access.users(signal)),
  changeUser: unaryCall('root', { change: userChangeRequest }, ({ change }, { files, signal }) =>
    files.access.changeUser(change, signal),
  ),
  invite: unaryCall(
    'root',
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
  nodes: unaryCall('operator', {}, (_, { files, signal }) => files.access.nodes(signal)),
  deeds: streamingCall('operator', {}, (_, { files, signal }) =>
    takeFirst(files.access.deeds(signal), limits.consoleRowsMax),
  ),

  overview: unaryCall('operator', {}, async (_, { files, signal }) => {
    const [status, jobs, space] = await Promise.all([
      files.status(signal),
      files.jobs.list(signal),
      spaceAt(files, '/', signal),
    ]);
    return { jobs, freeBytes: space.freeBytes, historyBytes: historyBytes(status) };
  }),
  steerJob: unaryCall('operator', { request: steerJobRequest }, ({ request }, { files, signal }) =>
    files.jobs.steer(request, signal),
  ),
  seeders: unaryCall('operator', {}, (_, { files, signal }) => files.seeders.list(signal)),
  changeSeeder: unaryCall('operator', { request: seederChangeRequest }, ({ request }, { files, signal }) =>
    files.seeders.change(request, signal),
  ),
  whatIf: unaryCall('operator', { lose: nodes }, ({ lose }, { files, signal }) => files.checks.glance(lose, signal)),
  filesAtRisk: streamingCall('operator', { lose: nodes }, async function* atRisk({ lose }, { files, signal }) {
    for await (const event of files.checks.whatIf(lose, signal))
      if (event.kind === 'file' && event.outlook === 'lost') yield event;
  }),

  /** `story`: cluster events. `troubles`: the warnings and errors of each node. */
  events: unaryCall('operator', { of: v.picklist(['story', 'troubles']) }, async ({ of }, { files, signal }) => {
    const filter =
      of === 'story' ? ({ scope: 'cluster', level: 'info' } as const) : ({ scope: 'node', level: 'warn' } as const);
    const logs = await files.nodes.logs({ ...filter, limit: limits.consoleRowsMax, marks: new Map() }, signal);
    const records = logs
      .flatMap((log) => log.records ?? [])
      .sort((left, right) => right.time.localeCompare(left.time))
      .slice(0, limits.consoleRowsMax);
    return records.map(({ number: _number, time, level, node, event, ...fields }) => ({
      time,
      level,
      node,
      event,
      about: describeEvent(event),
      cure: suggestedFixFor(event),
      fields,
    }));
  }),
  /** Trackers do not know the addresses of gateways, so this gateway is the only one included. */
  load: unaryCall('operator', {}, async (_, { files, signal, gatewayLoad }) => [
    ...(await files.nodes.day(signal)),
    { ...gatewayLoad(), role: 'gateway' },
  ]),

  settings: unaryCall('user', {}, (_, { files, signal }) => files.settings.list(signal)),
  changeSetting: unaryCall('operator', { request: settingChangeRequest }, ({ request }, { files, signal }) =>
    files.settings.change(request, signal),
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

function describeEvent(event: string): string {
  return Object.entries(events).find(([name]) => name === event)?.[1].about ?? '';
}
