// Trackers come, go and are replaced while clients write all the time: no operation fails, and nothing acknowledged is lost.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../src/base/limits.ts';
import type { RemoteFiles } from '../../src/client/remote-files.ts';
import { processClient } from '../support/process-client.ts';
import { pause, withCluster, type LiveCluster } from './live-cluster.ts';

interface Work {
  readonly acknowledged: Set<string>;
  readonly failures: string[];
  slowestMs: number;
  pauseMs: number;
  /** Ends when its writes under way have ended. */
  stop(): Promise<void>;
}

/** Every writer waits for its answer before it goes on, and repeats nothing: what the client library retries is its own affair. */
function writeAllTheTime(clients: readonly RemoteFiles[]): Work {
  const stopping = new AbortController();
  const work = { acknowledged: new Set<string>(), failures: [] as string[], slowestMs: 0, pauseMs: 25 };
  const writers = clients.map(async (client, writer) => {
    for (let at = 0; !stopping.signal.aborted; at += 1) {
      const path = `/w${writer}-${at}`;
      const startMs = performance.now();
      const [outcome] = await client.run([{ kind: 'make-directory', path, mode: 0o755, parents: 'must-exist' }], { signal: new AbortController().signal })
        .catch((error: unknown) => [{ ok: false as const, code: String(error) }]);
      work.slowestMs = Math.max(work.slowestMs, performance.now() - startMs);
      if (outcome?.ok === true) work.acknowledged.add(path);
      else work.failures.push(`${path}: ${outcome?.code}`);
      await pause(work.pauseMs);
    }
  });
  return Object.assign(work, { stop: async () => {
    stopping.abort();
    await Promise.all(writers);
  } });
}

async function admin(cluster: LiveCluster, ...words: readonly string[]): Promise<void> {
  const startMs = performance.now();
  const { stderr } = await cluster.must(['tracker', ...words]);
  process.stderr.write(`${(performance.now() - startMs).toFixed(0)} ms: ${stderr.trimEnd().split('\n').at(-1)}\n`);
}

/** The membership does not change while a process starts, so the writers slow down meanwhile. */
async function join(cluster: LiveCluster, name: string, work: Work): Promise<void> {
  const { pauseMs } = work;
  const slowPauseMs = 200;
  work.pauseMs = slowPauseMs;
  const started = await cluster.cluster('start', name, '--join');
  assert.is(started.code, 0, started.stderr);
  work.pauseMs = pauseMs;
  // Every writer must be back at full speed before the change begins.
  await pause(slowPauseMs);
}

test('a tracker is replaced, and three become five and three again, under clients that write', async () => {
  await withCluster({ seeders: 1, shell: 'in-process' }, async (cluster) => {
    const clients = Array.from({ length: 4 }, () => processClient(cluster.trackerUrls));
    const work = writeAllTheTime(clients.map((client) => client.files));

    try {
      await cluster.cluster('kill', 'tracker-2');
      await join(cluster, 'tracker-2', work);
      await admin(cluster, 'replace', 'tracker-2', '--yes');

      for (const name of ['tracker-4', 'tracker-5']) {
        await join(cluster, name, work);
        await admin(cluster, 'add', name, cluster.url(name));
      }
      // The leader is among those that go, whoever it is by then.
      await admin(cluster, 'transfer', 'tracker-1');
      await admin(cluster, 'remove', 'tracker-1', '--yes');
      await admin(cluster, 'remove', 'tracker-3', '--yes');
      await pause(500);
    } finally {
      await work.stop();
      for (const client of clients) await client.close();
    }

    process.stderr.write(`${work.acknowledged.size} operations, ${work.failures.length} failed, the slowest took ${work.slowestMs.toFixed(0)} ms\n`);
    assert.equal(work.failures, []);
    assert.ok(work.acknowledged.size > 100, `${work.acknowledged.size} operations`);
    assert.ok(work.slowestMs < limits.requestTimeoutMs / 2, `an operation took ${work.slowestMs.toFixed(0)} ms`);
    const there = new Set((await cluster.must(['ls', '-1', '/'])).stdout.trimEnd().split('\n'));
    assert.equal([...work.acknowledged].filter((path) => !there.has(path.slice(1))), []);
    assert.match((await cluster.must(['tracker', 'ls'])).stdout, /tracker-2[^]*tracker-4[^]*tracker-5/);
  });
});

test.run();
