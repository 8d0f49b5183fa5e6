// Base of the commands that only read: with --at they read the tree as it was. All they ask in one run is about the same moment.

import { isOffshoreError } from '../../base/errors.ts';
import type { WallMillis } from '../../base/ids.ts';
import type { RemoteFiles } from '../../client/remote-files.ts';
import type { When } from '../../model/when.ts';
import { Option, ShellCommand } from './base-command.ts';
import { parseTime } from '../core/parse-time.ts';
import { parseWhen } from '../core/parse-when.ts';
import { quoteName, UsageProblem } from '../failure.ts';
import type { ShellSession } from '../session.ts';

export const atHelp = { description: 'Read the files as of this time: \'10 min ago\', 2026-01-31T12:00, a log index or a snapshot name' };

export abstract class LookCommand extends ShellCommand {
  at = Option.String('--at', atHelp);

  #past: Promise<RemoteFiles> | undefined;

  protected override remote(): Promise<RemoteFiles> {
    if (this.at === undefined) return super.remote();
    this.#past ??= filesAsOf(super.remote(), this.at, { session: this.session, signal: this.signal });
    return this.#past;
  }
}

export async function filesAsOf(present: Promise<RemoteFiles>, at: string, run: { readonly session: ShellSession; readonly signal: AbortSignal }): Promise<RemoteFiles> {
  return (await present).asOf(await resolveWhen(at, run.session, run.signal), run.signal);
}

/** A word such as `yesterday` is a time, unless a snapshot has that name. */
export async function resolveWhen(text: string, session: ShellSession, signal: AbortSignal): Promise<When> {
  const when = mustWhen(text, session);
  const wallMs = parseTime(text, { nowMs: session.deps.clock.wallMs(), zone: session.deps.zone });
  if (when.kind !== 'snapshot' || wallMs === undefined) return when;
  try {
    await (await session.remote()).history.indexOf(when, signal);
    return when;
  } catch (error) {
    if (!isOffshoreError(error, 'not-found')) throw error;
    return { kind: 'time', wallMs: wallMs as WallMillis };
  }
}

/** A moment as people typed it. */
function mustWhen(text: string, session: ShellSession): When {
  const { clock, zone } = session.deps;
  const when = parseWhen(text, { nowMs: clock.wallMs(), zone });
  if (when === undefined) throw new UsageProblem(`${quoteName(text)} is not a valid time: use '10 min ago', yesterday, 2026-01-31T12:00, a log index or a snapshot name`);
  return when;
}
