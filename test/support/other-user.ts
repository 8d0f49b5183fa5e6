// Calls a module's functions in a process of another user. Tests cannot use `process.seteuid`, because Node.js 20
// disables it when it is built with a shared libuv, as distributions do.

import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { build } from 'esbuild';
import { mustExist } from '../../src/base/assert.ts';
import type { MissingRequirement } from './skip.ts';

export interface Ids {
  readonly uid: number;
  readonly groups: readonly number[];
}

export const nobody: Ids = { uid: 65534, groups: [65534] };

/** The module arrives as the first message, because the user may be unable to read the project. */
const childScript = `
  process.once('message', (code) => {
    const module = { exports: {} };
    new Function('module', 'require', code)(module, require);
    process.on('message', async ({ name, args }) => {
      try {
        process.send({ value: await module.exports[name](...args) });
      } catch (error) {
        process.send({ failure: error.stack });
      }
    });
  });`;

export function missingForOtherUser(): MissingRequirement | undefined {
  if (process.getuid?.() !== 0) return { kind: 'privilege', reason: 'acting as other users requires root' };
  return spawnSync('setpriv', nodeAs(nobody, '--version')).status === 0
    ? undefined
    : { kind: 'privilege', reason: `other users cannot run ${process.execPath} with setpriv` };
}

export class OtherUser implements Disposable {
  readonly #child: ChildProcess;
  readonly #exited = new AbortController();

  /** `path` is relative to the project's directory. The primary group has the number of the user. */
  static async start(ids: Ids, path: string): Promise<OtherUser> {
    const { outputFiles } = await build({ entryPoints: [path], bundle: true, platform: 'node', write: false });
    return new OtherUser(ids, mustExist(outputFiles[0], 'a build has an output').text);
  }

  private constructor(ids: Ids, code: string) {
    this.#child = spawn('setpriv', nodeAs(ids, '--eval', childScript), {
      cwd: '/',
      env: { PATH: process.env['PATH'] },
      stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
    });
    this.#child.once('exit', () => this.#exited.abort());
    this.#child.send(code);
  }

  /** One call at a time. Arguments and results travel as JSON. */
  async call(name: string, ...args: readonly unknown[]): Promise<unknown> {
    this.#child.send({ name, args });
    const [{ value, failure }] = await once(this.#child, 'message', { signal: this.#exited.signal });
    if (failure !== undefined) throw new Error(failure);
    return value;
  }

  [Symbol.dispose](): void {
    this.#child.kill();
  }
}

function nodeAs({ uid, groups }: Ids, ...args: readonly string[]): string[] {
  return [`--reuid=${uid}`, `--regid=${uid}`, `--groups=${groups.join()}`, process.execPath, ...args];
}
