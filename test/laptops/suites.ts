// The client's and the mount's own suites, run by an ordinary user whose laptop reaches only a proxy.

import assert from 'node:assert/strict';
import { cpSync, existsSync, readdirSync, readFileSync } from 'node:fs';
import { exceptionsIn } from '../posix/exceptions.ts';
import { parseTap } from '../posix/tap.ts';
import type { ProgramName } from '../programs/programs.ts';
import { fenceOf, publicName, type World } from './world.ts';

export async function proveContract(world: World): Promise<string> {
  const KEY = await world.must('key add laptop');
  await world.laptop(`echo "$KEY" | offshore login https://${publicName}`, { KEY, SSH_CONNECTION: 'yes' });
  const output = await world.laptop(`NO_COLOR=1 ${world.job('contract')}`);
  const [, total, passed] = /Total: +(\d+)\s+Passed: +(\d+)/.exec(output) ?? [];
  assert.ok(Number(total) > 0 && passed === total, output);
  return `${passed} rules`;
}

/** By docs/folders.md. A stand-in for systemd runs the command of the unit that the program installs. */
export async function proveFolders(world: World): Promise<string> {
  await world.logIn();
  const SYSTEMCTL = `#!/bin/bash
[ "$2" != enable ] || { eval "$(sed -n 's/^ExecStart=//p' ~/.config/systemd/user/offshore-folders.service) > ~/run.log 2>&1 & echo \\$! > ~/pid"; }`;
  const output = await world.laptop(
    `mkdir -p bin Documents/Archive; echo "$SYSTEMCTL" > bin/systemctl; chmod +x bin/systemctl; PATH=~/bin:$PATH
echo old > Documents/Archive/letter; head -c 20M /dev/urandom > Documents/large
${fenceOf('folders.md', 'setup')}
trap 'kill $(cat pid)' EXIT
until offshore folder > /dev/null; do sleep 0.5; done
echo new | offshore put - /home/anna/Documents/new; until [ -f Documents/new ] && offshore folder > /dev/null; do sleep 0.1; done
${fenceOf('folders.md', 'status')}
${fenceOf('folders.md', 'choose')}
offshore cat /home/anna/Documents/large | cmp - Documents/large; offshore cat /home/anna/Documents/Archive/letter`,
    { SYSTEMCTL },
  );
  assert.match(output, /Documents: up to date, 3 files\n(?:.*\n)*old\n$/);
  return 'the commands of the manual work through the proxy';
}

/** Some checks create paths of the maximum length, so the user works in the cluster's root directory. */
async function logInAsOwner(world: World): Promise<void> {
  await world.logIn();
  await world.must('chown anna:anna /');
  await world.laptop('mkdir mnt local');
}

export async function proveMountFiles(world: World, seeds: number): Promise<string> {
  await logInAsOwner(world);
  for (let seed = 1; seed <= seeds; seed += 1)
    await world.laptop(`offshore mount --detach mnt; ${world.job('mount-files')} ${seed}; offshore umount mnt`);
  return `${seeds} seeds of 120 calls behave as on a local disk`;
}

export async function provePrograms(world: World, names: readonly ProgramName[], npmCache: string): Promise<string> {
  await logInAsOwner(world);
  await world.laptop('offshore mount --detach mnt');
  // PostgreSQL runs as the user, and npm has no registry.
  const asUser = `as() { PGHOST="$KIT" PATH="$bin:$PATH" "$@"; }; chown() { :; }`;
  const variables = { PROJECT: world.project, FILES: '2000', SECONDS_LONG: '5', LC_ALL: 'C.UTF-8', TZ: 'UTC' };
  const npm = { npm_config_cache: npmCache, npm_config_offline: 'true', npm_config_update_notifier: 'false' };
  for (const name of names) {
    const KIT = `${world.user.home}/kit-${name}`;
    const run = async (part: string, directory: string): Promise<string> => {
      const script = `mkdir ${directory}; cd ${directory}; . "$PROJECT/test/programs/${name}.sh"; ${asUser}; ${part} 2>&1`;
      return (await world.laptop(script, { ...variables, ...npm, KIT })).replaceAll(directory, 'HERE');
    };
    await run('prepare', KIT);
    assert.equal(await run('work', `mnt/${name}`), await run('work', `local/${name}`), name);
  }
  await world.laptop('offshore umount mnt');
  return `the same output as on a local disk: ${names.join(', ')}`;
}

/** Many checks require root, so the same ones must fail on the mount and on the local disk. */
export async function provePosix(world: World, suite: string): Promise<string> {
  assert.ok(existsSync(`${suite}/pjdfstest`), `${suite} does not contain a pjdfstest executable`);
  await logInAsOwner(world);
  cpSync(suite, `${world.user.home}/suite`, { recursive: true });
  const files = readdirSync(`${suite}/tests`, { recursive: true, encoding: 'utf8' }).filter((name) =>
    name.endsWith('.t'),
  );
  await world.laptop(
    `offshore mount --detach mnt
for side in local mnt; do
  mkdir $side.tap; printf '%s\\n' $FILES | xargs -P 8 -n 1 bash -c 'cd $0; sh ~/suite/tests/$1 >~/$0.tap/\${1/\\//-} 2>/dev/null; true' $side
done; offshore umount mnt`,
    { FILES: files.join(' ') },
  );
  const exceptions = exceptionsIn(readFileSync('docs/mount.md', 'utf8'));
  let passed = 0;
  const differing = files.flatMap((file) => {
    const read = (side: string) =>
      parseTap(readFileSync(`${world.user.home}/${side}.tap/${file.replace('/', '-')}`, 'utf8'));
    const [local, mounted] = [read('local'), read('mnt')];
    passed += mounted.passed;
    const isNew = (number: number): boolean => !local.failed.has(number) && !exceptions.has(`${file}:${number}`);
    return [...mounted.failed].flatMap(([number, text]) =>
      isNew(number) ? `${file}:${number} ${text.slice(0, 200)}` : [],
    );
  });
  assert.deepEqual(differing, []);
  assert.ok(passed > 1000);
  return `${passed} checks pass, and none fails that passes on the local disk, except those in docs/mount.md`;
}
