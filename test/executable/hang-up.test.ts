// SIGHUP handling. A process started with `nohup` or without a terminal ignores the signal. A node that runs in a
// terminal shuts down cleanly when the terminal closes.

import { spawn } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { startOffshore } from '../cluster/live-cluster.ts';
import { freePorts } from '../support/free-ports.ts';
import { PseudoTerminal } from '../support/pseudo-terminal.ts';
import { InstalledProgram } from '../support/run-program.ts';

const program = new InstalledProgram();
test.after(() => program[Symbol.dispose]());

const offshore = [process.execPath, resolve('dist/offshore')] as const;

async function trackerArguments(name: string): Promise<readonly string[]> {
  const url = `127.0.0.1:${await freePorts(1)}`;
  return [
    '--role=tracker',
    `--id=${name}`,
    `--listen=${url}`,
    `--data=${join(program.cwd, name)}`,
    `--peers=${name}=http://${url}`,
  ];
}

async function until(what: string, condition: () => boolean): Promise<void> {
  for (const endMs = performance.now() + 60_000; performance.now() < endMs; ) {
    if (condition()) return;
    await new Promise((settle) => setTimeout(settle, 20));
  }
  assert.unreachable(`timed out waiting until ${what}`);
}

test('a node started with nohup ignores SIGHUP, and still shuts down cleanly on SIGTERM', async () => {
  const node = spawn('nohup', [...offshore, ...(await trackerArguments('kept'))], {
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  const exited = new Promise((settle) => node.once('close', (code, signal) => settle({ code, signal })));
  let log = '';
  node.stderr.on('data', (part: Buffer) => (log += part.toString()));
  await until('the node is ready', () => log.includes('"role.ready"'));

  node.kill('SIGHUP');
  node.kill('SIGTERM');

  assert.equal(await exited, { code: 0, signal: null }, log);
  assert.match(log, /"process.stopping".*"signal":"SIGTERM"/);
});

test('a node in a terminal shuts down cleanly when the terminal closes', async () => {
  const file = join(program.cwd, 'terminal.log');
  const log = (): string => (existsSync(file) ? readFileSync(file, 'utf8') : '');
  const args = [...offshore, ...(await trackerArguments('ended'))];
  const terminal = new PseudoTerminal(['sh', '-c', 'exec "$@" 2> "$0"', file, ...args], { cwd: program.cwd, env: {} });
  await until('the node is ready', () => log().includes('"role.ready"'));

  await terminal.end();

  await until('the node stopped', () => log().includes('"process.stopped"'));
  assert.match(log(), /"process.stopping".*"signal":"SIGHUP"/);
});

test('a shell without a terminal and its child processes survive a SIGHUP to their process group', async () => {
  const line = "! sh -c 'kill -HUP 0 && echo still running'";
  const { done } = startOffshore(['shell', '--allow-local-shell', '-c', line], { group: 'own' });

  assert.equal(await done, { code: 0, stdout: 'still running\n', stderr: '' });
});

test.run();
