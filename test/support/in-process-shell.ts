// Runs a shell command in the test's own process, with the real client, keys and sockets. Starting the executable costs
// ten times as much as a small command, so tests that only prepare and inspect a cluster through the shell use this.

import { setMaxListeners } from 'node:events';
import { PassThrough } from 'node:stream';
import { text } from 'node:stream/consumers';
import { runShellProcess } from '../../src/roles/shell/shell.ts';
import type { Ran, RunOptions } from '../cluster/live-cluster.ts';

// The build defines this. Without the addon, transfers ignore the extended attributes of local files.
Object.assign(globalThis, { OFFSHORE_ATTRIBUTES_ADDONS: {} });
// As in src/main.ts.
setMaxListeners(0);

export async function runInProcess(args: readonly string[], options: RunOptions): Promise<Ran> {
  const streams = {
    stdin: new PassThrough().end(options.stdin ?? ''),
    stdout: new PassThrough(),
    stderr: new PassThrough(),
  };
  const [stdout, stderr] = [text(streams.stdout), text(streams.stderr)];
  const env = { ...process.env, NO_COLOR: '1', ...options.env };
  const code = await runShellProcess(args, { ...streams, env, cwd: options.cwd ?? process.cwd() });
  streams.stdout.end();
  streams.stderr.end();
  return { code, stdout: await stdout, stderr: await stderr };
}
