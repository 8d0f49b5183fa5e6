// The machines of the manual's examples, and an operator who types recipes on them. A recipe changes only where the
// page asks the reader to fill something in. Checks rely on exit codes and effects, not on the wording of messages.

import { resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { shellWord } from '../../src/base/shell-word.ts';
import { Machine } from '../three-pcs/home-network.ts';
import type { Manual, Recipe } from './manual.ts';

export interface RunOptions {
  /** Default: the first machine, on which root is logged in. */
  readonly on?: Machine;
  /** Placeholders and example values, each with its replacement. */
  readonly fill?: Readonly<Record<string, string>>;
  /** Runs the command in a terminal, and types this line. */
  readonly input?: string;
}

const waitMsMax = 4 * 60_000;
const startsNode = /offshore (--role=|join )/;
/** Restores the variables that earlier recipes exported. The operator is root, so sudo need not be installed. */
const prelude = 'set -eo pipefail; . ./exports; sudo() { "$@"; }; export -f sudo';

export class Site {
  readonly manual: Manual;
  readonly servers: readonly [Machine, Machine, Machine];
  readonly admin: Machine;
  readonly spare: Machine;
  readonly gateway: Machine;
  readonly #all: readonly Machine[];

  constructor(manual: Manual, directory: string) {
    const machine = (number: number): Machine => new Machine(`pc${number}`, `10.0.0.${number}`, directory);
    this.manual = manual;
    this.admin = machine(1);
    this.servers = [this.admin, machine(2), machine(3)];
    this.spare = machine(4);
    this.gateway = machine(9);
    this.#all = [...this.servers, this.spare, this.gateway];
  }

  /** Boots every machine with an empty disk, and installs the program. */
  async reset(program: string): Promise<void> {
    for (const machine of this.#all) await machine.powerOff();
    for (const on of this.#all) {
      on.wipeDisk();
      await on.powerOn();
      await on.must(`set -e; hostname ${on.name}; : > exports; rm -rf .config/offshore
mkdir -p /run/systemd/system /backups /media/usb /media/stick; cp -r ${shellWord(resolve('packaging'))} .`);
      await this.download(program, on);
      await this.block('install', { on });
    }
  }

  /** Provides the files of a release. A wrapper replaces the single executable, which the proof bare-machine tests. */
  async download(program: string, on: Machine): Promise<void> {
    await this.shell(
      `copy=$(mktemp -d /opt/offshore.XXXX); chmod 755 $copy
tar -c -C "$(dirname ${shellWord(resolve(program))})" --exclude=offshore-linux-x64 . | tar -x -C $copy
printf '#!/bin/sh\\nexec %s/offshore "$@"\\n' $copy > offshore-linux-x64
sha256sum offshore-linux-x64 > SHA256SUMS`,
      on,
    );
  }

  /** Runs a whole block on one machine, and returns the output of its last command. */
  async block(name: string, options: RunOptions = {}): Promise<string> {
    let output = '';
    for (const recipe of this.manual.block(name)) output = await this.run(recipe, options);
    return output;
  }

  /** Runs a command from the prose, which often omits the program's name. */
  inline(text: string, options: RunOptions = {}): Promise<string> {
    const command = text.includes('offshore') ? text : `offshore ${text}`;
    return this.run(this.manual.inline(text), { ...options, fill: { [text]: command, ...options.fill } });
  }

  /** Returns standard output. A node keeps running in the background, and the caller checks that it works. */
  async run(recipe: Recipe | undefined, { on = this.admin, fill = {}, input }: RunOptions = {}): Promise<string> {
    if (recipe === undefined) throw new Error('A block has fewer commands than its scenario runs');
    let command = Object.entries(fill).reduce((text, [from, to]) => text.replaceAll(from, to), recipe.text);
    if (!this.manual.passed.has(recipe)) process.stdout.write(`  ${on.name}# ${recipe.text.slice(0, 110)}\n`);
    if (command.startsWith('export ')) command = `echo ${shellWord(command)} >> exports`;
    else if (startsNode.test(command)) {
      const [, role = 'seeder'] = /--role=(\w+)/.exec(command) ?? [];
      // Like a service, each node has its own session.
      command = `setsid env ${command} <<< ${shellWord(input ?? '')} &>> /var/log/offshore-${role}.log & echo $! > ${role}.pid`;
    } else if (input !== undefined)
      command = `SHELL=/bin/bash script -qec ${shellWord(command)} /dev/null <<< ${shellWord(input)}`;
    // Exit code 5 means unavailable, as during an election on a busy machine. The manual says to run the command again.
    const output = await this.shell(`until ${command}; do code=$?; test $code = 5 || exit $code; sleep 1; done`, on);
    this.manual.passed.add(recipe);
    return output;
  }

  /** Stops a node that a recipe started. It stays a zombie, because the machine's first process reaps nothing. */
  async stop(role: string, on: Machine): Promise<void> {
    await this.shell(`kill $(cat ${role}.pid)`, on);
    await this.until(`! test -e /proc/$(cat ${role}.pid)/exe`, on);
  }

  /** Runs commands that prepare or check a recipe, and returns their standard output. */
  async shell(commands: string, on = this.admin): Promise<string> {
    const script = shellWord(`${prelude}\n${commands}`);
    const { code, text } = await on.run(`timeout ${waitMsMax / 1000} bash -c ${script} 2> stderr`);
    if (code !== 0)
      throw new Error(`${on.name}: exit code ${code} from\n${commands}\n${text}${await on.must('cat stderr')}`);
    return text.trim();
  }

  async until(commands: string, on = this.admin): Promise<string> {
    const deadlineMs = performance.now() + waitMsMax;
    for (;;) {
      try {
        return await this.shell(commands, on);
      } catch (error) {
        if (performance.now() > deadlineMs) throw error;
        await sleep(1000);
      }
    }
  }

  async write(path: string, text: string, on = this.admin): Promise<void> {
    await this.shell(`mkdir -p "$(dirname ${path})"; cat > ${path} <<< ${shellWord(text)}`, on);
  }

  /** Copies a small file from the first server to the other two. */
  async distribute(path: string): Promise<void> {
    const bytes = await this.shell(`gzip < ${path} | base64 -w0`);
    for (const on of this.servers.slice(1)) await this.shell(`base64 -d <<< ${bytes} | gunzip > ${path}`, on);
  }

  async logs(): Promise<string> {
    const tails = this.#all.map(async (machine) => {
      const { text } = await machine.run('tail -vn 4 /var/log/offshore*.log 2>/dev/null | cut -c1-400');
      return `--- ${machine.name}\n${text}`;
    });
    return (await Promise.all(tails)).join('');
  }
}
