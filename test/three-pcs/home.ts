// The machines of docs/three-pcs.md. Runs the page's commands on them, and compares their output with the page.

import { readFileSync } from 'node:fs';
import { basename, dirname, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { shellWord } from '../../src/base/shell-word.ts';
import { Machine } from './home-network.ts';
import { type PageBlock, readBlocks } from './page-blocks.ts';

export const page = 'docs/three-pcs.md';
export const pcs = ['pc1', 'pc2', 'pc3'] as const;
export const addresses = {
  pc1: '192.168.1.11',
  pc2: '192.168.1.12',
  pc3: '192.168.1.13',
  laptop: '192.168.1.20',
} as const;
export type Name = keyof typeof addresses;
const names = Object.keys(addresses) as Name[];
const retryMsMax = 3 * 60_000;

export function log(line: string): void {
  process.stdout.write(`${new Date().toISOString().slice(11, 19)}  ${line}\n`);
}

/** Returns the first expected line that is missing or out of order. Extra lines are allowed. */
function missingLine(expected: string, output: string): string | undefined {
  const lines = output.split('\n');
  let at = 0;
  for (const line of expected.trimEnd().split('\n')) {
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

export class Home {
  readonly machines: Readonly<Record<Name, Machine>>;
  readonly #blocks: readonly PageBlock[];
  readonly #program: string;

  constructor(directory: string, program: string) {
    this.#program = program;
    this.machines = Object.fromEntries(
      names.map((name) => [name, new Machine(name, addresses[name], directory)]),
    ) as Record<Name, Machine>;
    this.#blocks = readBlocks(readFileSync(page, 'utf8'));
  }

  /** Boots a machine with an empty disk, and installs the program. The commands run as root, so `sudo` has nothing to do. */
  async bootNew(name: Name): Promise<void> {
    const machine = this.machines[name];
    await machine.powerOn();
    // dist/offshore needs the files beside it, so a wrapper stands in for the single executable.
    const copyProgram =
      basename(this.#program) === 'offshore'
        ? `cp -r ${shellWord(dirname(resolve(this.#program)))} /opt/offshore
printf '#!/bin/sh\\nexec /opt/offshore/offshore "$@"\\n' > offshore-linux-x64`
        : `cp ${shellWord(resolve(this.#program))} offshore-linux-x64`;
    await machine.must(`set -e; mkdir -p /run/systemd/system /media/stick; cd /media/stick
cp ${shellWord(resolve('packaging/systemd'))}/offshore-mount.service .
rm -rf ~/.config/offshore; ln -sf /usr/bin/env /usr/local/bin/sudo
${copyProgram}`);
    await this.runStep(1, name);
  }

  /** Returns the output of the step's last command, if the page shows it. */
  async runStep(step: number, name: Name, invitation = ''): Promise<string> {
    const machine = this.machines[name];
    const block = this.#blocks.find((each) => each.step === step && each.machines.includes(name));
    if (block === undefined) throw new Error(`${page} has no commands for ${name} in step ${step}`);
    const { line, commands, expected } = block;
    const lines = commands.replace('INVITATION', invitation).trimEnd().split('\n');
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
        throw new Error(`${page}:${line}: ${machine.name} ${failure}:\n${commands}\n${output}`);
      }
      if (code !== 0) log(`${machine.name}: line ${line} exits ${code}, retrying: ${output.trim().split('\n').at(-1)}`);
      await sleep(1000);
      ({ code, text: output } = await machine.run(last));
    }
    log(`${machine.name}: line ${line}${expected === undefined ? '' : ' has the documented output'}`);
    return output;
  }

  async logs(): Promise<string> {
    const logs = names.map(
      async (name) =>
        `--- ${name}\n${(await this.machines[name].run('tail -n 6 /var/log/offshore*.log | cut -c1-400')).text}`,
    );
    return (await Promise.all(logs)).join('\n');
  }
}
