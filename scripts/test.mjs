// Runs the tests: bundles all *.test.ts of src, test and bench once, then one process a file, a few at a time, each with a
// deadline. uvu alone passes a file without tests and waits for ever for a hung one: both are failures here, and so is a file that
// leaves processes behind. `node scripts/test.mjs [--repeat=N] [part of a path]…`. The last line is `N passed, N failed`,
// followed by `, N skipped` if a test was skipped (test/support/skip.ts).

import { spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';
import * as esbuild from 'esbuild';
import { build } from '../build.mjs';
import { plainMembers } from './build/plain-members.mjs';
import { compiledWat } from './compiled-wat.mjs';
import { filesBelow, root } from './source-files.mjs';
import { tellingTests } from './telling-tests.mjs';
import { countsLine, skipLines } from './test-report.mjs';

/**
 * Deadlines count the time that a program gets: with ten runnable ones for two cores, a second counts as a fifth of one. They are for tests that hang,
 * not for machines that are busy. A longer search (test/support/properties.ts) may take longer.
 */
const deadlineMs = 60_000 * Math.max(1, Number(process.env.OFFSHORE_PROPERTY_RUNS ?? 1));
/** Tests that start clusters run last. Half of their time they wait, for silence to be noticed and for disks: two at a time share the machine well. */
const heavy = ['test/cluster/', 'test/access/', 'test/s3/', 'test/console/', 'test/dav/', 'test/permissions/', 'test/fairness/', 'test/interfaces/', 'test/executable/', 'test/planted/', 'test/install/', 'test/compat/'];
/** These wait nearly all the time, so they run one after the other beside the rest of the heavy ones. */
const waiting = /^test\/(?:cluster\/(?:full-disk|mount-names|mount-leases|seeder-joins|held-trees|mount-locks|clean-stop|one-process-ends|outage)|access\/nodes)\.test/;
const heavyDeadlineMs = 240_000;
/** npm fetches all packages of the project. */
const installDeadlineMs = 900_000;
const heavyParallel = 2;
const slowMs = 5_000;
const parallel = Math.min(3, Math.max(2, availableParallelism()));
const outputKept = 64 * 1024;
/** A folder of its own for each run: two may go on at once. */
const outDir = `.build/tests-${process.pid}`;

/** `{ passed, failed, skips }` over single tests. */
export async function runTests(filters = [], { repeat = 1 } = {}) {
  const files = ['src', 'test', 'bench'].flatMap((folder) => filesBelow(folder, ['.test.ts'])).filter((path) => filters.length === 0 || filters.some((filter) => path.includes(filter)));
  if (files.length === 0) {
    console.log(`no test files${filters.length === 0 ? '' : ` match ${filters.join(' ')}`}`);
    return { passed: 0, failed: 1, skips: [] };
  }
  const totals = { passed: 0, failed: 0, skips: [] };
  // Some tests run the program itself; the others are worth running also when it does not build.
  await build().catch((error) => {
    totals.failed += 1;
    console.log(`FAIL build: ${error.message}`);
  });
  const bundled = await bundleTests(files);
  const isHeavy = (path) => heavy.some((folder) => path.startsWith(folder));
  const add = (path, result) => {
    report(path, result);
    totals.passed += result.passed;
    totals.failed += result.failed;
    totals.skips.push(...result.skips.map((skip) => ({ ...skip, where: path })));
  };
  for (const { path, error } of bundled.broken) {
    totals.failed += 1;
    console.log(`FAIL ${path}: does not build: ${error}`);
  }
  const runAll = (paths, { atOnce, limitMs }) => Promise.all(Array.from({ length: atOnce }, async () => {
    for (let path = paths.shift(); path !== undefined; path = paths.shift()) add(path, await runFile(path, path.startsWith('test/install/') ? installDeadlineMs : limitMs));
  }));
  const runs = Array(repeat).fill(bundled.built).flat();
  // Repeated runs look for races, which show when processes compete for the cores.
  await runAll(runs.filter((path) => !isHeavy(path)), { atOnce: repeat > 1 ? 3 * parallel : parallel, limitMs: deadlineMs });
  await Promise.all([
    runAll(runs.filter((path) => isHeavy(path) && !waiting.test(path)), { atOnce: heavyParallel, limitMs: heavyDeadlineMs }),
    runAll(runs.filter((path) => waiting.test(path)), { atOnce: 1, limitMs: heavyDeadlineMs }),
  ]);
  return totals;
}

/** All in one go, shared code once; when that fails, file by file, so that one broken file does not hide the others. */
async function bundleTests(files) {
  process.once('exit', () => rmSync(join(root, outDir), { recursive: true, force: true }));
  const options = {
    absWorkingDir: root, bundle: true, splitting: true, format: 'esm', platform: 'node', target: 'node20', packages: 'external', keepNames: true,
    outdir: outDir, outbase: root, outExtension: { '.js': '.mjs' }, sourcemap: 'inline', logLevel: 'silent', plugins: [tellingTests, compiledWat, plainMembers],
  };
  const together = await esbuild.build({ ...options, entryPoints: files }).catch(() => undefined);
  if (together !== undefined) return { built: files, broken: [] };
  const built = [];
  const broken = [];
  for (const path of files) {
    const error = await esbuild.build({ ...options, entryPoints: [path], chunkNames: `chunks/${path.replaceAll('/', '-')}-[hash]` }).then(() => undefined, (thrown) => thrown);
    if (error === undefined) built.push(path);
    else broken.push({ path, error: (error.errors ?? []).map((each) => `${each.location?.file ?? ''}: ${each.text}`).join('; ') || String(error) });
  }
  return { built, broken };
}

/** In a process group of its own, and marked, so that everything it started is found however it ends. */
function runFile(path, limitMs) {
  return new Promise((resolve) => {
    const startMs = performance.now();
    const marker = randomUUID();
    const child = spawn(process.execPath, ['--enable-source-maps', join(outDir, path.replace(/\.ts$/, '.mjs'))], {
      cwd: root, detached: true, stdio: ['ignore', 'pipe', 'pipe'], env: { ...process.env, XDG_CONFIG_HOME: join(root, outDir, 'config', marker), [markerName]: marker, NODE_DEBUG: 'offshore-buffers', NO_COLOR: '1', FORCE_COLOR: '0', NODE_DISABLE_COLORS: '1' },
    });
    let output = '';
    const keep = (part) => {
      output = (output + part).slice(-outputKept);
    };
    child.stdout.on('data', keep);
    child.stderr.on('data', keep);
    const closed = Promise.all([child.stdout, child.stderr].map((stream) => new Promise((done) => stream.once('close', done))));
    let late = false;
    let leftMs = limitMs;
    const timer = setInterval(() => {
      leftMs -= 1000 * shareOfMachine();
      if (leftMs > 0) return;
      late = true;
      end();
    }, 1000);
    const end = () => killMarked(marker);
    running.add(end);
    // Not `close`: what a test leaves behind may hold its pipes open.
    child.on('exit', (code, signal) => {
      clearInterval(timer);
      const left = end();
      running.delete(end);
      const ended = late ? `not done after ${Math.round((performance.now() - startMs) / 1000)} s` : code !== 0 ? `ended with ${signal ?? code}` : left > 0 ? `left ${left} processes running` : undefined;
      void closed.then(() => resolve(judge({ output, ended, ms: performance.now() - startMs })));
    });
  });
}

/** Of a core, for each program that wants to run now. */
function shareOfMachine() {
  const [, runnable] = (existsSync('/proc/loadavg') && / (\d+)\/\d+ /.exec(readFileSync('/proc/loadavg', 'utf8'))) || [];
  return Math.min(1, availableParallelism() / Number(runnable ?? 1));
}

const markerName = 'TEST_FILE_RUN';
/** Ends what runs now; for when this process itself is told to stop. */
const running = new Set();

for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) {
  process.once(signal, () => {
    for (const end of running) end();
    process.exit(1);
  });
}

/** Kills every process with this mark in its environment, daemons of their own session included; answers how many there were. */
function killMarked(marker) {
  let killed = 0;
  for (const pid of (existsSync('/proc') ? readdirSync('/proc') : []).filter((name) => /^\d+$/.test(name)).map(Number)) {
    try {
      if (!readFileSync(`/proc/${pid}/environ`, 'latin1').includes(`${markerName}=${marker}`)) continue;
      process.kill(pid, 'SIGKILL');
      killed += 1;
    } catch {
      // Gone meanwhile, or of another user and so not ours.
    }
  }
  return killed;
}

/** uvu prints one block of totals for each suite of a file. */
function judge({ output, ended, ms }) {
  const plain = output.replace(/\x1b\[[0-9;]*m/g, '');
  const sum = (label) => [...plain.matchAll(new RegExp(`^\\s*${label}:\\s+(\\d+)`, 'gm'))].reduce((total, match) => total + Number(match[1]), 0);
  const total = sum('Total');
  const failed = total - sum('Passed');
  // uvu counts a test that was skipped with a reason as passed, and leaves one that it skipped itself out of the total.
  const reported = [...plain.matchAll(/^SKIP (\{"kind".*\})$/gm)].map(([, json]) => JSON.parse(json));
  const passed = sum('Passed') - reported.length;
  const skips = [...reported, ...Array(sum('Skipped')).fill({ kind: 'no reason', reason: 'test.skip or test.only' })];
  const problem = ended ?? (total + skips.length === 0 ? 'no test ran: does it end with test.run()?' : undefined);
  return { passed, skips, failed: problem !== undefined && failed === 0 ? 1 : failed, problem: failed === 0 ? problem : (problem ?? 'failed'), output: plain, ms };
}

function report(path, { failed, problem, output, ms }) {
  if (failed > 0) console.log(`FAIL ${path}: ${problem}\n${output.trimEnd().replace(/^/gm, '    ')}\n`);
  else if (ms > slowMs) console.log(`slow ${path}: ${(ms / 1000).toFixed(1)} s`);
}

if (import.meta.url === pathToFileURL(process.argv[1] ?? '').href) {
  const { values, positionals } = parseArgs({ allowPositionals: true, options: { repeat: { type: 'string', default: '1' } } });
  const result = await runTests(positionals, { repeat: Number(values.repeat) });
  console.log([...skipLines(result.skips), countsLine(result)].join('\n'));
  process.exitCode = result.failed === 0 ? 0 : 1;
}
