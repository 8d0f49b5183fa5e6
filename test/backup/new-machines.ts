// Restores a cluster on machines that have nothing but the program, the target and a secret.

import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { promisify } from 'node:util';
import * as assert from 'uvu/assert';
import { mustExist } from '../../src/base/assert.ts';
import { executable, pause, startOffshore } from '../cluster/live-cluster.ts';
import { freeBasePort } from '../support/free-ports.ts';
import { runInProcess } from '../support/in-process-shell.ts';
import { withTempFolder } from '../support/temp-folder.ts';
import type { TestTarget } from './targets.ts';

export interface RestoredCluster {
  readonly trackers: readonly string[];
  /** For root's shell. */
  readonly env: Readonly<Record<string, string>>;
  readonly s3?: string;
}

type Check = (restored: RestoredCluster) => Promise<void>;

export async function runAsRoot({ trackers, env }: RestoredCluster, ...lines: readonly string[]): Promise<string> {
  const { code, stdout, stderr } = await runInProcess(['shell', '--fail-fast'], {
    stdin: lines.join('\n'),
    env: { ...env, OFFSHORE_TRACKER: trackers.join() },
  });
  assert.is(code, 0, stdout + stderr);
  return stdout;
}

/** Runs the blocks of docs/restore.md in bash. The first block has the reader's own values, and `serve` gets a loopback address. */
export function restoreByPage(target: TestTarget, secret: string, check: Check): Promise<void> {
  const blocks = new Map(
    [...readFileSync('docs/restore.md', 'utf8').matchAll(/```sh (\w+)\n([^`]*)```/g)].map(([, name, text]) => [
      name,
      text,
    ]),
  );
  return withTempFolder(async (folder) => {
    const basePort = await freeBasePort();
    const restored = {
      trackers: [`http://127.0.7.1:${basePort + 1}`],
      s3: `http://127.0.7.1:${basePort + 100}`,
      env: { XDG_CONFIG_HOME: `${folder}/1/.config` },
    };
    writeFileSync(`${folder}/secret`, secret);
    writeFileSync(
      `${folder}/offshore`,
      `#!/bin/sh\n[ "$1" = serve ] && set -- "$@" $PLACE\nexec '${process.execPath}' '${executable}' "$@"\n`,
      { mode: 0o755 },
    );
    const invocation = (name: string, pc: number) => {
      const cwd = `${folder}/${pc}`;
      mkdirSync(cwd, { recursive: true });
      const values = {
        ...target.env,
        TARGET: target.url,
        OFFSHORE_SECRET_FILE: `${folder}/secret`,
        OFFSHORE_TRACKER: restored.trackers.join(),
      };
      const env = {
        ...process.env,
        ...values,
        HOME: cwd,
        XDG_CONFIG_HOME: '',
        PATH: `${folder}:${process.env['PATH']}`,
        PLACE: `--address=127.0.7.${pc} --base-port=${basePort} --capacity=1G`,
      };
      return { script: mustExist(blocks.get(name), 'the page has this block'), options: { cwd, env } };
    };
    const run = async (name: string, edit = (script: string) => script): Promise<string> => {
      const { script, options } = invocation(name, 1);
      return (await promisify(execFile)('bash', ['-ec', edit(script)], options)).stdout;
    };
    const stops: (() => Promise<unknown>)[] = [];
    const serve = async (name: string, pc: number, input = ''): Promise<void> => {
      const { script, options } = invocation(name, pc);
      const child = spawn('bash', ['-c', `exec ${script}`], { ...options, stdio: ['pipe', 'pipe', 'inherit'] });
      const closed = once(child, 'close');
      stops.push(() => (child.kill('SIGKILL') ? closed : Promise.resolve()));
      child.stdin.end(input);
      assert.match(String(await Promise.race([once(child.stdout, 'data'), closed])), 'OFFSHORE is running');
    };
    try {
      assert.match(await run('fetch'), 'Wrote cluster.backup');
      await serve('serve', 1);
      for (const pc of [2, 3])
        await serve('join', pc, await run('invite', (script) => script.replace('pc2', `pc${pc}`)));
      assert.match(await run('refill'), /Nothing is missing\n.*OK: /s);
      await check(restored);
      assert.match(await run('resume'), /point \d+/);
    } finally {
      await Promise.all(stops.map((stop) => stop()));
    }
  });
}

/** The new nodes have the names of the lost ones. */
export function restoreOnSeparateNodes(
  target: TestTarget,
  { secret, trackers: count }: { readonly secret: string; readonly trackers: number },
  check: Check,
): Promise<void> {
  return withTempFolder(async (folder) => {
    const basePort = await freeBasePort();
    const trackers = Array.from({ length: count }, (_, at) => `http://127.0.8.1:${basePort + 1 + at}`);
    const restored = {
      trackers,
      env: { ...target.env, XDG_CONFIG_HOME: `${folder}/config`, OFFSHORE_SECRET_FILE: `${folder}/secret` },
    };
    const nodes: ReturnType<typeof startOffshore>[] = [];
    const start = (role: string, number: number, args: readonly string[], env = {}): void => {
      const place = [
        `--id=${role}-${number}`,
        `--data=${folder}/${role}-${number}`,
        `--listen=127.0.8.1:${basePort + number + (role === 'seeder' ? 100 : 0)}`,
      ];
      nodes.push(startOffshore([`--role=${role}`, ...place, ...args], { env, timeoutMs: 2 ** 31 - 1 }));
    };
    const untilSucceeds = async (line: string): Promise<void> => {
      while (
        !(await runAsRoot(restored, line).then(
          () => true,
          () => false,
        ))
      ) {
        const ended = await Promise.race([pause(300), ...nodes.map(({ done }) => done)]);
        if (ended) throw new Error(ended.stderr);
      }
    };
    writeFileSync(`${folder}/secret`, secret);
    const before = await target.names();
    try {
      await runAsRoot(restored, `backup fetch ${target.url} ${folder}/state`);
      const peers = trackers.map((url, at) => `tracker-${at + 1}=${url}`).join();
      for (const at of trackers.keys())
        start('tracker', at + 1, [`--peers=${peers}`, `--restore=${folder}/state`, '--seeders=lost']);
      await untilSucceeds(`login < ${folder}/state.secret`);
      for (const number of [1, 2, 3])
        start('seeder', number, [`--trackers=${trackers.join()}`, '--capacity=1G'], {
          OFFSHORE_INVITE: await runAsRoot(restored, `invite seeder seeder-${number}`),
        });
      await untilSucceeds("seeder ls | grep -c ' up ' | grep 3");
      assert.match(await runAsRoot(restored, 'status || true'), /^RESTORING/);
      await runAsRoot(restored, `backup refill ${target.url}`);
      await check(restored);
      assert.match(await runAsRoot(restored, 'backup ls'), 'Paused');
      assert.equal(await target.names(), before, 'a rehearsal must not write to the backup');
    } finally {
      for (const { child } of nodes) child.kill('SIGKILL');
      await Promise.all(nodes.map(({ done }) => done));
    }
  });
}
