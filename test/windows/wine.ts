// A Windows machine for tests: a private Wine prefix, with Node.js and the package that `npm pack` builds. Node.js cannot
// use a Unix pipe under Wine, so the standard streams of its programs are files.

import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, copyFileSync, mkdirSync, openSync, readFileSync, realpathSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { mustExist } from '../../src/base/assert.ts';
import type { Ran } from '../cluster/live-cluster.ts';
import { pathOfProgram } from '../support/installed.ts';

export interface WineRun {
  readonly stdin?: string;
  readonly env?: Readonly<Record<string, string>>;
}

export const installed = 'C:\\npm\\node_modules\\offshore';

export class Wine implements Disposable {
  readonly #prefix: string;
  readonly #env: NodeJS.ProcessEnv;

  constructor(prefix: string) {
    this.#prefix = prefix;
    this.#env = {
      PATH: process.env['PATH'],
      LANG: 'C.UTF-8',
      WINEPREFIX: prefix,
      WINEDEBUG: '-all',
      WINEPATH: 'C:\\node;C:\\npm',
      // Without these, Wine offers to download .NET and a browser engine, and adds menus to the desktop.
      WINEDLLOVERRIDES: 'mscoree,mshtml,winemenubuilder.exe=',
    };
  }

  /** Installs the package with npm for Windows, which also writes `offshore.cmd`. */
  async install(node: string): Promise<void> {
    execFileSync('wine', ['winecfg', '-v', 'win10'], { env: this.#env, stdio: 'ignore' });
    for (const name of ['node', 'work']) mkdirSync(this.path(name));
    copyFileSync(node, this.path('node/node.exe'));
    const pack = ['pack', '--silent', '--pack-destination', this.path('work')];
    const tarball = execFileSync('npm', pack, { encoding: 'utf8' }).trim();
    const npm = join(dirname(realpathSync(mustExist(pathOfProgram('npm'), 'npm is installed'))), 'npm-cli.js');
    const options = ['--global', '--offline', '--no-audit', '--no-update-notifier', '--prefix=C:\\npm'];
    const { code, stderr } = await this.run(['node', `Z:${npm}`, 'install', ...options, tarball]);
    if (code !== 0) throw new Error(`npm install failed: ${stderr}`);
  }

  /** Where a path below `C:\` is on this machine. */
  path(below: string): string {
    return join(this.#prefix, 'drive_c', below);
  }

  offshore(args: readonly string[], options: WineRun = {}): Promise<Ran> {
    return this.run(['node', `${installed}\\dist\\offshore`, ...args], options);
  }

  /** Starts the program beside the others, and discards its output. */
  start(args: readonly string[]): ChildProcess {
    const stdio = ['r', 'w', 'w'].map((mode) =>
      openSync(mode === 'r' ? '/dev/null' : join(this.#prefix, 'started'), mode),
    );
    const options = { cwd: this.path('work'), env: this.#env, stdio };
    return spawn('wine', ['node', `${installed}\\dist\\offshore`, ...args], options);
  }

  /** Runs one program at a time, in `C:\work`. */
  async run(command: readonly string[], { stdin = '', env }: WineRun = {}): Promise<Ran> {
    const pathOf = (stream: string): string => join(this.#prefix, stream);
    writeFileSync(pathOf('stdin'), stdin);
    const stdio = [openSync(pathOf('stdin'), 'r'), openSync(pathOf('stdout'), 'w'), openSync(pathOf('stderr'), 'w')];
    const child = spawn('wine', command, {
      cwd: this.path('work'),
      env: { ...this.#env, ...env },
      stdio,
      timeout: 300_000,
    });
    const [code] = await once(child, 'exit');
    stdio.forEach(closeSync);
    const [stdout = '', stderr = ''] = ['stdout', 'stderr'].map((stream) => readFileSync(pathOf(stream), 'utf8'));
    return { code: code ?? 143, stdout, stderr };
  }

  /** The server of this prefix exits a few seconds after its last program. */
  [Symbol.dispose](): void {
    execFileSync('wineserver', ['--wait'], { env: this.#env, stdio: 'ignore' });
  }
}
