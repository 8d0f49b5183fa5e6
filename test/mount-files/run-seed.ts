// Runs one seed, making each call on a mounted file and on a local file. The results must match, and so must the
// contents, whether they are read through the mount or by another client.

import { readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { seededRng } from '../../src/base/rng.ts';
import type { RemoteFiles } from '../../src/client/remote-files.ts';
import { readAll } from '../support/fake-client.ts';
import { type CallResult, FileWorker } from './file-worker.ts';
import { fileName, programCount, RandomSteps, type Step } from './random-steps.ts';

export interface SeedTargets {
  readonly mounted: string;
  readonly local: string;
  /** A client that does not use the mount. */
  readonly remote: RemoteFiles;
}

/** Throws at the first difference, with a trace of the preceding calls. */
export async function runSeed(seed: number, steps: number, { mounted, local, remote }: SeedTargets): Promise<void> {
  const pairs = Array.from({ length: programCount }, () => [new FileWorker(local), new FileWorker(mounted)] as const);
  const random = new RandomSteps(seededRng(seed));
  const trace: string[] = [];
  const runStep = async ({ program, call, bytes }: Step): Promise<void> => {
    trace.push(`${program}: ${call.join(' ')}${bytes === undefined ? '' : ` (${bytes.length} bytes)`}`);
    const [localWorker, mountWorker] = pairs[program] as (typeof pairs)[number];
    const [expected, actual] = [await localWorker.call(call, bytes), await mountWorker.call(call, bytes)];
    trace.push(`   ${expected.result}`);
    mustBeEqual(actual, expected, 'the result');
  };
  const compare = async (what: string, read: Promise<Buffer>): Promise<void> => {
    mustBeEqual({ result: '', bytes: await read }, { result: '', bytes: await readFile(join(local, fileName)) }, what);
  };
  try {
    await runStep({ program: 0, call: ['open', fileName, 0o102] });
    await runStep({ program: 0, call: ['close'] });
    for (let step = 1; step <= steps; step += 1) {
      await runStep(random.next());
      if (step % 8 === 0) await compare('the file on the mount', readFile(join(mounted, fileName)));
    }
    for (const step of random.finalSteps()) await runStep(step);
    await compare('the final file on the mount', readFile(join(mounted, fileName)));
    await compare(
      'the file read by another client',
      readAll(remote, `/${fileName}`).then((bytes) => Buffer.from(bytes)),
    );
  } catch (error) {
    throw new Error(
      `seed ${seed}: ${error instanceof Error ? error.message : String(error)}\n${trace.slice(-800).join('\n')}`,
    );
  } finally {
    await Promise.all(pairs.flat().map((worker) => worker.stop()));
    await Promise.all([mounted, local].map((directory) => rm(join(directory, fileName), { force: true })));
  }
}

function mustBeEqual(actual: CallResult, expected: CallResult, what: string): void {
  if (actual.result !== expected.result) throw new Error(`${what} is ${actual.result}, not ${expected.result}`);
  if (actual.bytes.equals(expected.bytes)) return;
  const at = actual.bytes.findIndex((byte, i) => byte !== expected.bytes[i]);
  const offset = at < 0 ? Math.min(actual.bytes.length, expected.bytes.length) : at;
  const lengths = `${actual.bytes.length} and ${expected.bytes.length} bytes`;
  throw new Error(
    `${what} differs at byte ${offset}: found ${actual.bytes[offset]}, expected ${expected.bytes[offset]} (${lengths})`,
  );
}
