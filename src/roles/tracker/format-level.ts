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
  const target = /^\d{1,9}$/.test(value) ? Number(value) : 0;
  if (target < firstLevel || target > supportedLevel) {
    throw new OffshoreError(
      'bad-option',
      { setting: levelName, value },
      { message: `${levelName} must be ${describeLevel(target).takes}` },
    );
  }
  mustLead(deps.raft);
  const { level } = await readSettings(deps.raft, signal);
  if (target < level)
    throw new OffshoreError(
      'bad-option',
      { setting: levelName, value },
      { message: `${levelName} is ${level} and cannot be lowered` },
    );
  if (target > level) {
    const outdated = (await seeTrackers(deps, signal)).filter((tracker) => (levelOf(tracker) ?? 0) < target);
    if (outdated.length > 0) throw unsupportedLevelError(target, outdated);
    if (mode === 'run') await deps.proposer.one({ kind: 'raise-level', level: target }, signal, 'frees');
  }
  return { before: describeLevel(level), after: describeLevel(target) };
}

function unsupportedLevelError(target: number, outdated: readonly SeenTracker[]): OffshoreError {
  const trackers = outdated.map((tracker) => {
    const level = levelOf(tracker);
    return `${tracker.member.name} ${level === undefined ? 'is not responding' : `supports level ${level}`}`;
  });
  return new OffshoreError(
    'unsafe-change',
    {
      level: target,
      trackers: trackers.join(', '),
      hint: 'Upgrade and start these trackers, or remove any that are permanently lost (`offshore tracker remove NAME`).',
    },
    {
      message: `Not every tracker supports format level ${target}: ${trackers.join(', ')}`,
    },
  );
}
