// How long nobody can write metadata after the leader's process was killed: ours beside etcd with the same heartbeats and election timeouts.

import { mustExist } from '../../src/base/assert.ts';
import { pause } from '../../test/cluster/live-cluster.ts';
import { processClient } from '../../test/support/process-client.ts';
import type { Bench } from '../harness/bench.ts';
import { withOwnCluster } from '../harness/own-cluster.ts';
import { Race } from '../harness/race.ts';
import { Etcd, etcdPackages } from '../references/etcd.ts';
import type { Row } from './row.ts';

const askEveryMs = 25;
/** A write that its node sent to the dead leader hangs there until its own timeout, in etcd for seconds: so each is given up, and there is always a fresh one. */
const writeMs = 400;
const patienceMs = 30_000;

type Write = (signal: AbortSignal) => Promise<unknown>;

export const failover: Row = {
  name: 'failover',
  about: 'time without metadata writes after SIGKILL of the leader; reference: etcd with the same timeouts',
  packages: etcdPackages,
  async run(bench: Bench) {
    const race = new Race({ name: 'time without writes', unit: 'ms', better: 'less', amount: 1, reference: 'etcd', aim: 1 }, bench);
    await using etcd = await Etcd.start(bench);
    await withOwnCluster(bench, { seeders: 0 }, async (cluster) => {
      const client = processClient(cluster.live.trackerUrls);
      const { files } = client;
      const write: Write = (signal) => files.run([{ kind: 'make-directory', path: '/there', mode: 0o755, parents: 'make' }], { signal });
      try {
        for (let round = 0; round < bench.sizes.rounds; round += 1) {
          bench.signal.throwIfAborted();
          await write(bench.signal);
          const leader = await cluster.live.leader();
          const theirs = await etcd.leader();
          const survivors = etcd.urls.filter((url) => url !== theirs.url);
          await race.round({
            ours: { groups: () => cluster.groups, work: async () => {
              process.kill(mustExist(cluster.live.pid(leader), 'a leader runs'), 'SIGKILL');
              return untilWritten([write]);
            }, check: async () => void await cluster.nodes('start', leader) },
            reference: { groups: () => etcd.groups, work: async () => {
              await theirs.service.kill();
              return untilWritten(survivors.map((url): Write => (signal) => etcd.put(url, '/there', 'yes', signal)));
            }, check: () => etcd.restart(theirs) },
          });
        }
      } finally {
        await client.close();
      }
    });
    return [race.result()];
  },
};

/** Milliseconds until one of the writes that are started again and again, at each of those who may take them, succeeds. */
async function untilWritten(writes: readonly Write[]): Promise<number> {
  const startMs = performance.now();
  let doneMs: number | undefined;
  while (doneMs === undefined) {
    if (performance.now() - startMs > patienceMs) throw new Error(`no write succeeded for ${patienceMs / 1000} s`);
    for (const write of writes) void write(AbortSignal.timeout(writeMs)).then(() => { doneMs ??= performance.now() - startMs; }, () => undefined);
    await pause(askEveryMs);
  }
  return doneMs;
}
