// `npm run prove -- posix FOLDER [AREA…]` runs pjdfstest, built in FOLDER, on a mounted cluster. The exceptions listed
// in docs/mount.md must fail, and all other checks must pass.
// Exit codes: 0 if the results match the manual, 1 if they do not, 2 on a usage error.

import { execFile } from 'node:child_process';
import { accessSync, constants, readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { MountedCluster, whyNoMount } from '../support/mounted-cluster.ts';
import { text, toldOptions, whole, wrongUse, flag } from '../support/told-options.ts';
import { unlessTold } from '../support/told-to-stop.ts';
import { exceptionsIn } from './exceptions.ts';
import { parseTap, type TapResult } from './tap.ts';
import { asOrdinaryUser, ordinaryUid, type TapResults } from './ordinary-user.ts';

const name = 'posix';
const fileMsMax = 20 * 60_000;
/** Messages are truncated, because some contain names of the maximum length. */
const messageLengthMax = 200;

interface Suite {
  readonly suiteDir: string;
  /** The test directories, one per system call. */
  readonly areas: readonly string[];
}

function suiteIn(suiteDir: string): Suite {
  try {
    accessSync(join(suiteDir, 'pjdfstest'), constants.X_OK);
    const found = readdirSync(join(suiteDir, 'tests'), { withFileTypes: true });
    return { suiteDir, areas: found.flatMap((entry) => (entry.isDirectory() ? [entry.name] : [])).sort() };
  } catch {
    return wrongUse(name, `${suiteDir} does not contain a pjdfstest executable; see its README for build instructions`);
  }
}

async function main([first = '--help', ...others]: readonly string[]): Promise<number> {
  const hasDirectory = !first.startsWith('-');
  const suite = hasDirectory ? suiteIn(resolve(first)) : { suiteDir: '', areas: [] };
  const args = toldOptions(
    {
      name,
      about: 'Runs pjdfstest on a mounted cluster. The first argument is the directory in which it was built.',
      names: suite.areas,
    },
    {
      jobs: whole(8, 'number of test files to run concurrently'),
      user: flag('run as an unprivileged user, and require the same results as on the local disk'),
      on: text(undefined, 'run in this directory instead of on a mount, for example on a local disk'),
    },
    hasDirectory ? others : [first, ...others],
  );
  if (!hasDirectory) return wrongUse(name, 'the first argument must be the pjdfstest directory');
  const skipReason = whyNoMount();
  if (skipReason !== undefined) return wrongUse(name, skipReason);

  const files = args.names.flatMap((area) => testsOf(suite, area));
  if (args.on !== undefined) {
    const directory = resolve(args.on);
    const running = unlessTold(
      (stopSignal) => runAll(suite, { files, directory, jobs: args.jobs, stopSignal }),
      async () => undefined,
    );
    return report(await running, new Set());
  }
  const starting = MountedCluster.up();
  if (args.user) {
    const compare = async (stopSignal: AbortSignal) =>
      asOrdinaryUser(await starting, (directory) =>
        runAll(suite, { files, directory, jobs: args.jobs, stopSignal, uid: ordinaryUid }),
      );
    return report(
      await unlessTold(compare, () => starting.then((cluster) => cluster.down())),
      exceptionsIn(readFileSync('docs/mount.md', 'utf8')),
    );
  }
  const running = unlessTold(
    async (stopSignal) => {
      let results: TapResults = new Map();
      await (await starting).whileMounted(['-o', 'allow_other'], async (directory) => {
        results = await runAll(suite, { files, directory, jobs: args.jobs, stopSignal });
      });
      return results;
    },
    () => starting.then((cluster) => cluster.down()),
  );
  return report(await running, exceptionsIn(readFileSync('docs/mount.md', 'utf8')));
}

function testsOf({ suiteDir }: Suite, area: string): readonly string[] {
  const names = readdirSync(join(suiteDir, 'tests', area)).filter((each) => each.endsWith('.t'));
  return names.sort().map((each) => `${area}/${each}`);
}

async function runAll(
  { suiteDir }: Suite,
  work: {
    readonly files: readonly string[];
    readonly directory: string;
    readonly jobs: number;
    readonly stopSignal: AbortSignal;
    readonly uid?: number;
  },
): Promise<TapResults> {
  const results = new Map<string, TapResult>();
  const queue = [...work.files];
  const next = async (): Promise<void> => {
    for (let file = queue.shift(); file !== undefined && !work.stopSignal.aborted; file = queue.shift()) {
      // All tests share the root directory, because some create paths of the maximum length. They use random names.
      results.set(file, parseTap(await run(join(suiteDir, 'tests', file), work.directory, work.uid)));
    }
  };
  await Promise.all(Array.from({ length: work.jobs }, next));
  return results;
}

function run(file: string, cwd: string, uid: number | undefined): Promise<string> {
  return new Promise((settle) => {
    const options = { timeout: fileMsMax, maxBuffer: 1 << 26, env: { ...process.env, LC_ALL: 'C' } };
    // Drop privileges before changing directory, because root cannot access a user's mount.
    const user = uid === undefined ? [] : [`--reuid=${uid}`, `--regid=${uid}`, '--clear-groups'];
    execFile('setpriv', [...user, 'env', '-C', cwd, 'sh', file], options, (_error, stdout) => settle(stdout));
  });
}

/** Prints the results and returns the exit code. */
function report(results: TapResults, exceptions: ReadonlySet<string>): number {
  const areas = new Map<string, { passed: number; known: number; failures: string[] }>();
  for (const [file, { passed, failed }] of [...results].sort(([left], [right]) => (left < right ? -1 : 1))) {
    const area = areas.get(areaOf(file)) ?? { passed: 0, known: 0, failures: [] };
    areas.set(areaOf(file), area);
    area.passed += passed;
    for (const [number, message] of failed) {
      if (exceptions.has(`${file}:${number}`)) area.known += 1;
      else area.failures.push(`${file}:${number} ${message.slice(0, messageLengthMax)}`);
    }
    for (const check of exceptions) {
      const [checkFile, number] = check.split(':');
      if (checkFile !== file || failed.has(Number(number))) continue;
      area.failures.push(`${check} passes: remove it from the exceptions in docs/mount.md`);
    }
  }
  const totals = { passed: 0, failed: 0 };
  for (const [area, { passed, known, failures }] of areas) {
    const exempt = known === 0 ? '' : `, ${known} known exceptions`;
    process.stdout.write(`${area}: ${passed} passed, ${failures.length} failed${exempt}\n`);
    for (const failure of failures) process.stdout.write(`  ${failure}\n`);
    totals.passed += passed;
    totals.failed += failures.length;
  }
  process.stdout.write(`${totals.passed} passed, ${totals.failed} failed\n`);
  return totals.failed === 0 ? 0 : 1;
}

function areaOf(file: string): string {
  return file.slice(0, file.indexOf('/'));
}

process.exitCode = await main(process.argv.slice(2));
