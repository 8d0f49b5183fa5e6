// `offshore standby`: shows a standby on this machine, makes it fetch now, or promotes it.

import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { within } from '../../../async/deadline.ts';
import { serialOf } from '../../../backup/store/objects.ts';
import { listPointNames, readPoints } from '../../../backup/store/points.ts';
import { Repository } from '../../../backup/store/repository.ts';
import { fromHex } from '../../../base/bytes.ts';
import { isOffshoreError, OffshoreError } from '../../../base/errors.ts';
import { durationText, listText } from '../../../base/human-format.ts';
import { limits } from '../../../base/limits.ts';
import { shellWord } from '../../../base/shell-word.ts';
import { nodeClock } from '../../../platform/node-clock.ts';
import { findTrackers } from '../../access/find-trackers.ts';
import { backupDeps } from '../../backup/targets.ts';
import { RecoveryDialog } from '../../recovery/recovery-dialog.ts';
import { readMachineFile } from '../machine-directory.ts';
import { listedTrackersOf } from '../machine-network.ts';
import { serveError } from '../serve-options.ts';
import { promptsOf } from './open-standby.ts';
import { pointText, StandbyFiles } from './standby-files.ts';
import { type KeptPoint, StandbyState } from './standby-state.ts';

const { signal } = new AbortController();
const flagsOf = new Map([
  ['status', ['--json']],
  ['update', ['--json']],
  ['promote', ['--yes', '--force']],
]);
const print = (line: string): void => void process.stdout.write(`${line}\n`);

export async function standbyCommand(argv: readonly string[]): Promise<number> {
  const [flags, words] = [argv.filter((word) => word.startsWith('-')), argv.filter((word) => !word.startsWith('-'))];
  const [verb = '', ...directories] = flagsOf.has(words[0] ?? '') ? words : ['status', ...words];
  const unknown = flags.find((flag) => !flagsOf.get(verb)?.includes(flag));
  const usage = (problem: string) => serveError(problem, "Try 'offshore standby --help'.");
  if (unknown !== undefined) throw usage(`${unknown} is not an option of standby ${verb}`);
  if (directories.length === 0) throw usage('The directory of the standby is required');
  const home = directories.map((each) => resolve(each)).find((each) => readMachineFile(each)?.standby !== undefined);
  if (home === undefined) throw usage(`There is no standby in ${listText(directories)}`);
  if (readMachineFile(home)?.standby === 'promoted')
    throw new OffshoreError(
      'precondition-failed',
      { hint: 'To check it: offshore status' },
      { message: `${home} has been promoted, and is the cluster` },
    );
  const files = new StandbyFiles(home);
  if (verb === 'promote') return promote(home, flags);
  const startMs = backupDeps.nowMs();
  if (verb === 'update' && files.isRunning) {
    files.add('update');
    await files.until(() => !files.isRunning || (files.readStatus().checkedMs ?? 0) >= startMs, Infinity, signal);
  }
  const [{ process: _, ...status }, { isRunning }] = [files.readStatus(), files];
  const { target, proof, failure, warnings = [] } = status;
  const lines = [
    `The standby in ${home} follows ${target}${isRunning ? '' : ', but it is not running'}.`,
    proof === undefined
      ? 'It has no complete point yet.'
      : `It proved ${durationText(nodeClock.wallMs() - proof.provedMs)} ago that it can take over with ${pointText(proof)}.`,
    ...(failure === undefined ? [] : [`The last cycle failed: ${failure}`]),
    ...warnings,
  ];
  print(flags.includes('--json') ? JSON.stringify({ ...status, isRunning }) : lines.join('\n'));
  return isRunning && proof !== undefined && failure === undefined ? 0 : 1;
}

async function promote(home: string, flags: readonly string[]): Promise<number> {
  const [files, dialog] = [new StandbyFiles(home), new RecoveryDialog([], undefined)];
  try {
    const state = await StandbyState.open(files.directory, promptsOf(dialog));
    const kept = state?.contents.kept;
    if (state === undefined || kept === undefined) {
      const hint = 'Let it finish its first cycle: offshore standby update DIRECTORY';
      throw new OffshoreError('precondition-failed', { hint }, { message: 'This standby has no complete point yet' });
    }
    dialog.say(
      `This standby has ${pointText({ point: serialOf(kept.point.name), pointMs: kept.point.wallMs })}. Later changes will be missing.`,
    );
    const signs = await signsOfLife(state, kept, dialog);
    if (signs.length > 0 && !flags.includes('--force')) {
      const hint = 'Make sure that it is off and stays off. Then wait, or add --force. Nothing was changed.';
      throw new OffshoreError(
        'unsafe-change',
        { hint },
        { message: `The first site seems to be alive: ${signs.join(', and ')}` },
      );
    }
    await dialog.mustConfirm('Make this machine the cluster?', flags.includes('--yes'));
  } finally {
    dialog.close();
  }
  const wasRunning = files.isRunning;
  files.add('promote');
  // The new cluster removes the directory, and with it the status, once it is ready.
  await files.until(() => !files.isRunning, Infinity, signal);
  const { address, disks = [] } = readMachineFile(home) ?? {};
  const command = `offshore serve ${disks.filter(Boolean).map(shellWord).join(' ')}`;
  if (!existsSync(`${files.directory}/status.json`)) {
    print(`This machine is now the cluster, at ${address}. Point the cluster's name at it.`);
    return 0;
  }
  const state = wasRunning ? 'has exited, and its log says why' : 'is not running';
  print(`The standby ${state}. It becomes the cluster when you start its service, or run this with its options:`);
  print(`  ${command}`);
  return wasRunning ? 1 : 0;
}

async function signsOfLife(state: StandbyState, kept: KeptPoint, { say }: RecoveryDialog): Promise<readonly string[]> {
  const { address, backupKey, cluster } = state.contents;
  const repository = new Repository(backupDeps.openTarget(address), fromHex(backupKey), backupDeps);
  const readNewest = async (inner: AbortSignal) =>
    (await readPoints(repository, await listPointNames(repository, inner), inner).next()).value;
  const [trackers, newest] = await Promise.all([
    findTrackers({ trust: kept.trust, cluster, urls: listedTrackersOf(kept.trust).map(({ url }) => url) }),
    within(signal, limits.requestTimeoutMs, nodeClock, readNewest).catch((error: unknown) =>
      isOffshoreError(error) ? say(`The backup cannot be read: ${error.message}`) : Promise.reject(error),
    ),
  ]);
  const text = newest && pointText({ point: serialOf(newest.name), pointMs: newest.wallMs });
  if (newest && newest.index > kept.point.index)
    say(`The backup has a newer ${text}. To fetch it first: offshore standby update DIRECTORY`);
  return [
    ...(trackers.length === 0
      ? []
      : [`${listText(trackers.map(({ name }) => name))} ${trackers.length === 1 ? 'responds' : 'respond'}`]),
    ...(newest && nodeClock.wallMs() - newest.wallMs < 2 * kept.everyMs ? [`it has written ${text}`] : []),
  ];
}
