// A backup runner that keeps running, as a server's does, and makes a round on request.

import { spawn } from 'node:child_process';
import { once } from 'node:events';

export interface BackupShell extends AsyncDisposable {
  readonly pid: number;
  backUp(): Promise<void>;
}

export function openBackupShell(program: string, env: Readonly<Record<string, string>>): BackupShell {
  const child = spawn(process.execPath, [program, 'shell'], {
    env: { ...process.env, ...env },
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  const closed = once(child, 'close');
  return {
    pid: child.pid ?? 0,
    async backUp() {
      child.stdin.write('backup now | grep -c "is complete"\n');
      if (String(await Promise.race([once(child.stdout, 'data'), closed])) !== '1\n')
        throw new Error('the round has failed');
    },
    async [Symbol.asyncDispose]() {
      child.stdin.end();
      await closed;
    },
  };
}
