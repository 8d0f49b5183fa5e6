// Runs one seed, making each call on a mounted file and on a local file. The results must match, and so must the
// contents, whether they are read through the mount or by another client.

import { readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { seededRng } from '../../src/base/rng.ts';
import type { RemoteFiles } from '../../src/client/remote-files.ts';
import { readAll } from '../support/fake-client.ts';
import { type CallResult, FileWorker } from './file-worker.ts';
import { fileName, programs, RandomSteps, type Step } from './random-steps.ts';

export interface Places {
  readonly mounted: string;
  readonly local: string;
  /** A client that does not use the mount. */
  readonly remote: RemoteFiles;
}

/** Throws at the first difference, with a trace of the preceding calls. */
export async function playSeed(seed: number, steps: number, { mounted, local, remote }: Places): Promise<void> {
  const pairs = Array.from({ length: programs }, () => [new FileWorker(local), new FileWorker(mounted)] as const);
  const random = new RandomSteps(seededRng(seed));
  const played: string[] = [];
  const play = async ({ program, call, bytes }: Step): Promise<void> => {
    played.push(`${program}: ${call.join(' ')}${bytes === undefined ? '' : ` (${bytes.length} bytes)`}`);
    const [here, there] = pairs[program] as (typeof pairs)[number];
    const [expected, answer] = [await here.call(call, bytes), await there.call(call, bytes)];
    played.push(`   ${expected.result}`);
    mustBeEqual(answer, expected, 'the result');
  };
  const compare = async (what: string, read: Promise<Buffer>): Promise<void> => {
    mustBeEqual({ result: '', bytes: await read }, { result: '', bytes: await readFile(join(local, fileName)) }, what);
  };
  try {
    await play({ program: 0, call: ['open', fileName, 0o102] });
    await play({ program: 0, call: ['close'] });
    for (let step = 1; step <= steps; step += 1) {
      await play(random.next());
      if (step % 8 === 0) await compare('the file on the mount', readFile(join(mounted, fileName)));
    }
    for (const step of random.last()) await play(step);
    await compare('the final file on the mount', readFile(join(mounted, fileName)));
    await compare(
      'the file read by another client',
      readAll(remote, `/${fileName}`).then((bytes) => Buffer.from(bytes)),
    );
  } catch (error) {
    throw new Error(
      `seed ${seed}: ${error instanceof Error ? error.message : String(error)}\n${played.slice(-800).join('\n')}`,
    );
  } finally {
    await Promise.all(pairs.flat().map((worker) => worker.end()));
    await Promise.all([mounted, local].map((folder) => rm(join(folder, fileName), { force: true })));
  }
}

function mustBeEqual(found: CallResult, expected: CallResult, what: string): void {
  if (found.result !== expected.result) throw new Error(`${what} is ${found.result}, not ${expected.result}`);
  if (found.bytes.equals(expected.bytes)) return;
  const at = found.bytes.findIndex((byte, i) => byte !== expected.bytes[i]);
  const place = at < 0 ? Math.min(found.bytes.length, expected.bytes.length) : at;
  const lengths = `${found.bytes.length} and ${expected.bytes.length} bytes`;
  throw new Error(
    `${what} differs at byte ${place}: found ${found.bytes[place]}, expected ${expected.bytes[place]} (${lengths})`,
  );
}
