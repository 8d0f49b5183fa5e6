// Runs a shell or `cluster` command in the test's own process, with the real client, keys and sockets. Starting the
// executable costs ten times as much as a small command, so tests that only prepare and inspect a cluster use this.

import { setMaxListeners } from 'node:events';
import { PassThrough } from 'node:stream';
import { text } from 'node:stream/consumers';
import { runCluster } from '../../src/roles/local-cluster/run-cluster.ts';
import { runShellProcess } from '../../src/roles/shell/shell.ts';
import { executable, type Ran, type RunOptions, startOffshore } from '../cluster/live-cluster.ts';

// The build defines this. Without the addon, transfers ignore the extended attributes of local files.
Object.assign(globalThis, { OFFSHORE_ATTRIBUTES_ADDONS: '{}' });
// As in src/main.ts.
setMaxListeners(0);

const processCommands = /^(?:join|service|health|version|mount|folder|(?!--backup)-.*)$/;

/** Only a process can be killed after `timeoutMs`, or pass `env` on to the nodes that it starts. */
function needsProcess([command = '-']: readonly string[], { timeoutMs, env }: RunOptions): boolean {
  return processCommands.test(command) || timeoutMs !== undefined || (command === 'cluster' && env !== undefined);
}

/** Falls back to `start` where a command needs its own process. */
export async function runInProcess(args: readonly string[], options: RunOptions, start = startOffshore): Promise<Ran> {
  if (needsProcess(args, options)) return start(args, options).done;
  const streams = {
    stdin: new PassThrough().end(options.stdin ?? ''),
    stdout: new PassThrough(),
    stderr: new PassThrough(),
  };
  const [stdout, stderr] = [text(streams.stdout), text(streams.stderr)];
  const env = { ...process.env, NO_COLOR: '1', ...options.env };
  const io = { ...streams, env, cwd: options.cwd ?? process.cwd() };
  const code = await (args[0] === 'cluster'
    ? runCluster(args.slice(1), io, [process.execPath, executable])
    : runShellProcess(args, io));
  streams.stdout.end();
  streams.stderr.end();
  return { code, stdout: await stdout, stderr: await stderr };
}
