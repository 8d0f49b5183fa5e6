// The program: argv to a role, the local cluster, or the shell; then its exit code. Loads only the code that the arguments ask for.
// Nothing else may read process.argv or end the process in the ordinary way.

import { setMaxListeners } from 'node:events';
import { clusterHelp, generalHelp, joinHelp, roleHelp, serveHelp, standbyHelp } from './config/core/help.ts';
import type { OptionProblem } from './config/core/parse.ts';
import { readRoleOptions, roleNames } from './config/core/role-options.ts';
import { versionLine } from './model/program-version.ts';
import { program } from './roles/program.ts';

const exitUsage = 2;

// File and hashing calls of a daemon wait for libuv's threads: four, its default, are too few for a disk. It takes the number when
// the first of them is started, so it must be set before anything else runs. Each role has its share: a seeder whose disk hangs takes none of the tracker's.
const [, askedRoles = process.env['OFFSHORE_ROLE'] ?? ''] = / --role[= ](\S+)/.exec(process.argv.join(' ')) ?? [];
process.env['UV_THREADPOOL_SIZE'] ??= String(16 * (process.argv[2] === 'serve' ? 1 + process.argv.slice(3).filter((word) => !word.startsWith('-')).length : askedRoles.split(',').length));

// One signal ends many calls at once, on purpose: Node's warning about more than ten listeners would only confuse users.
setMaxListeners(0);

async function main(argv: readonly string[]): Promise<number> {
  const [first] = argv;
  const asksHelp = argv.includes('--help') || argv.includes('-h');
  const isServer = isRole(argv) || ['cluster', 'serve', 'standby', 'join', 'service', 'csi', 'kubernetes', 'prepare-disks'].includes(first ?? '');
  if (isServer && !asksHelp && process.platform !== 'linux') return showUsage('offshore: servers require Linux. Run them on a Linux machine, and connect from this one with: offshore login URL\n');
  if (isRole(argv)) return asksHelp ? showRoleHelp(argv) : runRoles(argv);
  if (first === undefined) return showUsage(generalHelp);
  if (first === 'cluster') return argv.length === 1 ? showUsage(clusterHelp) : asksHelp ? show(clusterHelp) : (await import('./roles/local-cluster/run-cluster.ts')).runCluster(argv.slice(1));
  if (first === 'serve' || first === 'join' || first === 'service') return asksHelp ? show(first === 'serve' ? serveHelp : joinHelp) : (await import('./roles/join/run-join.ts')).runJoin(argv);
  if (first === 'standby') return asksHelp ? show(standbyHelp) : (await import('./roles/join/run-join.ts')).runJoin(argv);
  if (first === 'csi' || first === 'kubernetes') return (await import('./roles/kubernetes-bundle.ts')).runKubernetesBundle(argv);
  if (first === 'prepare-disks') return (await import('./roles/local-cluster/prepare-disks.ts')).prepareDisks(argv.slice(1));
  if (first === 'health') return (await import('./roles/health-probe/health-probe.ts')).runHealthProbe(argv.slice(1));
  if (first === 'version' || first === '--version') return showVersion(argv.includes('--json'));
  if (first === 'licences') return show((await import('./roles/licences.ts')).licences(argv.includes('--texts') ? 'texts' : 'list'));
  if (first === '--help' || first === '-h') return show(generalHelp);
  return (await import('./roles/shell/shell.ts')).runShellProcess(argv);
}

/** A role is asked for by flag; by OFFSHORE_ROLE only when no command is given, so that a shell works in a node's container. */
function isRole(argv: readonly string[]): boolean {
  if (argv.some((word) => word === '--role' || word.startsWith('--role='))) return argv[0]?.startsWith('--') ?? false;
  return (process.env['OFFSHORE_ROLE'] ?? '') !== '' && (argv.length === 0 || argv.every((word) => word.startsWith('--') && word !== '--version' && word !== '--help'));
}

async function runRoles(argv: readonly string[]): Promise<number> {
  // These are not options of a role, so that no variable can make every start a recovery.
  const recovers = argv.includes('--recover');
  const read = readRoleOptions(recovers ? argv.filter((word) => word !== '--recover' && word !== '--yes') : argv, process.env);
  if (!read.ok) return refuse(read.problems, 'offshore --role=tracker --help');
  if (recovers) return (await import('./roles/recovery/recover-tracker.ts')).recoverAndRun(read.value, argv.includes('--yes') ? 'given' : 'ask');
  return (await import('./roles/daemon/daemon.ts')).runDaemon(read.value);
}

function showRoleHelp(argv: readonly string[]): number {
  const named = roleNames.filter((role) => argv.some((word) => word.includes(role)));
  return show((named.length === 0 ? roleNames : named).map(roleHelp).join('\n'));
}

function refuse(problems: readonly OptionProblem[], help: string): number {
  for (const { option, problem } of problems) process.stderr.write(`offshore: ${option} ${problem}\n`);
  process.stderr.write(`Try '${help}'.\n`);
  return exitUsage;
}

function show(text: string): number {
  process.stdout.write(text);
  return 0;
}

function showUsage(text: string): number {
  process.stderr.write(text);
  return exitUsage;
}

function showVersion(asJson: boolean): number {
  return show(asJson ? `${JSON.stringify(program)}\n` : `${versionLine(program)}\n`);
}

// A terminal that hung up takes no messages; what is being stopped or finished must not die of that.
process.stderr.on('error', () => {});

main(process.argv.slice(2)).then(
  // Nothing is cut off: what was written to a pipe may still be on its way when the code is known.
  (code) => leave(code),
  (error: unknown) => {
    process.stderr.write(`offshore: ${error instanceof Error ? (error.stack ?? error.message) : String(error)}\n`);
    leave(1);
  },
);

function leave(code: number): void {
  process.exitCode = code;
  process.stdout.write('', () => process.stderr.write('', () => process.exit(code)));
}
