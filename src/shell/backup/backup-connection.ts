// `offshore --backup TARGET`: the session's commands read a point of a backup instead of a cluster. With `--disks`, they
// read the disks of machines that are not running.

import type { PointChoice } from '../../backup/restore/read-point.ts';
import type { ErrorCodeName } from '../../base/error-codes.ts';
import { isOffshoreError } from '../../base/errors.ts';
import type { RemoteFiles } from '../../client/remote-files.ts';
import type { When } from '../../model/when.ts';
import type { BackupReader, LoadedPoint } from '../cluster/backup-tools.ts';
import { resolveLocal } from '../files/local-paths.ts';
import type { ShellSession } from '../session.ts';
import type { ShellDeps } from '../shell-io.ts';
import { openNamedBackup, parsePointChoice, pointNotes, askSecret } from './backup-source.ts';

export function backupConnection(
  {
    target,
    point,
    isQuiet,
  }: { readonly target: string; readonly point: string | undefined; readonly isQuiet: boolean },
  { sessionOf, deps }: { readonly sessionOf: () => ShellSession; readonly deps: ShellDeps },
): ShellDeps['connect'] {
  let reader: BackupReader | undefined;
  return async (trackers) => {
    const session = sessionOf();
    const load = async (from: BackupReader, choice: PointChoice, signal: AbortSignal): Promise<LoadedPoint> => {
      const loaded = await from.load(choice, signal);
      for (const note of isQuiet ? [] : pointNotes(loaded, session)) await session.options.stderr.write(`${note}\n`);
      await session.options.stderr.flush();
      return loaded;
    };
    const choice = parsePointChoice(point, session);
    const interrupt = new AbortController();
    const release = deps.interrupts(() => interrupt.abort());
    try {
      const { signal } = interrupt;
      const opened =
        reader ??
        (await openNamedBackup(target, { session, input: session.options.stdin, signal }, async () =>
          deps.connect(trackers, {}),
        ));
      reader = opened;
      return withOlderPoints(await load(opened, choice, signal), (older, inner) => load(opened, older, inner));
    } finally {
      release();
    }
  };
}

export function disksConnection(
  { paths, isQuiet }: { readonly paths: readonly string[]; readonly isQuiet: boolean },
  { sessionOf, deps }: { readonly sessionOf: () => ShellSession; readonly deps: ShellDeps },
): ShellDeps['connect'] {
  return async () => {
    const [session, interrupt] = [sessionOf(), new AbortController()];
    const { stdin: input, stderr } = session.options;
    const release = deps.interrupts(() => interrupt.abort());
    return (await deps.backupTools())
      .openDisks({
        paths: paths.map((path) => resolveLocal(session.localCwd, path, session.lookup('HOME'))),
        askSecret: () => askSecret('encrypted disks', { session, input, signal: interrupt.signal }),
        warn: (text) =>
          void (
            isQuiet ||
            stderr.write(`${text}\n`).then(
              () => stderr.flush(),
              () => undefined,
            )
          ),
      })
      .finally(release);
  };
}

/** A time that the point's history no longer covers is read from the last point before it. */
function withOlderPoints(
  { files, historyHorizon }: LoadedPoint,
  load: (choice: PointChoice, signal: AbortSignal) => Promise<LoadedPoint>,
): RemoteFiles {
  const [asOf, closers] = [files.asOf.bind(files), [files.close.bind(files)]];
  const ignore = (code: ErrorCodeName) => (error: unknown) =>
    isOffshoreError(error, code) ? undefined : Promise.reject(error);
  return Object.assign(files, {
    async asOf(when: When, signal: AbortSignal): Promise<RemoteFiles> {
      if (when.kind !== 'time') return asOf(when, signal);
      const index = await files.history.indexOf(when, signal).catch(ignore('pruned'));
      const older = (index ?? -1) < historyHorizon ? await load(when, signal).catch(ignore('not-found')) : undefined;
      if (older === undefined) return asOf(when, signal);
      closers.push(() => older.files.close());
      return older.files;
    },
    close: async () => void (await Promise.all(closers.map((close) => close()))),
  });
}
