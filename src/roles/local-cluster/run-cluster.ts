// `offshore cluster …`: reads its arguments, runs one verb, prints what came of it, answers the exit status.
// Progress and errors go to standard error, results to standard output.

import { resolve } from 'node:path';
import { unreachable } from '../../base/assert.ts';
import { isOffshoreError, messageOf, OffshoreError } from '../../base/errors.ts';
import { clusterTable } from '../../config/core/option-table.ts';
import { readTable, splitArguments, switchesOf, unknownFlags, type OptionProblem, type ValuesOf } from '../../config/core/parse.ts';
import { httpSend } from '../../platform/http-send.ts';
import { nodeClock } from '../../platform/node-clock.ts';
import { nodeRng } from '../../platform/node-rng.ts';
import { onStopSignals } from '../../platform/process-signals.ts';
import { sleep } from '../../async/sleep.ts';
import { limits } from '../../base/limits.ts';
import { variableWarnings } from '../variable-warnings.ts';
import { consoleUrlOf } from './gateway-setting.ts';
import { LocalCluster, type BroughtUp, type NodeState } from './local-cluster.ts';
import { ownProgram } from './node-process.ts';
import type { ClusterShape } from './plan.ts';
import { userKeyStore } from '../shell/find-key.ts';

const verbs = ['up', 'down', 'status', 'kill', 'stop', 'start'] as const;
type Verb = (typeof verbs)[number];
type Values = ValuesOf<typeof clusterTable>;

const exitUsage = 2;
const exitInterrupted = 130;

type ClusterIo = Pick<NodeJS.Process, 'env'> & Readonly<Record<'stdout' | 'stderr', NodeJS.WritableStream>>;

/** `argv` after `cluster`. `program` is the command that starts a node. */
export async function runCluster(argv: readonly string[], io: ClusterIo = process, program = ownProgram()): Promise<number> {
  const read = readArguments(argv, io);
  if (!read.ok) {
    for (const { option, problem } of read.problems) io.stderr.write(`offshore: cluster: ${option} ${problem}\n`);
    io.stderr.write("Try 'offshore cluster --help'.\n");
    return exitUsage;
  }
  for (const warning of [...read.warnings, ...await variableWarnings(io.env, 'misspelt')]) io.stderr.write(`offshore: cluster: warning: ${warning}\n`);
  const interrupt = new AbortController();
  const off = onStopSignals({ first: () => interrupt.abort(), again: () => process.exit(exitInterrupted) });
  const send = httpSend({}, { clock: nodeClock });
  const cluster = new LocalCluster(resolve(read.values.dir), {
    clock: nodeClock, send, rng: nodeRng(), program, keys: userKeyStore(io.env), say: (line) => io.stderr.write(`${line}\n`),
  });
  try {
    return await runVerb(read, cluster, interrupt.signal);
  } catch (error) {
    io.stderr.write(`offshore: cluster ${read.verb}: ${messageOf(error)}\n`);
    return interrupt.signal.aborted ? exitInterrupted : isOffshoreError(error) ? error.row.exit : 1;
  } finally {
    send.close();
    off();
  }
}

interface Request {
  readonly verb: Verb;
  readonly nodes: readonly string[];
  readonly values: Values;
  readonly io: ClusterIo;
}

type ReadArguments = ({ readonly ok: true; readonly warnings: readonly string[] } & Request) | { readonly ok: false; readonly problems: readonly OptionProblem[] };

function readArguments(argv: readonly string[], io: ClusterIo): ReadArguments {
  const given = splitArguments(argv, switchesOf([clusterTable]));
  const [word = '', ...nodes] = given.words;
  const verb = verbs.find((each) => each === word);
  const { values, problems } = readTable(clusterTable, given, clusterEnv(io), 'cluster-');
  const all = [...problems, ...unknownFlags(given, new Set(Object.keys(clusterTable)))];
  if (verb === undefined) all.push({ option: `"${word}"`, problem: `is not a subcommand; use one of ${verbs.join(', ')}` });
  else if (takesNodes(verb) ? nodes.length === 0 : nodes.length > 0) all.push({ option: verb, problem: takesNodes(verb) ? 'needs the name of a node, such as tracker-1' : `does not accept node names: "${nodes.join(' ')}"` });
  if (all.length > 0 || verb === undefined) return { ok: false, problems: all };
  return { ok: true, verb, nodes, values: values as Values, io, warnings: ignoredFlags(verb, [...given.flags.keys()]) };
}

/** Flags that change nothing for this verb. They are no error, since scripts pass one list to all verbs. */
function ignoredFlags(verb: Verb, flags: readonly string[]): readonly string[] {
  return flags.flatMap((flag) => {
    if (flag === 'keys' && !flags.includes('restore')) return ['--keys is ignored without --restore'];
    const own = flag === 'join' ? 'start' : 'up';
    return verb === own || ['dir', 'json', 'timeout'].includes(flag) ? [] : [`--${flag} is ignored: it applies only to "cluster ${own}"`];
  });
}

/** OFFSHORE_TRACKERS means URLs to a role and would mean a number here: the cluster's variables are OFFSHORE_CLUSTER_… only. */
function clusterEnv(io: ClusterIo): Readonly<Record<string, string | undefined>> {
  return Object.fromEntries(Object.entries(io.env).filter(([name]) => name.startsWith('OFFSHORE_CLUSTER_')));
}

function takesNodes(verb: Verb): boolean {
  return verb === 'kill' || verb === 'stop' || verb === 'start';
}

async function runVerb(request: Request, cluster: LocalCluster, signal: AbortSignal): Promise<number> {
  const { verb, nodes, values, io } = request;
  switch (verb) {
    case 'up': return up(request, cluster, signal);
    case 'down': return ended(await cluster.end(cluster.names(), 'SIGTERM', signal));
    case 'stop': return ended(await cluster.end(nodes, 'SIGTERM', signal));
    case 'kill': await cluster.end(nodes, 'SIGKILL', signal); return 0;
    case 'start': printStates(await cluster[values.join ? 'join' : 'start'](nodes, values.timeout, signal), values, io); return 0;
    case 'status': return printStates(await cluster.status(signal), values, io);
    default: return unreachable(verb);
  }
}

async function up({ values, io }: Request, cluster: LocalCluster, signal: AbortSignal): Promise<number> {
  const { certificate: chain, 'certificate-key': key, domain } = values;
  if ((chain === undefined) !== (key === undefined)) throw new OffshoreError('bad-option', {}, { message: '--certificate and --certificate-key must be used together' });
  const asked: Partial<ClusterShape> = {
    ...(chain === undefined || key === undefined ? {} : { certificate: { chain: resolve(chain), key: resolve(key) } }),
    ...(domain === undefined ? {} : { domain }),
    ...(values['base-port'] === undefined ? {} : { basePort: values['base-port'] }),
    ...(values.address === undefined ? {} : { address: values.address }),
    ...(values.trackers === undefined ? {} : { trackers: values.trackers }),
    ...(values.seeders === undefined ? {} : { seeders: values.seeders }),
    ...(values.gateways === undefined ? {} : { gateways: values.gateways }),
    ...(values.s3 === undefined ? {} : { s3: values.s3 }),
    ...(values.capacity === undefined ? {} : { capacityBytes: values.capacity }),
  };
  const how = values.restore === undefined ? { kind: 'again' as const } : { kind: 'restore' as const, file: resolve(values.restore), keys: values.keys };
  const brought = await cluster.up(asked, values.timeout, signal, how, values.open ? 'open' : 'closed');
  printUp(brought, values, io);
  return values.detach ? 0 : stayUntilInterrupted(brought, cluster, io, signal);
}

/** In the foreground: reports nodes that end, and stops what this command started when it is told to stop. */
async function stayUntilInterrupted(brought: BroughtUp, cluster: LocalCluster, io: ClusterIo, signal: AbortSignal): Promise<number> {
  io.stderr.write('running; Ctrl-C stops the cluster\n');
  const running = new Set<string>(brought.file.nodes.map((node) => node.name));
  while (!signal.aborted) {
    for (const { name, state, log } of await cluster.status(signal).catch(() => [])) {
      if (state === 'stopped' && running.delete(name)) io.stderr.write(`${name} exited; see ${log}\n`);
      if (state !== 'stopped') running.add(name);
    }
    await sleep(limits.nodeWatchMs, nodeClock, signal).catch(() => {});
  }
  return ended(await cluster.end(brought.started, 'SIGTERM', new AbortController().signal));
}

function ended({ killed }: { readonly killed: readonly string[] }): number {
  return killed.length === 0 ? 0 : 1;
}

function printUp({ file, started }: BroughtUp, values: Values, io: ClusterIo): void {
  const trackers = file.trackerUrls.join(',');
  const gateways = file.nodes.filter(({ role }) => role === 'gateway').map(({ url }) => url);
  if (started.some((name) => name.startsWith('gateway'))) io.stderr.write(`The console is at ${consoleUrlOf(file)}. The command "console" prints a link that logs you in.\n`);
  io.stdout.write(values.json ? `${JSON.stringify({ type: 'up', dir: file.dir, trackers: file.trackerUrls, gateways, s3: file.nodes.find(({ role }) => role === 's3')?.url, started })}\n` : `OFFSHORE_TRACKER=${trackers}\n`);
}

/** 0 when all are ready, 1 otherwise. */
function printStates(states: readonly NodeState[], values: Values, io: ClusterIo): number {
  if (values.json) for (const state of states) io.stdout.write(`${JSON.stringify({ type: 'node', ...state })}\n`);
  else io.stdout.write(formatStates(states));
  return states.every(({ state }) => state === 'ready') ? 0 : 1;
}

function formatStates(states: readonly NodeState[]): string {
  const rows = [['NODE', 'STATE', 'PID', 'URL', ''], ...states.map((each) => [each.name, each.state, String(each.pid ?? '-'), each.url, each.reason ?? ''])];
  const widths = [0, 1, 2, 3].map((column) => Math.max(...rows.map((row) => (row[column] ?? '').length)));
  return rows.map((row) => `${row.map((cell, column) => cell.padEnd(widths[column] ?? 0)).join('  ').trimEnd()}\n`).join('');
}
