// Measures `offshore serve` with one disk: the time until it has stored its first objects, typical S3 requests beside
// MinIO, and its memory two minutes after that load.

import { execFileSync } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { setTimeout as pause } from 'node:timers/promises';
import type { Result } from '../harness/result.ts';
import { Service } from '../harness/service.ts';
import { minio, type ObjectStore, singleDriveMinio } from '../references/object-stores.ts';
import { ownMiB } from '../harness/process-usage.ts';
import { type S3Endpoint, S3Load } from '../harness/s3-load.ts';
import { compareStores } from './object-stores.ts';
import type { Row } from './row.ts';

const idleMs = 120_000;

export const serve: Row = {
  name: 'serve',
  about: 'one process with one disk: start-up, S3 requests and idle memory; reference: MinIO, if it is on the PATH',
  packages: [],
  async run(bench) {
    const { folder, basePort, signal } = bench;
    const figures = { readyMs: [] as number[], storedMs: [] as number[], idleMiB: [] as number[] };
    const env = { XDG_CONFIG_HOME: `${folder}/config`, OFFSHORE_TRACKER: `http://127.0.0.1:${basePort + 1}` };
    const own: ObjectStore = {
      name: 'offshore',
      async serve(_, use) {
        const [log, startMs] = [`${folder}/serve-${figures.readyMs.length}.log`, performance.now()];
        const args = ['dist/offshore', 'serve', `${folder}/store`, '--address=127.0.0.1', `--base-port=${basePort}`];
        const isReady = async () => (await readFile(log, 'utf8')).includes('is running');
        const service = await Service.start({ name: 'serve', program: process.execPath, args, env, log, isReady });
        try {
          figures.readyMs.push(performance.now() - startMs);
          const key = execFileSync(process.execPath, ['dist/offshore', 'key', 'add', 'load', '--s3', '--json'], {
            env,
          });
          const endpoint: S3Endpoint = { ...JSON.parse(String(key)), url: `http://127.0.0.1:${basePort + 100}` };
          using client = new S3Load(endpoint, signal);
          await client.untilReady();
          figures.storedMs.push(performance.now() - startMs);
          await use(endpoint, () => new Map([[service.name, service.group]]));
          await pause(idleMs, undefined, { signal });
          figures.idleMiB.push(ownMiB(service.group));
        } finally {
          await service.kill();
        }
      },
    };
    const requests = await compareStores(own, [singleDriveMinio, minio], bench);
    return [
      limited({ name: 'ready', unit: 'ms', figureAim: 3000 }, figures.readyMs),
      limited({ name: 'a key, a bucket and 16 objects stored', unit: 'ms', figureAim: 3000 }, figures.storedMs),
      limited(
        { name: 'idle memory after the load, without mapped files', unit: 'MiB', figureAim: 250 },
        figures.idleMiB,
      ),
      ...requests,
    ];
  },
};

function limited(result: Pick<Result, 'name' | 'unit' | 'figureAim'>, figures: readonly number[]): Result {
  return { ...result, better: 'less', ours: { name: 'offshore', figures, peakMiB: {} } };
}
