// Walks every command and subcommand that accepts --dry-run. Files and settings are those of a real state machine;
// trackers, seeders, jobs and collection are doubles whose calls are recorded.

import { mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { RemoteFiles } from '../../src/client/remote-files.ts';
import { allCommands } from '../../src/shell/all-commands.ts';
import type { BackupTools } from '../../src/shell/cluster/backup-tools.ts';
import type { ShellCommandClass } from '../../src/shell/framework/base-command.ts';
import { optionNames, shapeOf } from '../../src/shell/framework/command-options.ts';
import { MemoryRemoteFiles } from '../support/memory-remote-files.ts';
import { withTempFolder } from '../support/temp-folder.ts';
import { treeWorld } from '../support/tree-world.ts';
import { type RunOptions, run, script } from './shell-run.ts';

/** Each of these changes something unless it is a dry run. They also run for real, in this order. */
const changing = [
  'append l/a /d/a',
  'backup restore ./usb /from-backup /restored',
  'chmod -R 700 /d',
  'chown -R 5:5 /d',
  'config set history-age 30d',
  'config cluster set history-age 31d',
  'config local set transfers 3',
  'config local unset color',
  'cp /d/a /c',
  'cp -r /d /tree',
  'cp -r /d/. /empty',
  'cp local:l/a /c2',
  'cp /d/a local:c3',
  'find /tree -name a -exec chmod 600 {} ";"',
  'find /tree -name a -delete',
  'get /d/a g',
  'get -r /d g2',
  'get -r --delete /d/. surplus',
  'get --remove-source /c2 g3',
  'jobs pause 1',
  'jobs resume 1',
  'jobs cancel 1',
  'ln /d/a /hard',
  'ln -sf /d/a /soft',
  'mkdir -p /m/n',
  'rmdir -p /m/n',
  'mv /c /moved',
  'mv /moved local:moved',
  'mv local:moved /moved',
  'policy set copies=2 /d',
  'policy clear /d',
  'put l/a /p',
  'put -r l /p2',
  'put --remove-source g /p3',
  'quota set /d --space 1G',
  'quota rm /d',
  'restore /d/a /before --at first',
  'retention set /d --age 90d',
  'retention rm /d',
  'rm -r /p2',
  'undo --yes',
  'put l/a /p2/surplus',
  'scrub start',
  'scrub pace 7',
  'seeder drain seeder-1',
  'seeder decommission seeder-1 --yes',
  'seeder maintenance seeder-2 on',
  'seeder label seeder-2 zone=a',
  'seeder remove seeder-2 --yes',
  'seeder replace seeder-3 --yes',
  'snapshot create second',
  'snapshot restore first /d',
  'snapshot rm second',
  'sync --delete local:l /p2',
  'sync --delete offshore:/p2 local:g4',
  'sync offshore:/d offshore:/synced',
  'touch /t',
  'tracker add tracker-4 http://t4',
  'tracker remove tracker-4 --yes',
  'tracker replace tracker-3 --yes',
  'tracker transfer',
  'tracker snapshot',
  'tracker backup state',
  'trash restore /gone',
  'trash purge /gone-too --yes',
  'trash empty --yes',
  'gc run --now',
  'truncate -s 1 /d/a',
  'xattr set /d/a user.a b',
  'xattr rm /d/a user.a',
];

const neverChanging = (
  'backup ls, backup points, config show, config get, config path, config profiles, gc status, jobs ls, jobs wait, policy show, ' +
  'scrub status, seeder ls, snapshot ls, snapshot diff, tracker ls, tracker restore, trash ls, xattr ls, xattr get'
).split(', ');

function subcommandsOf(commandClass: ShellCommandClass): readonly string[] {
  const [name = ''] = commandClass.names;
  const inHelp = [...(commandClass.help.details ?? '').matchAll(new RegExp(`^${name} \\[?([a-z-]+)\\b.*  `, 'gm'))];
  const verbs = new Set([...shapeOf(commandClass).verbs, ...inHelp.map((match) => match[1])]);
  return verbs.size === 0 ? [name] : [...verbs].map((verb) => `${name} ${verb}`);
}

function recorded<Admin extends object>(admin: Admin, calls: string[]): Admin {
  return new Proxy(admin, {
    get:
      (target, name) =>
      (...given: readonly { readonly mode?: string }[]) => {
        if (name !== 'list' && name !== 'read' && given[0]?.mode !== 'plan') calls.push(String(name));
        return Reflect.apply(Reflect.get(target, name) as () => unknown, target, given);
      },
  });
}

async function desk(cwd: string): Promise<{ readonly options: RunOptions; fingerprint(): string }> {
  const { world, connect } = await treeWorld();
  const [doubles, backup, calls] = [new MemoryRemoteFiles(), new MemoryRemoteFiles(), [] as string[]];
  await doubles.jobs.start({ kind: 'scrub' });
  await script('mkdir /from-backup; touch /from-backup/a', { remote: backup, cwd });
  const withDoubles = (): RemoteFiles =>
    Object.assign(connect(), {
      status: doubles.status.bind(doubles),
      accounts: recorded({ purge: async () => undefined }, calls),
      trackers: recorded(doubles.trackers, calls),
      seeders: recorded(doubles.seeders, calls),
      jobs: recorded(doubles.jobs, calls),
      collection: recorded(doubles.collection, calls),
    });
  const point = { number: 1, wallMs: 0, missingBytes: 0, files: backup };
  const backupTools = async () =>
    ({ openWithSecret: async () => ({ load: async () => point }) }) as unknown as BackupTools;
  const options = { remote: doubles, connect: withDoubles, backupTools, cwd, clock: world.clock };
  for (const folder of ['l', 'surplus']) {
    mkdirSync(`${cwd}/${folder}`);
    writeFileSync(`${cwd}/${folder}/${folder === 'l' ? 'a' : 'b'}`, 'local');
  }
  const prepared = await script(
    'set -e; mkdir /d /empty; put l/a /d/a; touch /gone /gone-too; rm /gone; rm /gone-too; snapshot create first; config local set color never',
    { ...options, seed: 1000 },
  );
  assert.is(prepared.status, 0, prepared.stderr);
  const localFiles = (): unknown =>
    readdirSync(cwd, { recursive: true, encoding: 'utf8' }).map((name) => {
      const stats = statSync(`${cwd}/${name}`);
      return [name, stats.mode, stats.mtimeMs, stats.isFile() && readFileSync(`${cwd}/${name}`, 'latin1')];
    });
  return { options, fingerprint: () => JSON.stringify([world.state.index, calls, localFiles()]) };
}

test('a dry run changes nothing, in the cluster or on this machine, where the real run does', () =>
  withTempFolder(async (cwd) => {
    const { options, fingerprint } = await desk(cwd);
    for (const [seed, line] of changing.entries()) {
      const before = fingerprint();
      for (const [text, env] of [
        [`${line} --dry-run`, {}],
        [line, { OFFSHORE_DRY_RUN: '1' }],
      ] as const) {
        const { status, stdout, stderr } = await script(text, { ...options, env, seed });
        assert.is(status, 0, `${text}: ${stderr}`);
        assert.is.not(stdout + stderr, '', `${text} says what it would do`);
        assert.is(fingerprint(), before, text);
      }
      const { status, stderr } = await script(line, { ...options, seed });
      assert.is(status, 0, `${line}: ${stderr}`);
      assert.is.not(fingerprint(), before, `${line} changes something`);
    }
  }));

test('every other subcommand of a command with --dry-run only reads, or refuses the option by name', () =>
  withTempFolder(async (cwd) => {
    const accepting = allCommands().classes.filter((each) => optionNames(each).includes('--dry-run'));
    const untried = accepting
      .flatMap(subcommandsOf)
      // test/recovery/machines.test.ts tries the subcommands of `machine` on a real cluster.
      .filter(
        (form) =>
          !form.startsWith('machine ') &&
          !neverChanging.includes(form) &&
          !changing.some((line) => `${line} `.startsWith(`${form} `)),
      );
    assert.ok(untried.includes('config edit') && untried.includes('backup prune'));
    for (const form of untried) {
      const options = { remote: new MemoryRemoteFiles(), cwd };
      const words = form.split(' ');
      for (const { status, stderr } of [
        await run([...words, '--dry-run'], options),
        await run(words, { ...options, env: { OFFSHORE_DRY_RUN: '1' } }),
      ])
        assert.equal([status, stderr.includes('--dry-run')], [2, true], `add ${form} to this test: ${stderr}`);
    }
    assert.equal(readdirSync(cwd), []);
  }));

test.run();
