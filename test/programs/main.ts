// Runs real applications on a mount and on a local disk. Both runs must finish and print the same output. Requires root
// and /dev/fuse.

import { spawn } from 'node:child_process';
import { mkdir } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { installPackages } from '../../bench/harness/packages.ts';
import { Unavailable } from '../../bench/harness/unavailable.ts';
import { MountedCluster, whyNoMount } from '../support/mounted-cluster.ts';
import { toldOptions, whole, wrongUse } from '../support/told-options.ts';
import { unlessTold } from '../support/told-to-stop.ts';
import { type ProgramName, programs } from './programs.ts';

const all = Object.keys(programs) as ProgramName[];
const about = `Runs programs on a mount and on a local disk, and compares their output.
${all.map((name) => `  ${name.padEnd(10)}${programs[name].about}`).join('\n')}`;
const { names, files, seconds, minutes } = toldOptions(
  { name: 'programs', about, names: all },
  {
    files: whole(20_000, 'number of files in the repository that git clones', 100),
    seconds: whole(20, 'duration of the pgbench run, in seconds', 2),
    minutes: whole(180, 'timeout for each program, in minutes'),
  },
);
const skipReason = whyNoMount();
if (skipReason !== undefined) wrongUse('programs', skipReason);

const localSecondsMax = 20;

interface ScriptResult {
  readonly output: string;
  readonly ms: number;
}

/** Runs one function of a program's script in `cwd`, then kills its process group. */
function runScript(
  name: ProgramName,
  part: 'prepare' | 'work',
  inputDir: string,
  cwd: string,
  stopSignal: AbortSignal,
  durationSeconds = seconds,
): Promise<ScriptResult> {
  const script = `set -euo pipefail; . "$PROJECT/test/programs/${name}.sh"; ${part}`;
  const env = {
    ...process.env,
    LC_ALL: 'C.UTF-8',
    TZ: 'UTC',
    KIT: inputDir,
    PROJECT: resolve('.'),
    FILES: String(files),
    SECONDS_LONG: String(durationSeconds),
  };
  const startMs = performance.now();
  const child = spawn('bash', ['-c', script], { cwd, env, detached: true, stdio: ['ignore', 'pipe', 'pipe'] });
  let output = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (part: Buffer) => (output += part.toString()));
  const killGroup = (): void => {
    try {
      if (child.pid !== undefined) process.kill(-child.pid, 'SIGKILL');
    } catch {
      // The process group has already exited.
    }
  };
  stopSignal.addEventListener('abort', killGroup, { once: true });
  const timer = setTimeout(() => {
    output += `timed out after ${minutes} minutes\n`;
    killGroup();
  }, minutes * 60_000);
  return new Promise((settle) => {
    child.on('exit', (code) => {
      clearTimeout(timer);
      stopSignal.removeEventListener('abort', killGroup);
      killGroup();
      // Output from child processes may still be in the pipes.
      setTimeout(
        () => settle({ output: `${output}exit ${code ?? 'by a signal'}\n`, ms: performance.now() - startMs }),
        200,
      );
    });
  });
}

/** Describes the first difference, or returns undefined if the outputs are equal. */
function difference(local: string, mounted: string): string | undefined {
  if (local === mounted) return undefined;
  const [localLines, mountLines] = [local.split('\n'), mounted.split('\n')];
  const at = localLines.findIndex((line, n) => line !== mountLines[n]);
  const from = at < 0 ? localLines.length : at;
  return `line ${from + 1}\n  local: ${localLines.slice(from, from + 5).join('\n         ')}\n  mount: ${mountLines.slice(from, from + 5).join('\n         ')}`;
}

type Verdict = 'same' | 'different' | 'skipped';

async function testProgram(name: ProgramName, mounted: MountedCluster, stopSignal: AbortSignal): Promise<Verdict> {
  const print = (text: string): void => void process.stdout.write(`${name.padEnd(10)}${text}\n`);
  try {
    installPackages(programs[name].packages, print);
  } catch (error) {
    if (!(error instanceof Unavailable)) throw error;
    print(`SKIPPED: ${error.message}`);
    return 'skipped';
  }
  const inputDir = mounted.cluster.path(`kit-${name}`);
  await mkdir(inputDir);
  const prepared = await runScript(name, 'prepare', inputDir, inputDir, stopSignal);
  if (!prepared.output.endsWith('exit 0\n')) throw new Error(`${name} cannot be prepared: ${prepared.output}`);
  const results: ScriptResult[] = [];
  for (const parent of [mounted.local, mounted.mnt]) {
    const cwd = join(parent, name);
    await mkdir(cwd);
    // The local run only provides the reference output, so it can be short.
    const durationSeconds = parent === mounted.local ? Math.min(seconds, localSecondsMax) : seconds;
    const { output, ms } = await runScript(name, 'work', inputDir, cwd, stopSignal, durationSeconds);
    results.push({ output: output.replaceAll(cwd, 'HERE'), ms });
  }
  const [local, mount] = results;
  if (local === undefined || mount === undefined) throw new Error('expected a local result and a mount result');
  const mismatch =
    difference(local.output, mount.output) ??
    (local.output.endsWith('exit 0\n') ? undefined : `both fail: ${local.output}`);
  const times = `${(local.ms / 1000).toFixed(1)} s on a local disk, ${(mount.ms / 1000).toFixed(1)} s on the mount`;
  print(mismatch === undefined ? `same output, ${times}` : `DIFFERENT (${times}) from ${mismatch}`);
  return mismatch === undefined ? 'same' : 'different';
}

const starting = MountedCluster.up();
await unlessTold(
  async (stopSignal) => {
    const mounted = await starting;
    const mountProcess = await mounted.mount(['-o', 'allow_other']);
    const verdicts: Verdict[] = [];
    for (const name of names) verdicts.push(await testProgram(name, mounted, stopSignal));
    await mounted.cluster.must(['umount', mounted.mnt]);
    await mountProcess.done;
    const counts = (['same', 'different', 'skipped'] as const).map(
      (verdict) => `${verdicts.filter((each) => each === verdict).length} ${verdict}`,
    );
    process.stdout.write(`${counts.join(', ')}\n`);
    process.exitCode = verdicts.includes('different') ? 1 : 0;
  },
  () =>
    starting.then(
      async (mounted) => {
        // After Ctrl-C, the directory is still mounted.
        await mounted.cluster.run(['umount', '--lazy', mounted.mnt]);
        await mounted.down();
      },
      () => undefined,
    ),
);
