// Routes about the settings of the whole cluster, which are in the state because applying the log may depend on nothing else.

import type { Context, Hono } from 'hono';
import { limits } from '../../../base/limits.ts';
import { type SettingChangeAnswer, settingChangeRequest, type SettingsAnswer } from '../../../protocol/settings-api.ts';
import { withSetting } from '../../../storage/meta/core/settings.ts';
import { answerJson, frameOf, mount, readJson } from '../../http/exchange.ts';
import { changeLevel, describeLevel, type LevelDeps, levelName } from '../format-level.ts';
import { mustLead } from '../must-lead.ts';
import { readSettings } from '../read-settings.ts';
import { describeSetting, describeSettings, parseSetting } from '../setting-text.ts';
import { OffshoreError } from '../../../base/errors.ts';
import { accessFact } from '../../../storage/meta/core/access/records.ts';
import { requireParty } from '../../http/gate.ts';
import { describeTransport, parseTransport, transportName } from '../access/chunk-transport.ts';
import { proposeAccessChange as changeAccess, auditCommand } from '../access/route-helpers.ts';
import { lossBySettings } from '../../../storage/meta/history/loss.ts';
import { metaMachine, readLocal } from '../tracker-raft.ts';

/** They shorten the past, lead links elsewhere, expose the nodes, or take encryption away. */
const rootsSettings: ReadonlySet<string> = new Set(['history-age', 'history-versions', 'history-thinning', 'collect-grace', 'quarantine', 'gateway', 's3-public', 's3-cors', 'console-http', 'tunnels', levelName, transportName]);

export function mountSettingsApi(app: Hono, deps: LevelDeps): void {
  mount(app, 'settings', async (c, signal) => {
    const { index, settings, level } = await readSettings(deps.raft, signal);
    const chunks = metaMachine(deps.raft).rows.get(accessFact, 'only')?.chunks;
    return answerJson(c, { index, settings: [...describeSettings(settings), describeLevel(level), ...(chunks === undefined ? [] : [describeTransport(chunks)])] } satisfies SettingsAnswer);
  });
  mount(app, 'changeSetting', (c, signal) => change(c, deps, signal));
}

async function change(c: Context, deps: LevelDeps, signal: AbortSignal): Promise<Response> {
  const { name, value, mode } = await readJson(c, settingChangeRequest, limits.jsonBodyBytesMax, signal);
  const { caller, gate } = frameOf(c);
  const isGateway = caller.peer?.role === 'gateway' && name === 'gateway';
  if (!isGateway) requireParty(rootsSettings.has(name.replace(/-ms$/, '')) ? 'root' : 'operator', caller, gate);
  if (name === transportName) return answerJson(c, await changeTransport(c, { value, mode }, deps, signal));
  if (name === levelName) return answerJson(c, await changeLevel({ value, mode }, deps, signal));
  const setting = parseSetting(name, value);
  // Clients do not read it, so with a lower value apply would refuse their small files.
  if (setting.name === 'inline-bytes' && Number(setting.value) !== limits.inlineBytesMax)
    throw new OffshoreError('bad-option', { setting: name, value }, { message: `inline-bytes must be ${limits.inlineBytesMax}: clients store every file up to that size in the trackers` });
  mustLead(deps.raft);
  const { settings } = await readSettings(deps.raft, signal);
  const before = describeSetting(settings, setting.name);
  // A gateway says where links lead only while no other does.
  if (isGateway && gate.isClosed() && before.value !== before.usual) return answerJson(c, { before, after: before } satisfies SettingChangeAnswer);
  if (mode === 'run') await auditCommand(c, deps, `config set ${name} ${value}`, signal);
  if (mode === 'run') await deps.proposer.one({ kind: 'set-config', setting }, signal, 'frees');
  const after = withSetting(settings, setting.name, setting.value);
  const expires = mode === 'plan' ? await readLocal(deps.raft, (queries) => queries.pinned((view) => lossBySettings(view, after))) : undefined;
  return answerJson(c, { before, after: describeSetting(after, setting.name), ...(expires === undefined ? {} : { expires }) } satisfies SettingChangeAnswer);
}

async function changeTransport(c: Context, { value, mode }: { readonly value: string; readonly mode: 'run' | 'plan' }, deps: LevelDeps, signal: AbortSignal): Promise<SettingChangeAnswer> {
  const chunks = parseTransport(value);
  mustLead(deps.raft);
  const before = metaMachine(deps.raft).rows.get(accessFact, 'only')?.chunks;
  if (before === undefined) throw new OffshoreError('no-secret');
  if (mode === 'run') await changeAccess(c, deps, { kind: 'set-chunks', chunks }, signal);
  return { before: describeTransport(before), after: describeTransport(chunks) };
}
