// Kills a controller at its first request, the next controller at its second, and so on until the call succeeds. After
// each kill, the volume or snapshot must be complete or absent.

import { assert } from '../../../src/base/assert.ts';
import type { Rng } from '../../../src/base/rng.ts';
import { statIfThere } from '../../../src/client/stat-if-there.ts';
import { Volumes } from '../../../src/csi/volumes.ts';
import { openClient } from '../client.ts';
import type { Script } from '../script.ts';

const { signal } = new AbortController();
const [bytes, settings] = [50_000, { retentionMs: 7_200_000 }];

export async function killControllers(script: Script, rng: Rng, count: (event: string) => void): Promise<void> {
  const [{ world }, files] = [script, script.client()];
  const list = async (path: string): Promise<string> => {
    const lines: string[] = [];
    for await (const { name, node } of files.list(path, signal))
      lines.push(`${name} ${node.kind === 'directory' ? await list(`${path}/${name}`) : [node.contentId, node.links]}`);
    return lines.join();
  };
  const describe = async (path: string): Promise<string> => {
    const node = await statIfThere(files, path, 'never', signal);
    return node === undefined ? 'absent' : `${node.quota?.bytes} ${await list(path)}`;
  };

  async function repeat(path: string, after: string, call: (volumes: Volumes) => Promise<unknown>): Promise<void> {
    const before = await script.play(describe(path));
    for (let fatalRequest = 1, isDone = false; !isDone; fatalRequest += 1) {
      const { files: own, process } = openClient('controller', { timeoutMs: 20_000 }, world);
      let requests = 0;
      const gate = world.requests.holdBack((from) => from === process.name && ++requests >= fatalRequest);
      call(new Volumes(own, signal)).then(
        () => {
          isDone = true;
        },
        (error: unknown) => world.violated(error),
      );
      await script.until('the controller finishes or is killed', () => isDone || requests >= fatalRequest);
      process.die();
      world.died(process, 'process');
      gate.release();
      if (!isDone) count('controller-killed');
      await script.pass(200 + 100 * rng());
      const found = await script.play(describe(path));
      assert(found === after || (!isDone && found === before), `volumes: ${path} is complete or absent: ${found}`);
    }
  }

  const [content, snapshot] = [await script.play(list('/volumes/v')), { kind: 'snapshot', id: 's' } as const];
  await repeat('/volumes/new', `${bytes} `, (volumes) => volumes.create('new', bytes, settings));
  await repeat('/volumes/.snapshots/s', `undefined ${content}`, (volumes) =>
    volumes.snapshot('s', { kind: 'volume', id: 'v' }),
  );
  await repeat('/volumes/v', 'absent', (volumes) => volumes.remove({ kind: 'volume', id: 'v' }));
  await repeat('/volumes/copy', `${bytes} ${content}`, (volumes) => volumes.create('copy', bytes, settings, snapshot));
  assert(
    (await script.play(files.stat('/volumes', 'never', signal))).children === 3,
    'volumes: no other volume appears',
  );
}
