// The format level as a setting. It can only be raised, and only to a level that every tracker supports: a tracker that
// finds a newer level in the log must stop.

import { OffshoreError } from '../../base/errors.ts';
import type { Setting, SettingChangeAnswer } from '../../protocol/settings-api.ts';
import { firstLevel, supportedLevel } from '../../storage/meta/core/levels.ts';
import { mustLead } from './must-lead.ts';
import type { Proposer } from './proposer.ts';
import { readSettings } from './read-settings.ts';
import { levelOf, type SeenTracker, seeTrackers, type TrackerViewDeps } from './tracker-view.ts';

export const levelName = 'format-level';

export interface LevelDeps extends TrackerViewDeps {
  readonly proposer: Pick<Proposer, 'one'>;
}

export function describeLevel(level: number): Setting {
  return {
    name: levelName,
    value: String(level),
    usual: String(supportedLevel),
    takes: `an integer from ${firstLevel} to ${supportedLevel}`,
    about: 'version of the metadata format; raise it after upgrading all trackers',
  };
}

/** Throws `unsafe-change`, naming the trackers that do not support the level. */
export async function changeLevel(
  { value, mode }: { readonly value: string; readonly mode: 'run' | 'plan' },
  deps: LevelDeps,
  signal: AbortSignal,
): Promise<SettingChangeAnswer> {
  const wanted = /^\d{1,9}$/.test(value) ? Number(value) : 0;
  if (wanted < firstLevel || wanted > supportedLevel) {
    throw new OffshoreError(
      'bad-option',
      { setting: levelName, value },
      { message: `${levelName} must be ${describeLevel(wanted).takes}` },
    );
  }
  mustLead(deps.raft);
  const { level } = await readSettings(deps.raft, signal);
  if (wanted < level)
    throw new OffshoreError(
      'bad-option',
      { setting: levelName, value },
      { message: `${levelName} is ${level} and cannot be lowered` },
    );
  if (wanted > level) {
    const behind = (await seeTrackers(deps, signal)).filter((seen) => (levelOf(seen) ?? 0) < wanted);
    if (behind.length > 0) throw refuseLevel(wanted, behind);
    if (mode === 'run') await deps.proposer.one({ kind: 'raise-level', level: wanted }, signal, 'frees');
  }
  return { before: describeLevel(level), after: describeLevel(wanted) };
}

function refuseLevel(wanted: number, behind: readonly SeenTracker[]): OffshoreError {
  const trackers = behind.map((seen) => {
    const level = levelOf(seen);
    return `${seen.member.name} ${level === undefined ? 'is not responding' : `supports level ${level}`}`;
  });
  return new OffshoreError(
    'unsafe-change',
    {
      level: wanted,
      trackers: trackers.join(', '),
      hint: 'Upgrade and start these trackers, or remove any that are permanently lost (`offshore tracker remove NAME`).',
    },
    {
      message: `Not every tracker supports format level ${wanted}: ${trackers.join(', ')}`,
    },
  );
}
