// Runs a proof in private namespaces with a simulated network, so that nothing it creates outlives it.

import { spawn, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { whyNoMount } from '../support/mounted-cluster.ts';
import { createNetwork } from './home-network.ts';

const directoryVariable = 'OFFSHORE_HOME_NETWORK';

/** Runs this program again inside the namespaces, then exits. `prepare` runs first, outside, and returns false on failure. */
export async function inIsolatedNetwork(
  prove: (directory: string) => Promise<void>,
  prepare = () => true,
): Promise<never> {
  const directory = process.env[directoryVariable];
  if (directory === undefined) process.exit(await respawnInNamespaces(prepare));
  // Use a tmpfs, because an overlay's upper directory cannot be inside its lower file system.
  spawnSync('mount', ['-t', 'tmpfs', 'tmpfs', directory]);
  createNetwork();
  try {
    await prove(directory);
    process.exit(0);
  } catch (error) {
    const { message, details = '' } = error as Error & { details?: string };
    process.stdout.write(`${message}\n${details || ''}`);
    process.exit(1);
  }
}

async function respawnInNamespaces(prepare: () => boolean): Promise<number> {
  const skipReason = whyNoMount();
  if (skipReason !== undefined) {
    process.stdout.write(`SKIPPED: ${skipReason}\n0 passed, 0 failed, 1 skipped\n`);
    return 0;
  }
  if (!prepare()) return 1;
  const directory = mkdtempSync(join(tmpdir(), 'offshore-home-'));
  const namespaces = ['--mount', '--net', '--pid', '--fork', '--kill-child', '--mount-proc'];
  const child = spawn('unshare', [...namespaces, process.execPath, ...process.execArgv, ...process.argv.slice(1)], {
    stdio: 'inherit',
    env: { ...process.env, [directoryVariable]: directory },
  });
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, () => child.kill('SIGKILL'));
  const code = await new Promise<number>((resolve) => child.once('close', (exitCode) => resolve(exitCode ?? 1)));
  rmSync(directory, { recursive: true, force: true });
  return code;
}
