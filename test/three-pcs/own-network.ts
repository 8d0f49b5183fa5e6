// Runs a proof in private namespaces with a simulated network, so that nothing it creates outlives it.

import { spawn, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { whyNoMount } from '../support/mounted-cluster.ts';
import { openNetwork } from './home-network.ts';

const insideOf = 'OFFSHORE_HOME_NETWORK';

/** Runs this program again inside the namespaces, then exits. `prepare` runs first, outside, and returns false on failure. */
export async function inOwnNetwork(prove: (folder: string) => Promise<void>, prepare = () => true): Promise<never> {
  const folder = process.env[insideOf];
  if (folder === undefined) process.exit(await enter(prepare));
  // Use a tmpfs, because an overlay's upper directory cannot be inside its lower file system.
  spawnSync('mount', ['-t', 'tmpfs', 'tmpfs', folder]);
  openNetwork();
  try {
    await prove(folder);
    process.exit(0);
  } catch (error) {
    const { message, details = '' } = error as Error & { details?: string };
    process.stdout.write(`${message}\n${details || ''}`);
    process.exit(1);
  }
}

async function enter(prepare: () => boolean): Promise<number> {
  const why = whyNoMount();
  if (why !== undefined) {
    process.stdout.write(`SKIPPED: ${why}\n0 passed, 0 failed, 1 skipped\n`);
    return 0;
  }
  if (!prepare()) return 1;
  const folder = mkdtempSync(join(tmpdir(), 'offshore-home-'));
  const spaces = ['--mount', '--net', '--pid', '--fork', '--kill-child', '--mount-proc'];
  const run = spawn('unshare', [...spaces, process.execPath, ...process.execArgv, ...process.argv.slice(1)], {
    stdio: 'inherit',
    env: { ...process.env, [insideOf]: folder },
  });
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, () => run.kill('SIGKILL'));
  const code = await new Promise<number>((settle) => run.once('close', (ended) => settle(ended ?? 1)));
  rmSync(folder, { recursive: true, force: true });
  return code;
}
