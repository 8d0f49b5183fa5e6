// Runs the production mount code in a simulated cluster, with reduced limits.

import type { OffshoreError } from '../../src/base/errors.ts';
import { KiB, limits } from '../../src/base/limits.ts';
import { openClient } from '../sim/client.ts';
import { SimMount } from '../sim/mounts/sim-mount.ts';
import { Script } from '../sim/script.ts';
import { fileOf, patternBytes, readAll } from '../support/fake-client.ts';

const { signal } = new AbortController();
export const chunkBytes = 2 * KiB;
// Simulated seeders have small segments.
Object.assign(limits, { mountHeldFileBytesMax: chunkBytes, mountHeldEditBytesMax: chunkBytes });

/** Also creates the file `large` in `directory`, with the returned `content`. */
export async function setUpMount(largeBytes = 3 * chunkBytes, directory = 'd', seeders = 2, trackers = 1) {
  const script = await Script.begin({ seeders, trackers });
  const content = Buffer.from(patternBytes(largeBytes, 1));
  const path = `/${directory}`;
  await script.play(script.client().run([{ kind: 'make-directory', path, mode: 0o755, parents: 'make' }], { signal }));
  await script.play(script.client().upload(fileOf(content), `${path}/large`, { signal }));
  await script.pass(2 * limits.heartbeatMs);
  const machine = openClient('mount', { timeoutMs: 10_000, chunkBytes }, script.world);
  const mount = await script.play(SimMount.start(directory, machine));
  return {
    script,
    mount,
    content,
    files: machine.files,
    clock: machine.process,
    play: <T>(work: () => Promise<T>) => script.play(work()),
    kill: () => machine.process.die(),
    read: async (name: string) => Buffer.from(await script.play(readAll(script.client(), `${path}/${name}`))),
    blockRequests: (prefix: string) =>
      script.world.requests.holdBack(
        (from, message) => from === 'mount' && message.method !== 'GET' && message.path.startsWith(prefix),
      ),
  };
}

export const codeOf = (work: Promise<unknown>) =>
  work.then(
    () => 'ok',
    (error: OffshoreError) => error.code,
  );
