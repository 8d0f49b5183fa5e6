// An option that a command accepts takes effect, and any other is refused by name.

import { existsSync, writeFileSync } from 'node:fs';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { mustExist } from '../../src/base/assert.ts';
import { variableWarnings } from '../../src/roles/variable-warnings.ts';
import { allCommands } from '../../src/shell/all-commands.ts';
import { needsCommandName } from '../../src/shell/core/general-options.ts';
import { longName } from '../../src/shell/core/option-defaults.ts';
import { shapeOf } from '../../src/shell/framework/command-options.ts';
import type { ShellDeps } from '../../src/shell/shell-io.ts';
import { MemoryRemoteFiles } from '../support/memory-remote-files.ts';
import { withTempFolder } from '../support/temp-folder.ts';
import { type RunOptions, type RunResult, script } from './shell-run.ts';

type Say = (lines: string, more?: Partial<RunOptions>) => Promise<RunResult>;

function withShell(use: (say: Say, remote: MemoryRemoteFiles, cwd: string) => Promise<void>): Promise<void> {
  return withTempFolder(async (cwd) => {
    const remote = new MemoryRemoteFiles();
    const say: Say = (lines, more) => script(lines, { remote, cwd, ...more });
    for (const name of ['a', 'b']) writeFileSync(`${cwd}/${name}`, 'x1\nx2\nx3\n');
    await say('mkdir /d; put a b /d');
    await use(say, remote, cwd);
  });
}

test('a general variable cannot remove a source, redirect a move or discard data', () =>
  withShell(async (say, _, cwd) => {
    const env = { OFFSHORE_REMOVE_SOURCE: '1', OFFSHORE_TARGET_DIRECTORY: '/', OFFSHORE_DISCARD_JOURNALS: '1' };
    const { stdout, stderr } = await say('put a /p; get /d/a g; mv /d/b /d/c; ls /d; repair -q', { env });
    assert.equal([stdout, existsSync(`${cwd}/a`)], ['a\nc\n', true]);
    assert.not.match(stderr, 'discard');
    await say('put a /p', { env: { OFFSHORE_PUT_REMOVE_SOURCE: '1' } });
    assert.not.ok(existsSync(`${cwd}/a`));
  }));

test('an option needs its command in a variable unless it is listed as harmless', async () => {
  const risky =
    'secret.stolen tracker.erased lock.break lock.shared share.revoke share.method retention.age retention.versions ' +
    'truncate.size quota.space quota.inodes policy.replicas policy.ec user.group user.uid put.an-option-of-tomorrow';
  for (const [command, long = ''] of risky.split(' ').map((name) => name.split('.')))
    assert.ok(needsCommandName(long, command), `${command}.${long}`);
  for (const command of ['ls', 'cat', 'head', 'tail', 'du', 'df', 'watch', 'log', 'status', 'checksum', 'wc']) {
    const { options } = shapeOf(mustExist(allCommands().find(command), command));
    const restricted = options
      .flatMap((each) => longName(each) ?? [])
      .filter((long) => needsCommandName(long, command));
    assert.equal(restricted, ['ls', 'watch'].includes(command) ? ['recursive'] : [], command);
  }
  assert.equal(await variableWarnings({ OFFSHORE_STOLEN: '1', OFFSHORE_DATA: '/d', OFFSHORE_JSON: '1' }, 'misspelt'), [
    'OFFSHORE_STOLEN is ignored: write it as OFFSHORE_COMMAND_STOLEN',
  ]);
});

test('a variable yields to a rival on the command line, and is not applied where it means something else', () =>
  withShell(async (say) => {
    assert.is((await say('head -n 1 /d/a', { env: { OFFSHORE_BYTES: '1' } })).stdout, 'x1\n');
    assert.is((await say('rm -i /d/a\nn\nls /d', { env: { OFFSHORE_RM_FORCE: '1' } })).stdout, 'a\nb\n');
    assert.is((await say('sort -r /d/a', { env: { OFFSHORE_KEY: 'OFSK1.secret' } })).stdout, 'x3\nx2\nx1\n');
    assert.is((await say('snapshot ls', { env: { OFFSHORE_AT: '1' } })).stderr, '');
  }));

test('options that cannot take effect are refused by name before anything happens', () =>
  withShell(async (say, remote) => {
    const ranBefore = remote.ran.length;
    for (const [line, message] of Object.entries({
      's3 add photos --check': '--check applies only to import',
      's3 add photos --user anna': '--user applies only to import',
      'key rm AAAAAAAAAAAAAAAAAAAA --user anna': '--user applies only to ls and add',
      'backup prune --point 3': '--point applies only to',
      'backup restore usb /d --bwlimit 1M': '--bwlimit applies only to',
      'seeder drain seeder-1 --lost': '--lost applies only to',
      'tracker add t4 http://t4 --id 4': '--id applies only to',
      'invite remove pc --for 1d': '--for applies only to',
      'xattr set -l /d/a user.a b': '-l applies only to ls',
      'setrep 2 /d --ec 4+2': '--replicas and --ec apply only to',
      'share --revoke 0123456789abcdef --revoke-all -y': '--revoke and --revoke-all cannot be used together',
      'share --list --revoke 0123456789abcdef': '--list and --revoke cannot be used together',
      'lock --break -s /d/a': '--break and -s cannot be used together',
      'touch -d 2026-01-01 -r /d/b /d/a': '-d and -r cannot be used together',
      'head -c 1 -n 2 /d/a': '-c and -n cannot be used together',
      'checksum -a md5 --content-id /d/a': '-a and --content-id cannot be used together',
      'checksum --content-id < a': '--content-id requires a file',
      'scrub start --wait -d': '--wait and -d cannot be used together',
      'du -s -d 1 /d': '-s cannot be used with',
      'snapshot ls /d': 'takes no arguments',
      'put -T a b /d': '-T cannot be used',
      'get -T /d/a /d/b .': '-T cannot be used',
      'append [ab] /d/a': 'matches more than one name',
      'chown -h 5 /d/a': '-h is not supported with operands',
      'grep -h x /d/a': '-h is not supported with operands',
    })) {
      const { status, stderr } = await say(line);
      assert.equal([status, stderr.includes(message)], [2, true], `${line}: ${stderr}`);
    }
    assert.equal([remote.ran.length, remote.seeders.asked, remote.jobs.all], [ranBefore, [], []]);
    assert.match((await say('chown -h; s3 -h')).stdout, /^Usage: chown.*^Usage: s3/ms);
  }));

test('ln refuses -n with -f, and says that -n alone changes nothing', () =>
  withShell(async (say) => {
    await say('ln -s /d /current');
    for (const flags of ['-sfn', '-nsf', '-s --force -n']) {
      const { status, stderr } = await say(`ln ${flags} /v2 /current`);
      assert.equal([status, stderr.includes('use ln -sf')], [2, true], flags);
    }
    assert.match((await say('ln -sn /d /new')).stderr, 'nothing was changed');
    assert.is((await say('ln -sf --dry-run /v3 /current')).status, 0);
    assert.is((await say('ln -sf /v2 /current; stat -c %N /current')).stdout, '/v2\n');
  }));

test('find runs every action in order, and never applies one to the other side of -o', () =>
  withShell(async (say) => {
    for (const expression of ['-name a -o -name b -delete', '-name a -delete -o -name b', '-type f ! -delete'])
      assert.is((await say(`find /d ${expression}`)).status, 2, expression);
    assert.is((await say('find /d -type f -exec false {} ";" -delete; ls /d')).stdout, 'a\nb\n');
    assert.is((await say('find /d -type f -exec false {} + -delete; ls /d')).stdout, 'a\nb\n');
    assert.is((await say('find /d -name a -exec echo 1 ";" -exec echo --at 2 ";"')).stdout, '1\n--at 2\n');
    assert.is((await say('find /d ! -name a -name b -print -delete; ls /d')).stdout, '/d/b\na\n');
    assert.is((await say('find /d "(" -name a -o -name b ")" -delete -print; ls /d')).stdout, '/d/a\n');
  }));

test('find obeys the common options, from the command line and from variables', () =>
  withShell(async (say) => {
    assert.is((await say('find /d --timeout 5s -name a -q')).stdout, '/d/a\n');
    assert.match((await say('find /d -name a', { env: { OFFSHORE_JSON: '1' } })).stdout, '"path":"/d/a"');
    assert.equal(Object.values(await say('find /d -name --json')).slice(0, 2), [0, '']);
  }));

test('-i prompts for every file that would be lost, unless -f follows it', () =>
  withShell(async (say) => {
    assert.is((await say('rm -fi -- /d/a\nn\nrm -if /d/b; ls /d')).stdout, 'a\n');
    await say('mkdir /e; echo new > offshore:/e/a; echo new > offshore:/e/c');
    assert.is((await say('cp -ri /e/. /d\nn\nhead -qn 1 /d/a /d/c')).stdout, 'x1\nnew\n');
  }));

test('--json is obeyed by every form of grep, touch and config local get', () =>
  withShell(async (say) => {
    await say('config local set color never');
    for (const line of ['grep -c x /d/a', 'grep -l x /d/a', 'touch -v /d/a', 'touch -n /d/a', 'config local get color'])
      assert.type(JSON.parse((await say(`${line} --json`)).stdout).type, 'string', line);
  }));

test('login --name names the key that replaces the first key of root', () =>
  withShell(async (say, remote) => {
    const authority = { number: 1, key: '02'.repeat(33) };
    const firstKey = { id: 'A'.repeat(20), secret: 's'.repeat(40), authority };
    const names: string[] = [];
    const addKey = async ({ name }: { readonly name: string }): Promise<object> => {
      names.push(name);
      return { authority, trackers: [] };
    };
    Object.assign(remote, { access: { me: async () => ({ isFirstKey: true }), addKey } });
    const logins = {
      readFirstKey: async () => firstKey,
      generateKey: async () => firstKey,
      logIn: async () => ({ user: 'root', file: '/keys/root' }),
      save: async () => '/keys/root',
    } as unknown as ShellDeps['logins'];
    await say('login --data tracker --name attic', { logins, env: { OFFSHORE_TRACKER: 'http://127.0.0.1:1' } });
    assert.equal(names, ['attic']);
  }));

test('grep -m limits a count, and may be 0', () =>
  withShell(async (say) => {
    assert.is((await say('grep -c -m 2 x /d/a; grep -m 0 x /d/a')).stdout, '2\n');
  }));

test('jobs resume --wait waits for the job', () =>
  withShell(async (say, remote) => {
    await remote.jobs.start({ kind: 'scrub' });
    await say('jobs resume 1 --wait');
    assert.is(remote.jobs.all[0]?.state, 'done');
  }));

test('a long --timeout reaches every connection that its command uses', () =>
  withShell(async (say, remote) => {
    const connections = async (line: string, env = {}): Promise<unknown> => {
      const asked: unknown[] = [];
      const connect: ShellDeps['connect'] = (_, { timeoutMs, retries }) => {
        asked.push(retries === undefined ? timeoutMs : [timeoutMs, retries]);
        return remote;
      };
      const serve = async (): Promise<void> => undefined;
      await say(line, { connect, env, mounts: { serve, detach: async () => ({ pid: 1 }), unmount: serve } });
      return asked;
    };
    assert.equal(await connections('ls -l /d --timeout 70s; ls /d --timeout 5s; ls /d'), [70_000, 30_000]);
    assert.equal(await connections('find /d --timeout 2m -name a -exec cat {} ";"'), [120_000]);
    assert.equal(await connections('echo a > offshore:/e', { OFFSHORE_TIMEOUT: '70s' }), [70_000]);
    assert.equal(await connections('mount mnt --timeout 5m --retries 20'), [[300_000, 20]]);
    assert.equal(await connections('mount mnt --timeout 5m'), [[300_000, 300]]);
  }));

test.run();
