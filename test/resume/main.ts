// `npm run prove -- resume`: a tree goes into a cluster and comes back while the client is killed at random moments, and the same command repeated each time. What
// travels in all must be little more than the tree, nothing may ever be there in part, and what comes back must be equal.
// Exit 0: nothing was wrong; 1: something was; 2: wrong use.

import { readFileSync, rmSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { MiB } from '../../src/base/limits.ts';
import { seededRng, type Rng } from '../../src/base/rng.ts';
import { type LiveCluster, withCluster } from '../cluster/live-cluster.ts';
import { processClient } from '../support/process-client.ts';
import { toldOptions, whole } from '../support/told-options.ts';
import { describeTree, growTree } from './tree.ts';

/** What may travel for nothing: a tenth of a tree of 2 GiB in which the client is killed 20 times. */
const wasteShareMax = 0.1;
const wastePerKillMiB = (wasteShareMax * 2048) / 20;
const lookMs = 5;

interface Leg {
  readonly kills: number;
  readonly seconds: number;
  /** Bytes that travelled, as a share of the tree's. */
  readonly share: number;
}

const { mib, kills, seed } = toldOptions({ name: 'resume', about: 'Repeatedly kills the client during a large upload and download, and measures how much data is sent again.' }, {
  mib: whole(256, 'MiB in the tree', 16), kills: whole(5, 'kills in each direction', 0, 1000), seed: whole(1, 'random seed'),
});

const say = (line: string): void => void process.stdout.write(`${new Date().toISOString().slice(11, 19)} ${line}\n`);

async function main(): Promise<number> {
  const problems: string[] = [];
  const wrong = (what: string): void => {
    problems.push(what);
    say(`WRONG: ${what}`);
  };
  const figures = await withCluster({}, (cluster) => transferBroken(cluster, wrong)).catch((error: unknown) => {
    wrong(`the run was aborted: ${error instanceof Error ? error.stack : String(error)}`);
    return undefined;
  });
  process.stdout.write(`${JSON.stringify(figures ?? {}, undefined, 2)}\n`);
  process.stdout.write(`${problems.length === 0 ? 1 : 0} passed, ${problems.length} failed\n`);
  return problems.length === 0 ? 0 : 1;
}

async function transferBroken(cluster: LiveCluster, wrong: (what: string) => void): Promise<{ readonly up: Leg; readonly down: Leg }> {
  const rng = seededRng(seed);
  const client = processClient(cluster.trackerUrls);
  try {
    const [source, back] = [cluster.path('tree'), cluster.path('back')];
    const bytes = await growTree(source, mib, rng);
    const lengths = await describeTree(source, 'length');
    say(`${lengths.size} files, ${Math.round(bytes / MiB)} MiB`);
    const judge = (seen: ReadonlyMap<string, string>): void => {
      for (const [path, length] of seen) if (lengths.get(path) !== length) wrong(`${path} has ${length} bytes, expected ${lengths.get(path) ?? 'none'}`);
    };
    const marks = (): readonly number[] => marksIn(bytes, kills, rng);

    const up = await broken(['put', '-rc', source, '/tree'], { cluster, which: 'sent', marks: marks(), bytes, look: async () => judge(await remoteLengths(client.files, '/tree')) });
    const down = await broken(['get', '-rc', '/tree', back], { cluster, which: 'received', marks: marks(), bytes, look: async () => judge(await describeTree(back, 'length').catch(() => new Map<string, string>())) });

    const shareMax = 1 + Math.max(wasteShareMax, (kills * wastePerKillMiB) / mib);
    for (const [name, { share }] of Object.entries({ up, down })) if (share > shareMax) wrong(`${name}: transferred ${share.toFixed(3)} times the size of the tree`);
    const [before, after] = [await describeTree(source, 'hash'), await describeTree(back, 'hash')];
    if (before.size !== after.size) wrong(`${before.size} files and directories were uploaded, but ${after.size} were downloaded`);
    for (const [path, what] of before) if (after.get(path) !== what) wrong(`${path} was ${what} and is ${after.get(path) ?? 'gone'}`);
    return { up, down };
  } finally {
    await client.close();
  }
}

/** Random moments, in bytes that have travelled. */
function marksIn(bytes: number, kills: number, rng: Rng): readonly number[] {
  return Array.from({ length: kills }, () => (0.01 + 0.97 * rng()) * bytes).sort((left, right) => left - right);
}

interface Broken {
  readonly cluster: LiveCluster;
  readonly which: 'sent' | 'received';
  readonly marks: readonly number[];
  readonly bytes: number;
  /** At what is there while the transfer is broken off. */
  readonly look: () => Promise<void>;
}

async function broken(args: readonly string[], { cluster, which, marks, bytes, look }: Broken): Promise<Leg> {
  const traffic = cluster.path('traffic');
  const env = { NODE_OPTIONS: `--import=${fileURLToPath(new URL('./count-traffic.mjs', import.meta.url))}`, OFFSHORE_TRAFFIC: traffic, XDG_STATE_HOME: cluster.path('state') };
  const startMs = performance.now();
  let total = 0;
  for (let kills = 0; ;) {
    rmSync(traffic, { force: true });
    const { child, done } = cluster.start(args, { env, timeoutMs: 30 * 60_000 });
    const mark = marks[kills] ?? Infinity;
    const watch = setInterval(() => {
      if (total + travelled(traffic, which) >= mark) child.kill('SIGKILL');
    }, lookMs);
    const { code, stderr } = await done;
    clearInterval(watch);
    total += travelled(traffic, which);
    if (code !== 0 && code !== 137) throw new Error(`offshore ${args.join(' ')} exited ${code}: ${stderr}`);
    say(`${args[0]}: ${code === 0 ? 'done' : 'killed'} after ${(total / MiB).toFixed(1)} MiB in all${code === 0 ? `; ${stderr.trim()}` : ''}`);
    await look();
    if (code === 0) return { kills, seconds: Math.round((performance.now() - startMs) / 1000), share: total / bytes };
    kills += 1;
  }
}

/** As count-traffic wrote it last. */
function travelled(path: string, which: 'sent' | 'received'): number {
  try {
    const [sent = '0', received = '0'] = readFileSync(path, 'latin1').split(' ');
    return Number(which === 'sent' ? sent : received);
  } catch {
    return 0;
  }
}

async function remoteLengths(files: ReturnType<typeof processClient>['files'], top: string, below = ''): Promise<Map<string, string>> {
  const found = new Map<string, string>();
  const { signal } = new AbortController();
  for await (const { name, node } of files.list(`${top}/${below}`.replace(/\/$/, ''), signal)) {
    const path = below === '' ? name : `${below}/${name}`;
    if (node.kind === 'directory') for (const [inside, what] of await remoteLengths(files, top, path)) found.set(inside, what);
    else if (node.kind === 'file') found.set(path, String(node.bytes));
  }
  return found;
}

process.exit(await main());
