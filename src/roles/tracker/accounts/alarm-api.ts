// Routes for the alarm settings. They contain credentials, so they are stored in the vault.

import type { Hono } from 'hono';
import { limits } from '../../../base/limits.ts';
import { alarmSettings, type AlarmSettings, noAlarms, withStoredPassword } from '../../../protocol/alarm-api.ts';
import type { Rows } from '../../../storage/meta/core/records/tables.ts';
import { answerJson, frameOf, mount, readJson } from '../../http/exchange.ts';
import { proposeAccessChange, readRows } from '../access/route-helpers.ts';
import { mustLead } from '../must-lead.ts';
import { metaMachine } from '../tracker-raft.ts';
import type { AccountApiDeps } from './account-api.ts';

export function mountAlarmApi(app: Hono, deps: AccountApiDeps): void {
  const stored = (rows: Rows): AlarmSettings => deps.vault.read<AlarmSettings>(rows, 'alarms') ?? noAlarms;
  mount(app, 'alarms', async (c) => {
    // Every gateway polls this route, and a read barrier would keep an idle cluster busy.
    mustLead(deps.raft);
    const settings = stored(metaMachine(deps.raft).rows);
    const isGateway = frameOf(c).caller.by === undefined;
    return answerJson(
      c,
      isGateway ? settings : { ...settings, mail: settings.mail && { ...settings.mail, password: undefined } },
    );
  });
  mount(app, 'setAlarms', async (c, signal) => {
    const settings = await readJson(c, alarmSettings, limits.jsonBodyBytesMax, signal);
    mustLead(deps.raft);
    const complete = withStoredPassword(settings, await readRows(deps, signal, stored));
    await proposeAccessChange(c, deps, await deps.secretManager.secretChange('alarms', complete, signal), signal);
    return answerJson(c, {});
  });
}
