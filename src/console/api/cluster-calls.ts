// The API calls for the cluster's operators.

import * as v from 'valibot';
import { OffshoreError } from '../../base/errors.ts';
import { limits } from '../../base/limits.ts';
import { historyBytes, spaceAt } from '../../client/admin/usable-space.ts';
import { alarmSettings } from '../../protocol/alarm-api.ts';
import { steerJobRequest } from '../../protocol/job-api.ts';
import { seederChangeRequest } from '../../protocol/seeder-admin-api.ts';
import { settingChangeRequest } from '../../protocol/settings-api.ts';
import { streamingCall, takeFirst, text, unaryCall } from './call.ts';
import { events } from '../../observe/catalogue.ts';
import { renameMachineRequest, removeMachineRequest } from '../../protocol/machine-api.ts';
import { suggestedFixFor } from '../core/suggested-fixes.ts';

const nodes = v.pipe(v.array(text), v.maxLength(limits.nodesMax));

export const clusterCalls = {
  secret: unaryCall('root', {}, (_, { files, signal }) => files.access.secret(signal)),
  encrypt: unaryCall('root', {}, (_, { files, signal }) => files.access.encrypt({ action: 'on', mode: 'run' }, signal)),
  checkSecret: unaryCall('root', { secret: text }, async ({ secret }, { files, signal, authorityOf }) => {
    const key = authorityOf(secret);
    if (key === undefined)
      throw new OffshoreError('bad-request', {}, { message: 'This file does not contain a cluster secret' });
    await files.access.checkSecret(key, signal);
  }),

  alarms: unaryCall('admin', {}, (_, { files, signal }) => files.accounts.alarms(signal)),
  setAlarms: unaryCall('admin', alarmSettings.entries, async (settings, { files, signal, alarms }) => {
    await files.accounts.setAlarms(settings, signal);
    alarms?.wake();
  }),
  testAlarms: unaryCall(
    'admin',
    { draft: v.optional(alarmSettings) },
    async ({ draft }, { files, me, signal, alarms }) => {
      // The gateway sends with its own key, so the trackers must confirm that the caller is still an administrator.
      await files.accounts.alarms(signal);
      return (await alarms?.sendTest(me.name, draft, signal)) ?? [];
    },
  ),

  inviteMachine: unaryCall(
    'admin',
    { name: text, replaces: v.exactOptional(v.boolean()) },
    (params, { files, signal }) =>
      files.accounts.inviteMachine({ ...params, lastsMs: limits.nodeInvitationMsDefault }, signal),
  ),
  renameMachine: unaryCall('admin', renameMachineRequest.entries, (request, { files, signal }) =>
    files.accounts.renameMachine(request, signal),
  ),
  removeMachine: unaryCall('admin', { request: removeMachineRequest }, ({ request }, { files, signal }) =>
    files.accounts.removeMachine(request, signal),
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

function describeEvent(event: string): string {
  return Object.entries(events).find(([name]) => name === event)?.[1].about ?? '';
}
