// `npm run prove -- three-pcs` runs the commands of docs/three-pcs.md on three simulated machines and a laptop, and
// checks their output. One machine is powered off, one fails and is replaced, and a backup on a USB disk is corrupted.

import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { basename, dirname, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { shellWord } from '../../src/base/shell-word.ts';
import { text, toldOptions } from '../support/told-options.ts';
import { masked as maskedExample } from '../tour/masks.ts';
import { Machine } from './home-network.ts';
import { inIsolatedNetwork } from './isolated-network.ts';
import { checkKeylessRefused, revokeLaptopKey, revokeReplacedKey, savedKey } from './keys.ts';
import { type PageBlock, readBlocks } from './page-blocks.ts';

const page = 'docs/three-pcs.md';
const pcs = ['pc1', 'pc2', 'pc3'] as const;
const addresses = { pc1: '192.168.1.11', pc2: '192.168.1.12', pc3: '192.168.1.13', laptop: '192.168.1.20' } as const;
type Name = keyof typeof addresses;
const names = Object.keys(addresses) as Name[];
/** The page says "within a minute", but here one host runs all the machines. */
const retryMsMax = 3 * 60_000;

const { program } = toldOptions(
  { name: 'three-pcs', about: `Runs the commands of ${page} on simulated machines. Requires root.` },
  {
    program: text(
      'dist/offshore-linux-x64',
      'the single executable, which is built if it is missing, or dist/offshore',
    ),
  },
);

function log(line: string): void {
  process.stdout.write(`${new Date().toISOString().slice(11, 19)}  ${line}\n`);
}

function masked(output: string): string {
  return maskedExample(output.replace(/leader pc\d/g, 'leader'));
}

/** Returns the first expected line that is missing or out of order. Extra lines are allowed. */
function missingLine(expected: string, output: string): string | undefined {
  const lines = masked(output).split('\n');
  let at = 0;
  for (const line of masked(expected).trimEnd().split('\n')) {
    const found = lines.findIndex((each, number) => number >= at && matchesLine(line, each));
    if (found < 0) return line;
    at = found + 1;
  }
  return undefined;
}

/** `…` stands for anything. */
function matchesLine(pattern: string, output: string): boolean {
  const parts = pattern.split('…').map((part) => part.replace(/[.*+?^${}()|[\]\\]/g, '\\$&'));
  return new RegExp(`^${parts.join('.*')}$`).test(output);
}

class Home {
  readonly machines: Readonly<Record<Name, Machine>>;
  readonly #blocks: readonly PageBlock[];
  /** The secret and the invitation on the USB stick, as a tar archive in base64. */
  #stick = '';

  constructor(directory: string) {
    this.machines = Object.fromEntries(
      names.map((name) => [name, new Machine(name, addresses[name], directory)]),
    ) as Record<Name, Machine>;
    this.#blocks = readBlocks(readFileSync(page, 'utf8'), names);
  }

  /** Boots a machine with an empty disk, and provides the files that step 1 copies to the stick. */
  async bootNew(machine: Machine): Promise<void> {
    await machine.powerOn();
    // dist/offshore needs the files beside it, so a wrapper stands in for the single executable.
    const copyProgram =
      basename(program) === 'offshore'
        ? `cp -r ${shellWord(dirname(resolve(program)))} /opt/offshore
printf '#!/bin/sh\\nexec /opt/offshore/offshore "$@"\\n' > offshore-linux-x64`
        : `cp ${shellWord(resolve(program))} offshore-linux-x64`;
    await machine.must(`set -e; mkdir -p /run/systemd/system /media/stick; cd /media/stick
cp ${shellWord(resolve('packaging/systemd'))}/offshore-{tracker,mount}.service .
${copyProgram}`);
  }

  /** Runs the blocks of the given steps, only on the machines in `on`. */
  async runSteps(
    steps: readonly number[],
    { when, on = names }: { readonly when?: string; readonly on?: readonly Name[] } = {},
  ): Promise<void> {
    const blocks = this.#blocks.filter(
      (block) =>
        steps.includes(block.step) && (when === undefined ? block.when.length === 0 : block.when.includes(when)),
    );
    if (blocks.length === 0) throw new Error(`${page} has no commands for step ${steps.join(', ')}`);
    for (const block of blocks)
      for (const name of on) if (block.machines.includes(name)) await this.#runWithStick(block, this.machines[name]);
  }

  async #runWithStick(block: PageBlock, machine: Machine): Promise<void> {
    if (this.#stick !== '') await machine.must(`base64 -d <<< ${this.#stick} | tar -xz -C /media/stick`);
    await this.#runBlock(block, machine);
    this.#stick = await machine.must("tar -cz -C /media/stick --exclude='offshore-*' . | base64 -w0");
  }

  async #runBlock({ line, commands, expected }: PageBlock, machine: Machine): Promise<void> {
    // Step 2 tells the reader to change this line.
    const lines = commands.replace('OFFSHORE_ID=pc1', `OFFSHORE_ID=${machine.name}`).trimEnd().split('\n');
    // Only the command whose output is shown may fail and be retried.
    const last = expected === undefined ? 'true' : (lines.pop() ?? '');
    await machine.must(['set -eo pipefail', ...lines].join('\n'));
    let { code, text: output } = await machine.run(last);
    const startMs = performance.now();
    for (;;) {
      const missing = expected === undefined ? undefined : missingLine(expected.text, output);
      if (missing === undefined) break;
      if (expected?.soon !== true || performance.now() - startMs > retryMsMax) {
        const failure = `exits ${code} and does not print "${missing}"`;
        throw new Error(`${page}:${line}: ${machine.name} ${failure}:\n${commands}\n${output}\n${await this.logs()}`);
      }
      if (code !== 0) log(`${machine.name}: line ${line} exits ${code}, retrying: ${output.trim().split('\n').at(-1)}`);
      await sleep(1000);
      ({ code, text: output } = await machine.run(last));
    }
    log(`${machine.name}: line ${line}${expected === undefined ? '' : ' has the documented output'}`);
  }

  async logs(): Promise<string> {
    const logs = names.map(
      async (name) =>
        `--- ${name}\n${(await this.machines[name].run('tail -n 6 /var/log/offshore*.log | cut -c1-400')).text}`,
    );
    return (await Promise.all(logs)).join('\n');
  }
}

/** Creates awkward names, 3,000 small files and a large file. Few are created through the mount, which is slower. */
const createTreeScript = `set -e
mkdir -p /tmp/tree/photos /tmp/tree/empty "/tmp/tree/ odd names"
cd /tmp/tree/photos
for folder in $(seq 30); do mkdir $folder; for file in $(seq 100); do echo "$folder $file" > $folder/$file.txt; done; done
cd "/tmp/tree/ odd names"
for name in 'with "quotes"' "it's" '-n' 'a\\b' $'tab\\there' $'line\\nbreak' 'ä ö 漢字 🎄' '*' 'trailing ' 'colon: star? <pipe|'; do echo "$name" > "./$name"; done
offshore sync local:/tmp/tree /home/family
chown 1000:1000 /cluster/home/family
cd /cluster/home/family
head -c 20000000 /dev/urandom > film.mp4
ln -s film.mp4 link
ln film.mp4 same-film.mp4
rm -r /tmp/tree`;

/** Covers only part of the tree: reading 3,000 small files on a mount takes minutes on a busy machine. */
const checksumScript =
  "cd /cluster/home/family && find . -type f -not -path './photos/[123]?/*' -print0 | LC_ALL=C sort -z | xargs -0 sha256sum | sha256sum";

const asFirstUser = 'setpriv --reuid=1000 --regid=1000 --clear-groups';

async function prove(home: Home): Promise<void> {
  const { pc1, pc2, pc3, laptop } = home.machines;
  for (const name of names) await home.bootNew(home.machines[name]);
  await home.runSteps([1, 2, 3, 4]);
  const warnings = await pc1.must('systemd-analyze verify /etc/systemd/system/offshore-*.service');
  log(`systemd-analyze verify: ${warnings.trim() || 'no warnings'}`);
  await checkKeylessRefused(
    laptop,
    pcs.map((name) => addresses[name]),
  );
  log('a machine without a key is refused');
  await home.runSteps([5]);
  for (const machine of [laptop, pc3, laptop])
    await machine.must(`${asFirstUser} sh -c 'echo ${machine.name} >> /cluster/home/family/shared.txt'`);
  mustEqual(
    await pc1.must(`${asFirstUser} cat /cluster/home/family/shared.txt`),
    'laptop\npc3\nlaptop\n',
    'shared file',
  );
  log('the first users of the laptop and the PCs share a file');
  await pc1.must(createTreeScript);
  const checksum = await pc1.must(checksumScript);
  log('a tree of 3,000 files is written');

  await pc2.powerOff();
  await home.runSteps([6], { when: 'off' });
  mustEqual(await pc3.must(checksumScript), checksum, 'checksum on PC 3 while PC 2 is off');
  await laptop.must('echo written without PC 2 > /cluster/home/family/meanwhile.txt');
  await pc2.powerOn();
  await untilOk(pc1);
  mustEqual(
    await retryUntilSuccess(pc2, 'cat /cluster/home/family/meanwhile.txt'),
    'written without PC 2\n',
    'file content on PC 2 after its restart',
  );
  await laptop.must('rm /cluster/home/family/meanwhile.txt');
  log('PC 2 was off and is back');

  const oldKey = await savedKey(pc2);
  await pc2.powerOff();
  pc2.wipeDisk();
  await home.bootNew(pc2);
  await home.runSteps([1, 2], { on: ['pc2'] });
  await home.runSteps([7], { when: 'new' });
  await retryUntilSuccess(pc2, 'findmnt /cluster');
  await pc2.must("offshore secret status | grep 'number 2: saved'");
  await revokeReplacedKey([pc2, pc1, pc3], oldKey);
  await laptop.must(`${asFirstUser} dd if=/dev/urandom of=/cluster/home/family/later bs=1M count=1 conv=fsync`);
  await pc2.must('rm /cluster/home/family/later');
  // Power off another machine, so that the cluster depends on the new one.
  await pc3.powerOff();
  mustEqual(await pc2.must(checksumScript), checksum, 'checksum on the new PC 2');
  await pc3.powerOn();
  await untilOk(pc1);
  log('PC 2 died and was replaced');

  await pc1.must('mkdir -p /media/usb');
  await home.runSteps([8], { when: 'usb' });
  const damaged = '/media/usb/cluster/home/family/film.mp4';
  await pc1.must(
    `touch -r ${damaged} /tmp/time; printf X | dd of=${damaged} bs=1 seek=12345678 conv=notrunc status=none; touch -r /tmp/time ${damaged}; rm '/media/usb/cluster/home/family/photos/7/77.txt'`,
  );
  const found = await pc1.run('offshore diff offshore:/ local:/media/usb/cluster');
  if (found.code !== 1 || !found.text.includes('film.mp4 differ') || !found.text.includes('77.txt'))
    throw new Error(`the damage was not detected: exit ${found.code}\n${found.text}`);
  log('a changed byte and a missing file on the USB disk were detected');

  // A mount that is stopped without a cluster waits half a minute for it.
  for (const name of names) await home.machines[name].must('systemctl stop offshore-mount');
  await revokeLaptopKey({ pc: pc1, laptop });
  log("the laptop's key was revoked");
  for (const name of pcs) await home.machines[name].must(`systemctl stop offshore-seeder-${name}`);
  for (const name of pcs) {
    const codes = await home.machines[name].must(
      'systemctl stop offshore-tracker; cat /run/units/offshore-{seeder-*,tracker}.code',
    );
    mustEqual(codes, '0\n0\n', `exit codes of the services of ${name}`);
  }
}

async function untilOk(machine: Machine): Promise<void> {
  const endMs = performance.now() + retryMsMax;
  for (;;) {
    const { code, text: output } = await machine.run('timeout 60 offshore repair --wait; offshore status');
    if (code === 0 && /^OK/m.test(output)) return;
    if (performance.now() > endMs) throw new Error(`the cluster did not recover:\n${output}`);
  }
}

async function retryUntilSuccess(machine: Machine, command: string): Promise<string> {
  const endMs = performance.now() + retryMsMax;
  for (;;) {
    const { code, text: output } = await machine.run(command);
    if (code === 0) return output;
    if (performance.now() > endMs) throw new Error(`${machine.name}: ${command}: ${output}`);
    await sleep(1000);
  }
}

function mustEqual(actual: string, expected: string, what: string): void {
  if (actual !== expected) throw new Error(`${what}: ${actual}instead of ${expected}`);
}

await inIsolatedNetwork(
  async (directory) => {
    await prove(new Home(directory));
    log(`all steps of ${page} passed`);
  },
  () => existsSync(program) || spawnSync('npm', ['run', 'build:binary'], { stdio: 'inherit' }).status === 0,
);
