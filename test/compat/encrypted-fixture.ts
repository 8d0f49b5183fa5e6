// The encrypted and compressed disk of one machine, with its unlock file, its secret and a tracker backup.

import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import * as assert from 'uvu/assert';
import { mustExist } from '../../src/base/assert.ts';
import { type RestoredCluster, runAsRoot } from '../backup/new-machines.ts';
import { startOffshore } from '../cluster/live-cluster.ts';
import { finishEncryption, saveOwnerKey } from '../encryption/turn-on.ts';
import { freeBasePort } from '../support/free-ports.ts';
import { withTempFolder } from '../support/temp-folder.ts';

export const encryptedArchive = 'encrypted.tar.gz';
export const numbers = Array.from({ length: 20_000 }, (_, number) => `${number}\n`).join('');

export async function withEncryptedMachine(
  folder: string,
  use: (machine: RestoredCluster) => Promise<void>,
): Promise<void> {
  const basePort = await freeBasePort();
  const options = [
    '--name=pc1',
    '--address=127.0.0.1',
    `--base-port=${basePort}`,
    '--capacity=256M',
    '--unlock-file=stick',
  ];
  const { child, done } = startOffshore(['serve', 'disk', ...options], { cwd: folder, timeoutMs: 2 ** 31 - 1 });
  try {
    const output = once(mustExist(child.stdout ?? undefined, 'the output is a pipe'), 'data');
    assert.match(String(await Promise.race([output, done.then(({ stderr }) => stderr)])), 'OFFSHORE is running');
    await use({ trackers: [`http://127.0.0.1:${basePort + 1}`], env: {} });
  } finally {
    child.kill();
    await done;
  }
}

export function writeEncryptedFixture(fixture: string): Promise<void> {
  return withTempFolder(async (folder) => {
    writeFileSync(`${folder}/stick`, randomBytes(32));
    writeFileSync(`${folder}/numbers`, numbers);
    await withEncryptedMachine(folder, async (machine) => {
      saveOwnerKey(await runAsRoot(machine, 'key add owner'));
      await runAsRoot(machine, 'config set compression on');
      writeFileSync(`${folder}/secret`, await finishEncryption(machine.trackers));
      await runAsRoot(
        machine,
        `put ${folder}/numbers /numbers`,
        'echo inline text > offshore:/small',
        'ln -s small /link',
        `tracker backup ${folder}/state.backup`,
      );
    });
    const options = [
      '--create',
      '--gzip',
      '--owner=0',
      '--group=0',
      '--exclude=LOG*',
      `--file=${fixture}/${encryptedArchive}`,
    ];
    execFileSync('tar', [...options, 'disk', 'stick', 'secret', 'state.backup'], { cwd: folder });
  });
}
