// Operands, times and options as users and scripts write them. Each either has its intended effect or is reported by
// name.

import { mkdirSync, readFileSync, utimesSync, writeFileSync } from 'node:fs';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { keyString } from '../../src/model/access-strings.ts';
import { keyWarnings } from '../../src/roles/shell/find-key.ts';
import { parseSetting } from '../../src/roles/tracker/setting-text.ts';
import { variableWarnings } from '../../src/roles/variable-warnings.ts';
import { parseSize } from '../../src/shell/core/format.ts';
import { parseTime } from '../../src/shell/core/parse-time.ts';
import { diskAttributes } from '../support/disk-attributes.ts';
import { MemoryRemoteFiles } from '../support/memory-remote-files.ts';
import { withTempFolder } from '../support/temp-folder.ts';
import { treeWorld } from '../support/tree-world.ts';
import { run, type RunOptions, type RunResult, script } from './shell-run.ts';

interface ShellFixture {
  readonly options: RunOptions;
  offshore(...args: readonly string[]): Promise<RunResult>;
}

function withShell(use: (fixture: ShellFixture) => Promise<void>): Promise<void> {
  return withTempFolder((cwd) => {
    const options = { remote: new MemoryRemoteFiles(), cwd, diskAttributes };
    return use({ options, offshore: (...args) => run(args, options) });
  });
}

function saveConfig({ cwd }: RunOptions, text: string): void {
  mkdirSync(`${cwd}/.config/offshore`, { recursive: true });
  writeFileSync(`${cwd}/.config/offshore/config.json`, text);
}

test('a control character in an operand is part of the name', () =>
  withShell(async ({ offshore, options }) => {
    await offshore('touch', '/report', '/x');
    assert.is((await offshore('rm', '/report\x01')).status, 4);
    for (const name of ['report\x01', '\x01*', '\x01', '\x02']) {
      assert.is((await offshore('touch', name)).status, 0);
      assert.is((await script(`rm '${name}'`, options)).status, 0);
    }
    assert.is((await offshore('ls', '/')).stdout, 'report\nx\n');
  }));

test('an argument that exactly matches a file name is not expanded as a glob', () =>
  withShell(async ({ offshore, options }) => {
    await script(`touch '/a[1]' /a1 '/why?' /whys`, options);
    await offshore('rm', '/a[1]', '/why?');
    assert.is((await offshore('ls', '/')).stdout, 'a1\nwhys\n');
    await offshore('rm', '/a[1]');
    assert.is((await offshore('ls', '/')).stdout, 'whys\n');
  }));

test('times may be relative, or written as the program prints them', () => {
  const world = { nowMs: Date.parse('2026-03-01T00:30+01:00'), zone: () => 60 };
  const cases: readonly (readonly [string, string | undefined])[] = [
    ['yesterday', '2026-02-28T00:30+01:00'],
    ['Yesterday 18:00', '2026-02-28T18:00+01:00'],
    ['today at 0:10', '2026-03-01T00:10+01:00'],
    ['00:10:05', '2026-03-01T00:10:05+01:00'],
    ['an hour ago', '2026-02-28T23:30+01:00'],
    ['1h30m ago', '2026-02-28T23:00+01:00'],
    ['last week', '2026-02-22T00:30+01:00'],
    ['2026-01-31 12:00:00.250 +0200', '2026-01-31T10:00:00.250Z'],
    ['2026-01-31T12:00:00.250999Z', '2026-01-31T12:00:00.250Z'],
    ['2026/1/31 9:05 UTC', '2026-01-31T09:05Z'],
    ['01/02/2026', undefined],
    ['10 ago', undefined],
    ['yesterday 25:00', undefined],
    ['', undefined],
  ];
  for (const [text, time] of cases) assert.is(parseTime(text, world), time && Date.parse(time), text);
});

test('sizes and settings accept spaces, lowercase letters and long unit names', () => {
  assert.equal(['10 GB', '2g', '1gib', '5B', '1b'].map(parseSize), [1e10, 2 ** 31, 2 ** 30, 5, undefined]);
  assert.is(parseSetting('history-age', '2 weeks').value, '1209600000');
  assert.is(parseSetting('history-thinning', '1 hour/10 min,1w/1d').value, '1h/10m,7d/1d');
});

test('--at yesterday is a time, unless a snapshot has that name', async () => {
  const { world, connect } = await treeWorld();
  let seed = 0;
  const offshore = (args: readonly string[], stdin = ''): Promise<RunResult> => {
    seed += 1;
    return run(args, { remote: connect(), cwd: '/', clock: world.clock, seed, stdin });
  };
  await offshore(['put', '-', '/a'], 'old');
  await world.clock.advance(25 * 3_600_000);
  await offshore(['put', '-', '/a'], 'new');
  assert.is((await offshore(['cat', '--at', 'yesterday', '/a'])).stdout, 'old');
  await offshore(['restore', '--at', 'yesterday', '/a', '/b']);
  assert.is((await offshore(['cat', '/b'])).stdout, 'old');
  await offshore(['snapshot', 'create', 'yesterday']);
  assert.is((await offshore(['cat', '--at', 'yesterday', '/a'])).stdout, 'new');
});

test('an option from the environment may end in a carriage return', () =>
  withShell(async ({ options }) => {
    assert.match((await run(['stat', '/'], { ...options, env: { OFFSHORE_JSON: 'true\r' } })).stdout, /^\{"type"/);
  }));

test('--expires accepts weeks and spelled-out units', () =>
  withShell(async ({ offshore }) => {
    await offshore('touch', '/a');
    assert.match((await offshore('share', '/a', '--expires', '1w')).stderr, '2023-11-21');
    assert.match((await offshore('share', '/a', '--expires', '2 days')).stderr, '2023-11-16');
  }));

test('a misspelt variable causes a warning, but the variables of other roles, commands and tools do not', async () => {
  const env = { OFFSHORE_CAPACTY: '1G', OFFSHORE_DRILLING_PLAN: 'x' };
  const misspelt = 'unknown variable OFFSHORE_CAPACTY is ignored (did you mean OFFSHORE_CAPACITY?)';
  assert.equal(await variableWarnings(env, 'misspelt'), [misspelt]);
  assert.equal(await variableWarnings(env, 'unknown'), [
    misspelt,
    'unknown variable OFFSHORE_DRILLING_PLAN is ignored',
  ]);
  const known = [
    'SEEDER_DATA',
    'CLUSTER_BASE_PORT',
    'PUT_TRANSFERS',
    'TIME_STYLE',
    'KEY_FILE',
    'INVITE',
    'CWD',
    'SERVICE_HOST',
    'PORT_7000_TCP',
  ];
  assert.equal(
    await variableWarnings(Object.fromEntries(known.map((name) => [`OFFSHORE_${name}`, '1'])), 'unknown'),
    [],
  );
});

test('a key variable that would not take effect is reported', () =>
  withShell(async ({ options }) => {
    assert.match(keyWarnings({ OFFSHORE_KEY: '' }).join(), 'OFFSHORE_KEY is empty');
    assert.match(keyWarnings({ OFFSHORE_KEY: 'a', OFFSHORE_KEY_FILE: 'b' }).join(), 'OFFSHORE_KEY_FILE is ignored');
    assert.equal(keyWarnings({ OFFSHORE_KEY: '', OFFSHORE_KEY_FILE: 'b' }), []);
    for (const line of ['OFFSHORE_KEY=other', 'set OFFSHORE_TRACKER=elsewhere', 'unset OFFSHORE_KEY']) {
      const { status, stderr } = await script(line, { ...options, env: { OFFSHORE_KEY: 'mine' } });
      assert.is(status, 2);
      assert.match(stderr, 'cannot be changed in a running shell');
    }
  }));

test('login warns when a key variable takes precedence over the key that it stores', () =>
  withShell(async ({ options }) => {
    const authority = { number: 1, key: '02'.repeat(33) };
    const stdin = keyString.format({
      id: 'A'.repeat(20),
      secret: 's'.repeat(40),
      trackers: ['http://127.0.0.1:7001'],
      authority,
    });
    const logins = { logIn: async () => ({ user: 'anna', file: '/keys/anna' }) };
    for (const [env, warning] of [
      [{ OFFSHORE_KEY: 'other' }, 'OFFSHORE_KEY is set, so commands use that key, not this login'],
      [{ OFFSHORE_KEY_FILE: 'other.key' }, 'OFFSHORE_KEY_FILE is set, so commands use that key, not this login'],
      [{ OFFSHORE_KEY: '' }, undefined],
      [{}, undefined],
    ] as const) {
      const { status, stderr } = await run(['login'], { ...options, stdin, logins, env });
      assert.equal([status, /login: warning: (.*)/.exec(stderr)?.[1]], [0, warning], stderr);
    }
  }));

test('an ignored option, from a profile or for another subcommand, causes a warning', () =>
  withShell(async ({ offshore, options }) => {
    assert.match((await offshore('gc', 'status', '--now')).stderr, '--now was ignored: it applies only to run');
    assert.not.match((await offshore('gc', 'run', '--now', '--dry-run')).stderr, 'ignored');
    saveConfig(options, '{"profiles":{"default":{"trakcer":"a:1","force":true,"put.transfers":2}}}');
    const { status, stderr } = await offshore('pwd');
    assert.is(status, 0);
    assert.equal(stderr.split('\n'), [
      'offshore: warning: unknown option trakcer in the profile is ignored (did you mean tracker?)',
      'offshore: warning: force in the profile is ignored: write it as COMMAND.force',
      '',
    ]);
  }));

test('config commands other than `config path` fail if the configuration file is malformed', () =>
  withShell(async ({ offshore, options }) => {
    saveConfig(options, '{"profiles":');
    for (const args of ['local show', 'local get tracker', 'profiles', 'set history-age 1d']) {
      const { status, stderr } = await offshore('config', ...args.split(' '));
      assert.is(status, 2, args);
      assert.match(stderr, 'config.json');
    }
    assert.is((await offshore('config', 'path')).status, 0);
  }));

test('sync counts and names the newer files that it replaces', () =>
  withShell(async ({ offshore, options: { cwd } }) => {
    mkdirSync(`${cwd}/d`);
    for (const name of ['edited', 'stale']) writeFileSync(`${cwd}/d/${name}`, 'a');
    await offshore('sync', 'local:d', '/d');
    writeFileSync(`${cwd}/d/edited`, 'my work');
    utimesSync(`${cwd}/d/edited`, 4e9, 4e9);
    utimesSync(`${cwd}/d/stale`, 1000, 1000);

    const dryRun = await offshore('sync', '--dry-run', '--json', '/d', 'local:d');
    const updateOnly = await offshore('sync', '--update', '--exclude', 'stale', '/d', 'local:d');
    assert.is(readFileSync(`${cwd}/d/edited`, 'utf8'), 'my work');
    const { stderr } = await offshore('sync', '/d', 'local:d');

    assert.match(dryRun.stdout, `"newerReplaced":1,"newerPaths":["${cwd}/d/edited"]`);
    assert.not.match(updateOnly.stderr, 'newer');
    assert.match(stderr, /2 files .*1 newer replaced\nReplaced files newer .*: '[^']*\/d\/edited'\n$/);
  }));

test('sync --delete into a bucket preserves its noncurrent versions', () =>
  withShell(async ({ offshore, options: { cwd } }) => {
    mkdirSync(`${cwd}/d`);
    await offshore('mkdir', '-p', '/s3/b/.s3~versions/k', '/s3/b/surplus');
    await offshore('sync', '--delete', 'local:d', '/s3/b');
    assert.is((await offshore('find', '/s3/b')).stdout, '/s3/b\n/s3/b/.s3~versions\n/s3/b/.s3~versions/k\n');
  }));

test.run();
