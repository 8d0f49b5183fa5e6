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
import { count, firstOf, lines, one, path, text } from './call.ts';
import { events } from '../../observe/catalogue.ts';
import { cureOf } from '../core/cures.ts';
import { statIfThere } from '../../client/stat-if-there.ts';

const nodes = v.pipe(v.array(text), v.maxLength(limits.nodesMax));

export const clusterCalls = {
  me: one('user', {}, async (_, { me }) => me),
  /** The folder that the console opens first. */
  home: one('user', {}, async (_, { me, files, signal }) => {
    const home = `/home/${me.name}`;
    return me.uid !== 0 && (await statIfThere(files, home, 'final-symlink', signal)) !== undefined ? home : '/';
  }),

  /** The returned `path` is the link's URL path on a gateway. */
  share: one('user', { path, kind: v.picklist(['read', 'add']), lastsMs: count }, async (ask, { files, signal }) => {
    const node = await files.stat(ask.path, 'final-symlink', signal);
    const { token, endsMs, gateway } = await files.shares.make({ kind: ask.kind, path: ask.path }, ask.lastsMs, signal);
    return {
      gateway,
      path: shareUrl({ gateway: '', token }, node.kind === 'directory' ? '' : baseName(ask.path)),
      endsMs,
    };
  }),
  links: lines('user', {}, (_, { files, signal }) => files.access.links(signal)),
  endLink: one('user', { id: text }, ({ id }, { files, signal }) => files.access.removeLink(id, signal)),
  endAllLinks: one('root', {}, (_, { files, signal }) => files.shares.revokeAll(signal)),

  keys: one('user', { user: v.optional(text) }, ({ user }, { files, signal }) => files.access.keys(user, signal)),
  addKey: one(
    'user',
    { name: text, path, mayWrite: v.boolean(), s3: v.boolean() },
    async (ask, { files, signal, drawKey }) => {
      const { id, secret, hash } = drawKey();
      const scopes = [{ path: ask.path, rights: ask.mayWrite ? rights : (['read', 'list'] as const) }];
      const { endsMs } = await files.access.addKey(
        { key: { id, hash }, name: ask.name, use: 'files', scopes, ...(ask.s3 ? { s3Secret: secret } : {}) },
        signal,
      );
      return { id, secret, endsMs };
    },
  ),
  endKey: one('user', { id: text }, ({ id }, { files, signal }) => files.access.removeKey(id, signal)),
  addDevice: one('user', {}, async (_, { files, signal }) => toInvited(await files.access.inviteSelf(signal))),

  users: one('operator', {}, (_, { files, signal }) => files.access.users(signal)),
  changeUser: one('root', { change: userChangeRequest }, ({ change }, { files, signal }) =>
    files.access.changeUser(change, signal),
  ),
  invite: one('root', { role: v.picklist(['user', ...nodeRoles]), name: text }, async (ask, { files, signal }) =>
    toInvited(
      await files.access.invite(
        { ...ask, lastsMs: ask.role === 'user' ? limits.userInvitationMsDefault : limits.nodeInvitationMsDefault },
        signal,
      ),
    ),
  ),
  nodes: one('operator', {}, (_, { files, signal }) => files.access.nodes(signal)),
  deeds: lines('operator', {}, (_, { files, signal }) => firstOf(files.access.deeds(signal), limits.consoleRowsMax)),

  overview: one('operator', {}, async (_, { files, signal }) => {
    const [status, jobs, space] = await Promise.all([
      files.status(signal),
      files.jobs.list(signal),
      spaceAt(files, '/', signal),
    ]);
    return { jobs, freeBytes: space.freeBytes, historyBytes: historyBytes(status) };
  }),
  steerJob: one('operator', { request: steerJobRequest }, ({ request }, { files, signal }) =>
    files.jobs.steer(request, signal),
  ),
  seeders: one('operator', {}, (_, { files, signal }) => files.seeders.list(signal)),
  changeSeeder: one('operator', { request: seederChangeRequest }, ({ request }, { files, signal }) =>
    files.seeders.change(request, signal),
  ),
  whatIf: one('operator', { lose: nodes }, ({ lose }, { files, signal }) => files.checks.glance(lose, signal)),
  filesAtRisk: lines('operator', { lose: nodes }, async function* atRisk({ lose }, { files, signal }) {
    for await (const event of files.checks.whatIf(lose, signal))
      if (event.kind === 'file' && event.outlook === 'lost') yield event;
  }),

  /** `story`: cluster events. `troubles`: the warnings and errors of each node. */
  events: one('operator', { of: v.picklist(['story', 'troubles']) }, async ({ of }, { files, signal }) => {
    const wanted =
      of === 'story' ? ({ scope: 'cluster', level: 'info' } as const) : ({ scope: 'node', level: 'warn' } as const);
    const logs = await files.nodes.logs({ ...wanted, limit: limits.consoleRowsMax, marks: new Map() }, signal);
    const records = logs
      .flatMap((log) => log.records ?? [])
      .sort((left, right) => right.time.localeCompare(left.time))
      .slice(0, limits.consoleRowsMax);
    return records.map(({ number: _number, time, level, node, event, ...fields }) => ({
      time,
      level,
      node,
      event,
      about: aboutEvent(event),
      cure: cureOf(event),
      fields,
    }));
  }),
  /** Trackers do not know the addresses of gateways, so this gateway is the only one included. */
  load: one('operator', {}, async (_, { files, signal, ownLoad }) => [
    ...(await files.nodes.day(signal)),
    { ...ownLoad(), role: 'gateway' },
  ]),

  settings: one('user', {}, (_, { files, signal }) => files.settings.list(signal)),
  changeSetting: one('operator', { request: settingChangeRequest }, ({ request }, { files, signal }) =>
    files.settings.change(request, signal),
  ),
};

function toInvited({ invitation, endsMs }: { readonly invitation: string; readonly endsMs: number }): {
  readonly invitation: string;
  readonly code: string;
  readonly endsMs: number;
} {
  const read = invitationString.parse(invitation);
  if (read === undefined) throw new OffshoreError('bad-answer');
  return { invitation, code: toLoginCode(read), endsMs };
}

function aboutEvent(event: string): string {
  return Object.entries(events).find(([name]) => name === event)?.[1].about ?? '';
}
