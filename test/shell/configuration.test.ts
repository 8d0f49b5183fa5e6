import { mkdir, mkdtemp, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { clusterTable, processTable, seederTable, trackerTable } from '../../src/config/core/option-table.ts';
import { allCommands } from '../../src/shell/all-commands.ts';
import { shapeOf } from '../../src/shell/framework/command-options.ts';
import { needsCommandName } from '../../src/shell/core/general-options.ts';
import { longName, variableOf } from '../../src/shell/core/option-defaults.ts';
import { findTrackers } from '../../src/shell/cluster/trackers.ts';
import { MemoryRemoteFiles } from '../support/memory-remote-files.ts';
import { run, script, type RunOptions } from './shell-run.ts';

async function world(use: (options: RunOptions, file: string) => Promise<void>): Promise<void> {
  const cwd = await mkdtemp(`${tmpdir()}/offshore-configuration-`);
  try {
    await mkdir(`${cwd}/.config/offshore`, { recursive: true });
    await use({ remote: new MemoryRemoteFiles(), cwd }, `${cwd}/.config/offshore/config.json`);
  } finally {
    await rm(cwd, { recursive: true, force: true });
  }
}

function profiles(table: Readonly<Record<string, unknown>>): string {
  return JSON.stringify({ profiles: table });
}

test('a flag wins over the variable with the command, that over the general one, that over the profile', () => world(async (options, file) => {
  await writeFile(file, profiles({ default: { 'time-style': 'unix' } }));
  const shown = async (args: readonly string[], env: Readonly<Record<string, string>> = {}): Promise<string> => (await run(['ls', '-l', ...args, '/'], { ...options, env })).stdout.split(/ {2,}/)[5] ?? '';
  await run(['touch', '-d', '@1000000000', '/a'], options);

  assert.is(await shown([]), '1000000000');
  assert.is(await shown([], { OFFSHORE_TIME_STYLE: 'long-iso' }), '2001-09-09 01:46');
  assert.is(await shown([], { OFFSHORE_TIME_STYLE: 'long-iso', OFFSHORE_LS_TIME_STYLE: 'iso' }), '2001-09-09T01:46:40+00:00');
  assert.is(await shown(['--time-style=unix'], { OFFSHORE_TIME_STYLE: 'long-iso' }), '1000000000');
}));

test('a switch is true or false, and a wrong value is told with its variable', () => world(async (options) => {
  assert.match((await run(['pwd'], { ...options, env: { OFFSHORE_JSON: 'yes' } })).stdout, '"path":"/"');
  assert.is((await run(['pwd'], { ...options, env: { OFFSHORE_JSON: '0' } })).stdout, '/\n');
  const wrong = await run(['pwd'], { ...options, env: { OFFSHORE_JSON: 'maybe' } });
  assert.is(wrong.status, 2);
  assert.match(wrong.stderr, 'OFFSHORE_JSON is \'maybe\'');
}));

test('consent to harm needs the name of the command, in variables and profiles', () => world(async (options) => {
  await run(['mkdir', '-p', '/d/e'], options);
  assert.is((await run(['rm', '/d'], { ...options, env: { OFFSHORE_RECURSIVE: '1', OFFSHORE_FORCE: '1' } })).status, 3);
  assert.match((await run(['config', 'local', 'set', 'recursive', '1'], options)).stderr, 'must be prefixed with a command name');
  assert.is((await run(['rm', '/d'], { ...options, env: { OFFSHORE_RM_RECURSIVE: '1' } })).status, 0);
}));

test('no variable of a node means an option of a command', () => {
  for (const name of Object.keys({ ...trackerTable, ...seederTable, ...processTable })) assert.ok(needsCommandName(name), name);
  // `OFFSHORE_CLUSTER_DIR` and the like: no command has the name `cluster` in its variables.
  const variables = allCommands().classes.flatMap((each) => shapeOf(each).options.flatMap((option) => longName(option) ?? []).map((long) => variableOf(long, each.names[0])));
  for (const name of Object.keys(clusterTable)) assert.not.ok(variables.includes(variableOf(`cluster-${name}`)), name);
});

test('config local writes a file that only its owner reads, by profile', () => world(async (options, file) => {
  assert.is((await run(['config', 'local', 'set', 'transfers', '8'], options)).status, 0);
  assert.is((await run(['--profile', 'work', 'config', 'local', 'set', 'tracker', 'a:1,b:2'], options)).status, 0);

  assert.equal(JSON.parse(await readFile(file, 'utf8')), { profiles: { default: { transfers: '8' }, work: { tracker: 'a:1,b:2' } } });
  assert.is((await stat(file)).mode & 0o777, 0o600);
  assert.is((await run(['config', 'profiles'], { ...options, env: { OFFSHORE_PROFILE: 'work' } })).stdout, '  default\n* work\n');
  assert.is((await run(['config', 'local', 'get', 'transfers'], options)).stdout, '8\n');
  assert.is((await run(['config', 'local', 'set', 'transferz', '8'], options)).status, 2);
}));

test('nothing runs with a configuration that is not understood, or a profile that is not there', () => world(async (options, file) => {
  await writeFile(file, profiles({ work: {} }));
  const missing = await run(['--profile', 'wrok', 'touch', '/a'], options);
  assert.is(missing.status, 2);
  assert.match(missing.stderr, 'there is no profile \'wrok\' (available: work)');

  await writeFile(file, '{ "profiles": { "default": { "tracker": ["x"] } } }');
  assert.is((await script('touch /a', options)).status, 2);
  assert.is((await run(['config', 'path'], options)).stdout, `${file}\n`);
  await rm(file);
  assert.is((await run(['ls', '/'], options)).stdout, '');
}));

test('trackers come from the flag, else the variable, else the profile, else the local cluster', () => world(async ({ cwd }) => {
  const env = { OFFSHORE_TRACKER: 'http://variable:1' };
  assert.equal(await findTrackers({ flag: 'flag:1', profile: 'profile:1' }, { cwd, env }), ['http://flag:1']);
  assert.equal(await findTrackers({ flag: undefined, profile: 'profile:1' }, { cwd, env }), ['http://variable:1']);
  assert.equal(await findTrackers({ flag: undefined, profile: 'profile:1,other:2' }, { cwd, env: {} }), ['http://profile:1', 'http://other:2']);
  await mkdir(`${cwd}/.disks`);
  await writeFile(`${cwd}/.disks/cluster.json`, '{"trackerUrls":["http://local:1"]}');
  assert.equal(await findTrackers({ flag: undefined, profile: undefined }, { cwd, env: {} }), ['http://local:1']);
}));

test.run();
