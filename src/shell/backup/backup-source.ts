// Opens the backup that a user has named, and loads one of its points. A name without a slash is a target of the
// cluster. A path or URL needs no cluster, only the secret.

import type { PointChoice } from '../../backup/restore/read-point.ts';
import { isOffshoreError, OffshoreError } from '../../base/errors.ts';
import { sizeText } from '../../base/human-format.ts';
import { isBucketUrl, type TargetAddress } from '../../model/backup.ts';
import type { BackupReader, LoadedPoint, PointInfo } from '../cluster/backup-tools.ts';
import { formatTime } from '../core/format.ts';
import { parseWhen } from '../core/parse-when.ts';
import { UsageProblem } from '../failure.ts';
import { localRules, resolveLocal } from '../files/local-paths.ts';
import type { ShellSession } from '../session.ts';
import type { Input } from '../streams/input.ts';
import { readPasted } from '../text/pasted-text.ts';
import { askCredentials, readNamedFile, type Variables } from './remote-credentials.ts';

export interface BackupSourceDeps<Session = ShellSession> {
  readonly session: Session;
  readonly input: Input;
  readonly signal: AbortSignal;
}

export function isTargetName(typed: string): boolean {
  return /^[\w-]+$/.test(typed);
}

export function locationOf(session: Variables, typed: string): string {
  if (typed === '' || (!hasDrive(typed) && /^[a-z]+:\/\/[^/]*@|^(?!https?:\/\/)[a-z][\w+.-]*:/i.test(typed)))
    throw new UsageProblem(
      'the location must be a directory, or a URL such as https://HOST/BUCKET/PREFIX without a key in it',
    );
  return (
    isUrl(typed) ? typed : resolveLocal(session.localCwd, typed, session.lookup('HOME')).replace(/\/\.(?=\/|$)/g, '')
  ).replace(/(?<=.)\/+$/, '');
}

function isUrl(location: string): boolean {
  return isBucketUrl(location) && !hasDrive(location);
}

function hasDrive(location: string): boolean {
  return localRules === 'windows' && /^[a-z]:/i.test(location);
}

export async function addressOf(
  url: string,
  { session, input, signal }: BackupSourceDeps<Variables>,
): Promise<TargetAddress> {
  return isUrl(url) ? { url, credentials: await askCredentials(session, { url, input }, signal) } : { url };
}

export async function openNamedBackup(
  typed: string,
  deps: BackupSourceDeps,
  connect = () => deps.session.remote(),
): Promise<BackupReader> {
  const { session, signal } = deps;
  const tools = await session.deps.backupTools();
  if (isTargetName(typed)) {
    const access = await (await connect()).backups.access(typed, signal).catch((cause: unknown) => {
      if (!isOffshoreError(cause, 'no-tracker')) throw cause;
      const hint = `Without a cluster, give its URL or its path, such as ./${typed}`;
      throw new OffshoreError(
        cause.code,
        { hint },
        { cause, message: `No cluster responds that could know the target ${typed}` },
      );
    });
    return tools.openConfigured(access);
  }
  const address = await addressOf(locationOf(session, typed), deps);
  return tools.openWithSecret(address, () => askSecret('a backup', deps), signal);
}

export async function askSecret(
  what: string,
  { session, input, signal }: BackupSourceDeps<Variables>,
): Promise<string> {
  if (session.lookup('OFFSHORE_SECRET_FILE')) return readNamedFile(session, 'OFFSHORE_SECRET_FILE', signal);
  const pasted = await readPasted(input, 'Paste the cluster secret: ', signal);
  if (pasted !== '') return pasted;
  throw new OffshoreError(
    'bad-option',
    { hint: 'Pass it on standard input, or set OFFSHORE_SECRET_FILE.' },
    { message: `Reading ${what} requires the cluster secret` },
  );
}

export function parsePointChoice(typed: string | undefined, { deps }: ShellSession): PointChoice {
  const when = parseWhen(typed ?? 'now', { nowMs: deps.clock.wallMs(), zone: deps.zone });
  if (when === undefined || when.kind === 'snapshot')
    throw new UsageProblem('--point must be a number from `backup points`, or a time');
  if (when.kind === 'index') return { kind: 'number', number: when.index };
  return { kind: 'time', wallMs: when.kind === 'time' ? when.wallMs : Infinity };
}

/** Says which point is used, and what it lacks. */
export function pointNotes(point: LoadedPoint, { deps }: ShellSession): readonly string[] {
  const label = ({ number, wallMs }: PointInfo): string =>
    `point ${number} of ${formatTime(wallMs, { style: 'long-iso', zone: deps.zone, nowMs: deps.clock.wallMs() })}`;
  const { newer, unreadable, missingBytes } = point;
  return [
    `Reading ${label(point)}${missingBytes === 0 ? '' : `, which is incomplete: ${sizeText(missingBytes)} of data is missing`}`,
    ...(unreadable === undefined ? [] : [`The newer point ${unreadable} cannot be read`]),
    ...(newer === undefined
      ? []
      : [
          `The newer ${label(newer)} lacks ${sizeText(newer.missingBytes)} of data. To read it: --point ${newer.number}`,
        ]),
  ];
}
