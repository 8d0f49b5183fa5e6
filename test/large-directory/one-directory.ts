// A directory with very many names, and what the shell makes of it: shared by the proof and by the small test of it.

import { readFileSync } from 'node:fs';
import type { Operation } from '../../src/model/operation.ts';
import { pause, startOffshore, type LiveCluster, type Ran } from '../cluster/live-cluster.ts';
import { processClient } from '../support/process-client.ts';

/** Operations of one call of the client, which cuts them into batches itself. */
const portion = 20_000;

/** Makes `count` empty files, which take one operation each, named so that they sort as they were made. */
export async function fillDirectory(cluster: LiveCluster, path: string, count: number): Promise<void> {
  const { files, close } = processClient(cluster.trackerUrls, { timeoutMs: 600_000 });
  const { signal } = new AbortController();
  try {
    await files.run([{ kind: 'make-directory', path, mode: 0o755, parents: 'make' }], { signal });
    for (let from = 0; from < count; from += portion) {
      const operations = Array.from({ length: Math.min(portion, count - from) }, (_, at): Operation => ({ kind: 'publish', path: `${path}/${nameOf(from + at)}`, content: { kind: 'inline', bytes: new Uint8Array(0) }, attributes: {}, parents: 'must-exist' }));
      const refused = (await files.run(operations, { signal })).find((outcome) => !outcome.ok);
      if (refused !== undefined) throw new Error(`a name was refused: ${JSON.stringify(refused)}`);
    }
  } finally {
    await close();
  }
}

export function nameOf(number: number): string {
  return `n${String(number).padStart(7, '0')}`;
}

export interface Watched extends Ran {
  readonly ms: number;
  readonly peakMiB: number;
}

/** Runs a line of the shell and watches how much memory its process takes. */
export async function watch(cluster: LiveCluster, line: string): Promise<Watched> {
  const startMs = performance.now();
  const { child, done } = startOffshore(['shell', '-c', line], { env: { OFFSHORE_TRACKER: cluster.trackerUrls.join(',') }, timeoutMs: 600_000 });
  let isDone = false;
  const ended = done.finally(() => { isDone = true; });
  let peakMiB = 0;
  while (!isDone) {
    peakMiB = Math.max(peakMiB, peakOf(child.pid));
    await pause(20);
  }
  const ran = await ended;
  return { ...ran, ms: performance.now() - startMs, peakMiB };
}

function peakOf(pid: number | undefined): number {
  try {
    return Number(/^VmHWM:\s+(\d+) kB/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1] ?? 0) / 1024;
  } catch {
    return 0;
  }
}
