// Operations on metadata by 64 clients at once, one by one and in batches, beside etcd doing what comes nearest: all in this process, over the same sockets.

import { processClient } from '../../test/support/process-client.ts';
import { answerMsMax, type Bench } from '../harness/bench.ts';
import { withOwnCluster } from '../harness/own-cluster.ts';
import { Etcd, etcdPackages } from '../references/etcd.ts';
import { contestsOf, directoriesOf, type Part } from './meta-contests.ts';
import type { Row } from './row.ts';

export const clientCount = 64;

export const meta: Row = {
  name: 'meta',
  about: 'create, stat, rename, list, delete by 64 clients, single and batched; reference: etcd 3.4, three members, through its HTTP gateway',
  packages: etcdPackages,
  async run(bench: Bench) {
    const contests = contestsOf(bench, clientCount);
    await using etcd = await Etcd.start(bench);
    await withOwnCluster(bench, { seeders: 0 }, async (cluster) => {
      const clients = Array.from({ length: clientCount }, () => processClient(cluster.live.trackerUrls, { timeoutMs: answerMsMax }));
      try {
        for (let round = 0; round < bench.sizes.rounds; round += 1) {
          const own = clients.map(({ files }, number) => ({ by: files, place: `/round-${round}/${number}` }));
          await Promise.all(own.map(({ by, place }) => by.run(directoriesOf(place), { signal: bench.signal })));
          for (const { race, ours, theirs } of contests) {
            const { url } = await etcd.leader();
            await race.round({
              ours: { groups: () => cluster.groups, work: () => everybody(own, ours), amount: amountOf(ours) },
              reference: { groups: () => etcd.groups, work: () => everybody(own.map(({ place }) => ({ by: { etcd, url }, place })), theirs), amount: amountOf(theirs) },
            });
          }
        }
      } finally {
        for (const client of clients) await client.close();
      }
    });
    return contests.map(({ race }) => race.result());
  },
};

/** Each client does one thing after the other, all at the same time. */
export async function everybody<By>(clients: readonly { readonly by: By; readonly place: string }[], { turns, work }: Part<By>): Promise<void> {
  await Promise.all(clients.map(async ({ by, place }) => {
    for (let turn = 0; turn < turns; turn += 1) await work(by, place, turn);
  }));
}

export function amountOf({ turns, each }: Pick<Part<unknown>, 'turns' | 'each'>): number {
  return turns * each * clientCount;
}
