#!/usr/bin/env node
// `npm run prove -- node-versions`: runs every check and test on each Node.js that `engines` admits, and prints one line for each.
// micromamba installs them from conda-forge. Exit 0: all pass; 1: a test fails, or a version cannot be installed.

import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, rmSync, symlinkSync } from 'node:fs';
import { delimiter, join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { root } from './source-files.mjs';

const usage = `Usage: npm run prove -- node-versions [--versions=20,22,24,newest] [--dir=DIRECTORY] [PATTERN…]

  --versions   major versions of Node.js, or newest
  --dir        where they are installed, and found again (default: .build/node-versions)
  PATTERN      run only the test files whose path contains it`;

const { values, positionals: patterns } = parseArgs({
  allowPositionals: true,
  options: {
    versions: { type: 'string', default: '20,22,24,newest' },
    dir: { type: 'string', default: join(root, '.build/node-versions') },
    help: { type: 'boolean', default: false },
  },
});
if (values.help || !/^(?:(?:\d+|newest)(?:,|$))+$/.test(values.versions)) {
  console.log(usage);
  process.exit(values.help ? 0 : 2);
}

let running;
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'])
  process.on(signal, () => {
    running?.kill(signal);
    process.exit(1);
  });

const results = [];
for (const wanted of values.versions.split(',').filter(Boolean))
  results.push(await testOn(wanted).catch((error) => ({ ok: false, line: `Node.js ${wanted}: ${error.message}` })));
console.log(['', ...results.map(({ line }) => line)].join('\n'));
process.exitCode = results.every(({ ok }) => ok) ? 0 : 1;

async function testOn(wanted) {
  const major = wanted === 'newest' ? newestMajor() : wanted;
  // Every `node` that a test starts, by name or by a script's first line, must be this version.
  const env = { ...process.env, PATH: `${install(major)}${delimiter}${process.env.PATH}` };
  const version = execFileSync('env', ['node', '--print', 'process.versions.node'], { env, encoding: 'utf8' }).trim();
  if (!version.startsWith(`${major}.`)) throw new Error(`found version ${version} in ${values.dir}`);
  console.log(`== Node.js ${version}`);
  const startedMs = performance.now();
  execFileSync('node', ['scripts/prepare.mjs'], { cwd: root, env, stdio: 'inherit' });
  const args = patterns.length === 0 ? ['scripts/check.mjs'] : ['scripts/test.mjs', ...patterns];
  running = spawn('node', args, { cwd: root, env, stdio: ['ignore', 'pipe', 'inherit'] });
  let end = '';
  running.stdout.on('data', (data) => {
    process.stdout.write(data);
    end = `${end}${data}`.slice(-200);
  });
  const [code, signal] = await once(running, 'close');
  const counts = /^\d+ passed, .*(?=\n$)/m.exec(end)?.[0] ?? `exited with ${signal ?? code}`;
  const seconds = Math.round((performance.now() - startedMs) / 1000);
  return { ok: code === 0, line: `Node.js ${version}: ${counts} (${seconds} s)` };
}

/** Returns a directory with only Node's programs, because the package brings others, such as its own openssl. */
function install(major) {
  const prefix = resolve(values.dir, `node-${major}`);
  if (!existsSync(join(prefix, 'bin/node'))) create(prefix, `nodejs=${major}`);
  const links = join(prefix, 'links');
  rmSync(links, { recursive: true, force: true });
  mkdirSync(links);
  for (const name of ['node', 'npm', 'npx']) symlinkSync(`../bin/${name}`, join(links, name));
  return links;
}

function newestMajor() {
  const plan = JSON.parse(create(resolve(values.dir, 'newest'), 'nodejs', '--dry-run', '--json'));
  return plan.actions.LINK.find(({ name }) => name === 'nodejs').version.split('.')[0];
}

function create(prefix, ...args) {
  const options = ['--yes', '--quiet', '--override-channels', '--channel=conda-forge', `--prefix=${prefix}`];
  try {
    return execFileSync('micromamba', ['create', ...options, ...args], { encoding: 'utf8', stdio: 'pipe' });
  } catch (error) {
    throw error.code === 'ENOENT' ? new Error('micromamba is required to install it') : error;
  }
}
