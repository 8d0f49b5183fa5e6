// What CI runs: the static checks, the build, Raft conformance, recorded histories, the tests and a short simulation.
// Every step runs, whatever the others found. The last line is `N passed, N failed`, summed over steps and single tests,
// followed by `, N skipped` if any were skipped.
// With --install it also installs the programs that tests need (testing/programs.mjs), and a skip for a missing program is a failure.

import { execFile, spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { parseArgs, promisify } from 'node:util';
import { build } from '../build.mjs';
import { isBuildCurrent } from './build-inputs.mjs';
import { checkDeps } from './check-deps.mjs';
import { checkGeneratedPages } from './docs.mjs';
import { lint } from './lint.mjs';
import { root } from './source-files.mjs';
import { runTests } from './test.mjs';
import { installHint, installTestPrograms } from './testing/programs.mjs';
import { countsLine, failMissingPrograms, skipLines } from './testing/report.mjs';
import { v8Flags } from './testing/v8-flags.mjs';
import { checkTidy } from './tidy.mjs';

// tsc and esbuild are written in Go. With its default they spend a fifth of their time collecting garbage.
process.env.GOGC ??= '400';

const { install } = parseArgs({ options: { install: { type: 'boolean', default: false } } }).values;
const installing = install ? installTestPrograms() : undefined;
// It uses the core that the first steps leave idle.
const simulating = simulate();
const steps = [
  { name: 'types', run: () => typeCheck('tsconfig.json') },
  { name: 'pure types', run: () => typeCheck('tsconfig.pure.json') },
  { name: 'types of the console', run: () => typeCheck('tsconfig.page.json') },
  { name: 'dependencies', run: async () => problems(await checkDeps()) },
  { name: 'tidiness', run: () => problems(checkTidy()) },
  { name: 'form of new files', run: () => problems(lint()) },
  { name: 'generated pages', run: async () => problems(await checkGeneratedPages()) },
  { name: 'build', run: buildIfStale },
  { name: 'raft conformance', run: () => judged({ proof: 'conformance', folder: '../shared/conformance/etcd-raft', variable: 'OFFSHORE_CONFORMANCE' }) },
  { name: 'recorded histories', run: () => judged({ proof: 'linearize', folder: '../shared/conformance/porcupine', variable: 'OFFSHORE_HISTORIES' }) },
  ...(install ? [{ name: 'programs for tests', run: async () => problems(await installing) }] : []),
  { name: 'tests', run: tests },
  { name: 'simulation', run: () => simulating },
];

const longer = 'The long proofs are not part of this run; `npm run prove` lists them.';

async function buildIfStale() {
  if (!isBuildCurrent()) await build();
  return problems([]);
}

async function tests() {
  const ran = await runTests();
  if (!install) return ran;
  const { result, lines } = failMissingPrograms(ran);
  for (const line of lines) console.log(line);
  return result;
}

/** Parallel checkers repeat each other's work, and the simulation needs the other cores. */
function typeCheck(project) {
  const { status, stdout, stderr } = spawnSync(join(root, 'node_modules/.bin/tsc'), ['-p', project, '--singleThreaded'], { cwd: root, encoding: 'utf8' });
  return status === 0 ? problems([]) : problems(`${stdout}${stderr}`.trim().split('\n'));
}

/** The seeds are fixed, so that a slow machine checks as much as a fast one. */
async function simulate() {
  const worlds = [['--seeds=3'], ['--seeds=3', '--closed'], ['--seeds=10', '--trackers-only']];
  const results = await Promise.all(worlds.map((world) => counted('sim', ['--jobs=1', ...world])));
  return results.reduce((left, right) => ({ passed: left.passed + right.passed, failed: left.failed + right.failed }));
}

function problems(lines) {
  for (const line of lines) console.log(line);
  return lines.length === 0 ? { passed: 1, failed: 0 } : { passed: 0, failed: lines.length };
}

/** The test data belongs to other projects and is not in this repository. Without it, the step is skipped. */
function judged({ proof, folder, variable }) {
  const dir = resolve(root, process.env[variable] ?? folder);
  if (existsSync(dir)) return counted(proof, [dir]);
  return { passed: 0, failed: 0, skips: [{ kind: 'outside data', reason: `${dir} does not exist; set ${variable}=DIR`, where: `npm run ${proof}` }] };
}

/** One of scripts/prove.mjs; each ends with the line `N passed, N failed`. */
async function counted(proof, args) {
  const { code = 0, stdout, stderr } = await promisify(execFile)(process.execPath, [...v8Flags, join(root, 'scripts/prove.mjs'), proof, ...args], { cwd: root, encoding: 'utf8', maxBuffer: 1 << 28 }).catch((error) => error);
  const [, passed = 0, failed = 0] = /(\d+) passed, (\d+) failed\s*$/.exec(stdout) ?? [];
  const isWell = code === 0 && Number(passed) > 0;
  if (!isWell) console.log(`${stdout}${stderr}`.trim());
  return { passed: Number(passed), failed: Math.max(Number(failed), isWell ? 0 : 1) };
}

const total = { passed: 0, failed: 0, skips: [] };
for (const { name, run } of steps) {
  const startMs = performance.now();
  console.log(`== ${name}`);
  let result;
  try {
    result = await run();
  } catch (error) {
    console.log(error instanceof Error ? error.message : String(error));
    result = { passed: 0, failed: 1 };
  }
  console.log(`   ${name}: ${countsLine(result)} (${((performance.now() - startMs) / 1000).toFixed(1)} s)`);
  total.passed += result.passed;
  total.failed += result.failed;
  total.skips.push(...(result.skips ?? []));
}
console.log([longer, ...skipLines(total.skips), ...installHint(), countsLine(total)].join('\n'));
process.exitCode = total.failed === 0 ? 0 : 1;
