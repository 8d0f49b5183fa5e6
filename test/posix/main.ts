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
import { parseTap, type Verdict } from './tap.ts';
import { asOrdinaryUser, ordinaryUid, type Verdicts } from './ordinary-user.ts';

const name = 'posix';
const fileMsMax = 20 * 60_000;
/** Messages are truncated, because some contain names of the maximum length. */
const messageLengthMax = 200;

interface Suite {
  readonly folder: string;
  /** The test directories, one per system call. */
  readonly areas: readonly string[];
}

function suiteIn(folder: string): Suite {
  try {
    accessSync(join(folder, 'pjdfstest'), constants.X_OK);
    const found = readdirSync(join(folder, 'tests'), { withFileTypes: true });
    return { folder, areas: found.flatMap((entry) => (entry.isDirectory() ? [entry.name] : [])).sort() };
  } catch {
    return wrongUse(name, `${folder} does not contain a pjdfstest executable; see its README for build instructions`);
  }
}

async function main([first = '--help', ...others]: readonly string[]): Promise<number> {
  const isFolder = !first.startsWith('-');
  const suite = isFolder ? suiteIn(resolve(first)) : { folder: '', areas: [] };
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
    isFolder ? others : [first, ...others],
  );
  if (!isFolder) return wrongUse(name, 'the first argument must be the pjdfstest directory');
  const why = whyNoMount();
  if (why !== undefined) return wrongUse(name, why);

  const files = args.names.flatMap((area) => testsOf(suite, area));
  if (args.on !== undefined) {
    const directory = resolve(args.on);
    const tried = unlessTold(
      (over) => runAll(suite, { files, directory, jobs: args.jobs, over }),
      async () => undefined,
    );
    return report(await tried, new Set());
  }
  const starting = MountedCluster.up();
  if (args.user) {
    const compare = async (over: AbortSignal) =>
      asOrdinaryUser(await starting, (directory) =>
        runAll(suite, { files, directory, jobs: args.jobs, over, uid: ordinaryUid }),
      );
    return report(
      await unlessTold(compare, () => starting.then((cluster) => cluster.down())),
      exceptionsIn(readFileSync('docs/mount.md', 'utf8')),
    );
  }
  const tried = unlessTold(
    async (over) => {
      let verdicts: Verdicts = new Map();
      await (await starting).whileMounted(['-o', 'allow_other'], async (directory) => {
        verdicts = await runAll(suite, { files, directory, jobs: args.jobs, over });
      });
      return verdicts;
    },
    () => starting.then((cluster) => cluster.down()),
  );
  return report(await tried, exceptionsIn(readFileSync('docs/mount.md', 'utf8')));
}

function testsOf({ folder }: Suite, area: string): readonly string[] {
  const names = readdirSync(join(folder, 'tests', area)).filter((each) => each.endsWith('.t'));
  return names.sort().map((each) => `${area}/${each}`);
}

async function runAll(
  { folder }: Suite,
  work: {
    readonly files: readonly string[];
    readonly directory: string;
    readonly jobs: number;
    readonly over: AbortSignal;
    readonly uid?: number;
  },
): Promise<Verdicts> {
  const verdicts = new Map<string, Verdict>();
  const waiting = [...work.files];
  const next = async (): Promise<void> => {
    for (let file = waiting.shift(); file !== undefined && !work.over.aborted; file = waiting.shift()) {
      // All tests share the root directory, because some create paths of the maximum length. They use random names.
      verdicts.set(file, parseTap(await run(join(folder, 'tests', file), work.directory, work.uid)));
    }
  };
  await Promise.all(Array.from({ length: work.jobs }, next));
  return verdicts;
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
function report(verdicts: Verdicts, exceptions: ReadonlySet<string>): number {
  const areas = new Map<string, { passed: number; known: number; failures: string[] }>();
  for (const [file, { passed, failed }] of [...verdicts].sort(([left], [right]) => (left < right ? -1 : 1))) {
    const area = areas.get(areaOf(file)) ?? { passed: 0, known: 0, failures: [] };
    areas.set(areaOf(file), area);
    area.passed += passed;
    for (const [number, message] of failed) {
      if (exceptions.has(`${file}:${number}`)) area.known += 1;
      else area.failures.push(`${file}:${number} ${message.slice(0, messageLengthMax)}`);
    }
    for (const check of exceptions) {
      const [of, number] = check.split(':');
      if (of !== file || failed.has(Number(number))) continue;
      area.failures.push(`${check} passes: remove it from the exceptions in docs/mount.md`);
    }
  }
  const sums = { passed: 0, failed: 0 };
  for (const [area, { passed, known, failures }] of areas) {
    const exempt = known === 0 ? '' : `, ${known} known exceptions`;
    process.stdout.write(`${area}: ${passed} passed, ${failures.length} failed${exempt}\n`);
    for (const failure of failures) process.stdout.write(`  ${failure}\n`);
    sums.passed += passed;
    sums.failed += failures.length;
  }
  process.stdout.write(`${sums.passed} passed, ${sums.failed} failed\n`);
  return sums.failed === 0 ? 0 : 1;
}

function areaOf(file: string): string {
  return file.slice(0, file.indexOf('/'));
}

process.exitCode = await main(process.argv.slice(2));
