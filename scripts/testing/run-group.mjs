// Runs a group of test files in one process, and counts the results of each. uvu alone passes a file without tests and
// waits forever for a hung one. Both are failures here, and so is leaving a process running.

import { spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { stripVTControlCharacters } from 'node:util';
import { root } from '../source-files.mjs';
import { bundleOf, outDir } from './bundle.mjs';
import { runsAsShipped } from './schedule.mjs';
import { v8Flags } from './v8-flags.mjs';

const linesKept = 2000;
/** An environment variable that identifies every process a group has started, including daemons. */
const markerName = 'TEST_FILE_RUN';
const runningMarkers = new Set();
const shortLivedEnvironment = {
  NODE_DEBUG: 'offshore-buffers,offshore-short-lived',
  NODE_OPTIONS: `--require ${JSON.stringify(join(root, 'scripts/testing/short-lived.cjs'))}`,
  TEST_CODE_CACHE: outDir,
  // Fewer page faults: malloc uses huge pages, and keeps what is freed.
  GLIBC_TUNABLES: ['hugetlb=1', 'arena_max=1', `mmap_threshold=${2 ** 25}`, `trim_threshold=${2 ** 28}`]
    .map((tunable) => `glibc.malloc.${tunable}`)
    .join(':'),
};

for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) {
  process.once(signal, () => {
    for (const marker of runningMarkers) killMarked(marker);
    process.exit(1);
  });
}

/**
 * Returns a result for each file. Each file has `deadlineMs`, which detects hung tests, not busy machines: with ten
 * runnable processes on two cores, a second counts as a fifth of a second.
 */
export async function runGroup(paths, deadlineMs) {
  const marker = randomUUID();
  const child = spawn(process.execPath, [...v8Flags, 'scripts/testing/group-process.mjs', ...paths.map(bundleOf)], {
    cwd: root,
    detached: true,
    stdio: ['ignore', 'pipe', 'pipe'],
    env: environmentOf(paths[0], marker),
  });
  runningMarkers.add(marker);
  const outputs = paths.map(() => []);
  const startsMs = [];
  let leftMs = deadlineMs;
  const onLine = (line) => {
    if (line !== 'TEST FILE') return keepLine(outputs[Math.max(0, startsMs.length - 1)], line);
    startsMs.push(performance.now());
    leftMs = deadlineMs;
  };
  for (const input of [child.stdout, child.stderr]) createInterface({ input }).on('line', onLine);
  const timer = setInterval(() => {
    leftMs -= 1000 * shareOfCore();
    if (leftMs <= 0) killMarked(marker);
  }, 1000);

  // A leftover process may hold the pipes open, so it is killed before waiting for them to close.
  const closed = once(child, 'close');
  const [code, signal] = await once(child, 'exit');
  clearInterval(timer);
  const leftovers = killMarked(marker);
  runningMarkers.delete(marker);
  await closed;

  const problem = [
    leftMs <= 0 && 'timed out',
    code !== 0 && `exited with ${signal ?? code}`,
    leftovers > 0 && `${leftovers} processes are still running after ${paths.join(', ')}`,
  ].find(Boolean);
  const last = Math.max(0, startsMs.length - 1);
  const results = paths.slice(0, last + 1).map((path, at) => ({
    path,
    ms: (startsMs[at + 1] ?? performance.now()) - startsMs[at],
    ...resultOf(outputs[at].join('\n'), at === last ? problem : undefined),
  }));
  // A file that crashes or hangs must not hide the files after it.
  const rest = paths.slice(last + 1);
  return rest.length === 0 ? results : [...results, ...(await runGroup(rest, deadlineMs))];
}

/** Keeps the end of a long output, and every line that reports a skip. */
function keepLine(lines, line) {
  lines.push(stripVTControlCharacters(line));
  if (lines.length > linesKept)
    lines.splice(
      lines.findIndex((each) => !each.startsWith('SKIP ')),
      1,
    );
}

function environmentOf(path, marker) {
  return {
    ...process.env,
    // Node.js parses these certificates at every start, which can take 100 ms. Only npm needs them.
    ...(path.startsWith('test/install/') ? {} : { NODE_EXTRA_CA_CERTS: undefined }),
    XDG_CONFIG_HOME: join(outDir, 'config', marker),
    [markerName]: marker,
    // See src/platform/test-switches.ts.
    NODE_DEBUG: 'offshore-buffers',
    ...(runsAsShipped.test(path) ? {} : shortLivedEnvironment),
    // Only tests with network namespaces of their own may send multicast.
    OFFSHORE_DISCOVERY: 'off',
    NO_COLOR: '1',
    FORCE_COLOR: '0',
    NODE_DISABLE_COLORS: '1',
  };
}

function shareOfCore() {
  const load = existsSync('/proc/loadavg') ? readFileSync('/proc/loadavg', 'utf8') : '';
  const [, runnable = 1] = / (\d+)\/\d+ /.exec(load) ?? [];
  return Math.min(1, availableParallelism() / Number(runnable));
}

/** Returns the number of processes killed. */
function killMarked(marker) {
  let killed = 0;
  for (const pid of (existsSync('/proc') ? readdirSync('/proc') : []).filter((name) => /^\d+$/.test(name))) {
    try {
      if (!readFileSync(`/proc/${pid}/environ`, 'latin1').includes(`${markerName}=${marker}`)) continue;
      process.kill(Number(pid), 'SIGKILL');
      killed += 1;
    } catch {
      // The process has exited, or belongs to another user.
    }
  }
  return killed;
}

/** uvu prints one block of totals for each suite of a file. */
function resultOf(output, exitProblem) {
  const sum = (label) =>
    [...output.matchAll(new RegExp(`^\\s*${label}:\\s+(\\d+)`, 'gm'))].reduce((total, [, n]) => total + Number(n), 0);
  const failed = sum('Total') - sum('Passed');
  // uvu counts a test that was skipped with a reason as passed, and omits from the total one that it skipped itself.
  const reported = [...output.matchAll(/^SKIP (\{"kind".*\})$/gm)].map(([, json]) => JSON.parse(json));
  const skips = [...reported, ...Array(sum('Skipped')).fill({ kind: 'no reason', reason: 'test.skip or test.only' })];
  const isEmpty = sum('Total') + skips.length === 0;
  const problem = exitProblem ?? (isEmpty ? 'no test ran: the file must call test.run()' : undefined);
  return {
    passed: sum('Passed') - reported.length,
    failed: Math.max(failed, problem === undefined ? 0 : 1),
    skips,
    problem: problem ?? 'failed',
    output,
  };
}
