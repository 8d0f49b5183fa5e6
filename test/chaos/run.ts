// One chaos run: trackers, clients, faults and judges, started in this order and ended in the other. What it finds wrong is all it returns;
// the figures are for people.

import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { randomInt, seededRng } from '../../src/base/rng.ts';
import { httpSend } from '../../src/platform/http-send.ts';
import { nodeClock } from '../../src/platform/node-clock.ts';
import { finishEncryption } from '../encryption/turn-on.ts';
import { processClient, processSend, type ProcessClient } from '../support/process-client.ts';
import { ChaosCluster } from './cluster.ts';
import type { Figures } from './figures.ts';
import { Group } from './group.ts';
import { Judge } from './judge.ts';
import { compareStates, findLosses, readLogs } from './last-look.ts';
import { Ledger } from './ledger.ts';
import type { ChaosOptions } from './options.ts';
import { drawSchedule } from './schedule.ts';
import { SeatChanges } from './seat-changes.ts';
import { Storm } from './storm.ts';
import { Watch } from './watch.ts';
import type { Send } from '../../src/protocol/send.ts';
import { ClusterSecret } from '../../src/security/cluster-secret.ts';
import { saveRootKey } from './root-key.ts';

const groupsAtOnce = 2;
const clientsPerGroup = 5;
/** Some clients give up soon, so that there are outcomes nobody knows; the others wait as long as users do. */
const impatientMs = 2500;

export interface ChaosRunDeps {
  readonly dir: string;
  readonly figures: Figures;
  readonly say: (line: string) => void;
  readonly wrong: (what: string) => void;
}

export async function runChaos(options: ChaosOptions, deps: ChaosRunDeps): Promise<void> {
  const { dir, figures, say, wrong } = deps;
  const onFailure = (error: Error): void => wrong(`a helper process failed: ${error.stack ?? error.message}`);
  const secret = options.open ? undefined : ClusterSecret.generate(1);
  let sockets = httpSend({}, { clock: nodeClock });
  const send: Send = (message, signal) => sockets(message, signal);
  using judge = new Judge({ onFailure });
  await using cluster = await ChaosCluster.start({ trackers: options.trackers, dir, secret }, { send, wrong, onFailure });
  if (secret !== undefined) sockets = processSend(await saveRootKey(cluster, secret));
  if (options.encrypted) await finishEncryption(cluster.urls);

  const watch = new Watch({ send });
  const [writer, administrator] = [processClient(cluster.urls), processClient(cluster.urls)];
  const ledger = new Ledger({ files: writer.files, wrong });
  const seats = new SeatChanges({ cluster, admin: administrator.files.trackers, access: secret && administrator.files.access, wrong });
  const storm = new Storm({
    cluster, seats, wrong, written: { cluster: watch.acknowledged, client: ledger.acknowledged },
    struck: (fault) => {
      figures.addFault(fault);
      say(`${fault.kind}: ${Math.round(fault.clusterGapMs)} ms without a write, ${Math.round(fault.clientGapMs)} ms for a client`);
    },
  });
  const stop = new AbortController();
  const watching = [...cluster.urls.map((url) => watch.run(url, stop.signal)), ledger.run(stop.signal)];
  await storm.calm();
  say(`${options.trackers} trackers are running; data and logs are in ${dir}`);

  const groups = Array.from({ length: groupsAtOnce }, (_, number) => runGroups(number, { ...deps, judge, trackers: cluster.urls, seed: options.seed, signal: stop.signal }));
  const endMs = performance.now() + options.minutes * 60_000;
  await storm.play(drawSchedule(options.seed, options.kinds), () => performance.now() > endMs);
  await storm.calm();
  stop.abort();
  await Promise.all([...watching, ...groups]);
  await judge.idle();

  for (const tracker of cluster.trackers) {
    const reader = processClient([tracker.directUrl]);
    for (const loss of await findLosses(tracker, ledger, reader.files)) wrong(loss);
    await reader.close();
  }
  const compared = await compareStates(cluster.trackers, send);
  const logs = readLogs(cluster.places);
  for (const problem of [...compared.problems, ...logs.problems]) wrong(problem);
  figures.acknowledged = ledger.size;
  figures.comparedAt = compared.index;
  for (const client of [writer, administrator]) await client.close();
  sockets.close();
}

interface GroupsDeps extends ChaosRunDeps {
  readonly judge: Judge;
  readonly trackers: readonly string[];
  readonly seed: number;
  readonly signal: AbortSignal;
}

/** One group after the other, with the same clients and a new directory each time. */
async function runGroups(number: number, { dir, figures, wrong, judge, trackers, seed, signal }: GroupsDeps): Promise<void> {
  const clients: readonly ProcessClient[] = Array.from({ length: clientsPerGroup }, (_, i) => processClient(trackers, i % 2 === 1 ? { timeoutMs: impatientMs } : {}));
  const rng = seededRng(seed + number);
  for (let round = 0; !signal.aborted; round += 1) {
    const top = `/group-${number}-${round}`;
    const group = new Group({ top, lastsMs: randomInt(rng, 3000, 6000), rng }, { clients: clients.map((client) => client.files), count: figures.countOperation });
    await group.run();
    await judge.add(group.history, (judgement) => {
      figures.histories[judgement.kind] += 1;
      if (judgement.kind !== 'not-linearizable') return;
      wrong(`the history of ${top} is not linearizable:\n${judgement.evidence}`);
      void keepHistory(join(dir, 'histories'), `${top.slice(1)}.json`, group);
    });
  }
  for (const client of clients) await client.close();
}

async function keepHistory(folder: string, name: string, group: Group): Promise<void> {
  await mkdir(folder, { recursive: true });
  await writeFile(join(folder, name), JSON.stringify(group.history, (_, value: unknown) => (value === Infinity ? 'never' : value)));
}
